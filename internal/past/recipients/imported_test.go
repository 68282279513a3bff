package recipients_test

import (
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

// imports imports messages in the given order. The time of each is its id in the file.
func (f *firm) imports(id event.RoomID, messages ...chat.ImportedMessage) {
	for i := range messages {
		m := &messages[i]
		m.Text, m.PostedAt, m.AnsweredAt = "text", event.Time(m.ID), event.Time(m.ReplyTo)
		m.Replaces.At = event.Time(m.Replaces.MessageID)
	}
	room, _ := f.pool.State().Room(id)
	f.pool.Must(f.t, administrator,
		&chat.ImportMessages{Room: id, Messages: messages, Sifted: true, After: room.LastImported, Renumber: true})
}

// fillBlock adds events, because those after the last full block of the index are always read.
func (f *firm) fillBlock() {
	for range 8 {
		f.closedRoom()
	}
}

func TestImportedReactionsCountAsReads(t *testing.T) {
	f := newFirm(t, newPool(t), 1)
	ann, bea := f.people[0], f.people[2]
	by := func(people ...event.Principal) []event.Reaction { return []event.Reaction{{Emoji: "👍", By: people}} }
	f.imports(f.closedRoom(ann),
		chat.ImportedMessage{ID: 1, Author: ann, Reactions: by(ann)},
		chat.ImportedMessage{ID: 2, Author: ann, Reactions: by(ann, bea)},
		chat.ImportedMessage{ID: 3, Author: ann})
	f.fillBlock()
	f.expectFound(bea, 1)
}

func TestImportedRepliesAreTracedToTheirThreads(t *testing.T) {
	f := newFirm(t, newPool(t), 1)
	ann, bea := f.people[0], f.people[2]
	room := f.joinedOpenRoom(ann)
	f.imports(room,
		chat.ImportedMessage{ID: 1, Author: ann},
		chat.ImportedMessage{ID: 2, Author: ann, Replaces: event.Replaced{MessageID: 1}},
		chat.ImportedMessage{ID: 3, Author: bea, Traits: event.Traits{ReplyTo: 2}},
		chat.ImportedMessage{ID: 9, Author: bea, Traits: event.Traits{ReplyTo: 7}},
		chat.ImportedMessage{ID: 7, Author: ann}, // gets the id 5
		chat.ImportedMessage{ID: 8, Author: ann})
	for _, id := range []uint64{1, 5, 6} {
		f.reply(ann, room, id)
	}
	f.fillBlock()
	f.expectFound(bea, 6, 7)
}
