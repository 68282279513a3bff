package duties

import (
	"context"
	"errors"
	"fmt"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/internal/views/eventindex"
	"parley/log/event"
	"parley/projections/chat"
)

const (
	rootEvery       = 24 * time.Hour
	wrongRootWarns  = 7 * 24 * time.Hour // after a later root has agreed
	wrongRootAdvice = "see `parley manual operate/troubleshooting#a-wrong-root-of-the-index`"
)

// CommitIndex records a fresh root of the verifiable index, for a proof. It returns the index at a marker that follows
// all earlier events, and the offset of the event with its root, which this node's log has. It is refused while the
// last root in the log differs from that of this node.
func (a *Agent) CommitIndex(ctx context.Context) (*eventindex.Snapshot, event.Offset, error) {
	snapshot, err := a.markIndex(ctx)
	if err != nil {
		return nil, 0, err
	}
	if checks := a.Views.ProofIndex.Rows.Checks(); checks.Disputed() {
		return nil, 0, chat.Refuse(chat.CodeConflict, "node %s can make only exports and proofs with all events: %v",
			a.Node(), wrongRoot(checks))
	}
	committed, err := a.recordRoot(ctx, snapshot)
	return snapshot, committed, err
}

// markIndex returns the index at a new marker, or at a later one.
func (a *Agent) markIndex(ctx context.Context) (*eventindex.Snapshot, error) {
	marked, err := a.Submit(ctx, &chatcmd.MarkIndex{Version: eventindex.Version})
	if err != nil {
		return nil, err
	}
	index := a.Views.ProofIndex
	if err := index.WaitFor(ctx, marked.Offset); err != nil {
		return nil, fmt.Errorf("wait for the verifiable index: %w", err)
	}
	snapshot := index.Rows.Latest()
	if snapshot == nil || snapshot.Marker < marked.Offset {
		return nil, chat.Refuse(chat.CodeUnavailable, "node %s has just rebuilt its verifiable index; try again",
			a.Node())
	}
	return snapshot, nil
}

func (a *Agent) recordRoot(ctx context.Context, s *eventindex.Snapshot) (event.Offset, error) {
	committed, err := a.Submit(ctx, &chatcmd.CommitIndex{Marker: s.Marker, Root: s.Root, Version: eventindex.Version})
	return committed.Offset, err
}

// CommitDueRoot records a root if one is due. confirmed reports whether the other nodes have
// computed the same index as this one, up to a marker or further.
func (a *Agent) CommitDueRoot(ctx context.Context, confirmed func(marker event.Offset) bool) error {
	st, index := a.State(), a.Views.ProofIndex
	formed, err := a.Views.TimeOf(1)
	if err != nil {
		return err
	}
	isDue := func() bool {
		checks := index.Rows.Checks()
		settles := checks.Disputed() && confirmed(checks.Last.Marker)
		return settles || dailyRootDue(checks.Last, formed, st.Offset(), a.Raft.Now())
	}
	if index.Yielding() && !isDue() { // waiting for the index would end its yielding
		return nil
	}
	if err := index.WaitFor(ctx, st.Offset()); err != nil || !isDue() {
		return err
	}
	snapshot, err := a.markIndex(ctx)
	if err != nil {
		return err
	}
	_, err = a.recordRoot(ctx, snapshot)
	return err
}

// dailyRootDue reports whether there are new events, and a day has passed since the last root or since the pool was
// formed. A root that a wrong clock has dated far ahead does not stop the later ones.
func dailyRootDue(last eventindex.Commit, formed event.Time, head event.Offset, now event.Time) bool {
	since := last.At
	if last.Offset == 0 {
		since = formed
	}
	return head > last.Offset && time.Duration(now-since).Abs() >= rootEvery
}

// IndexProblem is the health check for committed roots that differ from those of this node.
func (a *Agent) IndexProblem() error {
	return indexProblem(a.Views.ProofIndex.Rows.Checks(), a.Raft.Now())
}

func indexProblem(checks eventindex.Checks, now event.Time) error {
	switch {
	case checks.Disputed():
		return wrongRoot(checks)
	case checks.Wrong > 0 && time.Duration(now-checks.LastWrong.At) < wrongRootWarns:
		return errors.New("later roots agree, but " + wrongRoot(checks).Error())
	}
	return nil
}

func wrongRoot(checks eventindex.Checks) error {
	return fmt.Errorf("the root of the verifiable index that %s recorded in event %d differs from the one that this "+
		"node has computed: %s", checks.LastWrong.Node, checks.LastWrong.Offset, wrongRootAdvice)
}
