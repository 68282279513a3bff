package backup

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"filippo.io/age"
	zap "github.com/blevesearch/zapx/v17"

	"parley/app/internal/datadir"
	"parley/app/internal/node/views"
	"parley/app/internal/pooldir"
	"parley/internal/storage/s3/s3test"
	"parley/log"
	"parley/log/blobs"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/projectionstest"
	"parley/webfront/past"
)

var (
	asBoss  = chat.Origin{By: "admin:boss", Node: "n1", Trusted: true}
	asNode  = chat.Origin{By: "node:n1", Node: "n1", Trusted: true}
	asAlice = chat.Origin{By: "sip:alice@contoso.test", Endpoint: "e0", Node: "n1", Incarnation: 1}
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// spare is a machine that prepares the restore of a backup.
type spare struct {
	t           *testing.T
	backup, dir string
	key         *Key
	notes       []string
}

func newSpare(t *testing.T, backup string) *spare {
	return &spare{t: t, backup: backup, dir: filepath.Join(t.TempDir(), "prepared")}
}

func (s *spare) notify(note string) { s.notes = append(s.notes, note) }

func (s *spare) tryPrepare(at Moment) (Advanced, error) {
	o := Preparing{Dir: s.dir, At: at, Key: s.key, Notify: s.notify}
	return reopen(s.t, s.backup).Prepare(s.t.Context(), o, time.Now(), nil)
}

func (s *spare) prepare(at Moment) Advanced {
	s.t.Helper()
	r, err := s.tryPrepare(at)
	check(s.t, err)
	return r
}

func (s *spare) tryRestore(prepared string, at Moment, nodes int) (Restored, error) {
	o := Restoring{Dir: s.t.TempDir(), Pool: pooldir.Options{Nodes: nodes, BasePort: 15000}, At: at, Key: s.key,
		NoKeys: true, DropKeys: true, Prepared: prepared, Notify: s.notify}
	return reopen(s.t, s.backup).Restore(s.t.Context(), o, time.Now(), nil)
}

// restoreBothWays checks that the preparation changes nothing of a restore's result, and is not changed by it.
func (s *spare) restoreBothWays(at Moment) Restored {
	s.t.Helper()
	before := filesIn(s.t, s.dir)
	got, err := s.tryRestore(s.dir, at, 1)
	check(s.t, err)
	want, err := s.tryRestore("", at, 1)
	check(s.t, err)
	facts := func(r Restored) []any {
		data := dataOf(s.t, r.Pool, 0)
		return []any{r.Mark, past.Summary(r.State).State, r.Applied.Keys, r.uploads, r.removal, r.Waiting, r.Contents,
			r.Feeds, filesIn(s.t, filepath.Join(data, datadir.Files)), restoredState(s.t, r.Pool).Offset()}
	}
	if got, want := facts(got), facts(want); !reflect.DeepEqual(got, want) {
		s.t.Errorf("with the preparation:\n%v\nwithout:\n%v", got, want)
	}
	if !maps.Equal(before, filesIn(s.t, s.dir)) {
		s.t.Error("the restore has changed the preparation")
	}
	return got
}

func dataOf(t *testing.T, p *pooldir.Pool, node int) string {
	t.Helper()
	c, err := p.Nodes[node].Load(nil)
	check(t, err)
	return c.Data
}

// filesIn returns the contents of the files below a directory, which may be missing.
func filesIn(t *testing.T, dir string) map[string]string {
	t.Helper()
	files := map[string]string{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(filepath.Join(dir, name))
		files[name] = string(content)
		return err
	})
	if !errors.Is(err, fs.ErrNotExist) {
		check(t, err)
	}
	return files
}

func filesWith(t *testing.T, dir, text string) (names []string) {
	t.Helper()
	for name, content := range filesIn(t, dir) {
		if bytes.Contains([]byte(content), []byte(text)) {
			names = append(names, name)
		}
	}
	return names
}

func TestPreparationFollowsTheBackups(t *testing.T) {
	l, backup := projectionstest.NewLog(t), t.TempDir()
	life, s := projectionstest.NewLife(l, 1), newSpare(t, backup)
	var had event.Offset
	for _, full := range []bool{false, false, true} {
		life.Until(had + 400)
		add(t, backup, l.Log, full)
		if had > 0 {
			if r := s.restoreBothWays(Moment{}); r.NewEvents != r.Event-had {
				t.Errorf("the restore has applied %d events after event %d", r.NewEvents, had)
			}
		}
		before := filesIn(t, backup)
		if r := s.prepare(Moment{}); r.Event != l.Head().Offset || r.NewEvents != r.Event-had {
			t.Errorf("prepared %d new events after event %d, up to %d", r.NewEvents, had, r.Event)
		}
		if !maps.Equal(before, filesIn(t, backup)) {
			t.Error("the preparation has changed the backup")
		}
		had = l.Head().Offset
	}
	if r := s.prepare(Moment{}); r.NewEvents != 0 || len(s.notes) > 0 {
		t.Errorf("a run with nothing new has applied %d events; notes: %q", r.NewEvents, s.notes)
	}
	wantAllViewsAt(t, dataOf(t, s.restoreBothWays(Moment{}).Pool, 0), had)
}

