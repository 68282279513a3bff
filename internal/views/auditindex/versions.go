package auditindex

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"parley/log/event"
)

// FurtherVersion is a version of a message that a selection lacks, although it has another version.
type FurtherVersion struct {
	Room event.RoomID
	event.Posting
	Selected event.MessageRef // the earliest version that the selection has
}

// VersionScope says where the selected messages can be.
type VersionScope struct {
	Last         event.Offset
	People       []event.Principal // their authors; empty: everybody
	Rooms        []event.RoomID    // empty: all
	FurtherRooms []event.RoomID    // in which all authors count
}

// editedMessage identifies a message that has several versions.
type editedMessage struct {
	room  event.RoomID
	first uint64 // the id of its first version
}

// FurtherVersions returns, ascending, the further versions of the selected messages. A legal hold covers them with the
// selected ones. They can be erased.
func (x *Index) FurtherVersions(ctx context.Context, log Source, scope VersionScope,
	isSelected func(*event.Envelope) bool,
) (further []FurtherVersion, err error) {
	messageOf, err := x.versionsWithin(ctx, log, scope)
	if err != nil {
		return nil, err
	}
	selected := map[editedMessage]event.MessageRef{}
	err = Of(slices.Sorted(maps.Keys(messageOf))...).Skim(ctx, log, func(e *event.Envelope) error {
		m, _ := event.MessageOf(e)
		ref, message := event.MessageRef{MessageID: m.ID, Offset: e.Offset}, messageOf[e.Offset]
		if isSelected(e) {
			selected[message] = cmp.Or(selected[message], ref)
			return nil
		}
		posting := event.Posting{MessageRef: ref, By: m.By, At: m.At}
		further = append(further, FurtherVersion{Room: e.Room, Posting: posting})
		return nil
	})
	for i := range further {
		further[i].Selected = selected[messageOf[further[i].Offset]]
	}
	return slices.DeleteFunc(further, func(version FurtherVersion) bool { return version.Selected.Offset == 0 }), err
}

// versionsWithin returns the events of all versions of the messages that have several. An imported version knows only
// the id of the first one, so the imported messages of its room are read too.
func (x *Index) versionsWithin(ctx context.Context, log Source, scope VersionScope,
) (map[event.Offset]editedMessage, error) {
	later, err := x.hiddenWithin(ctx, log, scope)
	if err != nil {
		return nil, err
	}
	later.Add(x.findWithin(scope, Corrections(), People(scope.People...)))
	messageOf := map[event.Offset]editedMessage{}
	lacksFirst, rooms := map[editedMessage]bool{}, map[event.RoomID]bool{}
	err = later.Skim(ctx, log, func(e *event.Envelope) error {
		m, _ := event.MessageOf(e)
		message := editedMessage{e.Room, m.Replaces.Original()}
		if imported, ok := e.Event.(*event.MessageImported); ok {
			message.first = cmp.Or(message.first, imported.VersionOf)
		}
		switch {
		case message.first == 0:
		case m.Replaces.Offset != 0:
			messageOf[e.Offset], messageOf[m.Replaces.Offset] = message, message
		default:
			messageOf[e.Offset], lacksFirst[message], rooms[e.Room] = message, true, true
		}
		return nil
	})
	if err != nil || len(rooms) == 0 {
		return messageOf, err
	}
	imports := x.Find(1, scope.Last, All{Kinds(event.KindMessageImported), Rooms(slices.Collect(maps.Keys(rooms))...)})
	return messageOf, imports.Skim(ctx, log, func(e *event.Envelope) error {
		if m, isMessage := event.MessageOf(e); isMessage && lacksFirst[editedMessage{e.Room, m.ID}] {
			messageOf[e.Offset] = editedMessage{e.Room, m.ID}
		}
		return nil
	})
}

// hiddenWithin returns the hidden messages, among which are the older versions that an import has added later.
func (x *Index) hiddenWithin(ctx context.Context, log Source, scope VersionScope) (Candidates, error) {
	var offsets []event.Offset
	err := x.findWithin(scope, Kinds(event.KindMessagesHidden), People()).Skim(ctx, log, func(e *event.Envelope) error {
		if hiding, ok := e.Event.(*event.MessagesHidden); ok {
			for _, message := range hiding.Messages {
				offsets = append(offsets, message.Offset)
			}
		}
		return nil
	})
	return Of(offsets...), err
}

// findWithin returns some events in the rooms of a scope. The condition on people does not apply in its further rooms.
func (x *Index) findWithin(scope VersionScope, events, people Any) Candidates {
	questions := []All{{events, people, Rooms(scope.Rooms...)}}
	if len(scope.FurtherRooms) > 0 {
		questions = append(questions, All{events, Rooms(scope.FurtherRooms...)})
	}
	return x.Find(1, scope.Last, questions...)
}
