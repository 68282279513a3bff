package backup

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"parley/internal/storage/destination"
	"parley/internal/storage/s3/s3test"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// from returns o with the pool as its source.
func (s *sharing) from(o Creating) Creating {
	o.Copy = func(after Mark, shared event.Offset, w io.Writer) error {
		return CopyStopped(s.t.Context(), s.pool.Log, []string{s.data}, after, shared, w, nil)
	}
	return o
}

// record adds the event with which a backup begins.
func (s *sharing) record(by event.Principal, request string) {
	read := &chat.RecordRead{What: string(roles.BackupRun), Filter: request}
	s.pool.Must(s.t, chat.Origin{By: by, Trusted: true}, read)
}

func (s *sharing) open(p *Place) *Set {
	s.t.Helper()
	set, err := p.Open(s.t.Context())
	if err != nil {
		s.t.Fatal(err)
	}
	return set
}

func TestByHandNeedsTheMark(t *testing.T) {
	s := newSharing(t)
	dir := filepath.Join(s.dir, "share", "backup")
	create := func(dir string) (Created, error) {
		return reopen(t, dir).CreateFromStopped(t.Context(), s.pool.Log, s.from(Creating{}))
	}
	s.record("admin:ann", "/backup")
	if out, err := create(dir); err != nil || len(out.Notes) != 1 || !strings.Contains(out.Notes[0], "mounted") {
		t.Fatalf("after a backup of 0.3 to an unknown place: %v, %v", out.Notes, err)
	}
	s.record("admin:ann", requestFor(dir))
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	if _, err := create(dir + "/"); !destination.IsMissing(err) {
		t.Errorf("without the share: %v", err)
	}
	if _, err := os.Stat(dir); err == nil {
		t.Error("the directory was made again")
	}
	if out, err := create(t.TempDir()); err != nil || len(out.Notes) > 0 {
		t.Errorf("another directory: %v, %v", out.Notes, err)
	}
	if _, err := MarkAt(t.Context(), filepath.Join(s.dir, "shaer", "backup")); err == nil {
		t.Error("a directory without its parent was marked")
	}
	if m, err := MarkAt(t.Context(), dir); err != nil || !m.Created {
		t.Fatal(m, err)
	}
	if _, err := create(dir); err != nil {
		t.Errorf("after it was marked: %v", err)
	}
}

// unmounting is a store whose share is replaced by an empty mount point just before a file is begun.
type unmounting struct {
	store
	unmount func()
}

func (u unmounting) create(from Mark, extension string) (draft, error) {
	u.unmount()
	return u.store.create(from, extension)
}

func TestNoFileStaysInAnEmptyMountPoint(t *testing.T) {
	s := newSharing(t)
	dir := filepath.Join(t.TempDir(), "share")
	set := reopen(t, dir)
	set.store = unmounting{set.store, func() {
		if err := errors.Join(os.Rename(dir, dir+".away"), os.Mkdir(dir, dirMode)); err != nil {
			t.Error(err)
		}
	}}
	_, err := set.CreateFromStopped(t.Context(), s.pool.Log, s.from(Creating{}))
	if left, _ := os.ReadDir(dir); !destination.IsMissing(err) || len(left) > 0 {
		t.Errorf("the mount point has %v; error: %v", left, err)
	}
}

func TestScheduleMarksOnlyADirectoryWithItsOwnBackup(t *testing.T) {
	s, other := newSharing(t), newSharing(t)
	s.backup(Creating{})
	other.record("node:n1", "/backup")
	other.backup(Creating{})
	for dir, wantsMark := range map[string]bool{s.dir: true, other.dir: false, t.TempDir(): false} {
		schedule := Schedule{Place: Place{Dir: dir}, History: &History{Log: s.pool.Log}}
		refusal := new(destination.Guard).Prepare(t.Context(), schedule.use())
		marked, err := schedule.Destination().Marked(t.Context())
		if err != nil || marked != wantsMark || destination.IsMissing(refusal) == wantsMark {
			t.Errorf("marked: %t, %v; want %t; refusal: %v", marked, err, wantsMark, refusal)
		}
	}
}

// spoiling is a store that changes each file after it was stored.
type spoiling struct {
	store
	spoil func([]byte) []byte
	keeps bool // as in a bucket, files are read back under their name, and they cannot be removed
}

func (s spoiling) create(from Mark, extension string) (draft, error) {
	d, err := s.store.create(from, extension)
	if s.keeps {
		return struct{ draft }{d}, err
	}
	return d, err
}

func (s spoiling) open(name string) (io.ReadCloser, error) {
	content, err := os.ReadFile(name)
	return io.NopCloser(bytes.NewReader(s.spoil(content))), err
}

func (s spoiling) remove(name string) error {
	if s.keeps {
		return os.ErrPermission
	}
	return s.store.remove(name)
}

