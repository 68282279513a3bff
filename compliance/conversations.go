package compliance

import (
	"context"
	"maps"
	"slices"

	"parley/internal/auditindex"
	"parley/internal/recipients"
	"parley/log/event"
)

// writtenKinds are what others write to a person.
var writtenKinds = event.KindsWith(func(t event.KindTraits) bool { return t.Writes == event.Yes })

// conversations has the direct conversations of the people of a case. They are found in the log and not in the state,
// because a case includes removed rooms, and because its reader needs the events that created the rooms.
type conversations struct {
	theirs     map[event.RoomID]bool
	incomplete map[event.RoomID]bool         // their creation may not name all who take part
	imported   map[event.RoomID]bool         // the rooms of imported direct messages
	created    map[event.RoomID]event.Offset // of all rooms that were created before the case begins
	active     map[event.RoomID]bool         // those of theirs in which somebody writes during the case
}

func newConversations() conversations {
	return conversations{theirs: map[event.RoomID]bool{}, incomplete: map[event.RoomID]bool{},
		imported: map[event.RoomID]bool{},
		created:  map[event.RoomID]event.Offset{}, active: map[event.RoomID]bool{}}
}

func (c *Case) hasPerson(address event.Principal, at event.Time) bool {
	_, found := slices.BinarySearch(c.People, address)
	return found && c.During.Allows(address, at)
}

func (c *Case) hasRoom(room event.RoomID) bool {
	return len(c.Rooms) == 0 || slices.Contains(c.Rooms, room)
}

// findConversations finds the direct conversations of the people in the events first..last: those that began with one
// of them, and imported ones in which one of them took part later.
func (c *Case) findConversations(ctx context.Context, src Source, first, last event.Offset) error {
	if !c.asked.WithConversations || first > last {
		return nil
	}
	direct, index := &c.direct, c.asked.Index
	creations := index.Find(first, last, auditindex.All{auditindex.Kinds(event.KindRoomCreated)})
	err := creations.Each(ctx, src, func(e *event.Envelope) error {
		created, ok := e.Event.(*event.RoomCreated)
		if !ok || !c.hasRoom(e.Room) {
			return nil
		}
		if e.Offset < c.asked.First {
			direct.created[e.Room] = e.Offset
		}
		isTheirs := func(a event.Access) bool { return c.hasPerson(a.Principal, e.At) }
		if created.Info.Direct != 0 && slices.ContainsFunc(created.Access, isTheirs) {
			direct.theirs[e.Room] = true
		} else if uint64(len(created.Access)) < created.Info.Direct {
			direct.incomplete[e.Room] = true
		} else if c.asked.WithImportedConversations && recipients.IsImportedConversation(created) {
			direct.incomplete[e.Room], direct.imported[e.Room] = true, true
		}
		return nil
	})
	if err != nil {
		return err
	}
	unsure := slices.Collect(maps.Keys(direct.incomplete))
	theirs, err := c.finder(src).ConversationsAmong(ctx, unsure, c.tenures(), last)
	for _, room := range theirs {
		direct.theirs[room] = true
		delete(direct.incomplete, room)
	}
	return err
}

// Conversations returns the direct conversations of the people, ascending, if the auditor has asked for them.
func (c *Case) Conversations() []event.RoomID { return slices.Sorted(maps.Keys(c.direct.theirs)) }

// ActiveConversations returns, after Write, those of the Conversations in which somebody wrote during the case.
func (c *Case) ActiveConversations() []event.RoomID { return slices.Sorted(maps.Keys(c.direct.active)) }

// ImportedConversations returns those of the ActiveConversations that are rooms with imported direct messages.
func (c *Case) ImportedConversations() []event.RoomID {
	return slices.DeleteFunc(c.ActiveConversations(), func(room event.RoomID) bool { return !c.direct.imported[room] })
}

// AllImportedConversations returns the rooms with imported direct messages up to an event, whoever took part in them.
func (c *Case) AllImportedConversations(ctx context.Context, src Source, last event.Offset,
) (map[event.RoomID]bool, error) {
	return c.finder(src).ImportedConversations(ctx, last)
}

// needCreations adds the events that created the rooms in which somebody writes in the events first..last. They show
// the reader of a complete case that no direct conversation is missing.
func (c *Case) needCreations(ctx context.Context, src Source, need *needs, first, last event.Offset) error {
	if !c.asked.WithConversations || c.asked.SelectedOnly {
		return nil
	}
	written := c.asked.Index.Find(first, last, auditindex.All{auditindex.Kinds(writtenKinds...)})
	return written.Each(ctx, src, func(e *event.Envelope) error {
		if !slices.Contains(writtenKinds, e.Kind()) {
			return nil
		}
		need.offsets[c.direct.created[e.Room]] = true // 0 counts as none
		c.noteActive(e)
		return nil
	})
}

// noteActive notes the conversation in which an event is written, if there is one.
func (c *Case) noteActive(e *event.Envelope) {
	if c.direct.theirs[e.Room] && slices.Contains(writtenKinds, e.Kind()) {
		c.direct.active[e.Room] = true
	}
}
