package backup

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"

	"parley/app/internal/apiclient"
	"parley/app/internal/datadir"
	"parley/log"
	"parley/log/blobs"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
)

var long = strings.Repeat("long ", pieceBytes) // more than a piece

// sharing is a pool whose users share files, and its backup.
type sharing struct {
	t     *testing.T
	pool  *admintest.Pool
	room  event.RoomID
	data  string // of the node
	store *blobs.Store
	dir   string
}

func newSharing(t *testing.T) *sharing {
	p, rooms := town(t)
	s := &sharing{t: t, pool: p, room: rooms[0], data: t.TempDir(), dir: t.TempDir()}
	var err error
	if s.store, err = blobs.Open(filepath.Join(s.data, datadir.Files)); err != nil {
		t.Fatal(err)
	}
	return s
}

func (s *sharing) upload(content string) event.FileRef {
	s.t.Helper()
	w, err := s.store.New()
	if err != nil {
		s.t.Fatal(err)
	}
	if _, err := io.WriteString(w, content); err != nil {
		s.t.Fatal(err)
	}
	sum, err := w.Commit()
	if err != nil {
		s.t.Fatal(err)
	}
	out := s.pool.Must(s.t, chat.Origin{By: "sip:alice@contoso.test", Node: "n1", Incarnation: 1, Trusted: true},
		&chat.UploadFile{Room: s.room, Size: uint64(len(content)), SHA256: sum[:], Extension: "txt"})
	return event.FileRef{File: out.Result.File, Offset: out.Offset, Size: uint64(len(content))}
}

// backup adds to the backup, and returns how many contents and how many missing ones it got.
func (s *sharing) backup(o Creating) (files, missing int) {
	s.t.Helper()
	o.Copy = func(after Mark, shared event.Offset, w io.Writer) error {
		return CopyStopped(s.t.Context(), s.pool.Log, []string{s.data}, after, shared, w, nil)
	}
	out, err := reopen(s.t, s.dir).Create(o)
	if err != nil {
		s.t.Fatal(err)
	}
	if (out.Shared.Name != "") != (out.Shared.Shared.Files > 0) {
		s.t.Errorf("%+v", out.Shared)
	}
	return out.Shared.Shared.Files, out.Shared.Shared.Missing
}

// contents restores the contents at a moment.
func (s *sharing) contents(m Moment, key *Key) (out Contents, names []string, err error) {
	s.t.Helper()
	set := reopen(s.t, s.dir)
	r, err := set.Apply(s.t.Context(), m, key, nil, nil)
	if err != nil {
		s.t.Fatal(err)
	}
	to := s.t.TempDir()
	into, err := blobs.Open(to)
	if err != nil {
		s.t.Fatal(err)
	}
	if out, err = set.Contents(s.t.Context(), r, key, into); err != nil {
		return out, nil, err
	}
	again, err := set.Contents(s.t.Context(), r, key, nil)
	if err != nil || again != out {
		s.t.Errorf("verified %+v, %v, restored %+v", again, err, out)
	}
	for _, name := range []string{"plan", "photo", "table", long, ""} {
		f, err := into.Checked(sha256.Sum256([]byte(name)))
		if err == nil {
			names = append(names, name[:min(5, len(name))])
			err = f.Close()
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			s.t.Error(err)
		}
	}
	return out, names, nil
}