// New files are read back without the private key, and no old one is removed for a bad one.
func TestReadBack(t *testing.T) {
	s := newSharing(t)
	//nolint:staticcheck // most users have such keys
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	lock, err := NewLock("", []string{identity.Recipient().String()})
	if err != nil {
		t.Fatal(err)
	}
	create := func(st spoiling) error {
		s.upload("more")
		set := reopen(t, s.dir)
		st.store = set.store
		set.store = st
		_, err := set.Create(s.from(Creating{Lock: lock, Full: true, Keep: 1}))
		return err
	}
	if err := create(spoiling{spoil: func(b []byte) []byte { return b }}); err != nil {
		t.Fatal(err)
	}
	good := reopen(t, s.dir).Last().Name
	cut := func(b []byte) []byte { return b[:len(b)-1] }
	for name, spoil := range map[string]func([]byte) []byte{
		"cut":     cut,
		"header":  func(b []byte) []byte { return bytes.Replace(b, []byte("contoso"), []byte("kontoso"), 1) },
		"content": func(b []byte) []byte { return append(cut(b), ^b[len(b)-1]) },
	} {
		err := create(spoiling{spoil: spoil})
		if err == nil || !strings.Contains(err.Error(), "read back") || reopen(t, s.dir).Last().Name != good {
			t.Errorf("%s: %v, %v", name, err, reopen(t, s.dir).Parts)
		}
	}
	again := reopen(t, s.dir) // without new events, the new file has the name of the good one
	again.store = spoiling{store: again.store, spoil: cut}
	_, err = again.Create(s.from(Creating{Lock: lock, Full: true}))
	if last := reopen(t, s.dir).Last(); err == nil || last == nil || last.Name != good {
		t.Errorf("the same events again: %v, %v", err, last)
	}
	if err := create(spoiling{spoil: cut, keeps: true}); !errors.Is(err, errUnremoved) {
		t.Errorf("a bad file that stays: %v", err)
	}
}

func TestBucketWithVersionsAndRetention(t *testing.T) {
	s, server := newSharing(t), s3test.New(t)
	server.Versions, server.Retention = true, true
	place := &Place{Dir: "chat", Bucket: server.Open(t)}
	for range 2 {
		s.upload("more")
		if _, err := s.open(place).Create(s.from(Creating{Full: true, Keep: 1})); err != nil {
			t.Fatal(err)
		}
	}
	const (
		expiry  = "<NoncurrentVersionExpiration><NoncurrentDays>7</NoncurrentDays></NoncurrentVersionExpiration>"
		enabled = "<Status>Enabled</Status>"
	)
	for rule, expires := range map[string]bool{
		enabled + expiry + "<Filter/>":                                     true,
		enabled + expiry + "<Filter><Prefix>chat/</Prefix></Filter>":       true,
		enabled + expiry + "<Filter><Prefix>other/</Prefix></Filter>":      false,
		enabled + expiry + "<Prefix>other/</Prefix>":                       false,
		enabled + expiry + "<Filter><And><Tag><Key/></Tag></And></Filter>": false,
		"<Status>Disabled</Status>" + expiry:                               false,
		enabled + "<AbortIncompleteMultipartUpload/>":                      false,
	} {
		server.Lifecycle = "<Rule>" + rule + "</Rule>"
		if err := s.open(place).Leftovers(); (err == nil) != expires {
			t.Errorf("%s: %v", rule, err)
		}
	}
	server.NoSettings = true
	if err := s.open(place).Leftovers(); err == nil || !strings.Contains(err.Error(), "keeps old versions") {
		t.Errorf("with a key that may not ask: %v", err)
	}
}

// Files in Glacier stop neither new backups nor a restore that does not need them, and one that does names them.
func TestArchivedFiles(t *testing.T) {
	s, server := newSharing(t), s3test.New(t)
	place := &Place{Dir: "chat", Bucket: server.Open(t)}
	add := func() Created {
		t.Helper()
		s.upload("more")
		out, err := s.open(place).Create(s.from(Creating{FullEvery: 200 * 365 * 24 * time.Hour}))
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	restore := func() error {
		_, err := s.open(&Place{Dir: "chat", Bucket: place.Bucket}).Apply(t.Context(), Moment{}, nil, nil, nil)
		return err
	}
	first := add()
	add()
	for _, archived := range []string{first.Name, add().Name} { // the oldest one, and the newest one
		object := strings.TrimPrefix(archived, "s3://parley/")
		server.Archive(true, object)
		err := restore()
		if err == nil || !strings.Contains(err.Error(), "Glacier") || !strings.Contains(err.Error(), object) {
			t.Errorf("%s is archived: %v", object, err)
		}
		server.Archive(false, object)
	}
	server.Archive(true, strings.TrimPrefix(first.Name, "s3://parley/"))
	if out := add(); out.From.Entry != 0 {
		t.Error("the new file builds on an archived one")
	}
	if err := restore(); err != nil {
		t.Error(err)
	}
	if err := s.open(place).Leftovers(); err == nil || !strings.Contains(err.Error(), first.Name) {
		t.Errorf("the archived file is not named: %v", err)
	}
}
