package recipients_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"parley/internal/testutil/oldlog"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/projections/projectionstest"
)

const domain = "contoso.test"

// pool has the real rules, a log in memory, and its index with small blocks.
type pool struct {
	Log   *projectionstest.Log
	Index *auditindex.Index
	// OnApplied gets the events of each command, with the states before and after them. It may be nil.
	OnApplied func(run []event.Envelope, before, after *chat.State)

	indexing *projections.Runner
	formedIn string
	state    *chat.State
	ids      int
}

func newPool(t *testing.T) *pool { return newPoolIn(t, event.NewestFormat) }

// formatOf returns the format of the pool for a seed. In that of release 0.2, following a room is a setting.
func formatOf(seed uint64) string {
	if seed%4 == 3 {
		return oldlog.Format02
	}
	return event.NewestFormat
}

func newPoolIn(t *testing.T, format string) *pool {
	t.Helper()
	p := &pool{Log: projectionstest.NewLog(t), formedIn: format, state: chat.NewState()}
	views, err := projections.OpenStore("views", projections.Options{FS: vfs.NewMem(), CacheBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := views.Close(); err != nil {
			t.Error(err)
		}
	})
	p.Index = auditindex.New(p.Log, 8)
	if p.indexing, err = views.Run(context.Background(), p.Log.Log, p.Index); err != nil {
		t.Fatal(err)
	}
	node := chat.Origin{By: "node:n1", Node: "n1", Trusted: true}
	p.Must(t, node, &chat.FormPool{Domain: domain, PoolURI: "sip:parley@" + domain})
	p.Must(t, node, &chat.StartNode{Version: "test"})
	return p
}

func (p *pool) State() *chat.State { return p.state.Clone() }

func (p *pool) NewID() string {
	p.ids++
	return fmt.Sprintf("00000000-0000-4000-8000-%012d", p.ids)
}

// Advance sets the clock ahead.
func (p *pool) Advance(d time.Duration) { p.Log.Pass(d) }

func (p *pool) Indexed(t *testing.T) {
	t.Helper()
	if err := p.indexing.WaitFor(t.Context(), p.state.Offset()); err != nil {
		t.Fatal(err)
	}
}

func (p *pool) Submit(_ context.Context, r chat.Request) (chat.Outcome, error) {
	before := p.State()
	d, err := projectionstest.DecideIn(p.formedIn, p.state, r, chat.Env{At: p.Log.Now(), NewID: p.NewID})
	if err != nil || len(d.Events) == 0 {
		return chat.Outcome{Result: d.Result}, err
	}
	last := p.Log.Add(d.Events...)
	run, err := p.Log.Read(before.Offset()+1, len(d.Events))
	for i := 0; err == nil && i < len(run); i++ {
		err = p.state.Fold(run[i], nil)
	}
	if err == nil && p.OnApplied != nil {
		p.OnApplied(run, before, p.state)
	}
	return chat.Outcome{Offset: last, Result: d.Result}, err
}

func (p *pool) Must(t *testing.T, o chat.Origin, c chat.Command) chat.Outcome {
	t.Helper()
	out, err := p.Submit(t.Context(), chat.Request{Origin: o, Command: c})
	if err != nil {
		t.Fatalf("%T: %v", c, err)
	}
	return out
}
