package recipients

import (
	"context"
	"errors"
	"slices"
	"strings"

	"parley/internal/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// HasUnrecordedParties reports whether one of some rooms (none: all) is a direct message that was imported before
// format 0.5, and whose name listed more people than got a role. The log knows the others only if they wrote there.
func (f Finder) HasUnrecordedParties(ctx context.Context, s *chat.State, rooms []event.RoomID) (bool, error) {
	last := s.Offset()
	upgrades := f.Index.Find(1, last, auditindex.All{auditindex.Kinds(event.KindFormatRaised)})
	upgraded, err := f.firstMatch(ctx, upgrades, func(e *event.Envelope) bool {
		raised, ok := e.Event.(*event.FormatRaised)
		return ok && raised.Format != event.Format03 && raised.Format != event.Format04
	})
	if err != nil {
		return false, err
	}
	if upgraded != 0 {
		last = upgraded
	}
	creations := f.Index.Find(1, last, auditindex.All{auditindex.Kinds(event.KindRoomCreated)})
	found, err := f.firstMatch(ctx, creations, func(e *event.Envelope) bool {
		created, ok := e.Event.(*event.RoomCreated)
		if !ok || !IsImportedConversation(created) || len(rooms) > 0 && !slices.Contains(rooms, e.Room) {
			return false
		}
		_, exists := s.Room(e.Room)
		return exists && len(strings.Split(created.Info.Name, ", ")) > len(created.Access)
	})
	return found != 0, err
}

// HasImportedReactions reports whether an imported message of somebody else has a reaction of one of some people.
func (f Finder) HasImportedReactions(ctx context.Context, s *chat.State, people event.Tenures,
	inRoom func(event.RoomID) bool,
) (bool, error) {
	had := ownedBy(people)
	messages := f.Index.Find(1, s.Offset(), auditindex.All{auditindex.Reactors(people.Addresses()...)})
	found, err := f.firstMatch(ctx, messages, func(e *event.Envelope) bool {
		m, ok := e.Event.(*event.MessageImported)
		if !ok || had(m.Author, m.PostedAt) || !inRoom(e.Room) {
			return false
		}
		isTheirs := func(by event.Principal) bool { return had(by, m.PostedAt) }
		hasTheirs := func(r event.Reaction) bool { return slices.ContainsFunc(r.By, isTheirs) }
		return slices.ContainsFunc(m.Reactions, hasTheirs)
	})
	return found != 0, err
}

var errMatched = errors.New("an event matches")

// firstMatch returns the first of some candidates that meets a condition, or 0.
func (f Finder) firstMatch(ctx context.Context, among auditindex.Candidates, matches func(*event.Envelope) bool,
) (found event.Offset, err error) {
	err = among.Skim(ctx, f.Log, func(e *event.Envelope) error {
		if !matches(e) {
			return nil
		}
		found = e.Offset
		return errMatched
	})
	if errors.Is(err, errMatched) {
		return found, nil
	}
	return 0, err
}
