// Package admintest provides a one-node pool for tests of the admin API and of code that calls the API. The pool uses
// the real rules, an in-memory log and a message history, but no Raft, sockets or real clocks.
package admintest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/admin/adminapi"
	"parley/internal/views/auditindex"
	"parley/internal/views/erasure/traces"
	"parley/internal/views/reviews"
	"parley/internal/views/threads"
	"parley/log"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/projections/projectionstest"
)

// Domain of the pool.
const Domain = "contoso.test"

// Pool is the pool. Its fields must be set before it is used.
type Pool struct {
	Log *log.Log
	// BeforeSubmit may fail a command, or do something before it. It is called without locks.
	BeforeSubmit func(chat.Request) error
	// OnApplied is called after each commit, with the states before and after it; nil: nobody is told.
	OnApplied func(run []event.Envelope, before, after *chat.State)
	// Nodes are what Members returns.
	Nodes []adminapi.Member
	// Change answers changes of membership; nil: they succeed.
	Change func(action string, id event.NodeID) error

	FeedList       []adminapi.FeedStatus
	ProjectionList []adminapi.ProjectionStatus

	Traces *traces.Finder    // for admin.Options
	Index  *auditindex.Index // for admin.Options; its blocks are small

	history *history.History
	read    *projections.Runner
	indexed *projections.Runner

	threads  threads.Index
	threaded *projections.Runner
	reviews  reviews.Queue
	queued   *projections.Runner

	formedIn string

	mu    sync.Mutex
	state *chat.State
	now   event.Time
	ids   int
}

// Digest implements admin.Pool.
func (p *Pool) Digest(_ context.Context, at event.Offset) (adminapi.Digest, error) {
	s := p.State()
	if s.Offset() != at {
		return adminapi.Digest{}, fmt.Errorf("it is at %d", s.Offset())
	}
	return adminapi.Digest{Node: "n1", Offset: at, Chain: s.Chain().String(), State: fmt.Sprintf("%x", s.Hash())}, nil
}

// New returns a formed pool whose node n1 has started. Its log is in dir, or in memory if dir is empty.
func New(t testing.TB, dir string) *Pool {
	t.Helper()
	return NewIn(t, dir, event.NewestFormat)
}

// NewIn is New for a pool that was formed in an earlier format: see projectionstest.DecideIn.
func NewIn(t testing.TB, dir, format string) *Pool {
	t.Helper()
	o := log.Options{}
	if dir == "" {
		dir, o.FS = "log", vfs.NewMem()
	}
	l, err := log.Open(dir, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := l.Close(); err != nil && !isClosed(err) {
			t.Error(err)
		}
	})
	p := &Pool{Log: l, formedIn: format, state: chat.NewState(), now: 1_700_000_000_000_000_000,
		Nodes: []adminapi.Member{{ID: "n1", Addr: "127.0.0.1:1", State: adminapi.StateLeader}}}
	views, err := projections.OpenStore("views", projections.Options{FS: vfs.NewMem(), CacheBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	p.history = history.New()
	if p.read, err = views.Run(context.Background(), l, p.history); err != nil {
		t.Fatal(err)
	}
	p.Traces = &traces.Finder{Index: new(traces.Index), Log: l, History: p.History, Timeline: p.Timeline}
	if p.Traces.Run, err = views.Run(context.Background(), l, p.Traces.Index); err != nil {
		t.Fatal(err)
	}
	if p.threaded, err = views.Run(context.Background(), l, &p.threads); err != nil {
		t.Fatal(err)
	}
	if p.queued, err = views.Run(context.Background(), l, &p.reviews); err != nil {
		t.Fatal(err)
	}
	p.Index = auditindex.New(l, 8)
	p.Traces.Postings = p.Index
	p.Traces.Reviews = func(ctx context.Context, _ event.Offset) (*reviews.Queue, error) { return p.ReviewQueue(ctx) }
	if p.indexed, err = views.Run(context.Background(), l, p.Index); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := views.Close(); err != nil {
			t.Error(err)
		}
	})
	node := chat.Origin{By: "node:n1", Node: "n1", Trusted: true}
	p.Must(t, node, &chat.FormPool{Domain: Domain, PoolURI: "sip:parley@" + Domain})
	p.Must(t, node, &chat.StartNode{Version: "test"})
	return p
}

