// Package sim runs a whole pool in virtual time. It uses the real hashicorp/raft, log, views, sequencer, router and
// chat rules. The disks lose unsynced data in a crash, and the network is in memory and can be cut. In a
// testing/synctest bubble the clock jumps ahead whenever all goroutines wait, so a minute of faults takes a fraction of
// a second.
//
// The faults are partitions, single broken links, hanging processes and disks, crashes, leadership transfers,
// membership changes, and clock jumps. A disk can be lost, replaced by an older copy or given to the wrong node. Even a
// majority of the voters can lose its disks, and the operator then recovers the pool. Two guarantees must hold. While a
// majority of the voters keeps its disks, no acknowledged command is lost. If a majority loses them, the log records
// that events may be missing.
//
// A seed determines the faults, the clients and the network delays. It does not determine the order in which concurrent
// goroutines run, nor raft's random timeouts. So it may take several runs of a seed to reproduce a failure.
//
// TLS is not simulated, and neither is raft.db, the file in which a node keeps its votes. The tests of package raftnode
// use both.
package sim

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"parley/log/event"
	"parley/projections/chat"
)

var (
	seeds    = flag.Int("sim.seeds", 14, "number of seeds that the simulation runs")
	onlySeed = flag.Uint64("sim.seed", 0, "run this seed only")
	logs     = flag.Bool("sim.log", false, "add the logs of the nodes to the history that a failed simulation saves")
	saveDir  = flag.String("sim.dir", "", "directory for the history of a failed simulation; empty: the system's directory for temporary files")
)

// Seeds returns the seeds to run: the one of -sim.seed, or 1 to -sim.seeds.
func Seeds() []uint64 {
	if *onlySeed != 0 {
		return []uint64{*onlySeed}
	}
	n := *seeds
	if testing.Short() {
		n = min(n, 4)
	}
	var out []uint64
	for i := range n {
		out = append(out, uint64(i+1))
	}
	return out
}

// Seed returns the seed for a test that runs only one: -sim.seed, or 1.
func Seed(testing.TB) uint64 { return max(*onlySeed, 1) }

// Config configures a simulation.
type Config struct {
	Nodes    int // founders of the pool, at most 8
	Standbys int // how many of the nodes have no vote
	Rooms    int // 0 means 2
	Queue    int // maximum number of commands in the leader's queue; 0: the sequencer's default
	Seed     uint64
	Replace  time.Duration // see raftnode.Config.ReplaceAfter
	Remote   int           // how many of the standbys, the first ones, are at a second site

	// Bugs for the test of the checks.
	lyingDisks bool // the log's disk does not sync
	forgetful  bool // the rules do not recognise a retry
	amnesia    bool // nodes lose their rows about votes
	stray      bool // nodes send to the current leader, not to the leader of the lane
	wandering  bool // the autopilot knows neither sites nor whose votes are lent
}

// World is a simulated pool and its clients.
type World struct {
	cfg     Config
	rng     *rand.Rand // random numbers of the script
	fabric  *fabric
	nodes   []*node
	rooms   []event.RoomID
	history *history
	ledger  *ledger
	steps   []timedStep
	start   time.Time
	work    sync.WaitGroup // clients and restarts
	changes sync.WaitGroup // of the membership
	clients int
	settled bool
	lasted  time.Duration
	places  int
	apart   bool // see RecoverEach

	mu      sync.Mutex // guards the fields below, and node.run
	failure error
	ids     uint64
	naps    *rand.Rand
	notes   []string
	ended   bool
	healed  bool
}

// Step is a fault, or the end of one.
type Step func(w *World)

// Target chooses the node that a fault hits, at the time of the fault.
type Target func(w *World) *node

type timedStep struct {
	at time.Duration
	do Step
}

