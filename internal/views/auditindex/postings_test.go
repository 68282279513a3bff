package auditindex_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/admin/dump"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections"
	"parley/projections/projectionstest"
)

const day = event.Time(24 * time.Hour)

func openStore(t testing.TB, fs vfs.FS) *projections.Store {
	t.Helper()
	s, err := projections.OpenStore("views", projections.Options{FS: fs, CacheBytes: 8 << 20})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() }) // some tests have closed it
	return s
}

// index runs an index until it has the log.
func index(t testing.TB, s *projections.Store, l *projectionstest.Log, block event.Offset) (*auditindex.Index, *projections.Runner) {
	t.Helper()
	x := auditindex.New(l, block)
	r, err := s.Run(context.Background(), l, x)
	if err == nil {
		err = r.WaitFor(t.Context(), l.Appended())
	}
	if err != nil {
		t.Fatal(err)
	}
	return x, r
}

func pick[T any](r *rand.Rand, of ...T) T { return of[r.IntN(len(of))] }

func room(i int) event.RoomID    { return event.RoomID(fmt.Sprintf("00000000-0000-4000-8000-%012d", i)) }
func user(i int) event.Principal { return event.Principal(fmt.Sprintf("sip:u%d@contoso.test", i)) }

// Names that are the same but for case or spaces, and names of both a room and a person.
var titles = []string{"Board", "board", "Q1 plan", "Q1  plan", "Lobby", "Ann Lee", "ann  lee", "u3", "Ärger"}

// anything adds entries with the events that questions treat in a special way. The rules would refuse most of them.
func anything(l *projectionstest.Log, r *rand.Rand, entries int) {
	if l.Appended() == 0 {
		l.Add(event.Draft{Meta: event.Meta{By: "node:n1"}, Event: &event.PoolFormed{Domain: "contoso.test"}})
	}
	who := func() event.Principal {
		return pick(r, user(r.IntN(8)), user(r.IntN(8)), user(r.IntN(40)), pick[event.Principal](r, "admin:u1", "admin:U1", "admin:boss"))
	}
	where := func() event.RoomID { return room(r.IntN(6)) }
	for range entries {
		l.Pass(time.Duration(r.IntN(6)) * time.Hour)
		drafts := make([]event.Draft, 1+r.IntN(5))
		for i := range drafts {
			d := event.Draft{Meta: event.Meta{By: who(), Room: where(), Node: pick[event.NodeID](r, "n1", "n2")}}
			earlier, title := l.Now()-event.Time(r.Int64N(int64(90*day))), pick(r, titles...)
			d.Event = pick[event.Event](r, &event.Posted{Text: "x"}, &event.Joined{Endpoint: "e"}, &event.Joined{Endpoint: "f"}, &event.Parted{Endpoint: "e"},
				&event.MessageImported{Author: who(), PostedAt: earlier, Text: "y"}, pick[event.Event](r, &event.HistoryRead{}, &event.FileDownloaded{},
					&event.RoomCreated{Info: event.RoomInfo{Name: title}}, &event.RoomChanged{Info: event.RoomInfo{Name: title}}))
			if r.IntN(4) == 0 {
				d.Room, d.Event = "", pick[event.Event](r, &event.NodeLost{}, &event.NodeStarted{}, &event.SignedOut{User: who()}, &event.AccountUnbound{User: who()},
					&event.SignInsRefused{Attempts: []event.Attempts{{User: who()}, {}}}, &event.MessageSearched{Rooms: []event.RoomID{where(), where()}},
					&event.UserCreated{User: who()}, &event.UserChanged{User: user(r.IntN(3)), Info: event.UserInfo{DisplayName: title}},
					&event.FeedSet{Feed: pick(r, "a", "b"), Info: event.FeedInfo{Rooms: []event.RoomID{where()}}}, &event.FeedRemoved{Feed: "a"},
					&event.AdminRead{OnlyRoom: where()}, &event.AdminRead{Filter: "/rooms/" + title + "/messages"}, &event.AdminRead{Filter: "/log/events?room=" + title})
			}
			drafts[i] = d
		}
		l.Add(drafts...)
	}
}

func question(r *rand.Rand, l *projectionstest.Log) (q dump.Query) {
	for range pick(r, 0, 1, 1, 2) {
		q.Rooms = append(q.Rooms, pick(r, " "+strings.ToUpper(pick(r, titles...)), string(room(r.IntN(7))), "ma-chan://contoso.test/"+string(room(r.IntN(6)))))
	}
	for range pick(r, 0, 0, 1, 2) {
		q.Users = append(q.Users, pick(r, pick(r, titles...), fmt.Sprint("U", r.IntN(9)), "admin:u1", string(user(r.IntN(42))), user(r.IntN(8)).Address()))
	}
	for range pick(r, 0, 0, 0, 2) {
		q.Kinds = append(q.Kinds, pick(r, "posted", "parted", "message_imported", "admin_read", "signed_out"))
	}
	q.Reads = r.IntN(2) == 0
	if r.IntN(2) == 0 {
		q.Since = l.Now() - event.Time(r.Int64N(int64(60*day)))
	}
	if r.IntN(2) == 0 {
		q.Until = max(q.Since, l.Now()-60*day) + event.Time(r.Int64N(int64(30*day)))
	}
	if r.IntN(4) == 0 {
		q.From = event.Offset(r.Uint64N(uint64(l.Appended())))
		q.To = q.From + event.Offset(r.IntN(400))
	}
	return q
}

