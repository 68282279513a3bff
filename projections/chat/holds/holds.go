// Package holds stores the legal holds of a pool, and reports which messages of a room the holds protect (event.Keep).
// Removals by administrators and purges of expired messages both rely on this information.
//
// A hold on a category also protects messages that were posted in a room before the room was moved to another category.
// So the package remembers the former categories of each room. It also remembers which messages were posted while the
// chat history was switched off or are hidden, because a purge cannot find such messages in the history.
package holds

import (
	"crypto/sha256"
	"fmt"
	"iter"
	"slices"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/internal/table"
)

// Day in nanoseconds: retention is counted in days.
const Day = 24 * 3600 * 1_000_000_000

// ExpiredUpTo returns the time up to which messages have expired after some days. It is always midnight (UTC), so that
// a busy room is purged once a day.
func ExpiredUpTo(now event.Time, days uint64) event.Time {
	return (now/Day - event.Time(days)) * Day
}

// MaxDays is the longest retention: a hundred years.
const MaxDays = 36_525

// Hold is a legal hold.
//
//wiregen:method code
type Hold struct {
	Name       string          `wire:"1"`
	Info       event.HoldInfo  `wire:"2"`
	Revision   event.Offset    `wire:"3"` // of the newest event that changed it or gave it members
	By         event.Principal `wire:"4"` // who set it, or set it again after a release
	At         event.Time      `wire:"5"`
	Since      event.Offset    `wire:"6"`
	Released   bool            `wire:"7"` // it keeps nothing, and can be set again
	ReleasedBy event.Principal `wire:"8"`
	ReleasedAt event.Time      `wire:"9"`
	Why        string          `wire:"10"` // of the release
	Members    []Member        `wire:"11"` // of the groups among its authors, ascending
}

// move says that a room left a category. The messages before that event were posted in the category.
type move struct {
	room     event.RoomID     `wire:"1"`
	at       event.Offset     `wire:"2"`
	category event.CategoryID `wire:"3"`
}

func (m *move) hint() uint64    { return table.Hint(string(m.room), 0) }
func (m *move) parts() []string { return []string{string(m.room), fmt.Sprintf("%016x", uint64(m.at))} }

func movesByRoom(a, b *move) bool {
	if a.room != b.room {
		return a.room < b.room
	}
	return a.at < b.at
}

// Trail records the messages of a room that the history does not have in order of time: messages that are not in the
// history, and imported messages, which are older than those before them.
//
//wiregen:method code
type Trail struct {
	Room     event.RoomID `wire:"1"`
	Imported uint64       `wire:"2"` // id of the newest imported message

	// Messages that are not in the history and whose text may still be in the log. First.MessageID 0: none.
	First, Last     event.MessageRef `wire:"3,4"`
	FirstAt, LastAt event.Time       `wire:"5,6"` // FirstAt is not after the first of them
	// time of a purge that left some because of a hold: of the messages up to this time only those are left
	Until event.Time   `wire:"7"`
	Epoch event.Offset `wire:"8"` // Holds.Epoch at that purge
}

// Unseen reports whether a purge up to a time may find messages that are not in the history.
func (t *Trail) Unseen(until event.Time, epoch event.Offset) bool {
	return t.First.MessageID != 0 && t.FirstAt <= until && (t.Epoch != epoch || min(t.LastAt, until) > t.Until)
}

// Holds has the legal holds, the former categories of rooms, and the Trail of each room. It is a copy-on-write value:
// Copy takes O(1).
type Holds struct {
	rows   table.Keyed[string, Hold]
	moves  table.Tupled[move]
	trails table.Keyed[event.RoomID, Trail]
	found  table.Map[string, *found] // derived, by name

	conversations table.Keyed[event.RoomID, conversation]
	resolutions   table.Keyed[string, Resolution] // one for each active hold with rooms
	received      table.Tupled[receivedRoom]
	corrections   table.Keyed[string, correction]

	narrowed event.Offset // see SetNarrowed
}

// Prefixes are the row prefixes of the tables.
type Prefixes struct{ Hold, Move, Trail, Conversation, Resolution, Received, Correction byte }

// New returns an empty Holds.
func New(p Prefixes) Holds {
	return Holds{
		rows:   table.NewKeyed(p.Hold, 0, func(h *Hold) string { return h.Name }, (*Hold).code),
		moves:  table.NewTupled(p.Move, (*move).hint, movesByRoom, (*move).parts, (*move).code),
		trails: table.NewKeyed(p.Trail, 0, func(t *Trail) event.RoomID { return t.Room }, (*Trail).code),
		found:  table.NewMap[string, *found](),

		conversations: table.NewKeyed(p.Conversation, 0,
			func(v *conversation) event.RoomID { return v.room }, (*conversation).code),
		resolutions: table.NewKeyed(p.Resolution, 0, func(r *Resolution) string { return r.Hold }, (*Resolution).code),
		received: table.NewTupled(p.Received, (*receivedRoom).hint, receivedByHold, (*receivedRoom).parts,
			(*receivedRoom).code),
		corrections: table.NewKeyed(p.Correction, 0, (*correction).key, (*correction).code),
	}
}

