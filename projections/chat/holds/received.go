package holds

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"sort"

	"parley/log/event"
	"parley/projections/internal/people"
	"parley/projections/internal/table"
)

// A hold with rooms also keeps what its custodians received or read. Only the audit log knows what that was, so a node
// looks it up there, and records the result with an event.HoldResolved. Whatever is not resolved yet is kept:
//
//   - everything, while the past of one of the custodians is not resolved;
//   - in each room, the messages after the last resolved event;
//   - a whole room in which a custodian has read something after that event.

// MaxRanges is the maximum number of ranges that a hold keeps in one room. Every purge of the room lists them.
const MaxRanges = 64

// Resolution says how far a hold with rooms is resolved.
//
//wiregen:method code
type Resolution struct {
	Hold     string       `wire:"1"`
	Revision event.Offset `wire:"2"` // of the last event.HoldResolved
	UpTo     event.Offset `wire:"3"` // the last event that is resolved
	At       event.Time   `wire:"4"` // when that was recorded
	People   []custodian  `wire:"5"` // for whom it is resolved, by address
}

// custodian is an event.Tenure in a row.
type custodian struct {
	address event.Principal `wire:"1"`
	from    event.Time      `wire:"2"`
	to      event.Time      `wire:"3"`
}

// Unresolved returns those of some tenures whose past the resolution lacks.
func (r *Resolution) Unresolved(tenures event.Tenures) event.Tenures {
	return slices.DeleteFunc(slices.Clone(tenures), func(t event.Tenure) bool {
		first := sort.Search(len(r.People), func(i int) bool { return r.People[i].address >= t.Address })
		for _, known := range r.People[first:] {
			if known.address != t.Address {
				break
			}
			if known.from <= t.From && (known.to == 0 || t.To != 0 && t.To <= known.to) {
				return true
			}
		}
		return false
	})
}

// Fingerprint identifies the custodians of a hold, so that a resolution is not recorded for other people than it was
// looked up for.
func Fingerprint(custodians event.Tenures) []byte {
	hash := sha256.New()
	for _, t := range custodians {
		_, _ = fmt.Fprintf(hash, "%q %d %d\n", t.Address, int64(t.From), int64(t.To)) // a hash never fails
	}
	return hash.Sum(nil)
}

// receivedRoom is what the custodians of a hold received or read in one room.
type receivedRoom struct {
	hold   string              `wire:"1"`
	room   event.RoomID        `wire:"2"`
	ranges []event.OffsetRange `wire:"3"` // as in event.HeldRoom
	readAt event.Offset        `wire:"4"` // the last read of a custodian
}

func (r *receivedRoom) hint() uint64    { return table.Hint(r.hold, 0) }
func (r *receivedRoom) parts() []string { return []string{r.hold, string(r.room)} }

func receivedByHold(a, b *receivedRoom) bool {
	return cmp.Or(cmp.Compare(a.hold, b.hold), cmp.Compare(a.room, b.room)) < 0
}

// Resolution returns how far an active hold with rooms is resolved. It returns false for other holds.
func (h *Holds) Resolution(hold string) (Resolution, bool) { return h.resolutions.Value(hold) }

// IsResolved reports whether an active hold with rooms knows the past of all its custodians.
func (h *Holds) IsResolved(hold string) bool {
	f, active := h.found.Get(hold)
	return active && f.resolved
}

// HeldRooms returns the recorded ranges of a hold with rooms, by room.
func (h *Holds) HeldRooms(hold string) []event.HeldRoom {
	var rooms []event.HeldRoom
	for _, row := range h.receivedOf(hold) {
		rooms = append(rooms, event.HeldRoom{Room: row.room, Ranges: row.ranges})
	}
	return rooms
}

func (h *Holds) receivedOf(hold string) []*receivedRoom {
	return table.While(h.received.From, &receivedRoom{hold: hold}, func(r *receivedRoom) bool { return r.hold == hold })
}

// receivedIn returns a copy of a row, or an empty row.
func (h *Holds) receivedIn(hold string, room event.RoomID) receivedRoom {
	empty := &receivedRoom{hold: hold, room: room}
	return *cmp.Or(h.received.Get(empty), empty)
}

// KeepsWholeRoom reports whether a hold with rooms keeps a whole room only because the hold is not resolved.
func (h *Holds) KeepsWholeRoom(hold string, room event.RoomID) bool {
	resolution := h.resolutions.Get(hold)
	return resolution != nil && (!h.IsResolved(hold) || h.ReadAfter(hold, room, resolution.UpTo))
}