func isClosed(err error) bool { return errors.Is(err, log.ErrClosed) }

// Indexed returns when Index has all full blocks.
func (p *Pool) Indexed(t testing.TB) {
	t.Helper()
	if err := p.indexed.WaitFor(t.Context(), p.State().Offset()); err != nil {
		t.Fatal(err)
	}
}

// Must submits a command that must succeed.
func (p *Pool) Must(t testing.TB, o chat.Origin, c chat.Command) chat.Outcome {
	t.Helper()
	out, err := p.commit(chat.Request{Origin: o, Command: c})
	if err != nil {
		t.Fatalf("%T: %v", c, err)
	}
	return out
}

// Submit decides and commits a command.
func (p *Pool) Submit(_ context.Context, r chat.Request) (chat.Outcome, error) {
	if p.BeforeSubmit != nil {
		if err := p.BeforeSubmit(r); err != nil {
			return chat.Outcome{}, err
		}
	}
	return p.commit(r)
}

func (p *Pool) commit(r chat.Request) (chat.Outcome, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !chat.IsQuery(r.Command) || r.By != event.NodePrincipal("n1") { // catching up before a read takes no time
		p.now += 1e9
	}
	d, err := projectionstest.DecideIn(p.formedIn, p.state, r, chat.Env{At: p.now, NewID: p.newID})
	if err != nil && len(d.Events) > 0 { // they record the attempt
		if _, err := p.record(d); err != nil {
			return chat.Outcome{}, err
		}
	}
	if err != nil {
		return chat.Outcome{Offset: p.state.Offset(), At: p.now}, err
	}
	if chat.IsQuery(r.Command) && !d.Result.Duplicate {
		d.Offset = p.state.Offset()
	}
	if len(d.Events) == 0 {
		return chat.Outcome{Offset: d.Offset, At: p.now, Result: d.Result}, nil
	}
	return p.record(d)
}

// RaiseFormat makes the pool write a format that an earlier release would have raised it to.
func (p *Pool) RaiseFormat(t testing.TB, format string) {
	t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.now += 1e9
	raised := event.Draft{Meta: event.Meta{By: "node:n1", Node: "n1"}, Event: &event.FormatRaised{Format: format}}
	if _, err := p.record(chat.Decision{Events: []event.Draft{raised}}); err != nil {
		t.Fatal(err)
	}
}

// record commits the events of a decision. The caller holds the lock.
func (p *Pool) record(d chat.Decision) (chat.Outcome, error) {
	next := p.state.Clone()
	// The salts depend on the log only, so that the same commands give the same log.
	b := event.Batch{Base: next.Offset() + 1, At: p.now, Prev: next.Chain(), Events: d.Events, Salts: rand.NewChaCha8(next.Chain())}
	data, _, err := b.Seal()
	if err != nil {
		return chat.Outcome{}, err
	}
	index := p.Log.LastIndex() + 1
	if err := p.Log.Append([]log.Record{{Index: index, Term: 1, Data: data}}); err != nil {
		return chat.Outcome{}, err
	}
	if _, err := p.Log.Commit(index); err != nil {
		return chat.Outcome{}, err
	}
	run, err := p.Log.Read(b.Base, len(d.Events))
	if err != nil {
		return chat.Outcome{}, err
	}
	for _, e := range run {
		if err := next.Fold(e, nil); err != nil {
			return chat.Outcome{}, err
		}
	}
	before := p.state
	if p.state = next; p.OnApplied != nil {
		p.OnApplied(run, before, next.Clone())
	}
	return chat.Outcome{Offset: cmp.Or(d.Offset, next.Offset()), At: p.now, Result: d.Result}, nil
}