// Run simulates a script. It fails the test if a check fails, and saves the history.
func Run(t *testing.T, cfg Config, script func(w *World)) {
	t.Helper()
	w, err := explore(t, cfg, script)
	if err == nil {
		return
	}
	name := filepath.Join(saveTo(), fmt.Sprintf("sim-%s-%d.txt", strings.ReplaceAll(t.Name(), "/", "-"), cfg.Seed))
	text := fmt.Sprintf("%v\n\n%s\n\n%s", err, strings.Join(w.notes, "\n"), w.history)
	for _, e := range w.ledger.events {
		text += fmt.Sprintf("event %d at %s entry %d %s by %s room %s node %s command %x\n", e.Offset, e.At, e.Index, e.Kind(), e.By, e.Room, e.Node, e.Command)
	}
	if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
		t.Error(err)
	}
	test, _, _ := strings.Cut(t.Name(), "/")
	t.Fatalf("%v\nhistory: %s\nrun again: go test -count=10 -run '^%s$' ./raftnode/sim -sim.seed=%d", err, name, test, cfg.Seed)
}

func saveTo() string {
	if *saveDir != "" {
		return *saveDir
	}
	return os.TempDir()
}

// explore runs the script in a bubble and returns the first failure.
func explore(t *testing.T, cfg Config, script func(w *World)) (*World, error) {
	t.Helper()
	if cfg.Nodes < 1 || cfg.Nodes > maxNodes {
		t.Fatalf("%d nodes, want 1 to %d", cfg.Nodes, maxNodes)
	}
	var w *World
	synctest.Test(t, func(t *testing.T) {
		w = newWorld(cfg)
		ended := make(chan struct{})
		go func() { // on its own goroutine, because a failure ends the script at any point
			defer close(ended)
			w.form()
			script(w)
			if !w.settled {
				w.Settle()
			}
		}()
		<-ended
		w.lasted = time.Since(w.start)
		w.shutdown()
	})
	if w.failure == nil && w.ledger.recovered.IsZero() { // outside of the bubble, because its timeout needs real time
		w.failure = w.history.linear(w.ledger.events, w.nodes)
	}
	t.Log(w.summary())
	return w, w.failure
}

// summary says how much the run has tested: without faults that had an effect it proves little.
func (w *World) summary() string {
	acked, refused, unknown, again, duplicates := 0, 0, 0, 0, 0
	for _, o := range w.history.all() {
		switch {
		case o.acked():
			acked++
		case o.code != "":
			refused++
		default:
			unknown++
		}
		if o.tries > 1 {
			again++
		}
		if o.out.Result.Duplicate {
			duplicates++
		}
	}
	return fmt.Sprintf("%d events, %d commands acknowledged (%d as duplicates), %d refused, %d of unknown outcome, %d tried more than once, %v of virtual time, %d notes",
		len(w.ledger.events), acked, duplicates, refused, unknown, again, w.lasted.Round(time.Second), len(w.notes))
}

func newWorld(cfg Config) *World {
	if cfg.Rooms == 0 {
		cfg.Rooms = 2
	}
	rng := rand.New(rand.NewPCG(cfg.Seed, 1))
	w := &World{cfg: cfg, rng: rng, start: time.Now(), history: &history{seed: cfg.Seed}, ledger: newLedger(),
		fabric: newFabric(rand.New(rand.NewPCG(cfg.Seed, 2)), 2*time.Millisecond), naps: rand.New(rand.NewPCG(cfg.Seed, 3))}
	for i := range cfg.Nodes {
		n := &node{id: event.NodeID(fmt.Sprintf("n%d", i+1)), disk: newDisk(w.place())}
		n.disk.votes.amnesia = cfg.amnesia
		n.skew.Store(rng.Int64N(int64(time.Second)) - int64(time.Second)/2)
		w.nodes = append(w.nodes, n)
	}
	for i := range cfg.Rooms {
		w.rooms = append(w.rooms, event.RoomID(fmt.Sprintf("00000000-0000-4000-8000-%012x", i+1)))
	}
	return w
}

// fail stores the first failure, which ends the simulation.
func (w *World) fail(err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.failure == nil {
		w.failure = fmt.Errorf("after %v: %w", time.Since(w.start), err)
	}
}