// Each shared file is in the backup once, also if the backup began without them.
func TestShared(t *testing.T) {
	//nolint:staticcheck // most users have such keys
	id, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	lock, key := &Lock{recipients: []age.Recipient{id.Recipient()}}, &Key{identities: []age.Identity{id}}
	s := newSharing(t)
	plan := s.upload("plan")
	if _, err := reopen(t, s.dir).Create(Creating{Lock: lock, Copy: func(after Mark, _ event.Offset, w io.Writer) error { // an earlier version
		_, err := Copy(t.Context(), s.pool.Log, after, nil, w)
		return err
	}}); err != nil {
		t.Fatal(err)
	}
	if c, _, err := s.contents(Moment{}, key); err != nil || c != (Contents{Files: 1, Lacking: 1}) {
		t.Errorf("without contents: %+v, %v", c, err)
	}
	s.upload("photo")
	s.upload("photo")
	for i, want := range []int{2, 0} {
		if n, missing := s.backup(Creating{Lock: lock}); n != want || missing != 0 {
			t.Errorf("run %d: %d contents, %d missing", i, n, missing)
		}
	}
	s.upload("plan")
	s.upload(long)
	last := s.upload("")
	if n, _ := s.backup(Creating{Lock: lock}); n != 3 {
		t.Errorf("%d contents, want those of the three new files", n)
	}
	s.pool.Must(t, chat.Origin{By: "node:n1", Node: "n1", Trusted: true}, &chat.RemoveFiles{Room: s.room, Files: []event.FileRef{plan, last}})
	table := s.upload("table")
	gone := blobs.Sum(sha256.Sum256([]byte("table")))
	if err := s.store.Remove(gone); err != nil {
		t.Fatal(err)
	}
	if n, missing := s.backup(Creating{Lock: lock}); n != 0 || missing != 1 {
		t.Errorf("%d contents, %d missing, want one missing", n, missing)
	}
	for _, c := range []struct {
		at   event.Offset
		want Contents
		has  string
	}{
		{0, Contents{5, 1}, "plan photo long "},
		{table.Offset - 1, Contents{4, 0}, "plan photo long "},
		{last.Offset, Contents{6, 0}, "plan photo long  "},
		{plan.Offset, Contents{1, 0}, "plan"}, // a later file has it
	} {
		got, names, err := s.contents(Moment{Event: c.at}, key)
		has := strings.Join(names, " ")
		if err != nil || got != c.want || has != c.has {
			t.Errorf("at %d: %+v with %q, %v, want %+v with %q", c.at, got, has, err, c.want, c.has)
		}
	}
	s.upload("table") // brings the missing content
	if n, missing := s.backup(Creating{Lock: lock}); n != 1 || missing != 0 {
		t.Errorf("%d contents, %d missing, want one", n, missing)
	}
	if n, _ := s.backup(Creating{Lock: lock, Full: true}); n != 4 {
		t.Errorf("a full backup has %d contents, want 4", n)
	}
}

