package state

import (
	"slices"

	"parley/log/event"
)

const (
	MaxImportedText = 64_000  // bytes: the largest limit that a configuration may set for a story
	MaxKeptID       = 1 << 28 // a message with a larger id gets another one, because some readers go through all ids of a room
	maxImportRuns   = 100     // see Room.Imports
)

func (s *State) messageImported(e *event.Envelope, v *event.MessageImported, save Saver) error {
	if s.RoomTable.Get(e.Room) == nil {
		return contradiction("there is no room %s", e.Room)
	}
	t := s.Tally(e.Room)
	if taken := s.LastTakenID(t); v.MessageID <= taken {
		return contradiction("the imported message %d comes after message %d in room %s", v.MessageID, taken, e.Room)
	}
	if s.Uses(event.Format03) { // nodes of version 0.2 must get the same hash
		t.beginRun()
	}
	s.noteMilestone(save, e)
	t.skipToFloor(s.IDFloor())
	t.came(e.Offset, v.MessageID, v.Replaces)
	if v.Folded() {
		t.addFolded(v.MessageID)
	}
	t.Imported = v.MessageID
	s.Tallies.Put(save, t)
	s.HoldTable.Came(save, e)
	s.foldImportedAt(e.At, e.Room, v.PostedAt, save)
	return nil
}

// beginRun notes that the next id is imported. Nothing changes while a run goes on, because its end is t.imported.
func (t *tally) beginRun() {
	if len(t.runs) == 0 && t.Imported != 0 { // before format 0.3, when everything up to an import counted as read
		t.runs = []uint64{1}
	}
	switch {
	case len(t.runs) == 0:
		t.runs = []uint64{t.LastMessage + 1}
	case t.Imported != t.LastMessage:
		t.runs = slices.Concat(t.runs, []uint64{t.Imported, t.LastMessage + 1})
	}
	if len(t.runs) > 2*maxImportRuns {
		t.runs = slices.Delete(t.runs, 1, 3)
	}
}

// Imports returns the ranges of ids that imports have taken, both ends included, as far as they end after an id. Nobody has posted
// anything new there. Of more than maxImportRuns ranges the oldest are joined, so only somebody with that many unread
// messages is told too few.
func (r *Room) Imports(after uint64) (out [][2]uint64) {
	for i := 0; i < len(r.runs); i += 2 {
		run := [2]uint64{r.runs[i], r.LastImported}
		if i+1 < len(r.runs) {
			run[1] = r.runs[i+1]
		}
		if run[1] > after {
			out = append(out, run)
		}
	}
	return out
}
