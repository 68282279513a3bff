package node

import (
	"context"
	"fmt"
	"slices"

	"parley/app/internal/lostchanges"
	"parley/compliance/jsonl"
	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
)

// lostByRestore is core.Options.Lost.
func (n *Node) lostByRestore(ctx context.Context, s *chat.State, restore event.Offset) (*adminapi.LostChanges, error) {
	lost, err := n.compareAfterRestore(ctx, s, restore)
	if err != nil {
		return nil, err
	}
	return lost.Missing(s), nil
}

func (n *Node) compareAfterRestore(ctx context.Context, s *chat.State, restore event.Offset,
) (*lostchanges.Lost, error) {
	restored := lostchanges.Restored{Log: n.log, Restore: restore, DataDir: n.cfg.Data,
		Archives: lostchanges.ArchiveDirs(s, jsonl.Name)}
	lost, err := restored.Compare(ctx)
	if err != nil {
		return nil, fmt.Errorf("look for the changes that the restore has lost: %w", err)
	}
	n.lastLost.Store(lost)
	return lost, nil
}

// checkLeaver keeps a person out of a closed pool whom this node knows to have been disabled, or to have lost a role,
// after the backup. It records nothing, because the restore may be meant to undo that change.
func (n *Node) checkLeaver(s *chat.State, user event.Principal) error {
	pauses := s.DeletionPauses()
	restore := slices.IndexFunc(pauses, func(p chat.DeletionPause) bool { return p.Cause == event.PausedByRestore })
	if !s.Closed() || restore < 0 {
		return nil
	}
	lost := n.lastLost.Load()
	if lost == nil {
		var err error
		// A sign-in that gives up must not discard the comparison, or no sign-in would outlast a long one.
		if lost, err = n.compareAfterRestore(context.Background(), s, pauses[restore].Offset); err != nil {
			return chat.Refuse(chat.CodeUnavailable, "%v", err).Because(chat.CauseClosed, "")
		}
	}
	if !lost.TakesAccessFrom(s, user) {
		return nil
	}
	const text = "the chat service was restored, and this account was disabled or lost a role after the backup; " +
		"try again when an administrator has opened the service"
	return chat.Refuse(chat.CodeUnavailable, text).Because(chat.CauseClosed, "")
}
