package state

import (
	"parley/log/event"
	"parley/projections/chat/memory"
)

// CommandKeyDue reports whether the pool needs a new key for the ids of commands. Like a remembered command, a key
// does not age by a recent skip: a retry is found only under the last two keys.
func (s *State) CommandKeyDue(now event.Time) bool {
	k := &s.CommandKeys.Present
	return !s.Outdated() && (k.Offset == 0 || now-s.skippedLately(now)-k.At > memory.For)
}

// CommandOf returns the id that the client gave the command of an event, which must be from the last day, and have no Key.
func (s *State) CommandOf(e *event.Envelope) event.CommandID {
	k := &s.CommandKeys.Present
	if e.Offset <= k.Offset {
		k = &s.CommandKeys.Previous
	}
	return k.Given(e.Command)
}

// Recalled returns what is remembered of the command that its client gave an id.
func (s *State) Recalled(id event.CommandID) (offset event.Offset, a, b uint64, ok bool) {
	keys := &s.CommandKeys
	if offset, a, b, ok = s.Memory.Recall(keys.Present.Stored(id)); ok || keys.Present.Offset == 0 {
		return offset, a, b, ok
	}
	return s.Memory.Recall(keys.Previous.Stored(id))
}
