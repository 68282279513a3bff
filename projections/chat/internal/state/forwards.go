package state

import (
	"cmp"
	"slices"

	"parley/log/event"
	"parley/projections/chat/forwards"
)

// Forwards returns which messages link to which, to be read only.
func (s *State) Forwards() *forwards.Table { return &s.forwardTable }

// ShowsMessages reports whether a user may read the stored messages of a room.
func (s *State) ShowsMessages(room event.RoomID, user event.Principal) bool {
	return s.Rights(room, user).ReadHistory && s.ShowsHistory(room)
}

// ForwardOf returns the message of an event with those of its targets whose rooms its author may read in this state.
// The originals are unresolved, and need not exist.
func (s *State) ForwardOf(e *event.Envelope, targets []forwards.Target) event.Forward {
	m, _ := event.MessageOf(e)
	forward := event.Forward{Room: e.Room, Imported: e.Kind() == event.KindMessageImported,
		Message: event.Posting{MessageRef: event.MessageRef{MessageID: m.ID, Offset: e.Offset}, By: m.By, At: m.At}}
	for _, target := range targets {
		// The author of an imported message needs no account here, but has been in its room.
		if forward.Imported && target.Room == e.Room || s.ShowsMessages(target.Room, m.By) {
			original := event.Original{Room: target.Room, MessageID: target.ID, Unresolved: true}
			forward.Originals = append(forward.Originals, original)
		}
	}
	return forward
}

// Unscanned returns the events from before format 0.8 whose messages have yet to be searched for links. Both results
// are 0 if there are none.
func (s *State) Unscanned() (first, last event.Offset) {
	if s.Head.scanned >= s.Head.scanEnd {
		return 0, 0
	}
	return s.Head.scanned + 1, s.Head.scanEnd
}

// LacksForwards reports whether some forwards are not recorded or not resolved yet.
func (s *State) LacksForwards() bool {
	return s.Head.scanned < s.Head.scanEnd || s.forwardTable.HasUnresolved()
}

// beginScan follows the event with which a pool reaches format 0.8.
func (s *State) beginScan(at event.Offset) {
	s.RoomTable.Scan(func(r *Room) bool {
		if s.LastMessage(r.ID) > 0 {
			s.Head.scanEnd = at
		}
		return s.Head.scanEnd == 0
	})
}

func (s *State) forwardsRecorded(e *event.Envelope, v *event.ForwardsRecorded, save Saver) {
	wasScanning := s.Head.scanned < s.Head.scanEnd
	s.Head.scanned = max(s.Head.scanned, v.Scanned)
	narrowed := wasScanning && s.Head.scanned >= s.Head.scanEnd
	for i := range v.Forwards {
		if s.forwardTable.Record(save, &v.Forwards[i]) {
			narrowed = true
		}
	}
	if narrowed && s.HoldTable.AnyActive() {
		s.Head.holdsNarrowed = e.Offset
		s.HoldTable.SetNarrowed(e.Offset)
	}
}

// KnowsEarlierForwards reports whether the pool records forwards, and has searched all older messages for links.
func (s *State) KnowsEarlierForwards() bool {
	return s.Uses(event.Format08) && s.Head.scanned >= s.Head.scanEnd
}

// HoldNotice says why the legal holds keep more than they cover during an upgrade. It is empty at other times.
func (s *State) HoldNotice() string {
	if s.Uses(event.Format08) || !s.HoldTable.AnyActive() {
		return ""
	}
	return "forwards are not recorded yet, so each legal hold keeps all messages. " +
		"Finish the upgrade first, with `parley pool upgrade finish`"
}

// ownKeeps returns what the active holds cover in a room by their definitions.
func (s *State) ownKeeps(room event.RoomID) []event.Keep {
	if r := s.RoomTable.Get(room); r != nil {
		return s.HoldTable.KeepsOf(room, r.Info.Category)
	}
	return s.HoldTable.KeepsOf(room, "")
}

// directKeeps returns what the active holds keep in a room without the recorded forwards. Where a forward may be
// missing, each hold keeps whatever could be its original. No fold may depend on that, because release 0.7 keeps less.
func (s *State) directKeeps(room event.RoomID) []event.Keep {
	if s.RoomTable.Get(room) == nil {
		return nil
	}
	keeps := s.ownKeeps(room)
	if s.Uses(event.Format08) && !s.LacksForwards() {
		return keeps
	}
	_, unscanned := s.Unscanned()
	keepsAll := !s.Uses(event.Format08) || s.forwardTable.HasUnresolvedInto(room)
	for hold := range s.HoldTable.All() {
		switch {
		case hold.Released:
		case keepsAll:
			keeps = append(keeps, event.Keep{Hold: hold.Name})
		case hold.Info.FromOffset < unscanned:
			keeps = append(keeps, event.Keep{Hold: hold.Name, Last: unscanned})
		}
	}
	return keeps
}

// KeepsOfOriginals returns the part of Keeps that follows from the recorded forwards.
func (s *State) KeepsOfOriginals(room event.RoomID) []event.Keep {
	return s.originalsKeptBy(room, s.directKeeps)
}

func (s *State) originalsKeptBy(room event.RoomID, direct func(event.RoomID) []event.Keep) []event.Keep {
	if s.forwardTable.CountVersions() == 0 || !s.HoldTable.AnyActive() {
		return nil
	}
	return s.forwardTable.Keeps(room, direct)
}

// KeptOriginals returns at most limit ascending ranges of events that contain the originals of all recorded forwards
// that the active holds keep. It reads all forwards.
func (s *State) KeptOriginals(limit int) []event.OffsetRange {
	if !s.HoldTable.AnyActive() {
		return nil
	}
	return s.forwardTable.KeptOriginals(limit, s.ownKeeps)
}

// Keeps returns what the active holds keep in a room: the messages that they cover, and the originals of the forwards
// that they keep anywhere. The entries of a hold follow each other.
func (s *State) Keeps(room event.RoomID) []event.Keep {
	keeps := append(s.directKeeps(room), s.KeepsOfOriginals(room)...)
	slices.SortStableFunc(keeps, func(a, b event.Keep) int { return cmp.Compare(a.Hold, b.Hold) })
	return keeps
}

// LastingKeeps is Keeps without what the holds keep only until the missing forwards are recorded. It is for telling
// people what is held, and must not decide what is erased. The room need not exist.
func (s *State) LastingKeeps(room event.RoomID) []event.Keep {
	return append(s.ownKeeps(room), s.originalsKeptBy(room, s.ownKeeps)...)
}
