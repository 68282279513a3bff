package compliance

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"parley/log/event"
)

// The states of a feed on a node.
const (
	StateStandby    = "standby"     // another node owns it
	StateCatchingUp = "catching_up" // applying the log up to the last receipt
	StateWaiting    = "waiting"     // there is nothing to deliver yet
	StateDelivering = "delivering"
	StateFailing    = "failing" // the last attempt failed and will be repeated
	StatePaused     = "paused"  // by an administrator
)

// Status is the status of a feed, as one node sees it.
type Status struct {
	Feed      string
	Adapter   string
	State     string
	Owner     event.NodeID
	Epoch     uint64
	Offset    event.Offset // of the last receipt
	Backlog   uint64       // events after it, 0 if none of them needs a cut
	Oldest    event.Time   // of the oldest event to be delivered; 0: none
	Reason    string       // of a pause
	LastError string       // of the last attempt, empty after a success
	Err       error        // of which LastError is the text, while that is not empty
	Failures  int          // attempts that failed since the last success
	Refused   string       // what the target has refused for good, and what to do; empty: nothing that is not released
}

// Status returns the status of the feed. Backlog and Oldest are right on all nodes. State, LastError and Failures are
// known only to the owner.
func (f *Feed) Status() Status {
	f.mu.Lock()
	s, stranded := f.status, f.stranded
	f.mu.Unlock()
	state := f.pool.State()
	fd, ok := state.Feed(f.cfg.Name)
	if ok {
		s.Owner, s.Epoch, s.Offset = fd.Owner, fd.Epoch, fd.Receipt
	}
	if fd.Configured() {
		s.Adapter = fd.Info.Adapter
	}
	if stranded != "" {
		s.State, s.LastError = StateFailing, strings.TrimPrefix(s.LastError+"; "+stranded, "; ")
	}
	if fd.Paused {
		s.State, s.Reason = StatePaused, fd.Reason
	}
	if fd.Refused > 0 {
		s.Refused = fmt.Sprintf("the target has refused %d messages for good, so they are not in the archive, "+
			"and what they contain is not erased: `parley log dump --kind feed_receipt --from %d` names them, "+
			"`parley feed replay %s --refused --out DIR` writes them, "+
			"and `parley feed release %[3]s --mails %[1]d --reason WHY` says that they are archived or given up",
			fd.Refused, fd.RefusedAt, fd.Name)
	}
	// An owner that fails or yields may not have read the newest events. Only the log confirms an empty backlog.
	if s.State == StateStandby || s.State == StatePaused || s.State == StateFailing || s.Backlog == 0 {
		s.Backlog, s.Oldest = waiting(f.src.Source, s.Offset, state.Offset())
	}
	return s
}

// waiting returns what a feed has to deliver after a receipt: the number of events up to the head, and the time of the
// oldest that a target may want; both 0 if there is none. It does not know whether a lost node ended sessions, so such
// an event counts only with the next one.
func waiting(src Source, receipt, head event.Offset) (backlog uint64, oldest event.Time) {
	for next := receipt + 1; next <= head; {
		run, err := src.Read(next, int(min(readEvents, head-next+1)))
		if err != nil || len(run) == 0 {
			return uint64(head - receipt), 0
		}
		for _, e := range run {
			if !housekeeping(e) {
				return uint64(head - receipt), e.At
			}
		}
		next = run[len(run)-1].Offset + 1
	}
	return 0, 0
}

// forgetProgress drops what the owner keeps from round to round.
func (f *Feed) forgetProgress() {
	f.base, f.next, f.pending, f.lastCut, f.gone, f.seal = nil, nil, pending{}, time.Time{}, nil, nil
}

// standby drops what only an owner needs.
func (f *Feed) standby() {
	f.forgetProgress()
	f.mu.Lock()
	isStranded := f.stranded != "" && f.status.State == StateStandby
	f.mu.Unlock()
	if !isStranded { // otherwise this node has the metrics in place of a lost owner
		f.reportStandby()
	}
}

func (f *Feed) reportStandby() {
	f.cfg.Metrics.offset.DeleteLabelValues(f.cfg.Name)
	f.cfg.Metrics.lag.DeleteLabelValues(f.cfg.Name)
	f.cfg.Metrics.oldest.DeleteLabelValues(f.cfg.Name)
	f.cfg.Metrics.failing.DeleteLabelValues(f.cfg.Name)
	f.set(func(s *Status) { *s = Status{Feed: s.Feed, Adapter: s.Adapter, State: StateStandby} })
}

// setStranded publishes why no node delivers the feed; "" withdraws that.
func (f *Feed) setStranded(why string) {
	f.mu.Lock()
	before, own := f.stranded, f.status
	f.stranded = why
	f.mu.Unlock()
	switch {
	case why != "":
		f.cfg.Metrics.failing.WithLabelValues(f.cfg.Name).Set(1)
		if why != before {
			status := f.Status()
			f.reportLag(status.Backlog, status.Oldest)
		}
	case before != "" && own.Failures == 0:
		f.cfg.Metrics.failing.DeleteLabelValues(f.cfg.Name)
	}
}

// timeFailing returns for how long the attempts of this node have failed.
func (f *Feed) timeFailing() time.Duration {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.status.Failures == 0 {
		return 0
	}
	return time.Since(f.failingSince)
}

func (f *Feed) failed(err error, began time.Time, retry time.Duration) {
	f.cfg.Metrics.errors.WithLabelValues(f.cfg.Name).Inc()
	f.cfg.Metrics.failing.WithLabelValues(f.cfg.Name).Set(1)
	level := slog.LevelWarn
	if errors.Is(err, ErrDiffers) || errors.Is(err, event.ErrCorrupt) {
		level = slog.LevelError
	}
	f.log.Log(context.Background(), level, "compliance: the feed cannot deliver, and tries again", keyError, err, keyRetry, retry)
	f.set(func(s *Status) {
		if s.Failures == 0 {
			f.failingSince = began
		}
		s.State, s.LastError, s.Err, s.Failures = StateFailing, err.Error(), err, s.Failures+1
	})
	status := f.Status() // the attempt may have failed before it read the log
	f.reportLag(status.Backlog, status.Oldest)
}

// report publishes the owner's status.
func (f *Feed) report(state string) {
	receipt, head := f.base.Offset(), f.pool.State().Offset()
	backlog := uint64(0)
	if f.pending.events > 0 && head > receipt {
		backlog = uint64(head - receipt)
	}
	f.cfg.Metrics.offset.WithLabelValues(f.cfg.Name).Set(float64(receipt))
	f.reportLag(backlog, f.pending.oldest)
	f.set(func(s *Status) { s.State, s.Backlog, s.Oldest = state, backlog, f.pending.oldest })
}

func (f *Feed) reportLag(backlog uint64, oldest event.Time) {
	f.cfg.Metrics.lag.WithLabelValues(f.cfg.Name).Set(float64(backlog))
	f.cfg.Metrics.oldest.WithLabelValues(f.cfg.Name).Set(float64(oldest) / 1e9)
}

func (f *Feed) set(change func(*Status)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	change(&f.status)
}
