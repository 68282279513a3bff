package admin_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/url"
	"reflect"
	"strings"
	"testing"
	"time"

	"parley/compliance"
	"parley/compliance/jsonl"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/webfront/admin/core"
)

// longLife fills three rooms, one of them without history, with posts, corrections, imports and removals. alice and carol
// write little. It returns a function for random periods.
func longLife(f *fixture, r *rand.Rand) (period func() (since, until event.Time)) {
	const day = int64(24 * time.Hour)
	for _, name := range []string{"alice", "bob"} {
		f.pool.Must(f.t, chat.Origin{By: "admin:boss", Trusted: true}, &chat.CreateUser{User: userOrigin(name).By, Info: event.UserInfo{Enabled: true}})
	}
	begin, rooms := f.pool.Now(), []*place{f.place("A", true), f.place("B", true), f.place("Off", false)}
	some := func() event.Time { return begin + event.Time(r.Int64N(int64(f.pool.Now()-begin))) }
	for i := range 900 {
		f.pool.Advance(6 * time.Hour)
		p := rooms[r.IntN(len(rooms))]
		room, _ := f.pool.State().Room(p.id)
		switch n := r.IntN(100); {
		case n < 4:
			if id := p.say("alice", "plan"); n < 2 && p.name != "Off" {
				f.pool.Advance(time.Minute)
				p.correct(id, "new plan")
			}
		case n < 8 && p.name != "Off":
			f.pool.Must(f.t, chat.Origin{By: "admin:boss", Trusted: true}, &chat.ImportMessages{Room: p.id, Source: "old",
				Messages: []chat.ImportedMessage{{ID: room.LastMessage + 2, Author: userOrigin("carol").By, PostedAt: some(), Text: "old plan"}}})
		case n == 8 && room.LastMessage > 0:
			f.do("POST", "/rooms/"+p.name+"/messages/remove", fmt.Sprintf(`{"id":%d,"remove":%t}`, 1+r.Uint64N(room.LastMessage), i%2 == 0))
		default:
			p.say("bob", fmt.Sprint("plan ", i))
		}
	}
	f.pool.Indexed(f.t)
	return func() (since, until event.Time) {
		since = some()
		return since, since + event.Time(r.Int64N(15*day))
	}
}

func TestIndexChangesNoAnswer(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 1))
	var read [2]int // messages of the history, with and without the index
	counting := func(n *int) func(*core.Options) {
		return func(o *core.Options) {
			all := o.History
			o.History = func(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error) {
				out, err := all(ctx, room, first, last)
				*n += len(out)
				return out, err
			}
		}
	}
	with := newFixture(t, counting(&read[0]))
	without := fixtureOf(t, with.pool, counting(&read[1]), func(o *core.Options) { o.Index = nil })
	period := longLife(with, r)

	t.Run("messages", func(t *testing.T) {
		clear(read[:])
		lines := 0
		for range 60 {
			since, until := period()
			q := url.Values{"filter": {"plan"}}
			if r.IntN(2) == 0 {
				q.Set("user_uri", []string{"alice", "carol"}[r.IntN(2)]+"@contoso.test")
				q.Set("with_rooms", "false")
			}
			if !q.Has("user_uri") || r.IntN(2) == 0 {
				q.Set("start_date", since.String())
				q.Set("end_date", until.String())
			}
			path := []string{"/messages", "/rooms/A/messages", "/rooms/Off/messages"}[r.IntN(3)] + "?" + q.Encode()
			with.pool.Indexed(t)
			got, want := with.do("GET", path, ""), without.do("GET", path, "")
			if got.Code != 200 || got.Body.String() != want.Body.String() {
				t.Fatalf("%s with the index:\n%s\nwithout:\n%s", path, got.Body, want.Body)
			}
			lines += strings.Count(got.Body.String(), "\n")
		}
		if lines < 100 || read[0] > read[1]/2 {
			t.Errorf("%d lines have cost %d messages with the index and %d without", lines, read[0], read[1])
		}
	})

	t.Run("export", func(t *testing.T) {
		for _, scope := range []string{"", "&scope=Of+B"} {
			clear(read[:])
			path := "/data/export?start_date=" + (with.pool.Now() - event.Time(8*24*time.Hour)).String() + scope
			with.pool.Indexed(t)
			got, want := streamed[map[string]any](with, path), streamed[map[string]any](without, path)
			got, want = got[1:len(got)-1], want[1:len(want)-1] // the header has the offset, and the end a hash of it
			if !reflect.DeepEqual(got, want) || got[len(got)-1]["row"] != "message" || read[0] > 2*len(got) {
				t.Errorf("%s: %d and %d messages were read; with the index:\n%v\nwithout:\n%v", path, read[0], read[1], got, want)
			}
		}
	})

	t.Run("case", func(t *testing.T) {
		l, head, later := with.pool.Log, with.head(), 0
		for range 20 {
			q := compliance.Asked{Rooms: [][]string{nil, {"a"}, {"B", "Off"}}[r.IntN(3)], People: [][]string{nil, {"carol"}, {"alice", "boss"}}[r.IntN(3)]}
			q.Since, q.Until = period()
			before, _ := l.At(q.Since - 1)
			last, _ := l.At(q.Until)
			q.First = before + 1
			var answers [2][]any
			for i, index := range []*auditindex.Index{with.pool.Index, nil} {
				q.Index = index
				c, err := compliance.Find(t.Context(), l, q, head, nil)
				if err != nil {
					t.Fatal(err)
				}
				need, err := c.Write(t.Context(), l, q.First, last, last, head, func(fs compliance.FS) (compliance.Adapter, error) {
					return jsonl.Kind.New(compliance.Env{Node: "n1", FS: fs, Dir: "case"}, compliance.OptionsOf(&event.FeedInfo{}))
				}, func(p compliance.Part) error { answers[i] = append(answers[i], p); return nil }, func(compliance.Cut, event.Envelope) error { return nil })
				if err != nil {
					t.Fatal(err)
				}
				answers[i], later = append(answers[i], c.Rooms, c.People, c.Later(), c.Corrected(), *need), later+c.Later().Messages
			}
			if !reflect.DeepEqual(answers[0], answers[1]) {
				t.Fatalf("%+v with the index:\n%v\nwithout:\n%v", q, answers[0], answers[1])
			}
		}
		if later == 0 {
			t.Error("no case lacks an imported message")
		}
	})
}
