package company_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"testing"
	"time"

	"parley/app/internal/bench/company"
	"parley/internal/past/walls"
	"parley/internal/testutil/suite"
	"parley/internal/text/sampletext"
	"parley/internal/views/auditindex"
	"parley/log"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/projectionstest"
	"parley/webfront/past"
)

var percent = flag.Int("percent", 100, "size of BenchmarkTrial: 100 is 150,000 accounts, 33,000 rooms and 2 M events of a quarter")

// quarter is the log of a company that is being written.
type quarter struct {
	b       *testing.B
	log     *projectionstest.Log
	state   *chat.State
	pending []event.Draft
	ids     int
}

var boss = chat.Origin{By: "admin:boss", Node: "n1", Trusted: true}

func (q *quarter) env() chat.Env {
	return chat.Env{At: q.log.Now(), NewID: func() string { q.ids++; return fmt.Sprintf("%08x-0000-4000-9000-000000000000", q.ids) }}
}

// do decides a command. An entry of the log has a few.
func (q *quarter) do(o chat.Origin, c chat.Command) {
	o.ID = chat.HashID("quarter", fmt.Sprint(q.state.Offset()))
	d, err := chat.Decide(q.state, chat.Request{Origin: o, Command: c}, q.env())
	for i := 0; err == nil && i < len(d.Events); i++ {
		err = q.state.Fold(event.Envelope{Offset: q.state.Offset() + 1, At: q.log.Now(), Meta: d.Events[i].Meta, Event: d.Events[i].Event}, nil)
	}
	if err != nil {
		q.b.Fatalf("%T: %v", c, err)
	}
	if q.pending = append(q.pending, d.Events...); len(q.pending) >= 16 {
		q.flush()
	}
}

func (q *quarter) flush() {
	q.log.Append(q.pending...)
	q.log.Pass(time.Minute)
	if q.pending = nil; q.log.LastIndex()%256 == 0 {
		q.log.CommitAll()
	}
}

// group creates a group of some people.
func (q *quarter) group(name string, first, n int) event.Principal {
	var people []event.Principal
	for p := range n {
		people = append(people, company.User(first+p))
	}
	q.do(boss, &chat.CreateGroup{Info: event.GroupInfo{Name: name}, Members: people})
	return event.GroupPrincipal(q.state.Directory().GroupByName(name).ID)
}

// BenchmarkTrial tries a wall between two groups of the last day, each with a twentieth of the active people, on a quarter in which people
// come into rooms, read, post and leave. After every 20th visit somebody is added to a room, and after every 100th to a team. The baseline
// only folds the log.
func BenchmarkTrial(b *testing.B) {
	share := suite.Size(1, *percent)
	dir := b.TempDir()
	stored, err := log.Open(filepath.Join(dir, "log"), log.Options{CacheBytes: 1 << 20})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = stored.Close() })
	q := &quarter{b: b, log: projectionstest.Continue(b, stored), state: chat.NewStateToRead()}
	m := company.New(share, 1)
	node := chat.Origin{By: "node:n1", Node: "n1", Trusted: true}
	q.do(node, &chat.FormPool{Domain: company.Domain, PoolURI: "sip:parley@" + company.Domain})
	q.do(node, &chat.StartNode{Version: "test"})
	var teams []event.GroupID
	for _, c := range m.Commands() {
		if g, ok := c.(*chat.CreateGroup); ok && len(teams) < m.Accounts/10 {
			teams = append(teams, g.ID)
		}
		q.do(boss, c)
	}
	since, end := q.log.Now(), q.state.Offset()+event.Offset(share*20_000)
	rng, text := rand.New(rand.NewPCG(1, 2)), sampletext.NewText(1)
	for visit := 1; q.state.Offset() < end; visit++ {
		n := rng.IntN(len(m.Rooms))
		id, people, anybody := company.RoomID(n), m.Rooms[n].People(), company.User(rng.IntN(m.Connected))
		o := chat.Origin{By: company.User(people[rng.IntN(len(people))]), Endpoint: "bench", Node: "n1", Incarnation: 1, Trusted: true}
		q.do(o, &chat.Join{Rooms: []event.RoomID{id}})
		q.do(o, &chat.ReadHistory{Room: id, Last: 25})
		for range 7 {
			q.do(o, &chat.Post{Room: id, Text: text.Message()})
		}
		q.do(o, &chat.Part{Rooms: []event.RoomID{id}, Reason: event.PartAsked})
		if room, _ := q.state.Room(id); visit%20 == 0 {
			q.do(boss, &chat.ChangeRoom{ID: id, Info: room.Info, Revision: room.Revision, Access: []event.Access{{Principal: anybody, Role: q.state.Role(id, anybody) | event.RoleMember}}})
		}
		if team := q.state.Directory().Group(teams[rng.IntN(len(teams))]); visit%100 == 0 {
			q.do(boss, &chat.ChangeGroup{ID: team.ID, Info: team.Info, Add: []event.Principal{anybody}})
		}
	}
	size := m.Connected / 20
	info := event.WallInfo{Name: "deals", A: q.group("Banking", 0, size), B: q.group("Research", size, size)}
	if len(q.pending) > 0 {
		q.flush()
	}
	q.log.CommitAll()

	views, err := projections.OpenStore(filepath.Join(dir, "views"), projections.Options{})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = views.Close() })
	p := walls.Pool{State: q.state, Log: stored, Index: auditindex.New(stored, auditindex.Block)}
	run, err := views.Run(b.Context(), stored, p.Index)
	if err == nil {
		err = run.WaitFor(b.Context(), q.state.Offset())
	}
	if err != nil {
		b.Fatal(err)
	}
	measure := func(name string, do func(b *testing.B) error) {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if err := do(b); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
	measure("baseline", func(b *testing.B) error {
		_, err := past.State(b.Context(), stored, q.state.Offset(), nil)
		b.ReportMetric(float64(q.state.Offset()), "events")
		return err
	})
	measure("replay", func(b *testing.B) error {
		r, err := p.Replay(b.Context(), &info, since, 100)
		if err == nil {
			b.ReportMetric(float64(r.RefusedCount), "refused")
		}
		return err
	})
	req := chat.Request{Origin: boss, Command: &chat.SetWall{Info: info}}
	measure("written", func(b *testing.B) (err error) {
		req.Command.(*chat.SetWall).Past, err = p.Written(b.Context(), &info)
		return err
	})
	measure("today", func(b *testing.B) error {
		t, err := walls.Try(q.state.Clone(), req, q.env(), 100)
		if err == nil {
			b.ReportMetric(float64(t.FrozenCount), "frozen")
		}
		return err
	})
}