// A damaged file with contents is found. Without it the rest can be restored, and the next run replaces it.
func TestSharedDamage(t *testing.T) {
	s := newSharing(t)
	s.upload("plan")
	s.backup(Creating{})
	name := reopen(t, s.dir).Shared[0].Name
	good, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	for i := headerBytes + 6; i < len(good); i++ { // the compression begins with some bits that mean nothing
		b := append([]byte(nil), good...)
		b[i] ^= 0x10
		if err := os.WriteFile(name, b, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, _, err := s.contents(Moment{}, nil); !errors.Is(err, event.ErrCorrupt) {
			t.Errorf("a flipped bit in byte %d of %d: %v", i, len(good), err)
		}
	}
	if err := os.Remove(name); err != nil {
		t.Fatal(err)
	}
	if c, _, err := s.contents(Moment{}, nil); err != nil || c != (Contents{Files: 1, Lacking: 1}) {
		t.Errorf("without the file: %+v, %v", c, err)
	}
	gap := func() error {
		set := reopen(t, s.dir)
		r, err := set.Apply(t.Context(), Moment{}, nil, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		return set.SharedGap(r)
	}
	if err := gap(); !errors.Is(err, event.ErrCorrupt) {
		t.Errorf("the loss is not noticed: %v", err)
	}
	if n, _ := s.backup(Creating{}); n != 1 || gap() != nil {
		t.Errorf("%d contents, want the lost one: %v", n, gap())
	}
}

// If the node ends in the middle of a content, the backup has the log, and the next run adds the content.
func TestSharedEnds(t *testing.T) {
	s := newSharing(t)
	s.upload("plan")
	s.upload(long)
	for _, reported := range []error{nil, io.ErrClosedPipe} {
		out, err := reopen(t, s.dir).Create(Creating{Full: true, Copy: func(after Mark, shared event.Offset, w io.Writer) error {
			var all bytes.Buffer
			if err := CopyStopped(t.Context(), s.pool.Log, []string{s.data}, after, shared, &all, nil); err != nil {
				return err
			}
			_, err := w.Write(all.Bytes()[:all.Len()-pieceBytes])
			return errors.Join(err, reported)
		}})
		if want := cmp.Or(reported, apiclient.ErrUnavailable); !errors.Is(err, want) || out.Name == "" || out.Shared != nil {
			t.Errorf("%+v, %v, want %v", out, err, want)
		}
	}
	if left, err := os.ReadDir(s.dir); err != nil || len(left) != 1 {
		t.Errorf("%v %v, want the log alone", left, err)
	}
	if n, missing := s.backup(Creating{}); n != 2 || missing != 0 {
		t.Errorf("%d contents, %d missing", n, missing)
	}
	if c, _, err := s.contents(Moment{}, nil); err != nil || c != (Contents{Files: 2}) {
		t.Errorf("%+v %v", c, err)
	}
}

// The log of a stopped node is copied up to its first damaged entry.
func TestDamagedTable(t *testing.T) {
	data := t.TempDir()
	dir := filepath.Join(data, datadir.Log)
	p := admintest.New(t, dir)
	for range 500 {
		p.Must(t, chat.Origin{By: "admin:boss", Node: "n1", Trusted: true},
			&chat.CreateCategory{Info: event.CategoryInfo{Name: rand.Text(), Description: rand.Text() + rand.Text() + rand.Text()}})
	}
	last := p.Log.Head().Offset
	if err := p.Log.Close(); err != nil {
		t.Fatal(err)
	}
	l, err := log.Open(dir, log.Options{}) // moves the entries into tables
	if err != nil {
		t.Fatal(err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	var largest string
	var content []byte
	tables, err := filepath.Glob(filepath.Join(dir, "*.sst"))
	for _, name := range tables {
		b, failed := os.ReadFile(name)
		if err = errors.Join(err, failed); len(b) > len(content) {
			largest, content = name, b
		}
	}
	if err != nil || largest == "" {
		t.Fatal(tables, err)
	}
	content[len(content)/2] ^= 1
	if err := os.WriteFile(largest, content, 0o600); err != nil {
		t.Fatal(err)
	}
	if l, err = log.Open(dir, log.Options{ReadOnly: true}); err != nil {
		t.Fatal(err)
	}
	defer l.Close() //nolint:errcheck // nothing was written
	to := filepath.Join(t.TempDir(), "backup")
	var damage error
	out, err := reopen(t, to).Create(Creating{Copy: func(after Mark, shared event.Offset, w io.Writer) error {
		return CopyStopped(t.Context(), l, []string{data}, after, shared, w, &damage)
	}})
	if err != nil || !errors.Is(damage, event.ErrCorrupt) {
		t.Fatalf("%v, damage %v", err, damage)
	}
	got, err := reopen(t, to).Apply(t.Context(), Moment{}, nil, nil, nil)
	if err != nil || got.Event != out.To.Event || got.Event < last/4 || got.Event >= last {
		t.Errorf("%+v of %d events, %v", out.To, last, err)
	}
}

// After a change of the recipients the new key alone restores everything that the nodes have.
func TestNewRecipient(t *testing.T) {
	s := newSharing(t)
	s.upload("plan")
	s.upload("photo")
	for i, has := range []int{2, 3} {
		//nolint:staticcheck // most users have such keys
		id, err := age.GenerateX25519Identity()
		if err != nil {
			t.Fatal(err)
		}
		lock, err := NewLock("", []string{id.Recipient().String()})
		if err != nil {
			t.Fatal(err)
		}
		for range 2 {
			s.pool.Must(t, chat.Origin{By: "admin:boss", Node: "n1", Trusted: true}, &chat.CreateCategory{Info: event.CategoryInfo{Name: rand.Text()}})
			s.backup(Creating{Lock: lock})
		}
		if n := len(reopen(t, s.dir).complete()); n != i+1 {
			t.Errorf("%d complete backups for %d keys", n, i+1)
		}
		if c, _, err := s.contents(Moment{}, &Key{identities: []age.Identity{id}}); err != nil || c != (Contents{Files: has, Lacking: i}) {
			t.Fatalf("key %d: %+v, %v", i, c, err)
		}
		s.upload("table")
		if i == 0 {
			if err := s.store.Remove(sha256.Sum256([]byte("photo"))); err != nil {
				t.Fatal(err)
			}
		}
	}
}
