package node

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"parley/app/internal/backup"
	"parley/internal/base/panics"
	"parley/internal/base/wait"
	"parley/internal/rules/chatcmd"
	"parley/internal/storage/destination"
	"parley/log/event"
	"parley/projections/chat"
)

// auditLog is the log of a node as a destination.Log.
type auditLog struct{ n *Node }

// Head implements destination.Log.
func (l auditLog) Head() (head destination.Position, err error) {
	s := l.n.views.State()
	head = destination.Position{Restore: s.RestoreTimeline(), Timeline: s.Timeline(), IDFloor: s.RecoveryIDFloor(),
		Offset: uint64(s.Offset()), Recoveries: l.n.raft.Recoveries()}
	if head.Pool, head.Domain, err = backup.PoolID(l.n.log); err == nil {
		head.Chain, err = l.Chain(head.Offset)
	}
	return head, err
}

// Chain implements destination.Log.
func (l auditLog) Chain(offset uint64) (string, error) {
	events, err := l.n.log.Read(event.Offset(offset), 1)
	if err != nil {
		return "", err
	}
	if len(events) == 0 {
		return "", fmt.Errorf("the audit log of this node does not have event %d", offset)
	}
	return events[0].Chain.String(), nil
}

// CatchUp implements destination.Log. The answer to a command without an effect has the end of the leader's log.
func (l auditLog) CatchUp(ctx context.Context) error {
	for {
		_, err := l.n.agent.Submit(ctx, &chat.LoseNode{Node: l.n.id}) // incarnation 0 was replaced by the first start
		if !errors.Is(err, chat.ErrUnavailable) || wait.Moment(ctx) != nil {
			return err
		}
	}
}

// compareDestinations looks for a rollback before the node accepts clients, so that no message gets the id of a lost
// one. A destination that does not answer in time is compared at its next use.
func (n *Node) compareDestinations(ctx context.Context) error {
	if n.jobs.Trial { // the destinations are production's
		return nil
	}
	var looks panics.WaitGroup
	look := func(compare func() error) {
		looks.Go(func() {
			if err := compare(); err != nil && !destination.IsRefused(err) && ctx.Err() == nil {
				n.logger.Warn("a destination could not be compared with the audit log at the start", keyError, err)
			}
		})
	}
	for _, place := range n.markedPlaces() {
		compare := n.destinations.CompareAtStart
		if n.destinations.Uncompared(place) {
			compare = n.destinations.CompareKnown
		}
		look(func() error { return compare(ctx, place) })
	}
	for fd := range n.views.State().Feeds() {
		look(func() error { return n.archives.CompareBucketAtStart(ctx, &fd) })
	}
	look(func() error { return n.compareLastBackup(ctx) })
	looks.Wait()
	for {
		err := n.recordRollback(ctx)
		switch {
		case err != nil:
		case n.uncomparedDestination() != nil:
			err = n.skipMessageIDs(ctx, "a share or bucket is away")
		case n.yieldsToRecovery():
			err = n.skipMessageIDs(ctx, "a share or bucket knows of a later recovery")
		}
		if !errors.Is(err, chat.ErrUnavailable) || wait.Moment(ctx) != nil {
			return err
		}
	}
}

// compareLastBackup compares the directory of the last backup, which a script may have made, if this machine has it.
func (n *Node) compareLastBackup(ctx context.Context) error {
	brief, cancel := context.WithTimeout(ctx, destination.AnswerAtStart)
	defer cancel()
	run, err := n.backupHistory.LastOfPool(brief, n.views.State().TimelineOffset())
	if err != nil || !filepath.IsAbs(run.To) {
		return err
	}
	return n.destinations.CompareAtStart(ctx, destination.Place{Dir: run.To})
}

// recordRollback begins a new timeline if a destination contradicts the present one.
func (n *Node) recordRollback(ctx context.Context) error {
	found := n.destinations.Rollback(n.views.State().Timeline())
	if found == nil || n.yieldsToRecovery() {
		return nil
	}
	record := &chatcmd.RecordRollback{Timeline: found.Timeline, Above: found.Highest, Evidence: found.Finding(),
		Now: n.raft.Now()}
	if _, err := n.agent.Submit(ctx, record); err != nil {
		return fmt.Errorf("begin a new timeline, because %s: %w", found.Finding(), err)
	}
	n.logger.Warn("the pool runs on an old copy of its data, or a clone of it runs too; it has begun a new timeline, "+
		"and deletes nothing by itself until `parley pool resume`",
		"evidence", found.Finding(), "timeline", n.views.State().Timeline())
	return nil
}

// yieldsToRecovery reports whether a destination shows that this cluster was recovered on other nodes. A new timeline
// would outbid the one that the operator chose: restores would prefer it, and the recovered pool would take it for a
// sign of its own rollback.
func (n *Node) yieldsToRecovery() bool {
	found := n.destinations.Rollback(n.views.State().Timeline())
	return found != nil && found.Recovered
}

// unrecordedRollback objects to automatic deletion while the log does not have a rollback that this node has found.
func (n *Node) unrecordedRollback() error {
	if found := n.destinations.Rollback(n.views.State().Timeline()); found != nil {
		return found
	}
	return nil
}

// mayBeRolledBack reports whether a rollback is possible or known, but not in the audit log.
func (n *Node) mayBeRolledBack() bool {
	return n.uncomparedDestination() != nil || n.unrecordedRollback() != nil
}
