package s3

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// Archived reports whether an object could not be read because it is in an archive storage class, such as Glacier.
func Archived(err error) bool { return codeOf(err) == "InvalidObjectState" }

// askSetting reads a setting of the bucket. A key without the right to do so does not make the bucket Failing.
func (b *Bucket) askSetting(ctx context.Context, name string, into any) error {
	a, err := b.addressing(ctx)
	if err != nil {
		return err
	}
	return b.ask(ctx, request{method: http.MethodGet, query: url.Values{name: {""}}, addressing: a}, into)
}

// KeepsVersions reports whether the bucket keeps deleted objects. If the key may not ask, the last deletion tells.
func (b *Bucket) KeepsVersions(ctx context.Context) bool {
	var answer struct{ Status string }
	if err := b.askSetting(ctx, "versioning", &answer); err != nil {
		return b.leftVersion.Load()
	}
	return answer.Status == "Enabled"
}

// lifecycleRule has the parts of a lifecycle rule that say which old versions it deletes.
type lifecycleRule struct {
	Status string
	Prefix string // the deprecated form of Filter
	Filter struct {
		lifecycleFilter
		And lifecycleFilter
	}
	NoncurrentVersionExpiration struct{ NoncurrentDays, NewerNoncurrentVersions int }
}

type lifecycleFilter struct {
	Prefix                                    string
	Tag                                       []struct{}
	ObjectSizeGreaterThan, ObjectSizeLessThan int64
}

// covers reports whether the filter selects all objects whose names begin with prefix.
func (f lifecycleFilter) covers(prefix string) bool {
	return strings.HasPrefix(prefix, f.Prefix) && len(f.Tag) == 0 &&
		f.ObjectSizeGreaterThan == 0 && f.ObjectSizeLessThan == 0
}

// ExpiresVersions reports whether a lifecycle rule deletes all old versions of the objects whose names begin with
// prefix. It is false if the key may not ask.
func (b *Bucket) ExpiresVersions(ctx context.Context, prefix string) bool {
	var answer struct{ Rule []lifecycleRule }
	if err := b.askSetting(ctx, "lifecycle", &answer); err != nil {
		return false
	}
	return slices.ContainsFunc(answer.Rule, func(r lifecycleRule) bool {
		expiry := r.NoncurrentVersionExpiration
		return r.Status == "Enabled" && expiry.NoncurrentDays > 0 && expiry.NewerNoncurrentVersions == 0 &&
			strings.HasPrefix(prefix, r.Prefix) && r.Filter.covers(prefix) && r.Filter.And.covers(prefix)
	})
}
