package recipients

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
)

// HasUnrecordedParties reports whether one of some rooms (none: all) is a direct message that was imported before
// format 0.5, and whose name listed more people than got a role. The log knows the others only if they wrote there.
// Only the first call reads the old events.
func (c *Cache) HasUnrecordedParties(ctx context.Context, f Finder, s *chat.State, rooms []event.RoomID) (bool, error) {
	c.mu.Lock()
	known := c.unrecorded
	c.mu.Unlock()
	if !known.isFinal && known.last < s.Offset() {
		if err := known.readOn(ctx, f, s.Offset()); err != nil {
			return false, err
		}
		c.mu.Lock()
		c.unrecorded = known
		c.mu.Unlock()
	}
	return slices.ContainsFunc(known.rooms, func(room event.RoomID) bool {
		_, exists := s.Room(room)
		return exists && (len(rooms) == 0 || slices.Contains(rooms, room))
	}), nil
}

// unrecordedParties has the rooms that HasUnrecordedParties has found up to an event.
type unrecordedParties struct {
	rooms   []event.RoomID
	last    event.Offset
	isFinal bool // the pool has reached format 0.5
}

func (u *unrecordedParties) readOn(ctx context.Context, f Finder, last event.Offset) error {
	u.rooms = slices.Clip(u.rooms) // other calls share the array
	events := f.Index.Find(u.last+1, last,
		auditindex.All{auditindex.Kinds(event.KindFormatRaised, event.KindRoomCreated)})
	upgrade, err := f.firstMatch(ctx, events, func(e *event.Envelope) bool {
		created, ok := e.Event.(*event.RoomCreated)
		if ok && IsImportedConversation(created) && len(strings.Split(created.Info.Name, ", ")) > len(created.Access) {
			u.rooms = append(u.rooms, e.Room)
		}
		raised, ok := e.Event.(*event.FormatRaised)
		return ok && raised.Format != event.Format03 && raised.Format != event.Format04
	})
	u.last, u.isFinal = last, upgrade != 0
	return err
}

// WroteAsFormerMember reports whether one of some people has an imported message in one of some rooms, and is not in
// the audience of that room's imports. Such a person had probably left the room before the import. Imports before since
// do not count.
func (f Finder) WroteAsFormerMember(ctx context.Context, s *chat.State, people event.Tenures, rooms []event.RoomID,
	since event.Time,
) (bool, error) {
	for _, tenure := range people {
		account, _ := s.Author(tenure.Address, cmp.Or(tenure.To, s.At()+1))
		isMember := func(room event.RoomID) bool { return s.InImportAudience(room, account) }
		left := slices.DeleteFunc(slices.Clone(rooms), isMember)
		if len(left) == 0 {
			continue
		}
		messages := f.Index.Find(1, s.Offset(), auditindex.All{
			auditindex.People(tenure.Address), auditindex.Kinds(event.KindMessageImported), auditindex.Rooms(left...)})
		found, err := f.firstMatch(ctx, messages, func(e *event.Envelope) bool {
			m, ok := e.Event.(*event.MessageImported)
			isTheirs := ok && event.Tenures{tenure}.Has(m.Author, m.PostedAt)
			return isTheirs && e.At >= since && slices.Contains(left, e.Room)
		})
		if err != nil || found != 0 {
			return found != 0, err
		}
	}
	return false, nil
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
