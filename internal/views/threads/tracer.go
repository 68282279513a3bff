package threads

import (
	"cmp"

	"parley/log/event"
)

// Tracer finds the threads of one room in the audit log, which also has the messages that the Index lacks. It needs
// the replies, the corrections, and the messages that were imported after a reply to them.
type Tracer struct {
	parents map[uint64]uint64           // lead from a message towards its root
	waiting map[event.Answered][]uint64 // imported replies, by the message that has not come yet
}

// NewTracer returns a Tracer that knows no messages.
func NewTracer() *Tracer {
	return &Tracer{parents: map[uint64]uint64{}, waiting: map[event.Answered][]uint64{}}
}

// Follow takes the next message. It returns the roots whose threads have become part of this message's thread.
func (t *Tracer) Follow(e *event.Envelope) (joined []uint64) {
	m, _ := event.MessageOf(e)
	parent := cmp.Or(m.Replaces.Original(), m.ReplyTo)
	if parent != 0 {
		t.join(m.ID, parent)
	}
	imported, ok := e.Event.(*event.MessageImported)
	if !ok {
		return nil
	}
	for _, reply := range t.waiting[nameInFile(imported)] {
		if t.join(reply, m.ID) {
			joined = append(joined, reply)
		}
	}
	delete(t.waiting, nameInFile(imported))
	if parent == 0 && imported.Answers.MessageID != 0 {
		t.waiting[imported.Answers] = append(t.waiting[imported.Answers], m.ID)
	}
	return joined
}

// join puts a root into the thread of a message, unless that is its own thread.
func (t *Tracer) join(root, message uint64) bool {
	other := t.Root(message)
	if other != root {
		t.parents[root] = other
	}
	return other != root
}

// Root returns the root of the thread of any version of a message. A message in no thread is its own root.
func (t *Tracer) Root(id uint64) uint64 {
	for t.parents[id] != 0 {
		id = t.parents[id]
	}
	return id
}

// nameInFile returns how replies that were imported before a message name that message.
func nameInFile(m *event.MessageImported) event.Answered {
	return event.Answered{MessageID: cmp.Or(m.SourceID, m.MessageID), At: m.PostedAt}
}
