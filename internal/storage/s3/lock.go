package s3

import (
	"cmp"
	"context"
	"crypto/md5"
	"crypto/sha256"
	"encoding/base64"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
)

// Lock is the retention of one version of an object. The zero Lock is none.
type Lock struct {
	Mode  string    // COMPLIANCE: nobody can lift it. GOVERNANCE: a special right can
	Until time.Time `xml:"RetainUntilDate"`
}

// Object is what a bucket with versions has under one name.
type Object struct {
	Name     string
	Versions []Version // the oldest first
	Markers  int       // that deletions without a version have left
	Hidden   bool      // the newest entry is such a marker
}

// Version is one content of an object.
type Version struct {
	ID string    `xml:"VersionId"`
	At time.Time `xml:"LastModified"`
}

// CheckLock returns why the bucket cannot lock objects, if it cannot.
func (b *Bucket) CheckLock(ctx context.Context) error {
	var answer struct{ ObjectLockEnabled string }
	err := b.ask(ctx, request{method: http.MethodGet, query: url.Values{"object-lock": {""}}, right: "s3:GetBucketObjectLockConfiguration"}, &answer)
	if code := codeOf(err); err == nil && answer.ObjectLockEnabled != "Enabled" || code == "ObjectLockConfigurationNotFoundError" || code == "NotImplemented" {
		return fmt.Errorf("the bucket %s has no Object Lock; turn on its versioning and Object Lock, or create a bucket with both", b.cfg.Bucket)
	}
	return err
}

// maxPut is the size of the largest object that S3 takes in one request.
const maxPut = 5 << 30

// PutLocked stores an object with a lock, and returns its version. fs.ErrExist means that the name is taken, perhaps by this very
// request, or that another request for it is under way. A name with a delete marker on top does not count as taken.
func (b *Bucket) PutLocked(ctx context.Context, name string, content *io.SectionReader, l Lock) (version string, err error) {
	if content.Size() > maxPut {
		return "", fmt.Errorf("the object %s has %d bytes; S3 takes at most 5 GiB at once", name, content.Size())
	}
	r, err := request{method: http.MethodPut, name: name, right: "s3:PutObject and s3:PutObjectRetention"}.withDigest(content)
	if err != nil {
		return "", err
	}
	r.header.Set("If-None-Match", "*")
	r.header.Set("X-Amz-Object-Lock-Mode", l.Mode)
	r.header.Set("X-Amz-Object-Lock-Retain-Until-Date", l.Until.UTC().Format(time.RFC3339))
	resp, err := b.do(ctx, r)
	if code := codeOf(err); code == "PreconditionFailed" || code == "ConditionalRequestConflict" {
		return "", fmt.Errorf("%w: %w", err, fs.ErrExist)
	}
	if err != nil {
		return "", err
	}
	if version = resp.Header.Get("X-Amz-Version-Id"); version == "" || version == "null" {
		err = fmt.Errorf("the S3 server %s has stored %s without a version, so it is not locked", b.cfg.Endpoint.Host, name)
	}
	return version, errors.Join(err, resp.Body.Close())
}

// withDigest returns the request with a body and its Content-MD5, without which S3 sets no lock.
func (r request) withDigest(content *io.SectionReader) (request, error) {
	sum, digest := sha256.New(), md5.New()
	_, err := io.Copy(io.MultiWriter(sum, digest), io.NewSectionReader(content, 0, content.Size()))
	r.body, r.size, r.sum = content, content.Size(), [sha256.Size]byte(sum.Sum(nil))
	r.header = http.Header{"Content-Md5": {base64.StdEncoding.EncodeToString(digest.Sum(nil))}}
	return r, err
}

// GetVersion is Get for one version, whatever lies on top of it.
func (b *Bucket) GetVersion(ctx context.Context, name, version string) (io.ReadCloser, error) {
	r := request{method: http.MethodGet, name: name, query: url.Values{"versionId": {version}}, right: "s3:GetObjectVersion"}
	resp, err := b.do(ctx, r)
	if err != nil {
		return nil, err
	}
	return &download{b: b, ctx: ctx, r: r, resp: resp}, nil
}

// LockOf returns the lock of a version.
func (b *Bucket) LockOf(ctx context.Context, name, version string) (l Lock, err error) {
	err = b.ask(ctx, request{method: http.MethodGet, name: name, query: url.Values{"retention": {""}, "versionId": {version}}, right: "s3:GetObjectRetention"}, &l)
	if neverSet(err) {
		return Lock{}, nil
	}
	return l, err
}

