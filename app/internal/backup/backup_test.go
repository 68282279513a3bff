package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/app/internal/apiclient"
	"parley/app/internal/datadir"
	"parley/app/internal/pooldir"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/webfront/admin/admintest"
	"parley/webfront/past"
)

//suite:cost race=80

// talk lets two users join some rooms with one command, post and leave.
func talk(t *testing.T, p *admintest.Pool, rooms []event.RoomID, n int) {
	t.Helper()
	for i := range n {
		for _, u := range []event.Principal{"sip:alice@contoso.test", "sip:bob@contoso.test"} {
			o := chat.Origin{By: u, Endpoint: event.Endpoint(fmt.Sprint("e", i)), Node: "n1", Incarnation: 1}
			p.Must(t, o, &chat.Join{Rooms: rooms})
			p.Must(t, o, &chat.Post{Room: rooms[i%len(rooms)], Text: fmt.Sprintf("message %d", i)})
		}
	}
}

func town(t *testing.T) (p *admintest.Pool, rooms []event.RoomID) {
	t.Helper()
	p = admintest.New(t, "")
	boss := chat.Origin{By: "admin:boss", Node: "n1", Trusted: true}
	for _, u := range []event.Principal{"sip:alice@contoso.test", "sip:bob@contoso.test"} {
		p.Must(t, boss, &chat.CreateUser{User: u, Info: event.UserInfo{Enabled: true}, Secret: (*passwords.Vault)(nil).Secret(u, admintest.Domain, "parley", true)})
	}
	cat := p.Must(t, boss, &chat.CreateCategory{Info: event.CategoryInfo{Name: "General", Allowed: []event.Principal{"*"}, ChatHistory: true}}).Result.Category
	for _, name := range []string{"Lobby", "Yard", "Hall"} {
		rooms = append(rooms, p.Must(t, boss, &chat.CreateRoom{Info: event.RoomInfo{Name: name, Category: cat, Privacy: event.PrivacyOpen}}).Result.Room)
	}
	return p, rooms
}