// counted counts the events that are read.
type counted struct {
	*projectionstest.Log
	events int
}

func (c *counted) Read(from event.Offset, most int) ([]event.Envelope, error) {
	run, err := c.Log.Read(from, most)
	c.events += len(run)
	return run, err
}

// ask returns the lines of an answer, or its error.
func ask(t testing.TB, l *counted, x *auditindex.Index, q dump.Query) string {
	var out strings.Builder
	q.Index = x
	if err := dump.Run(t.Context(), l, l.Appended(), q, func(line []byte) error { fmt.Fprintf(&out, "%s\n", line); return nil }); err != nil {
		return err.Error()
	}
	return out.String()
}

// agree asks random questions with and without an index, and returns the share of events that were read with it.
func agree(t *testing.T, r *rand.Rand, l *projectionstest.Log, x *auditindex.Index) float64 {
	t.Helper()
	with, without, answered := &counted{Log: l}, &counted{Log: l}, 0
	for range 80 {
		q := question(r, l)
		got, want := ask(t, with, x, q), ask(t, without, nil, q)
		if got != want {
			t.Fatalf("%+v with the index:\n%s\nwithout:\n%s", q, got, want)
		}
		if strings.HasPrefix(got, "{") {
			answered++
		}
	}
	if answered < 20 {
		t.Fatalf("only %d questions have an answer", answered)
	}
	return float64(with.events) / float64(without.events)
}

func TestAnswersAreThoseOfAPass(t *testing.T) {
	for seed := range uint64(2) {
		r, l, fs := rand.New(rand.NewPCG(seed, 1)), projectionstest.NewLog(t), vfs.NewMem()
		anything(l, r, 200)
		s := openStore(t, fs)
		x, run := index(t, s, l, 32)
		if share := agree(t, r, l, x); share > 0.9 {
			t.Errorf("%.2f of the events were read", share)
		}

		if err := run.Close(); err != nil {
			t.Fatal(err)
		}
		anything(l, r, 50)
		agree(t, r, l, x) // it is behind
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		agree(t, r, l, x) // it cannot be read

		x, run = index(t, openStore(t, fs), l, 32) // it continues within a block
		agree(t, r, l, x)
		if err := run.Rebuild(t.Context(), nil); err != nil {
			t.Fatal(err)
		}
		anything(l, r, 30)
		projectionstest.Wait(t, run, l.Appended())
		agree(t, r, l, x)
	}
}

// stolen gives the rows of one index to another.
type stolen struct {
	*auditindex.Index
	to *auditindex.Index
}

func (s stolen) Load(r projections.Reader, at event.Offset) error {
	if err := s.to.Load(r, at); err != nil {
		return err
	}
	return s.Index.Load(r, at)
}

func TestRowsOfAnotherLogAreNotUsed(t *testing.T) {
	r, ours, other := rand.New(rand.NewPCG(3, 1)), projectionstest.NewLog(t), projectionstest.NewLog(t)
	anything(ours, r, 200)
	anything(other, r, 100)
	x := auditindex.New(ours, 32)
	run, err := openStore(t, vfs.NewMem()).Run(t.Context(), other, stolen{auditindex.New(other, 32), x})
	if err != nil {
		t.Fatal(err)
	}
	projectionstest.Wait(t, run, other.Appended())
	agree(t, r, ours, x)
}

// A room that gets the name after the question was checked is selected, as it is for those who follow the log.
func TestNameIsTakenMeanwhile(t *testing.T) {
	l := projectionstest.NewLog(t)
	l.Add(event.Draft{Event: &event.PoolFormed{Domain: "contoso.test"}}, event.Draft{Meta: event.Meta{Room: room(1)}, Event: &event.RoomCreated{Info: event.RoomInfo{Name: "Board"}}})
	x, run := index(t, openStore(t, vfs.NewMem()), l, 2)
	p, err := dump.Prepare(t.Context(), l, l.Appended(), dump.Query{Rooms: []string{"Board"}, Index: x})
	if err != nil {
		t.Fatal(err)
	}
	in := event.Meta{Room: room(2)}
	projectionstest.Wait(t, run, l.Add(event.Draft{Meta: in, Event: &event.RoomCreated{Info: event.RoomInfo{Name: "Board"}}}, event.Draft{Meta: in, Event: &event.Posted{}}))
	lines := 0
	if err := p.Run(t.Context(), l.Appended(), func([]byte) error { lines++; return nil }); err != nil || lines != 3 {
		t.Errorf("%d lines, %v", lines, err)
	}
}
