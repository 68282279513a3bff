package node

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/prometheus/client_golang/prometheus"
	"go.etcd.io/bbolt"

	"parley/app/internal/config"
	"parley/app/internal/pooldir"
	"parley/internal/testutil/freeport"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
	"parley/raftnode"
	"parley/webfront/ops"
)

// trio is a pool in this process, usually of three nodes.
type trio struct {
	t      *testing.T
	cfg    []config.Config
	nodes  []*Node
	log    *slog.Logger // of the nodes that are opened next
	timing *timing      // nil: the default

	knownDirs sync.Map // see markNewDirectories
}

func newTrio(t *testing.T, change ...func(*config.Config)) *trio {
	t.Helper()
	return newPool(t, 3, slog.New(slog.DiscardHandler), change...)
}

func newPool(t *testing.T, nodes int, logger *slog.Logger, change ...func(*config.Config)) *trio {
	t.Helper()
	x := configurePool(t, nodes, logger, change...)
	x.start()
	return x
}

// configurePool is newPool without the start.
func configurePool(t *testing.T, nodes int, logger *slog.Logger, change ...func(*config.Config)) *trio {
	t.Helper()
	base := freeport.Node.Ports(t, 10*nodes) - 10
	options := pooldir.Options{Nodes: nodes, Domain: "contoso.test", BasePort: base, Demo: true}
	p, err := pooldir.Init(t.TempDir(), options, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	x := &trio{t: t, nodes: make([]*Node, nodes), log: logger}
	for _, n := range p.Nodes {
		c, err := n.Load(nil)
		if err != nil {
			t.Fatal(err)
		}
		c.Feeds, c.Scrub = nil, config.Scrub{}
		// A busy machine must neither cause an election nor time a request out. A stopped leader is noticed at once.
		c.Raft.HeartbeatTimeout, c.Raft.LeaderLease, c.SIP.LeaderWait = 3*time.Second, 3*time.Second, 30*time.Second
		c.Raft.CommitTimeout = 250 * time.Millisecond // an idle pool needs less processor time
		for _, f := range change {
			f(&c)
		}
		x.cfg = append(x.cfg, c)
	}
	return x
}

func (x *trio) start() {
	x.t.Helper()
	for i := range x.nodes {
		x.nodes[i] = x.open(i)
	}
	x.t.Cleanup(x.stopAll)
	for i := range x.nodes {
		x.ready(i)
	}
}

func (x *trio) open(i int) *Node {
	x.t.Helper()
	x.markNewDirectories(&x.cfg[i])
	n, err := openWithTiming(x.cfg[i], x.log, nil, *cmp.Or(x.timing, &defaultTiming))
	if err != nil {
		x.t.Fatalf("open node %d: %v", i+1, err)
	}
	n.comparer.Within = 2500 * time.Millisecond // the log becomes quiet, so an expected offset may never be reached
	return n
}

func (x *trio) ready(i int) {
	x.t.Helper()
	select {
	case <-x.nodes[i].Ready():
	case <-x.nodes[i].Done():
		x.t.Fatalf("node %d ended: %v", i+1, x.nodes[i].Err())
	case <-time.After(2 * time.Minute):
		x.t.Fatalf("node %d is not ready", i+1)
	}
}

func (x *trio) stop(i int) {
	if x.nodes[i] == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if err := x.nodes[i].Stop(ctx); err != nil {
		x.t.Errorf("stop node %d: %v", i+1, err)
	}
	x.nodes[i] = nil
}

// stopAll ends the sessions while the pool has its majority, and does not wait for a node to take the leadership.
func (x *trio) stopAll() {
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
	defer cancel()
	for _, step := range []func(*Node, context.Context) error{(*Node).Drain, (*Node).shutDown} {
		var wg sync.WaitGroup
		for _, n := range x.nodes {
			if n == nil {
				continue
			}
			wg.Go(func() {
				if err := step(n, ctx); err != nil {
					x.t.Errorf("stop %s: %v", n.id, err)
				}
			})
		}
		wg.Wait()
	}
	clear(x.nodes)
}

// write commits a change through a node.
func (x *trio) write(i int, name string) {
	x.t.Helper()
	until(x.t, "a change through a node", func() bool {
		ctx, cancel := context.WithTimeout(x.t.Context(), 10*time.Second)
		defer cancel()
		_, err := x.nodes[i].Do(ctx, chat.Request{Origin: chat.Origin{By: "admin:test", Trusted: true},
			Command: &chat.CreateUser{User: event.Principal("sip:" + name + "@contoso.test"), Info: event.UserInfo{Enabled: true}}})
		return err == nil || errors.Is(err, chat.ErrConflict) // ErrConflict: an earlier attempt took effect, but its answer was lost
	})
	until(x.t, "the change is everywhere", func() bool {
		for _, n := range x.nodes {
			if n != nil && n.log.Void() == 0 {
				if _, ok := n.views.State().User(event.Principal("sip:" + name + "@contoso.test")); !ok {
					return false
				}
			}
		}
		return true
	})
}

func until(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for late := time.Now().Add(2 * time.Minute); !ok(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(late) {
			t.Fatalf("waited in vain: %s", what)
		}
	}
}

// compares makes a node compare itself with the others until it ends. It returns the metrics of that.
func (n *Node) compares() *prometheus.Registry {
	r := prometheus.NewRegistry()
	n.vital(func(ctx context.Context) error { return n.comparer.Run(ctx, 500*time.Millisecond, r) })
	return r
}

// warned reports whether /readyz of a node warns about another one that differs. The node itself stays ready.
func (n *Node) warned() bool {
	w := httptest.NewRecorder()
	ops.Handler(prometheus.NewRegistry(), n.checks()).ServeHTTP(w, httptest.NewRequest("GET", "/readyz?verbose", nil))
	return w.Code == 200 && strings.Contains(w.Body.String(), "[!]nodes-agree")
}

// quarantined waits until a node is in quarantine, and checks that it cannot start again.
func (x *trio) quarantined(i int, why string) {
	x.t.Helper()
	select {
	case <-x.nodes[i].Done():
	case <-time.After(2 * time.Minute):
		x.t.Fatal("the node that differs still runs")
	}
	if err := x.nodes[i].Err(); !errors.Is(err, event.ErrCorrupt) || !strings.Contains(err.Error(), "most nodes have other data: the "+why) {
		x.t.Fatal(err)
	}
	x.stop(i)
	if n, err := Open(x.cfg[i], slog.New(slog.DiscardHandler)); err == nil || !strings.Contains(err.Error(), "this node is in quarantine, so it does not start: the "+why) {
		if n != nil {
			x.nodes[i] = n
		}
		x.t.Fatalf("it starts again: %v", err)
	}
}

// A node whose room state differs from the others ends and cannot start again; the others continue. After its views
// are deleted, as its message says, it works again.
func TestQuarantineState(t *testing.T) {
	t.Parallel()
	x := newTrio(t)
	x.write(0, "frank")
	gauge := x.nodes[0].compares()
	until(t, "the nodes are compared", func() bool { return compared(t, x.nodes[0], 2) })
	if x.nodes[0].warned() {
		t.Error("the nodes are equal, but a warning says that they differ")
	}
	x.stop(2)
	rot(t, filepath.Join(x.cfg[2].Data, "views"), "sip:frank@", "sip:frack@")
	x.nodes[2] = x.open(2)
	x.ready(2)
	until(t, "a node notices that another one differs", func() bool { return value(t, gauge) == 1 && x.nodes[0].warned() })
	x.nodes[2].compares()
	x.quarantined(2, "room state of n3")
	x.write(0, "grace") // the others continue
	if !x.nodes[0].warned() {
		t.Error("the node that differed was forgotten after it ended")
	}

	for _, name := range []string{"quarantine", "views", "search"} {
		if err := os.RemoveAll(filepath.Join(x.cfg[2].Data, name)); err != nil {
			t.Fatal(err)
		}
	}
	x.nodes[2] = x.open(2)
	x.ready(2)
	x.nodes[2].compares()
	until(t, "the node is like the others again", func() bool { return value(t, gauge) == 0 && !x.nodes[0].warned() && compared(t, x.nodes[2], 2) })
	x.write(2, "heidi")
}

// A node that returns with other committed events than its pool does not start, and both logs are kept.
func TestOtherHistory(t *testing.T) {
	t.Parallel()
	x := newTrio(t)
	x.write(0, "frank")
	x.stop(2)
	rewrite(t, x.cfg[2].Data, "sip:frank@contoso.test", "sip:frack@contoso.test")
	if _, err := Open(x.cfg[2], slog.New(slog.DiscardHandler)); !errors.Is(err, raftnode.ErrDisputed) {
		t.Errorf("%v, want ErrDisputed", err)
	}
}

// Hashing a large state may take longer than the limit for reaching the offset.
func TestLargeStatesAreCompared(t *testing.T) {
	t.Parallel()
	x := newTrio(t)
	x.write(0, "frank")
	const limit = 1200 * time.Millisecond
	x.nodes[0].comparer.Within = limit
	for _, n := range x.nodes {
		n.comparer.Hash = func(s *chat.State) [32]byte {
			time.Sleep(limit) // the limit has then passed, however fast the offset was reached
			return s.Hash()
		}
	}
	until(t, "two others are compared", func() bool { return compared(t, x.nodes[0], 2) })
}

// compared reports whether a node's digest equals that of the given number of others.
func compared(t *testing.T, n *Node, others int) bool {
	t.Helper()
	v, err := n.comparer.Once(t.Context())
	return err == nil && len(v.Answers) == others && v.Err == nil
}

// value returns how many nodes differ according to the metrics.
func value(t *testing.T, r *prometheus.Registry) float64 {
	t.Helper()
	all, err := r.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range all {
		if m.GetName() == "parley_scrub_nodes_differing" {
			return m.GetMetric()[0].GetGauge().GetValue()
		}
	}
	return -1
}

// rot changes text in the rows of the views of a stopped node.
func rot(t *testing.T, dir, from, to string) {
	t.Helper()
	db, err := pebble.Open(dir, &pebble.Options{Logger: quiet{}})
	if err != nil {
		t.Fatal(err)
	}
	it, err := db.NewIter(nil)
	if err != nil {
		t.Fatal(err)
	}
	b := db.NewBatch()
	for it.First(); it.Valid(); it.Next() {
		if v := it.Value(); bytes.Contains(v, []byte(from)) && bytes.Contains(it.Key(), []byte(from)) {
			key := bytes.ReplaceAll(bytes.Clone(it.Key()), []byte(from), []byte(to))
			if err := errors.Join(b.Delete(it.Key(), nil), b.Set(key, bytes.ReplaceAll(bytes.Clone(v), []byte(from), []byte(to)), nil)); err != nil {
				t.Fatal(err)
			}
		}
	}
	if b.Count() == 0 {
		t.Fatalf("no row has %q", from)
	}
	if err := errors.Join(it.Close(), b.Commit(pebble.Sync), db.Close()); err != nil {
		t.Fatal(err)
	}
}

type quiet struct{}

func (quiet) Infof(string, ...any)  {}
func (quiet) Errorf(string, ...any) {}
func (quiet) Fatalf(f string, a ...any) {
	panic(fmt.Sprintf(f, a...))
}

// rewrite gives a stopped node another history: the same entries with one text changed, and sealed again from there
// on. It deletes the promise and the views, which would reveal the change.
func rewrite(t *testing.T, data, from, to string) {
	t.Helper()
	dir := filepath.Join(data, "log")
	old, err := log.Open(dir, log.Options{})
	if err != nil {
		t.Fatal(err)
	}
	made, err := log.Open(dir+".new", log.Options{})
	if err != nil {
		t.Fatal(err)
	}
	changed := false
	chain := event.Chain{}
	for i := event.Index(1); i <= old.Head().Index; i++ {
		r, err := old.Record(i)
		if err != nil {
			t.Fatal(err)
		}
		if r.Type == 0 && len(r.Data) > 0 {
			head, bodies, err := event.Split(r.Data)
			if err != nil {
				t.Fatal(err)
			}
			e, err := event.ParseEntry(head, bodies)
			if err != nil {
				t.Fatal(err)
			}
			run, err := e.Envelopes(i)
			if err != nil {
				t.Fatal(err)
			}
			b := event.Batch{Base: e.Base, At: e.At, Prev: chain}
			for _, v := range run {
				if u, ok := v.Event.(*event.UserCreated); ok && string(u.User) == from {
					c := *u
					c.User = event.Principal(to)
					v.Event, changed = &c, true
				}
				b.Events = append(b.Events, event.Draft{Meta: v.Meta, Event: v.Event})
			}
			if !changed { // sealing again would change the salts
				chain = e.Chain
			} else if r.Data, chain, err = b.Seal(); err != nil {
				t.Fatal(err)
			}
		}
		if err := made.Append([]log.Record{r}); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := made.Commit(old.Head().Index); err != nil {
		t.Fatal(err)
	}
	if !changed || made.Void() > 0 {
		t.Fatal("the log was not rewritten correctly")
	}
	if err := errors.Join(old.Close(), made.Close()); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"log", "raft/reach", "views", "search"} {
		if err := os.RemoveAll(filepath.Join(data, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			t.Fatal(err)
		}
	}
	if err := os.Rename(dir+".new", dir); err != nil {
		t.Fatal(err)
	}
	votes, err := bbolt.Open(filepath.Join(data, "raft", "raft.db"), 0o600, &bbolt.Options{Timeout: time.Second})
	if err != nil {
		t.Fatal(err)
	}
	err = votes.Update(func(tx *bbolt.Tx) error { return tx.Bucket([]byte("conf")).Delete([]byte("parley.promise")) })
	if err := errors.Join(err, votes.Close()); err != nil {
		t.Fatal(err)
	}
}