// ReadAfter reports whether a custodian of a hold with rooms has read in a room after an event.
func (h *Holds) ReadAfter(hold string, room event.RoomID, offset event.Offset) bool {
	return h.receivedIn(hold, room).readAt > offset
}

// keepsReceived returns the parts of a hold's keep that its custodians received or read, or may have.
func (h *Holds) keepsReceived(whole event.Keep, room event.RoomID) (parts []event.Keep) {
	resolution := h.resolutions.Get(whole.Hold)
	if resolution == nil {
		return nil
	}
	whole.Authors = nil
	if h.KeepsWholeRoom(whole.Hold, room) {
		return []event.Keep{whole}
	}
	ranges := h.receivedIn(whole.Hold, room).ranges
	if n := len(ranges); n == 0 || ranges[n-1].Last != 0 || ranges[n-1].First > resolution.UpTo {
		ranges = append(slices.Clip(ranges), event.OffsetRange{First: resolution.UpTo + 1})
	}
	for _, r := range ranges {
		part := whole
		part.First = max(whole.First, r.First)
		if r.Last != 0 && (whole.Last == 0 || r.Last < whole.Last) {
			part.Last = r.Last
		}
		if part.Last == 0 || part.First <= part.Last {
			parts = append(parts, part)
		}
	}
	return parts
}

// NoteRead follows an event that has shown messages of a room to somebody.
func (h *Holds) NoteRead(save table.Saver, e *event.Envelope, room event.RoomID) {
	reader, at, offset := e.By, e.At, e.Offset // if the loop used e, every envelope would move to the heap
	for resolution := range h.resolutions.All() {
		if h.HasCustodian(resolution.Hold, reader, at) {
			row := h.receivedIn(resolution.Hold, room)
			row.readAt = offset
			h.received.Put(save, &row)
		}
	}
}

// Resolve folds an event.HoldResolved. An error means that the event cannot have happened.
func (h *Holds) Resolve(save table.Saver, b *people.Book, e *event.Envelope, v *event.HoldResolved) error {
	resolution, withRooms := h.resolutions.Value(v.Hold)
	if !withRooms {
		return fmt.Errorf("there is no legal hold %q with rooms", v.Hold)
	}
	for _, held := range v.Rooms {
		row := h.receivedIn(v.Hold, held.Room)
		row.ranges = held.Ranges
		h.received.Put(save, &row)
	}
	hold := h.rows.Get(v.Hold)
	resolution.Revision = e.Offset
	if v.UpTo != 0 {
		resolution.UpTo, resolution.At, resolution.People = v.UpTo, e.At, nil
		for _, t := range hold.People(b) {
			resolution.People = append(resolution.People, custodian{t.Address, t.From, t.To})
		}
	}
	h.resolutions.Put(save, &resolution)
	h.find(b, hold)
	return nil
}

// Redefine follows an event that has set or released a hold, which was old before. The hold's resolution stays only if
// the hold still has all the people and the same rooms for which it was looked up.
func (h *Holds) Redefine(save table.Saver, b *people.Book, old *Hold) {
	name := old.Name
	now := h.rows.Get(name)
	withRooms := !now.Released && now.Info.WithRooms
	_, resolving := h.resolutions.Value(name)
	if resolving && (!withRooms || !keepsResolution(b, old, now)) {
		for _, row := range h.receivedOf(name) {
			h.received.Drop(save, row)
		}
		h.resolutions.Remove(save, name)
		resolving = false
	}
	if !withRooms {
		return
	}
	if !resolving {
		h.resolutions.Put(save, &Resolution{Hold: name, Revision: now.Revision})
	}
	h.find(b, now)
}

func keepsResolution(b *people.Book, old, now *Hold) bool {
	staying := Resolution{}
	for _, t := range now.People(b) {
		staying.People = append(staying.People, custodian{t.Address, t.From, t.To})
	}
	return len(staying.Unresolved(old.People(b))) == 0 && slices.Equal(old.OnlyRooms(), now.OnlyRooms())
}

// OnlyRooms returns the rooms outside of which the hold keeps nothing, and nil if there are no such rooms.
func (h *Hold) OnlyRooms() []event.RoomID {
	if len(h.Info.Categories) > 0 {
		return nil
	}
	return h.Info.Rooms
}

// dropReceived forgets a removed room.
func (h *Holds) dropReceived(save table.Saver, room event.RoomID) {
	for resolution := range h.resolutions.All() {
		if row := h.received.Get(&receivedRoom{hold: resolution.Hold, room: room}); row != nil {
			h.received.Drop(save, row)
		}
	}
}