// neverSet reports whether an error says that a version exists, but has never had the lock or the legal hold that was
// asked for. Servers have their own codes for that. A 404 without a code may be a proxy's, so it proves nothing.
func neverSet(err error) bool {
	answer, _ := errors.AsType[refusal](err)
	switch answer.code {
	case "NoSuchObjectLockConfiguration", "NoSuchObjectLegalHold": // with any status
		return true
	case "", "NoSuchBucket", "NoSuchKey", "NoSuchVersion":
		return false
	}
	return answer.status == http.StatusNotFound
}

// Extend gives a version a longer lock.
func (b *Bucket) Extend(ctx context.Context, name, version string, l Lock) error {
	body := fmt.Sprintf(`<Retention xmlns="http://s3.amazonaws.com/doc/2006-03-01/"><Mode>%s</Mode><RetainUntilDate>%s</RetainUntilDate></Retention>`,
		l.Mode, l.Until.UTC().Format(time.RFC3339))
	r, err := request{method: http.MethodPut, name: name, query: url.Values{"retention": {""}, "versionId": {version}}, right: "s3:PutObjectRetention"}.
		withDigest(io.NewSectionReader(strings.NewReader(body), 0, int64(len(body))))
	if err != nil {
		return err
	}
	return b.ask(ctx, r, nil)
}

// listed is a version or a delete marker in a list.
type listed struct {
	Key string
	Version
	IsLatest bool
	marker   bool
}

// versionPage is a part of a list of versions. Those of one name come with the newest first.
type versionPage struct {
	XMLName               xml.Name `xml:"ListVersionsResult"`
	Version, DeleteMarker []listed
	EncodingType          string
	IsTruncated           bool
	NextKeyMarker         string
	NextVersionID         string `xml:"NextVersionIdMarker"`
}

// entries returns the versions and markers by name, and decodes the names in the page.
func (p *versionPage) entries() (all []listed, err error) {
	for i := range p.DeleteMarker {
		p.DeleteMarker[i].marker = true
	}
	all = slices.Concat(p.Version, p.DeleteMarker)
	if p.EncodingType == "url" {
		p.NextKeyMarker, err = url.QueryUnescape(p.NextKeyMarker)
		for i := 0; i < len(all) && err == nil; i++ {
			all[i].Key, err = url.QueryUnescape(all[i].Key)
		}
	}
	slices.SortStableFunc(all, func(a, b listed) int { return cmp.Compare(a.Key, b.Key) })
	return all, err
}

// Objects yields the objects whose names begin with prefix and come after a name, in order, also deleted ones. An error is the last value.
func (b *Bucket) Objects(ctx context.Context, prefix, after string) iter.Seq2[Object, error] {
	return func(yield func(Object, error) bool) {
		var o Object
		seen := map[string]bool{} // versions of o: some servers begin a page with the last one of the page before
		flush := func() bool {
			slices.Reverse(o.Versions)
			return o.Name == "" || yield(o, nil)
		}
		for key, version := after, ""; ; {
			q := url.Values{"versions": {""}, "prefix": {prefix}, "encoding-type": {"url"}} // XML cannot have all characters of names
			for name, value := range map[string]string{"key-marker": key, "version-id-marker": version} {
				if value != "" {
					q.Set(name, value)
				}
			}
			var p versionPage
			err := b.ask(ctx, request{method: http.MethodGet, query: q, right: "s3:ListBucketVersions"}, &p)
			all, malformed := p.entries()
			if err = cmp.Or(err, malformed); err == nil && p.IsTruncated && (p.NextKeyMarker == "" || p.NextKeyMarker == key && p.NextVersionID == version) {
				err = fmt.Errorf("the S3 server %s does not say where its list of versions goes on", b.cfg.Endpoint.Host)
			}
			if err != nil {
				yield(Object{}, err)
				return
			}
			for _, x := range all {
				if x.Key != o.Name {
					if !flush() {
						return
					}
					o = Object{Name: x.Key}
					clear(seen)
				}
				switch {
				case seen[x.ID]:
				case x.marker:
					o.Markers++
					o.Hidden = o.Hidden || x.IsLatest
				default:
					o.Versions = append(o.Versions, x.Version)
				}
				seen[x.ID] = true
			}
			if !p.IsTruncated {
				flush()
				return
			}
			key, version = p.NextKeyMarker, p.NextVersionID
		}
	}
}