// wantAllViewsAt checks how far the projections and indexes are without reading any log.
func wantAllViewsAt(t *testing.T, dir string, want event.Offset) {
	t.Helper()
	v, err := views.OpenOffline(t.Context(), dir, projectionstest.NewLog(t).Log)
	check(t, err)
	for _, r := range v.Runners() {
		if r.Offset() != want {
			t.Errorf("%s is at event %d instead of %d", r.Name(), r.Offset(), want)
		}
	}
	check(t, v.Close())
}

// Some entries have several events. A preparation stops before such an entry, and a restore takes a part of it.
func TestPreparationAtEveryMoment(t *testing.T) {
	p, rooms := town(t)
	backup := t.TempDir()
	add(t, backup, p.Log, false)
	from := p.Log.Head().Offset
	talk(t, p, rooms, 1)
	add(t, backup, p.Log, false)
	s, stoppedEarlier := newSpare(t, backup), false
	for at := from; at <= p.Log.Head().Offset; at++ {
		stoppedEarlier = s.prepare(Moment{Event: at}).Event < at || stoppedEarlier
		if r := s.restoreBothWays(Moment{Event: at}); r.Event != at {
			t.Errorf("restored up to event %d instead of %d", r.Event, at)
		}
	}
	if !stoppedEarlier {
		t.Error("no moment was within an entry")
	}
}

func TestPreparationErases(t *testing.T) {
	const text, content = "zq7xk9vwm3lp0rtyb8nchs5d", "a shared secret" // the text does not compress, and is one word
	pool := newSharing(t)
	s := newSpare(t, pool.dir)
	var rooms []event.RoomID
	for room := range pool.pool.State().Rooms() {
		if room.ID != pool.room {
			rooms = append(rooms, room.ID)
		}
	}
	talk(t, pool.pool, append(rooms, pool.room), 1)
	pool.pool.Must(t, asAlice, &chat.Post{Room: pool.room, Text: text})
	for range 20 { // with these the index does not drop the text's segment by itself
		pool.pool.Must(t, asAlice, &chat.Post{Room: rooms[0], Text: "stays"})
	}
	file := pool.upload(content)
	pool.upload("stays")
	pool.backup(Creating{})
	s.prepare(Moment{})
	for _, part := range []string{datadir.Log, datadir.Views} {
		if len(filesWith(t, filepath.Join(s.dir, part), text)) == 0 {
			t.Fatalf("the test does not find the text in %s", part)
		}
	}
	if !indexFilesHave(t, s.dir, text) {
		t.Fatal("the test does not find the word in the search index")
	}
	pool.pool.Must(t, asBoss, &chat.ClearRoom{Room: pool.room, Until: pool.pool.Now()})
	pool.pool.Must(t, asNode, &chat.RemoveFiles{Room: pool.room, Files: []event.FileRef{file}})
	pool.backup(Creating{})

	// The nodes find the removal undone, and so also purge the views that have the text.
	l, err := log.Open(filepath.Join(dataOf(t, s.restoreBothWays(Moment{}).Pool, 0), datadir.Log), log.Options{})
	check(t, err)
	purged := false
	_, err = l.Erase(t.Context(), l.Head().Offset, func(context.Context) error {
		purged = true
		return nil
	})
	if err := errors.Join(err, l.Close()); err != nil || !purged {
		t.Errorf("a restored node would not purge its views: %v", err)
	}

	s.prepare(Moment{})
	if names := append(filesWith(t, s.dir, text), filesWith(t, s.dir, content)...); len(names) > 0 {
		t.Errorf("%v have what was removed", names)
	}
	if indexFilesHave(t, s.dir, text) {
		t.Error("the files of the search index have the removed word")
	}
	tables, err := filepath.Glob(filepath.Join(s.dir, "*", "*.sst"))
	check(t, err)
	talk(t, pool.pool, []event.RoomID{pool.room}, 1)
	pool.backup(Creating{})
	s.prepare(Moment{})
	for _, name := range tables {
		if _, err := os.Stat(name); err != nil {
			t.Errorf("a run without a new removal has rewritten a table: %v", err)
		}
	}
}

// indexFilesHave reports whether a segment has a word, even if only of a deleted document.
func indexFilesHave(t *testing.T, dir, word string) (found bool) {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, datadir.Search, "*", "*", "store", "*.zap"))
	check(t, err)
	for _, name := range names {
		segment, err := new(zap.ZapPlugin).Open(name)
		check(t, err)
		words, err := segment.Dictionary("text")
		check(t, err)
		has, err := words.Contains([]byte(word))
		check(t, errors.Join(err, segment.Close()))
		found = found || has
	}
	return found
}