// Tables returns the tables by prefix.
func (h *Holds) Tables(p Prefixes) map[byte]table.Rows {
	return map[byte]table.Rows{
		p.Hold: h.rows, p.Move: h.moves, p.Trail: h.trails, p.Conversation: h.conversations,
		p.Resolution: h.resolutions, p.Received: h.received, p.Correction: h.corrections,
	}
}

// Copy returns an independent copy in O(1). Only the owner of h may call it.
func (h *Holds) Copy() Holds {
	return Holds{
		table.Copy(h.rows), table.Copy(h.moves), table.Copy(h.trails), table.Copy(h.found),
		table.Copy(h.conversations), table.Copy(h.resolutions), table.Copy(h.received), table.Copy(h.corrections),
		h.narrowed,
	}
}

// Hold returns a hold, also one that was released.
func (h *Holds) Hold(name string) (Hold, bool) { return h.rows.Value(name) }

// All returns all holds, by name, also those that were released.
func (h *Holds) All() iter.Seq[Hold] { return h.rows.All() }

// AnyActive reports whether there is a hold that is not released.
func (h *Holds) AnyActive() bool {
	_, _, found := h.found.Min()
	return found
}

// SetNarrowed notes the last event from which the holds keep less, because missing forwards were recorded.
func (h *Holds) SetNarrowed(at event.Offset) { h.narrowed = at }

// Epoch returns the offset of the newest event about holds. As long as it stays the same, what they keep changes only
// when a room moves, or grows when a custodian reads, a message is forwarded or the clock is corrected.
func (h *Holds) Epoch() event.Offset {
	newest := h.narrowed
	h.rows.Scan(func(r *Hold) bool {
		newest = max(newest, r.Revision)
		return true
	})
	for resolution := range h.resolutions.All() {
		newest = max(newest, resolution.Revision)
	}
	return newest
}

// Trail returns the trail of a room.
func (h *Holds) Trail(room event.RoomID) Trail {
	t, _ := h.trails.Value(room)
	t.Room = room
	return t
}

// Keeps returns what the active holds keep in a room. category is the room's present one. The entries of a hold follow
// each other. They name authors as the holds do; KeepsOf follows people to their other addresses.
func (h *Holds) Keeps(room event.RoomID, category event.CategoryID) (out []event.Keep) {
	h.rows.Scan(func(r *Hold) bool {
		if !r.Released {
			out = append(out, h.keeps(r, room, category)...)
		}
		return true
	})
	return out
}

// keeps is Keeps for one hold. A hold on a category also keeps the messages that were posted while the room was in the
// category.
func (h *Holds) keeps(r *Hold, room event.RoomID, category event.CategoryID) (out []event.Keep) {
	i := &r.Info
	k := event.Keep{Hold: r.Name, Authors: i.Authors, From: i.From, To: i.To, First: i.FromOffset}
	if len(i.Rooms)+len(i.Categories) == 0 || slices.Contains(i.Rooms, room) || slices.Contains(i.Categories, category) {
		return []event.Keep{k}
	}
	before := event.Offset(0)
	h.moves.From(&move{room: room}, func(m *move) bool {
		if m.room != room {
			return false
		}
		if slices.Contains(i.Categories, m.category) && m.at > i.FromOffset {
			part := k
			part.First, part.Last = max(i.FromOffset, before), m.at-1
			out = append(out, part)
		}
		before = m.at
		return true
	})
	return out
}

// Names returns the names of the holds in a list.
func Names(keeps []event.Keep) (out []string) {
	for i := range keeps {
		if !slices.Contains(out, keeps[i].Hold) {
			out = append(out, keeps[i].Hold)
		}
	}
	return out
}

// Sum returns a hash of a list of keeps, nil if the list is empty.
func Sum(keeps []event.Keep) []byte {
	if len(keeps) == 0 {
		return nil
	}
	sum := sha256.New()
	for i := range keeps {
		one := sha256.Sum256(wire.Marshal(&keeps[i]))
		sum.Write(one[:])
	}
	return sum.Sum(nil)
}

