package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"parley/app/internal/node/deletion"
	"parley/internal/admin/adminapi"
	"parley/internal/base/symptom"
	"parley/internal/base/wait"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/ops"
)

// newDeletionGuard assembles the guard for automatic deletion. Its objections are first called when the node has
// started, so they may use every part.
func (n *Node) newDeletionGuard() *deletion.Guard {
	return &deletion.Guard{Current: n.current.Load, State: n.views.State, Objections: []func() error{
		following("member", n.leftOutObjection),
		n.unrecordedRecovery,
		following("clock", n.doubtfulClock),
		n.uncomparedDestination, // before the next one, into which it can turn
		n.unrecordedRollback,
		following("settings", n.settingsObjection),
		following("feeds", n.missingFeedObjection),
		n.uncheckedCopy,
	}}
}

// following marks an objection as a consequence of what a health check reports.
func following(check string, objection func() error) func() error {
	return func() error { return symptom.Tag(objection(), symptom.About{Kind: symptom.Waiting, Follows: check}) }
}

// uncheckedCopy objects while holds, retention periods or the links to files rest on the word of another node.
func (n *Node) uncheckedCopy() error {
	if err := n.views.CopiesProblem(); err != nil {
		return fmt.Errorf("this node cannot check the projections that it has copied from another node: %w", err)
	}
	if n.views.HasCopies() {
		return ops.Unchecked("this node is still checking the projections that it has copied from another node")
	}
	return nil
}

// unrecordedRecovery objects from a recovery until its event, which pauses deletion, is in the log.
func (n *Node) unrecordedRecovery() error {
	pending, err := n.raft.Recovery()
	if err != nil {
		return fmt.Errorf("this node cannot read whether the pool was recovered: %w", err)
	}
	if pending != nil {
		return errors.New("the pool is recording its recovery")
	}
	return nil
}

// pausedSince is the guard in the form that the service for files needs.
func (n *Node) pausedSince() (event.Offset, event.Time, bool) {
	since, paused := n.deletion.PausedSince()
	return since.Offset, since.At, paused
}

// checkDeletion refuses an administrator's command while automatic deletion is paused. outcome begins the refusal.
func (n *Node) checkDeletion(outcome string) error {
	switch err := n.deletion.Check(); {
	case err == nil:
		return nil
	case errors.As(err, new(ops.Unchecked)):
		return chat.Refuse(chat.CodeUnavailable, "%s: %v; try again", outcome, err)
	default:
		return chat.Refuse(chat.CodeConflict, "%s: %v", outcome, err)
	}
}

// defersErasures reports whether an administrator's removal has to wait. A node that has just started gets a moment to
// find that out.
func (n *Node) defersErasures(ctx context.Context) bool {
	const patience = 3 * time.Second
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		err := n.deletion.Check()
		if !errors.As(err, new(ops.Unchecked)) || wait.Moment(ctx) != nil {
			return err != nil
		}
	}
}

// deletionView gives the admin API access to the guard.
type deletionView struct{ n *Node }

func (v deletionView) Describe(p chat.DeletionPause) string { return deletion.Describe(p) }

func (v deletionView) Objections() []string { return v.n.deletion.Objecting() }

func (v deletionView) OldBackups(ctx context.Context) ([]string, error) {
	if v.n.backups == nil {
		return nil, nil
	}
	return v.n.backups.Prunable(ctx)
}

var _ adminapi.DeletionGuard = deletionView{}