func (w *World) note(format string, args ...any) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.notes = append(w.notes, fmt.Sprintf("%v: ", time.Since(w.start))+fmt.Sprintf(format, args...))
}

// over reports whether the simulation has ended or failed.
func (w *World) over() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.failure != nil || w.ended
}

// stopIfFailed ends the script's goroutine after a failure.
func (w *World) stopIfFailed() {
	w.mu.Lock()
	failed := w.failure != nil
	w.mu.Unlock()
	if failed {
		runtime.Goexit()
	}
}

// nap sometimes pauses a goroutine for as long as an election takes, so that what it has read before is out of date.
// The caller must not have locked a mutex: it would block all goroutines of the bubble, and so its clock.
func (w *World) nap() {
	w.mu.Lock()
	var d time.Duration
	if !w.ended && !w.healed && w.naps.IntN(30) == 0 {
		d = time.Duration(w.naps.Int64N(int64(1500 * time.Millisecond)))
	}
	w.mu.Unlock()
	if d > 0 {
		time.Sleep(d)
	}
}

// place returns a new place for a disk.
func (w *World) place() string {
	w.places++
	return fmt.Sprint("place ", w.places)
}

func (w *World) newID() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ids++
	return fmt.Sprintf("%08x-0000-4000-8000-%012x", uint32(w.cfg.Seed), w.ids)
}

func (w *World) instance(n *node) *instance {
	w.mu.Lock()
	defer w.mu.Unlock()
	return n.run
}

func (w *World) running() (out []*instance) {
	for _, n := range w.nodes {
		if in := w.instance(n); in != nil {
			out = append(out, in)
		}
	}
	return out
}

// pick returns a random running node.
func (w *World) pick(rng *rand.Rand) *instance {
	if r := w.running(); len(r) > 0 {
		return r[rng.IntN(len(r))]
	}
	return nil
}

// form starts the nodes and creates the users of all possible clients, and the rooms.
func (w *World) form() {
	for _, n := range w.nodes {
		if err := w.boot(n); err != nil {
			w.fail(err)
			w.stopIfFailed()
		}
	}
	const category = "00000000-0000-4000-9000-000000000001"
	commands := []chat.Command{&chat.FormPool{Domain: "sim.test", PoolURI: "sip:parley@sim.test"},
		&chat.CreateCategory{ID: category, Info: event.CategoryInfo{Name: "General", Allowed: []event.Principal{"*"}, ChatHistory: true}}}
	for i := range maxClients {
		commands = append(commands, &chat.CreateUser{User: userName(i), Info: event.UserInfo{Enabled: true}})
	}
	for i, id := range w.rooms {
		commands = append(commands, &chat.CreateRoom{ID: id, Info: event.RoomInfo{Name: fmt.Sprintf("Room %d", i+1), Category: category, Privacy: event.PrivacyOpen}})
	}
	in := w.running()[0]
	for _, c := range commands {
		o := w.history.begin(systemClient, opSetup, "", "")
		out, ok := in.insist(chat.Request{Origin: chat.Origin{By: "admin:sim", Node: in.node.id, ID: o.id, Trusted: true}, Command: c})
		if !ok {
			w.fail(errors.New("the pool could not be set up"))
			w.stopIfFailed()
		}
		w.history.end(o, out, nil)
	}
	w.start = time.Now()
}

