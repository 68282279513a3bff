// Package failover carries out the orders of `parley pool recover --survivors` and `parley pool rejoin` on a node.
//
// A running node only decides. It changes its data directory at its next start, before anything is open, and with the
// code that the commands use for a stopped node. Of the survivors, only the one with the longest log restarts. It
// continues the pool as the only voter, and the others follow it as standbys, like any new leader.
package failover

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"parley/app/internal/datadir/orders"
	"parley/app/internal/datadir/stopped"
	"parley/internal/base/wait"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
	"parley/raftnode"
)

const (
	lookEvery = 500 * time.Millisecond
	// settleTime is how long the other nodes may need to call a node that has started.
	settleTime = 4 * time.Second
	// seemsAliveFor is how long a node that has just been lost can still count as answering.
	seemsAliveFor = 5 * time.Second
	// refuseAfter is how long an objection must last. It is well above seemsAliveFor.
	refuseAfter = 8 * time.Second
)

// AtStart does the part of an order that needs a closed data directory. If that fails, the order is refused, and the
// node starts as without it.
func AtStart(dir string, logger *slog.Logger) error {
	box := orders.Commands(dir)
	o, err := box.Order()
	if o == nil || o.Expired(time.Now()) {
		return err
	}
	r, err := box.Report(*o)
	if err != nil || r.State != orders.Restarting {
		return err
	}
	if o.Action == orders.Rejoin {
		r, err = setAside(dir, r)
	} else {
		r.State, err = orders.Working, planRecovery(dir, *o)
	}
	if err != nil {
		r.State, r.Text = orders.Refused, err.Error()
	}
	return answer(box, *o, r, logger)
}

func planRecovery(dir string, o orders.Order) error {
	survey, err := stopped.Look([]string{dir})
	if err != nil {
		return err
	}
	survey.Keep(o.Survivors, o.Given.Add(orders.Lifetime))
	return survey.Recover(o.Reason)
}

func answer(box orders.Box, o orders.Order, r orders.Report, logger *slog.Logger) error {
	logger.Warn("this node has an order of `parley pool "+string(o.Action)+"`", "state", r.State, "report", r.Text)
	return box.Answer(o, r)
}

// Follower follows the orders of a running node.
type Follower struct {
	Node   event.NodeID
	Data   string
	Raft   *raftnode.Node
	Log    *log.Log
	State  func() *chat.State
	Ready  <-chan struct{}
	Logger *slog.Logger
	// MayRestart returns why the node would not start again. Restart is called only after it has returned nil.
	MayRestart func(context.Context) error
	Restart    func()

	started   time.Time
	objecting time.Time // since when there is an objection to the order; zero: there is none
	current   string    // the ID of the order
}

// Run follows orders until ctx ends.
func (f *Follower) Run(ctx context.Context) {
	f.started = time.Now()
	failed := false
	for range wait.Ticks(ctx, lookEvery) {
		err := errors.Join(f.preview(), f.follow(ctx))
		if err != nil && !failed {
			f.Logger.Warn("an order in the data directory cannot be read or answered", "error", err)
		}
		failed = err != nil
	}
}

func (f *Follower) preview() error {
	box := orders.Previews(f.Data)
	o, err := box.Order()
	if o == nil {
		return err
	}
	s := f.situation()
	if s.mayBeOutdated(*o, time.Now()) {
		return nil
	}
	describe := f.previewRecovery
	if o.Action == orders.Rejoin {
		describe = f.previewRejoin
	}
	r, err := describe(*o, s)
	if err != nil {
		r = orders.Report{State: orders.Refused, Text: err.Error()}
	}
	r.Node = f.Node
	return box.Answer(*o, r)
}

func (f *Follower) previewRecovery(o orders.Order, s situation) (orders.Report, error) {
	r := orders.Report{State: orders.Done, Text: s.forecast(o), Domain: s.domain}
	if err := s.mistake(o); err != nil || s.domain == "" || s.isComplete(o) {
		return r, err // after the recovery, the end of the log does not say what was lost
	}
	endsWayBack, err := stopped.EndsWayBack(f.Log)
	r.After, r.EndsWayBack = f.Log.LastTime().String(), endsWayBack
	return r, err
}

func (f *Follower) follow(ctx context.Context) error {
	box := orders.Commands(f.Data)
	o, err := box.Order()
	if o == nil {
		f.Raft.AnnounceOrder("")
		return err
	}
	last, err := box.Report(*o)
	if err != nil || last.State == orders.Restarting && o.ID == f.current {
		return err
	}
	if o.ID != f.current {
		f.current, f.objecting = o.ID, time.Time{}
	}
	r := f.next(ctx, *o, last)
	if ctx.Err() != nil {
		return nil //nolint:nilerr // the order waits for the next start
	}
	r.Order, r.Node = o.ID, f.Node
	if r != last {
		if err := answer(box, *o, r, f.Logger); err != nil {
			return err
		}
	}
	if o.Action == orders.Recover && !r.Final() && r.State != orders.Checking {
		f.Raft.AnnounceOrder(announcement(*o))
	} else {
		f.Raft.AnnounceOrder("")
	}
	if r.State == orders.Restarting {
		f.Restart()
	}
	return nil
}

// next returns the report that follows last.
func (f *Follower) next(ctx context.Context, o orders.Order, last orders.Report) orders.Report {
	r, err := f.decide(o, last)
	if err == nil && r.State == orders.Restarting {
		err = f.MayRestart(ctx)
	}
	if err != nil {
		return orders.Report{State: orders.Refused, Text: err.Error()}
	}
	if r.State != orders.Refused {
		f.objecting = time.Time{}
		return r
	}
	if f.objecting.IsZero() {
		f.objecting = time.Now()
	}
	if time.Since(f.objecting) < refuseAfter {
		r.State = orders.Checking
	}
	return r
}

// decide returns an error for an order that is refused at once.
func (f *Follower) decide(o orders.Order, last orders.Report) (orders.Report, error) {
	s := f.situation()
	s.overdue = o.Expired(time.Now())
	switch {
	case o.Action == orders.Rejoin && last.State == orders.Working:
		return f.nextAfterSetAside(last, s)
	case s.overdue && !s.hasNewLeader(last):
		return last, errors.New("the command was given more than an hour ago, so it no longer counts")
	case o.Action == orders.Rejoin:
		return f.nextOfRejoin(o, s)
	case o.Action != orders.Recover:
		return last, fmt.Errorf("this version does not know the order %q", o.Action)
	}
	r := s.nextOfRecovery(o, last)
	if r.State == orders.Working || r.State == orders.Done {
		return r, s.wrongDomain(o) // the membership changes
	}
	return r, s.mistake(o)
}

func (f *Follower) situation() situation {
	state := f.State()
	s := situation{self: f.Node, domain: state.Domain(), claims: f.Raft.Claims(),
		settled: time.Since(f.started) >= settleTime}
	s.recovered = slices.ContainsFunc(state.DeletionPauses(), func(p chat.DeletionPause) bool {
		return p.Cause == event.PausedByRecovery
	})
	if f.Raft.ReachesLeader() {
		s.leader, _, _ = f.Raft.Leader()
	}
	for _, m := range f.Raft.Status() {
		s.members = append(s.members, m.ID)
		if m.Voter {
			s.voters = append(s.voters, m.ID)
		}
	}
	slices.Sort(s.members)
	select {
	case <-f.Ready:
		s.ready = true
	default:
	}
	return s
}
