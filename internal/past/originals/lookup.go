// Package originals looks up the messages that forwards link to, because the room state knows no single messages. It
// does so for a new post before the leader decides it, and later for the messages whose links are not recorded yet.
package originals

import (
	"cmp"
	"context"
	"slices"

	"parley/internal/rules/chatcmd"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/forwards"
	"parley/projections/history"
)

// Finder has what a node knows of stored messages.
type Finder struct {
	History func(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error)
	// Unlogged returns the messages that are not in the history, because it was off or they are hidden.
	Unlogged func(ctx context.Context, s *chat.State, room event.RoomID, first, last uint64,
	) ([]history.Message, error)
	Log   auditindex.Source
	Index *auditindex.Index
}

// readsPerPost limits the versions that a post waits for. Complete looks up the rest.
const readsPerPost = 2 * forwards.MaxTargets

// ForPost returns what the leader needs to record the links of a post. If a lookup fails or takes too long, it is left
// out, and the leader records the link as unresolved.
func (f Finder) ForPost(ctx context.Context, s *chat.State, author event.Principal, targets []forwards.Target,
) (lookups []chatcmd.OriginalLookup) {
	reads := 0
	get := func(room event.RoomID, id uint64) (*history.Message, error) {
		if reads++; reads > readsPerPost {
			return nil, context.DeadlineExceeded
		}
		return f.shown(ctx, room, id)
	}
	for _, target := range targets {
		if !s.ShowsMessages(target.Room, author) {
			continue
		}
		found, err := lookUp(s, target, get)
		if err != nil {
			break
		}
		if found.withdrawnAt != 0 {
			found.Versions = nil
		}
		lookups = append(lookups, found.OriginalLookup)
	}
	return lookups
}

// shown returns a version that is in the history, or nil.
func (f Finder) shown(ctx context.Context, room event.RoomID, id uint64) (*history.Message, error) {
	list, err := f.History(ctx, room, id, id)
	if err != nil || len(list) == 0 {
		return nil, err
	}
	return &list[0], nil
}

// stored is shown that also returns a version which is hidden or was never in the history.
func (f Finder) stored(ctx context.Context, s *chat.State, room event.RoomID, id uint64) (*history.Message, error) {
	if m, err := f.shown(ctx, room, id); m != nil || err != nil {
		return m, err
	}
	list, err := f.Unlogged(ctx, s, room, id, id)
	if err != nil || len(list) == 0 {
		return nil, err
	}
	return &list[0], nil
}

// isAuthors reports whether a version still has the text of its author. It may be nil.
func isAuthors(m *history.Message) bool {
	return m != nil && !m.Erased && (!m.ByAdmin || m.Importer != "")
}

// lookup is a result with what decides whether an earlier reader could read the message.
type lookup struct {
	chatcmd.OriginalLookup
	offset      event.Offset // of the version in the link
	hidden      bool
	withdrawnAt event.Time // 0: it is not withdrawn
}

// lookUp returns the versions of the message that a link names. get must know at least the events of s.
func lookUp(s *chat.State, target forwards.Target, get func(event.RoomID, uint64) (*history.Message, error),
) (found lookup, err error) {
	room, _ := s.Room(target.Room)
	found.Room, found.ID, found.Seen, found.LastMessage = target.Room, target.ID, s.Offset(), room.LastMessage
	named, err := get(target.Room, target.ID)
	if err != nil || !isAuthors(named) {
		return found, err
	}
	found.First, found.offset, found.hidden = cmp.Or(named.Replaces.Original(), named.ID), named.Offset, named.Hidden
	for id := cmp.Or(named.Newest, named.ID); id != 0; {
		version := named
		if id != named.ID {
			if version, err = get(target.Room, id); err != nil {
				return found, err
			}
		}
		if isAuthors(version) {
			ref := event.MessageRef{MessageID: id, Offset: version.Offset}
			found.Versions = append(found.Versions, event.Posting{MessageRef: ref, By: version.By, At: version.At})
			if version.Replaces.Withdrawn {
				found.withdrawnAt = version.At
			}
		}
		switch {
		case version != nil && version.Replaces.MessageID < id:
			id = version.Replaces.MessageID
		case id > named.ID: // a version is gone, and with it the way to those before it
			id = named.ID
		case id > found.First:
			id = found.First
		default:
			id = 0
		}
	}
	slices.Reverse(found.Versions)
	return found, nil
}