func (p *Pool) newID() string {
	p.ids++
	return fmt.Sprintf("%08x-0000-4000-8000-000000000000", p.ids)
}

// NewID returns a fresh GUID.
func (p *Pool) NewID() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.newID()
}

// Advance moves the pool's clock.
func (p *Pool) Advance(d time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.now += event.Time(d)
}

// Now returns the pool's time.
func (p *Pool) Now() event.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.now
}

// State returns the newest state.
func (p *Pool) State() *chat.State {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.state.Clone()
}

// Scratch returns a copy of the newest state.
func (p *Pool) Scratch() *chat.State { return p.State() }

// Timeline implements history.Timelines.
func (p *Pool) Timeline(ctx context.Context) (history.Timeline, error) {
	return p.history.Timeline(), p.read.WaitFor(ctx, p.State().Offset())
}

// Threads implements threads.Source.
func (p *Pool) Threads(ctx context.Context) *threads.Index {
	_ = p.threaded.WaitFor(ctx, p.State().Offset()) // then the index returns what it has
	return &p.threads
}

// ThreadsOffset implements threads.Progress.
func (p *Pool) ThreadsOffset() event.Offset { return p.threaded.Offset() }

// ReviewQueue is for admin.Options.Reviews.
func (p *Pool) ReviewQueue(ctx context.Context) (*reviews.Queue, error) {
	return &p.reviews, p.queued.WaitFor(ctx, p.State().Offset())
}

// History returns messages of a room.
func (p *Pool) History(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error) {
	if err := p.read.WaitFor(ctx, p.State().Offset()); err != nil {
		return nil, err
	}
	return p.history.Messages(room, first, last)
}

// Await returns at once: the state is never behind.
func (p *Pool) Await(context.Context, event.Offset) error { return nil }

// Node returns the status of n1.
func (p *Pool) Node() adminapi.NodeStatus {
	head := p.Log.Head().Offset
	return adminapi.NodeStatus{Node: "n1", State: adminapi.StateLeader, Applied: head, Committed: head, Version: "test"}
}

// Members returns Nodes.
func (p *Pool) Members() []adminapi.Member { return p.Nodes }

func (p *Pool) change(action string, id event.NodeID) error {
	if p.Change == nil {
		return nil
	}
	return p.Change(action, id)
}

// Add asks Change.
func (p *Pool) Add(_ context.Context, id event.NodeID, _ string, _ bool) error {
	return p.change("add", id)
}

// Remove asks Change.
func (p *Pool) Remove(_ context.Context, id event.NodeID) error { return p.change("remove", id) }

// MayRemove allows it.
func (p *Pool) MayRemove(event.NodeID) error { return nil }

// Promote asks Change.
func (p *Pool) Promote(_ context.Context, id event.NodeID) error { return p.change("promote", id) }

// Demote asks Change.
func (p *Pool) Demote(_ context.Context, id event.NodeID) error { return p.change("demote", id) }

// Rebuild asks Change.
func (p *Pool) Rebuild(_ context.Context, projection string) error {
	return p.change("rebuild", event.NodeID(projection))
}

// Transfer asks Change.
func (p *Pool) Transfer(_ context.Context, to event.NodeID) error { return p.change("transfer", to) }

// Drain asks Change.
func (p *Pool) Drain(context.Context) error { return p.change("drain", "n1") }

// Resume asks Change.
func (p *Pool) Resume(context.Context) error { return p.change("resume", "n1") }

// Shed asks Change.
func (p *Pool) Shed(_ context.Context, clients int) error {
	return p.change(fmt.Sprintf("shed %d", clients), "n1")
}

// Restart asks Change twice: whether it may, and when it begins.
func (p *Pool) Restart() (func(), error) {
	return func() { _ = p.change("begin restart", "n1") }, p.change("restart", "n1")
}

// Feeds returns FeedList.
func (p *Pool) Feeds() []adminapi.FeedStatus { return p.FeedList }

// Projections returns ProjectionList.
func (p *Pool) Projections() []adminapi.ProjectionStatus { return p.ProjectionList }