// Fold applies an event of holds; known is false for other events. An error means that the event cannot have happened.
func (h *Holds) Fold(e *event.Envelope, save table.Saver) (known bool, err error) {
	switch v := e.Event.(type) {
	case *event.HoldSet:
		if v.Hold == "" {
			return true, fmt.Errorf("the legal hold has no name")
		}
		row := Hold{Name: v.Hold, Info: v.Info, Revision: e.Offset, By: e.By, At: e.At, Since: e.Offset}
		if old := h.rows.Get(v.Hold); old != nil && !old.Released {
			row.By, row.At, row.Since = old.By, old.At, old.Since
		}
		h.rows.Put(save, &row)
	case *event.HoldReleased:
		old := h.rows.Get(v.Hold)
		if old == nil || old.Released {
			return true, fmt.Errorf("there is no legal hold %q", v.Hold)
		}
		row := *old
		row.Revision, row.Released, row.ReleasedBy, row.ReleasedAt, row.Why = e.Offset, true, e.By, e.At, v.Reason
		h.rows.Put(save, &row)
	default:
		return false, nil
	}
	return true, nil
}

// Moved records that a room left a category with the event at an offset.
func (h *Holds) Moved(save table.Saver, room event.RoomID, left event.CategoryID, at event.Offset) {
	h.moves.Put(save, &move{room: room, at: at, category: left})
	if t := h.Trail(room); t.Epoch != 0 { // other holds may apply to its messages now
		t.Until, t.Epoch = 0, 0
		h.trails.Put(save, &t)
	}
}

// LastMove returns the newest event with which a room has left a category, or 0.
func (h *Holds) LastMove() (newest event.Offset) {
	h.moves.From(&move{}, func(m *move) bool {
		newest = max(newest, m.at)
		return true
	})
	return newest
}

// Dropped forgets a removed room.
func (h *Holds) Dropped(save table.Saver, room event.RoomID) {
	gone := table.While(h.moves.From, &move{room: room}, func(m *move) bool { return m.room == room })
	for _, m := range gone {
		h.moves.Drop(save, m)
	}
	h.trails.Remove(save, room)
	if h.IsConversation(room) {
		h.conversations.Remove(save, room)
	}
	h.dropReceived(save, room)
}

// Came records a message that is not in the history, or that is older than those before it.
func (h *Holds) Came(save table.Saver, e *event.Envelope) {
	if p, ok := e.Event.(*event.Posted); ok && !p.Unlogged { // nearly all messages
		return
	}
	m, ok := event.MessageOf(e)
	if !ok {
		return
	}
	_, imported := e.Event.(*event.MessageImported)
	t := h.Trail(e.Room)
	if imported {
		t.Imported = m.ID
	} else {
		ref := event.MessageRef{MessageID: m.ID, Offset: e.Offset}
		if t.First.MessageID == 0 {
			t.First, t.FirstAt, t.Until, t.Epoch = ref, m.At, 0, 0
		}
		if e.Ahead != 0 { // earlier messages may have later times
			t.FirstAt, t.Last, t.LastAt = min(t.FirstAt, m.At), ref, max(t.LastAt, m.At)
		} else {
			t.Last, t.LastAt = ref, m.At
		}
	}
	h.trails.Put(save, &t)
}

// Hidden records messages that have left the history without being erased. They ascend.
func (h *Holds) Hidden(save table.Saver, room event.RoomID, list []event.Posting) {
	was := h.Trail(room)
	t := was
	for _, m := range list {
		if t.First.MessageID == 0 {
			t.First, t.FirstAt = m.MessageRef, m.At
		}
		if m.MessageID < t.First.MessageID {
			t.First = m.MessageRef
		}
		if m.MessageID > t.Last.MessageID {
			t.Last = m.MessageRef
		}
		t.FirstAt, t.LastAt, t.Until, t.Epoch = min(t.FirstAt, m.At), max(t.LastAt, m.At), 0, 0
	}
	if t != was {
		h.trails.Put(save, &t)
	}
}

// Gone records that messages up to a time were removed: all of them, or those in the range of a purge.
func (h *Holds) Gone(save table.Saver, room event.RoomID, until event.Time, p *event.MessagesPurged) {
	was := h.Trail(room)
	t := was
	switch {
	case t.First.MessageID == 0:
		return
	case p != nil && (p.First.MessageID > t.First.MessageID || p.First.Offset > t.First.Offset || p.Last.MessageID < t.Last.MessageID || p.Last.Offset < t.Last.Offset):
		return // not all of them: a later purge will take them
	case p != nil && len(p.Keeps) > 0:
		t.Until, t.Epoch = max(t.Until, until), h.Epoch()
		for _, k := range p.Keeps {
			if k.Days > 0 { // it ends without an event, so later purges have to look at what it has kept
				t.Until = min(t.Until, k.From-1)
			}
		}
	case until >= t.LastAt:
		t.First, t.Last, t.FirstAt, t.LastAt, t.Until, t.Epoch = event.MessageRef{}, event.MessageRef{}, 0, 0, 0, 0
	default:
		t.FirstAt = max(t.FirstAt, until+1)
	}
	switch t {
	case was:
	case Trail{Room: room}:
		h.trails.Remove(save, room)
	default:
		h.trails.Put(save, &t)
	}
}