// boot starts a node and sets its instance.
func (w *World) boot(n *node) error {
	in, err := w.build(n)
	if err != nil {
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	n.run = in
	return nil
}

// Clients starts n clients with the same plan.
func (w *World) Clients(n int, plan Plan) {
	if w.clients+n > maxClients {
		w.fail(fmt.Errorf("the simulation would have %d clients, but the maximum is %d", w.clients+n, maxClients))
		w.stopIfFailed()
	}
	for range n {
		c := &client{w: w, number: w.clients, rng: rand.New(rand.NewPCG(w.cfg.Seed, uint64(100+w.clients))), plan: plan}
		w.clients++
		w.work.Go(c.run)
	}
}

// At schedules a step for a time after the start of the script. Settle runs the steps.
func (w *World) At(d time.Duration, s Step) { w.steps = append(w.steps, timedStep{d, s}) }

// settleWithin is how much virtual time the pool has after the last fault to serve all clients and to agree.
const settleWithin = 5 * time.Minute

// Settle runs the steps, with a Check after each. Then it ends all faults, and waits until all clients are done and
// all nodes have the same events.
func (w *World) Settle() {
	slices.SortStableFunc(w.steps, func(a, b timedStep) int { return int(a.at - b.at) })
	for _, s := range w.steps {
		time.Sleep(time.Until(w.start.Add(s.at)))
		w.stopIfFailed()
		s.do(w)
		w.Check()
	}
	w.fabric.heal()
	w.note("all faults have ended")
	w.mu.Lock()
	w.healed = true
	w.mu.Unlock()
	for _, n := range w.nodes {
		n.slow.Store(0)
	}
	w.changes.Go(w.reunite)
	done := make(chan struct{})
	go func() { w.work.Wait(); close(done) }()
	select {
	case <-done:
	case <-time.After(settleWithin):
		w.fail(fmt.Errorf("clients still waited or nodes still restarted %v after the last fault: %s", settleWithin, w.positions()))
	}
	w.stopIfFailed()
	for deadline := time.Now().Add(settleWithin); !w.agree(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(deadline) {
			w.fail(fmt.Errorf("the nodes still had different events %v after the last fault: %s", settleWithin, w.positions()))
		}
		w.stopIfFailed()
	}
	w.settled = true
	w.Check()
	running := w.running()
	for _, in := range running { // verify each log completely, because each had different crashes
		if err := in.log.Verify(context.Background(), 0, 0, nil); err != nil {
			w.fail(err)
		}
	}
	// All logs and all states are equal, as Check has just verified. So the rebuild of one node is enough.
	in := running[w.cfg.Seed%uint64(len(running))]
	before := in.rooms.Current()
	if err := in.runner.Rebuild(context.Background(), nil); err != nil {
		w.fail(err)
	}
	if after := in.rooms.Current(); after.Hash() != before.Hash() {
		w.fail(fmt.Errorf("node %s: the room state changes when it is rebuilt from the log", in.node.id))
	}
	w.stopIfFailed()
}

func (w *World) agree() bool {
	running := w.running()
	if len(running) < len(w.nodes) {
		return false
	}
	head := running[0].log.Head()
	for _, in := range running {
		if h := in.log.Head(); h.Offset != head.Offset || in.rooms.Current().Offset() != head.Offset || in.home() == 0 {
			return false
		}
	}
	return true
}

func (w *World) positions() string {
	var b strings.Builder
	for _, n := range w.nodes {
		in := w.instance(n)
		if in == nil {
			fmt.Fprintf(&b, "%s is down; ", n.id)
			continue
		}
		leader, _, _ := in.raft.Leader()
		h := in.log.Head()
		fmt.Fprintf(&b, "%s at %d (entry %d of %d), state at %d, term %d, follows %q; ", n.id, h.Offset, h.Index, in.log.LastIndex(),
			in.rooms.Current().Offset(), in.raft.Term(), leader)
	}
	return b.String()
}

// shutdown stops all instances, so that the bubble can end.
func (w *World) shutdown() {
	w.mu.Lock()
	w.ended = true
	w.mu.Unlock()
	w.fabric.heal()
	var stops sync.WaitGroup
	for _, in := range w.running() {
		stops.Go(func() {
			if err := in.stop(); err != nil {
				w.fail(fmt.Errorf("stop %s: %w", in.node.id, err))
			}
		})
	}
	stops.Wait()
	w.work.Wait()
	w.changes.Wait()
	for _, in := range w.running() { // from restarts that were under way
		if in.ctx.Err() == nil {
			if err := in.stop(); err != nil {
				w.fail(fmt.Errorf("stop %s: %w", in.node.id, err))
			}
		}
	}
}