// add backs a log up into a directory.
func add(t *testing.T, dir string, l *log.Log, full bool) Created {
	t.Helper()
	s, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	out, err := s.Create(Creating{Full: full, Copy: func(after Mark, _ event.Offset, w io.Writer) error {
		_, err := Copy(t.Context(), l, after, nil, w)
		return err
	}})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func reopen(t *testing.T, dir string) *Set {
	t.Helper()
	s, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// A backup names the removals whose texts it may have, until they are erased.
func TestUnerased(t *testing.T) {
	p, rooms := town(t)
	talk(t, p, rooms, 2)
	p.Must(t, chat.Origin{By: "node:n1", Node: "n1", Trusted: true}, &chat.RaiseFormat{Members: []event.NodeID{"n1"}})
	boss := chat.Origin{By: "admin:boss", Node: "n1", Trusted: true}
	first := p.Must(t, boss, &chat.ClearRoom{Room: rooms[0], Until: p.Now()}).Offset
	second := p.Must(t, boss, &chat.ClearRoom{Room: rooms[1], Until: p.Now()}).Offset
	search := p.Must(t, boss, &chat.SearchMessages{Rooms: rooms, Query: event.Query{Text: "words"}}).Offset
	last := p.Must(t, boss, &chat.EraseTexts{Room: rooms[0], Events: []event.Offset{search}, Holds: p.State().Holds().Epoch()}).Offset
	talk(t, p, rooms, 1)
	for erased, want := range [][3]event.Offset{{0, first, last}, {first, second, last}, {second, last, last}, {last, 0, 0}} {
		if _, err := p.Log.Erase(t.Context(), want[0]); err != nil {
			t.Fatal(err)
		}
		if got := add(t, t.TempDir(), p.Log, true).Unerased; got.First != want[1] || got.Last != want[2] {
			t.Errorf("with %d removals erased: %+v, want %v", erased, got, want[1:])
		}
	}
}

// A restore erases what the backup has of removed texts, unless a feed from before the removal still has to deliver them.
func TestRestoreErases(t *testing.T) {
	p, rooms := town(t)
	dir := t.TempDir()
	boss := chat.Origin{By: "admin:boss", Node: "n1", Trusted: true}
	setFeed := func(name string) { p.Must(t, boss, &chat.SetFeed{Feed: name, Info: event.FeedInfo{Adapter: "jsonl"}}) }
	talk(t, p, rooms, 2)
	add(t, dir, p.Log, false)
	p.Must(t, boss, &chat.ClearRoom{Room: rooms[0], Until: p.Now()})
	setFeed("between")
	p.Must(t, boss, &chat.ClearRoom{Room: rooms[1], Until: p.Now()})
	setFeed("after")
	add(t, dir, p.Log, false)
	r, err := reopen(t, dir).Restore(t.Context(), Restoring{Dir: t.TempDir(), Pool: pooldir.Options{Nodes: 1, BasePort: 15000}, NoKeys: true}, time.Now(), nil)
	if err != nil || !slices.Equal(r.Waiting, []string{"between"}) {
		t.Fatalf("the erasure waits for %v, %v", r.Waiting, err)
	}
	node, err := r.Pool.Nodes[0].Load(nil)
	if err != nil {
		t.Fatal(err)
	}
	l, err := log.Open(filepath.Join(node.Data, datadir.Log), log.Options{ReadOnly: true})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close() //nolint:errcheck // nothing was written
	events, err := l.Read(1, 1000)
	var texts []string
	for _, e := range events {
		if v, ok := e.Event.(*event.Posted); ok {
			texts = append(texts, v.Text)
		}
	}
	if want := []string{"", "", "message 1", "message 1"}; err != nil || !slices.Equal(texts, want) {
		t.Errorf("the restored log has %q, %v, want %q", texts, err, want)
	}
}

// A log that is restored to any event, also to one within an entry, is whole and gives the state that the pool had.
// Texts that were removed between two backups stay removed.
func TestEveryMoment(t *testing.T) {
	p, rooms := town(t)
	dir := filepath.Join(t.TempDir(), "backup")
	talk(t, p, rooms, 2)
	add(t, dir, p.Log, false)
	talk(t, p, rooms, 3)
	p.Must(t, chat.Origin{By: "admin:boss", Node: "n1", Trusted: true}, &chat.ClearRoom{Room: rooms[0], Until: p.Now()})
	head := p.Log.Head()
	if n, err := p.Log.Erase(t.Context(), head.Offset); err != nil || n == 0 {
		t.Fatalf("%d texts erased: %v", n, err)
	}
	add(t, dir, p.Log, false)
	s := reopen(t, dir)
	for o := event.Offset(1); o <= head.Offset; o++ {
		want, err := past.State(t.Context(), p.Log, o, nil)
		if err != nil {
			t.Fatal(err)
		}
		m := Moment{Event: o}
		if o%3 == 0 {
			run, err := p.Log.Read(o, 1)
			if err != nil {
				t.Fatal(err)
			}
			if at, err := p.Log.At(run[0].At); err != nil || at != o {
				continue // another event has the same time
			}
			m = Moment{Time: run[0].At}
		}
		to := filepath.Join(t.TempDir(), "log")
		r, err := s.WriteLog(t.Context(), to, m, nil, nil)
		if err != nil {
			t.Fatalf("%s: %v", m, err)
		}
		l, err := log.Open(to, log.Options{ReadOnly: true})
		if err != nil {
			t.Fatal(err)
		}
		got, err := past.State(t.Context(), l, o, nil)
		if err != nil {
			t.Fatalf("%s: %v", m, err)
		}
		if r.Event != o || l.Head().Chain != want.Chain() || got.Hash() != want.Hash() || r.State.Hash() != want.Hash() {
			t.Errorf("%s: restored up to event %d, state %x, want %x", m, r.Event, got.Hash(), want.Hash())
		}
		if err := l.Verify(t.Context(), 0, 0, nil); err != nil {
			t.Errorf("%s: %v", m, err)
		}
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// A copy that breaks off, with or without an error, leaves no file.
func TestCopyEnds(t *testing.T) {
	p, _ := town(t)
	dir := t.TempDir()
	for _, c := range []struct{ reported, want error }{{nil, apiclient.ErrUnavailable}, {io.ErrClosedPipe, io.ErrClosedPipe}} {
		_, err := reopen(t, dir).Create(Creating{Copy: func(after Mark, _ event.Offset, w io.Writer) error {
			var all bytes.Buffer
			if _, err := Copy(t.Context(), p.Log, after, nil, &all); err != nil {
				return err
			}
			_, err := w.Write(all.Bytes()[:all.Len()/2])
			return errors.Join(err, c.reported)
		}})
		if !errors.Is(err, c.want) {
			t.Errorf("%v, want %v", err, c.want)
		}
		if files, err := os.ReadDir(dir); err != nil || len(files) != 0 {
			t.Errorf("%v is left: %v", files, err)
		}
	}
}

// With a missing file, what comes before it can be restored. A new full backup needs no older file.
func TestMissingFile(t *testing.T) {
	p, rooms := town(t)
	dir := t.TempDir()
	first := add(t, dir, p.Log, false)
	talk(t, p, rooms, 1)
	second := add(t, dir, p.Log, false)
	talk(t, p, rooms, 1)
	third := add(t, dir, p.Log, false)
	if nothing := add(t, dir, p.Log, false); nothing.Name != "" || third.From != second.To {
		t.Fatalf("%+v, %+v", third, nothing)
	}
	if err := os.Remove(second.Name); err != nil {
		t.Fatal(err)
	}
	_, err := reopen(t, dir).Apply(t.Context(), Moment{}, nil, nil, nil)
	if !errors.Is(err, event.ErrCorrupt) || !strings.Contains(err.Error(), fmt.Sprintf("--at %d", first.To.Event)) {
		t.Errorf("without a file: %v", err)
	}
	if r, err := reopen(t, dir).Apply(t.Context(), Moment{Event: first.To.Event}, nil, nil, nil); err != nil || r.Event != first.To.Event {
		t.Errorf("before the missing file: %v", err)
	}
	talk(t, p, rooms, 1)
	full := add(t, dir, p.Log, true)
	for _, name := range []string{first.Name, third.Name} {
		if err := os.Remove(name); err != nil {
			t.Fatal(err)
		}
	}
	if r, err := reopen(t, dir).Apply(t.Context(), Moment{}, nil, nil, nil); err != nil || r.Event != full.To.Event || r.Event != p.Log.Head().Offset {
		t.Errorf("after a new full backup: %v", err)
	}
}

// Every changed byte of a file is found.
func TestDamage(t *testing.T) {
	p, _ := town(t)
	dir := t.TempDir()
	name := add(t, dir, p.Log, false).Name
	good, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	check := func(b []byte) error {
		if err := os.WriteFile(name, b, 0o600); err != nil {
			t.Fatal(err)
		}
		s, err := Open(dir)
		if err == nil {
			_, err = s.Apply(context.Background(), Moment{}, nil, nil, nil)
		}
		return err
	}
	for i := 0; i < len(good); i += 7 {
		if i == headerBytes+5 { // the size of the compression's window, which does not change the content
			continue
		}
		b := append([]byte(nil), good...)
		b[i] ^= 0x10
		if err := check(b); err == nil {
			t.Errorf("a flipped bit in byte %d of %d is not found", i, len(good))
		}
	}
	for _, n := range []int{0, 1, headerBytes, headerBytes + 1, len(good) - 1} {
		if err := check(good[:n]); !errors.Is(err, event.ErrCorrupt) {
			t.Errorf("cut to %d of %d bytes: %v", n, len(good), err)
		}
	}
	if err := check(good); err != nil {
		t.Error(err)
	}
}

// A node that is behind can continue the backup later. A pool that was recovered without the last events of the backup cannot.
func TestBehindOrRecovered(t *testing.T) {
	l, err := log.Open("log", log.Options{FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close() //nolint:errcheck // it is in memory
	if err := l.Append([]log.Record{{Index: 1, Term: 2, Type: 1}}); err != nil {
		t.Fatal(err)
	}
	if _, err := l.Commit(1); err != nil {
		t.Fatal(err)
	}
	for term, later := range map[uint64]bool{1: false, 2: true, 3: true} {
		err := Continues(l, Mark{Entry: 5, Term: term, Event: 3})
		if !errors.Is(err, ErrHistory) || strings.Contains(err.Error(), "try again later") != later {
			t.Errorf("backup until term %d: %v", term, err)
		}
	}
}