func TestPreparationKnowsWhatARestoreLearns(t *testing.T) {
	//nolint:staticcheck // most users have such keys
	id, err := age.GenerateX25519Identity()
	check(t, err)
	const keys = "the signing keys of the pool"
	locked := Creating{Lock: &Lock{recipients: []age.Recipient{id.Recipient()}}, Keys: []byte(keys)}
	pool := newSharing(t)
	s := newSpare(t, pool.dir)
	s.key = &Key{identities: []age.Identity{id}}
	pool.upload("plan")
	pool.upload("lost")
	check(t, pool.store.Remove(sha256.Sum256([]byte("lost"))))
	pool.pool.Must(t, asBoss, &chat.SetFeed{Feed: "slow", Info: event.FeedInfo{Adapter: "jsonl"}})
	talk(t, pool.pool, []event.RoomID{pool.room}, 1)
	pool.pool.Must(t, asBoss, &chat.ClearRoom{Room: pool.room, Until: pool.pool.Now()})
	pool.backup(locked)
	s.prepare(Moment{})
	r := s.restoreBothWays(Moment{})
	if string(r.Applied.Keys) != keys || !slices.Equal(r.Waiting, []string{"slow"}) || r.Contents != (Contents{2, 1}) {
		t.Errorf("keys %q, waiting for %v, %+v", r.Applied.Keys, r.Waiting, r.Contents)
	}
	if names := filesWith(t, s.dir, keys); len(names) > 0 {
		t.Errorf("%v have the keys", names)
	}

	searched := reopen(t, pool.dir).Shared[0].Name
	pool.upload("photo")
	locked.Keys = nil
	pool.backup(locked)
	s.restoreBothWays(Moment{})
	flipByte(t, searched, headerBytes+300) // whoever reads the file again fails
	if r := s.prepare(Moment{}); r.Contents != (Contents{3, 1}) {
		t.Errorf("%+v", r.Contents)
	}
}

func TestPreparationFromABucket(t *testing.T) {
	pool, place := newSharing(t), &Place{Dir: "/pool/", Bucket: s3test.New(t).Open(t)}
	open := func() *Set { return pool.open(place) }
	dir := t.TempDir()
	for i, content := range []string{"plan", "photo", "table"} {
		pool.upload(content)
		_, err := open().Create(Creating{Full: i == 2, Copy: func(after Mark, shared event.Offset, w io.Writer) error {
			return CopyStopped(t.Context(), pool.pool.Log, []string{pool.data}, after, shared, w, nil)
		}})
		check(t, err)
		r, err := open().Prepare(t.Context(), Preparing{Dir: dir}, time.Now(), nil)
		check(t, err)
		if r.Event != pool.pool.Log.Head().Offset || r.Contents != (Contents{Files: i + 1}) {
			t.Errorf("run %d ends at event %d with %+v", i, r.Event, r.Contents)
		}
	}
}

func TestEachMachineMakesItsNode(t *testing.T) {
	pool := newSharing(t)
	s := newSpare(t, pool.dir)
	pool.upload("plan")
	pool.backup(Creating{})
	s.prepare(Moment{})
	withinEntry := pool.pool.Log.Head().Offset + 1
	talk(t, pool.pool, []event.RoomID{pool.room}, 1)
	pool.backup(Creating{})
	for _, at := range []Moment{{}, {Event: withinEntry}} {
		r, err := s.tryRestore(s.dir, at, 3)
		check(t, err)
		talk(t, pool.pool, []event.RoomID{pool.room}, 1) // the backup grows meanwhile
		pool.backup(Creating{})
		for i, prepared := range []string{s.dir, s.dir, ""} {
			node := r.Pool.Nodes[i]
			o := NodeRestoring{Start: filepath.Join(filepath.Dir(node.Config), StartFile), Prepared: prepared}
			o.Config, err = node.Load(nil)
			check(t, err)
			first := o.Config.Data
			o.Config.Data = t.TempDir()
			_, err := reopen(t, pool.dir).RestoreNode(t.Context(), o, nil)
			check(t, err)
			for _, data := range []string{first, o.Config.Data} {
				if headOf(t, data) != headOf(t, dataOf(t, r.Pool, 0)) {
					t.Errorf("at %v, %s has another log than the first node", at, data)
				}
				if !blobs.At(filepath.Join(data, datadir.Files)).Has(sha256.Sum256([]byte("plan"))) {
					t.Errorf("%s lacks the shared file", data)
				}
			}
			check(t, claim(o.Config))
		}
	}
}

func headOf(t *testing.T, data string) log.Head {
	t.Helper()
	l, err := log.Open(filepath.Join(data, datadir.Log), log.Options{ReadOnly: true})
	check(t, err)
	head := l.Head()
	check(t, l.Close())
	return head
}

// flipByte damages a file as a disk does: its size and time stay.
func flipByte(t *testing.T, name string, at int) {
	t.Helper()
	info, err := os.Stat(name)
	check(t, err)
	content, err := os.ReadFile(name)
	check(t, err)
	content[min(at, len(content)-1)] ^= 1
	check(t, os.WriteFile(name, content, 0o600))
	check(t, os.Chtimes(name, info.ModTime(), info.ModTime()))
}
