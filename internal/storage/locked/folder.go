package locked

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"strings"
	"time"

	"parley/internal/base/wait"
	"parley/internal/storage/s3"
)

// folder has the objects of one feed. Names are relative to it.
type folder struct {
	bucket *s3.Bucket
	prefix string // with a slash at its end
}

func (f *folder) String() string { return "s3://" + f.bucket.Name() + "/" + f.prefix }

// objects is s3.Bucket.Objects. after may be empty.
func (f *folder) objects(ctx context.Context, prefix, after string) iter.Seq2[s3.Object, error] {
	if after != "" {
		after = f.prefix + after
	}
	return func(yield func(s3.Object, error) bool) {
		for o, err := range f.bucket.Objects(ctx, f.prefix+prefix, after) {
			o.Name = strings.TrimPrefix(o.Name, f.prefix)
			if (o.Name != "" || err != nil) && !yield(o, err) { // consoles make an object for the folder itself
				return
			}
		}
	}
}

// object returns what there is under a name, which may be nothing.
func (f *folder) object(ctx context.Context, name string) (s3.Object, error) {
	for o, err := range f.objects(ctx, name, "") {
		if err != nil || o.Name == name {
			return o, err
		}
	}
	return s3.Object{Name: name}, nil
}

// read passes the content of a version to use, which need not read it, and returns its SHA-256.
func (f *folder) read(ctx context.Context, name, version string, use func(io.Reader) error) ([]byte, error) {
	body, err := f.bucket.GetVersion(ctx, f.prefix+name, version)
	if err != nil {
		return nil, err
	}
	defer body.Close() //nolint:errcheck // read only
	h := sha256.New()
	if use != nil {
		if err := use(io.TeeReader(body, h)); err != nil {
			return nil, err
		}
	}
	_, err = io.Copy(h, body)
	return h.Sum(nil), err
}

func sumOf(content *io.SectionReader) ([]byte, error) {
	h := sha256.New()
	_, err := io.Copy(h, io.NewSectionReader(content, 0, content.Size()))
	return h.Sum(nil), err
}

func inMemory(b []byte) *io.SectionReader {
	return io.NewSectionReader(bytes.NewReader(b), 0, int64(len(b)))
}

// Requests for one name that meet are repeated so often, after such a pause.
const (
	conflicts     = 4
	afterConflict = 200 * time.Millisecond
)

// create stores a content under the name of o, unless that has a version. It returns the oldest version, and whether this call has
// made it. o is what was there a moment ago.
func (f *folder) create(ctx context.Context, o s3.Object, content *io.SectionReader, l s3.Lock) (v s3.Version, made bool, err error) {
	for n := 1; len(o.Versions) == 0; n++ {
		if v.ID, err = f.bucket.PutLocked(ctx, f.prefix+o.Name, content, l); !errors.Is(err, fs.ErrExist) || n == conflicts {
			return v, true, err
		}
		if err = wait.Sleep(ctx, time.Duration(n-1)*afterConflict); err == nil {
			o, err = f.object(ctx, o.Name)
		}
		if err != nil {
			return v, false, err
		}
	}
	return o.Versions[0], false, nil
}

// errTaken says that a name has another content.
var errTaken = errors.New("the bucket has a different object with that name, which cannot be replaced; give the feed another folder with the option folder")

// store makes sure that the name of o has a content, locked as the settings say. It returns the version, and the end of its lock.
func (f *folder) store(ctx context.Context, o s3.Object, content *io.SectionReader, s *Settings, now time.Time) (version string, until time.Time, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("%s%s: %w", f, o.Name, err)
		}
	}()
	want := s.lock(now)
	v, made, err := f.create(ctx, o, content, want)
	if err != nil || made {
		return v.ID, want.Until, err
	}
	if err := f.same(ctx, o.Name, v.ID, content); err != nil {
		return "", until, err
	}
	has, err := f.bucket.LockOf(ctx, f.prefix+o.Name, v.ID)
	if err != nil || has.Until.After(now) && holds(has, s3.Lock{Mode: want.Mode, Until: s.after(v.At)}) {
		return v.ID, has.Until, err
	}
	if has.Until.After(want.Until) { // neither part of a lock can be made weaker
		want.Until = has.Until
	}
	if strings.EqualFold(has.Mode, strict) {
		want.Mode = has.Mode
	}
	return v.ID, want.Until, f.bucket.Extend(ctx, f.prefix+o.Name, v.ID, want)
}

// same returns errTaken if a version has another content.
func (f *folder) same(ctx context.Context, name, version string, content *io.SectionReader) error {
	want, err := sumOf(content)
	if err != nil {
		return err
	}
	got, err := f.read(ctx, name, version, nil)
	if err == nil && !bytes.Equal(got, want) {
		return errTaken
	}
	if s3.Archived(err) {
		return fmt.Errorf("%s%s is in an archive storage class such as Glacier, and the feed must read it; "+
			"restore it, or give the feed another folder with the option folder: %w", f, name, err)
	}
	return err
}

// holds reports whether a lock is at least as long and as strict as another one.
func holds(has, want s3.Lock) bool {
	return !has.Until.Before(want.Until) && (strings.EqualFold(has.Mode, strict) || strings.EqualFold(has.Mode, want.Mode))
}

// confirm asks the server for the lock of a version: one that does not know locks may take the request and ignore them.
func (f *folder) confirm(ctx context.Context, name, version string, want s3.Lock) error {
	has, err := f.bucket.LockOf(ctx, f.prefix+name, version)
	if err == nil && !holds(has, want) {
		return fmt.Errorf("the S3 server has stored %s%s, but it is %s, and not %s", f, name, describe(has), describe(want))
	}
	return err
}

func describe(l s3.Lock) string {
	if l.Until.IsZero() {
		return "not locked"
	}
	return fmt.Sprintf("locked until %s in %s mode", l.Until.UTC().Format(time.RFC3339), strings.ToLower(l.Mode))
}
