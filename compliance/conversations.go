package compliance

import (
	"context"
	"maps"
	"slices"

	"parley/internal/past/recipients"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

// writtenKinds are what others write to a person.
var writtenKinds = event.KindsWith(func(t event.KindTraits) bool { return t.Writes == event.Yes })

// conversations has the direct conversations of the people of a case. They are found in the log and not in the state,
// because a case includes removed rooms, and because its reader needs the events that created the rooms.
type conversations struct {
	theirs     map[event.RoomID]bool
	incomplete map[event.RoomID]bool // their creation may not name all who take part
	imported   map[event.RoomID]bool // the rooms of imported direct messages
	active     map[event.RoomID]bool // those of theirs in which somebody writes during the case
}

func newConversations() conversations {
	return conversations{theirs: map[event.RoomID]bool{}, incomplete: map[event.RoomID]bool{},
		imported: map[event.RoomID]bool{}, active: map[event.RoomID]bool{}}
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
	if !c.asked.WithConversations || len(c.People) == 0 || first > last {
		return nil
	}
	entered, err := c.roomsEntered(ctx, src, first, last)
	if err != nil || len(entered) == 0 {
		return err
	}
	direct := &c.direct
	creations := c.asked.Index.Find(1, last,
		auditindex.All{auditindex.Kinds(event.KindRoomCreated), auditindex.Rooms(entered...)})
	err = creations.Skim(ctx, src, func(e *event.Envelope) error {
		created, ok := e.Event.(*event.RoomCreated)
		if !ok || !c.hasRoom(e.Room) {
			return nil
		}
		isTheirs := func(a event.Access) bool { return c.hasPerson(a.Principal, e.At) }
		if created.Info.Direct != 0 && slices.ContainsFunc(created.Access, isTheirs) {
			direct.theirs[e.Room] = true
		} else if uint64(len(created.Access)) < created.Info.Direct {
			direct.incomplete[e.Room] = true
		} else if recipients.IsImportedConversation(created) {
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

// roomsEntered returns at least the rooms in which one of the events first..last gives a role to one of the people, or
// imports a message of theirs.
func (c *Case) roomsEntered(ctx context.Context, src Source, first, last event.Offset) ([]event.RoomID, error) {
	rooms := map[event.RoomID]bool{}
	events := c.asked.Index.Find(first, last, auditindex.All{auditindex.Granted(c.People...)},
		auditindex.All{auditindex.Kinds(event.KindMessageImported), auditindex.People(c.People...)})
	err := events.Skim(ctx, src, func(e *event.Envelope) error {
		switch e.Event.(type) {
		case *event.RoomCreated, *event.RoomChanged, *event.MessageImported:
			rooms[e.Room] = true
		}
		return nil
	})
	return slices.Collect(maps.Keys(rooms)), err
}

// Conversations returns the direct conversations of the people, ascending, if the auditor has asked for them.
func (c *Case) Conversations() []event.RoomID { return slices.Sorted(maps.Keys(c.direct.theirs)) }

// ActiveConversations returns, after Write, those of the Conversations in which somebody wrote during the case.
func (c *Case) ActiveConversations() []event.RoomID { return slices.Sorted(maps.Keys(c.direct.active)) }

// ImportedConversations returns those of the ActiveConversations that are rooms with imported direct messages.
func (c *Case) ImportedConversations() []event.RoomID {
	return slices.DeleteFunc(c.ActiveConversations(), func(room event.RoomID) bool { return !c.direct.imported[room] })
}

// ImportedConversationsAmong returns those of some rooms that have imported direct messages up to an event, whoever
// took part in them. The result may have other such rooms too.
func (c *Case) ImportedConversationsAmong(ctx context.Context, src Source, rooms []event.RoomID, last event.Offset,
) (map[event.RoomID]bool, error) {
	if len(rooms) == 0 {
		return nil, nil
	}
	if len(c.Rooms)+len(c.People) == 0 { // the creations of all rooms are much fewer than the index's rows of these
		rooms = nil
	}
	return c.finder(src).ImportedConversations(ctx, last, rooms...)
}

// needCreations adds the events that created the rooms in which somebody writes in the events first..last. They show
// the reader of a complete case that no direct conversation is missing.
func (c *Case) needCreations(ctx context.Context, src Source, need *needs, first, last event.Offset) error {
	if !c.asked.WithConversations || c.asked.SelectedOnly {
		return nil
	}
	created := map[event.RoomID]event.Offset{}
	creations := c.asked.Index.Find(1, max(first, 1)-1, auditindex.All{auditindex.Kinds(event.KindRoomCreated)})
	err := creations.Skim(ctx, src, func(e *event.Envelope) error {
		if e.Kind() == event.KindRoomCreated && c.hasRoom(e.Room) {
			created[e.Room] = e.Offset
		}
		return nil
	})
	if err != nil {
		return err
	}
	written := c.asked.Index.Find(first, last, auditindex.All{auditindex.Kinds(writtenKinds...)})
	return written.Skim(ctx, src, func(e *event.Envelope) error {
		if !slices.Contains(writtenKinds, e.Kind()) {
			return nil
		}
		need.offsets[created[e.Room]] = true // 0 counts as none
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
