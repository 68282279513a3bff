package state

import (
	"slices"
	"sort"

	"parley/log/event"
	"parley/projections/internal/table"
)

// The state remembers the latest changes of access, so that unread messages begin where a person got access. This file
// has the rows, accesschanges.go writes them, and accessstart.go reads them. No right or recipient depends on them.
//
// A change of an account or a category concerns many rooms, so it is stored once, with a stamp. Each room notes at its
// next message which id that stamp stands for.

// Limits of what is remembered.
const (
	maxAccessChanges = 256 // of an account, a room or a category
	maxEndedGrants   = 32  // of an account or a room
	maxMilestones    = 256 // of a room that is open or has roles of groups
	fewMilestones    = 16  // of other rooms, where Grant.after nearly always decides
)

// condition is a kind of fact on which access depends. Its numbers are stored.
type condition uint8

const (
	accountEnabled condition = iota + 1
	accountInside            // a group, unit or domain, at any depth
	categoryAllows           // in a category's history: a collective. In an account's history: a category, by name
	categoryDenies           // likewise
	roomOpen
	roomInCategory // only its end is stored
	accountOnSide  // accountInside, for a collective that is a side of a barrier at that time
)

// accessChange says that a condition began or ended.
type accessChange struct {
	at        uint64    `wire:"1"` // a stamp; in a room's history the id of its newest message
	object    string    `wire:"2"`
	condition condition `wire:"3"`
	began     bool      `wire:"4"`
}

// endedGrant is a former role, with the messages that were posted meanwhile.
type endedGrant struct {
	object string `wire:"1"` // in an account's history a room, in a room's history a collective
	after  uint64 `wire:"2"`
	last   uint64 `wire:"3"`
}

// accessHistory is the row of an account, a room or a category. A collective has an empty one if it once gave access.
// The lists have the oldest entry first, and are never changed in place.
type accessHistory struct {
	subject string         `wire:"1"`
	created uint64         `wire:"2"` // the stamp of an account; 0: before format 0.6
	changes []accessChange `wire:"3"`
	ended   []endedGrant   `wire:"4"`
}

func roomSubject(id event.RoomID) string         { return string(id) }
func categorySubject(id event.CategoryID) string { return "category:" + string(id) }

// historyOf returns a copy of a row, which may be empty.
func (s *State) historyOf(subject string) accessHistory {
	if stored, h := s.accessHistories.rows.Find(subject); h != nil {
		return h.row(stored)
	}
	return accessHistory{subject: subject}
}

func (s *State) dropHistory(save Saver, subject string) {
	if s.accessHistories.rows.Delete(subject) && save != nil {
		save.Delete(table.Key(rowAccessHistory, subject))
	}
}

// appendCapped returns a new list without the oldest entries beyond a limit.
func appendCapped[T any](list []T, entry T, limit int) []T {
	return slices.Concat(list[max(0, len(list)+1-limit):], []T{entry})
}

// stampChange returns the stamp of a change of access. All changes between two messages of the pool get the same one.
func (s *State) stampChange() uint64 {
	s.Head.accessStamp = uint64(s.Head.lastMessage) + 1
	return s.Head.accessStamp
}

// milestone says that a message was the newest of its room at a stamp, and at all stamps since the previous milestone.
type milestone struct {
	stamp   uint64 `wire:"1"`
	message uint64 `wire:"2"`
}

// milestones is the row of a room.
type milestones struct {
	room event.RoomID `wire:"1"`
	list []milestone  `wire:"2"` // ascending; never changed in place
}

func (m *milestones) key() event.RoomID { return m.room }

// messageAt returns the id of the newest message at a stamp. last is the newest one now.
func (m *milestones) messageAt(stamp, last uint64) uint64 {
	i := sort.Search(len(m.list), func(i int) bool { return m.list[i].stamp >= stamp })
	if i == len(m.list) {
		return last
	}
	return m.list[i].message
}

// noteMilestone must be called for each message before its room counts it.
func (s *State) noteMilestone(save Saver, e *event.Envelope) {
	r := s.RoomTable.Get(e.Room)
	if r.access.Gate.direct || !s.Uses(event.Format06) {
		return
	}
	s.Head.lastMessage = e.Offset
	old, _ := s.milestones.Value(r.ID)
	if n := len(old.list); n > 0 && old.list[n-1].stamp == s.Head.accessStamp {
		return
	}
	list := slices.Concat(old.list, []milestone{{s.Head.accessStamp, s.LastMessage(r.ID)}})
	onlyByName := !isOpen(r) && len(r.access.Shared.List) == 0
	if len(list) > maxMilestones || onlyByName && len(list) > fewMilestones {
		list = mergeClosest(list)
	}
	s.milestones.Put(save, &milestones{r.ID, list})
}

// mergeClosest joins the two milestones that are closest for their age. Whoever got access at the later one then has a
// few more unread messages, not fewer.
func mergeClosest(list []milestone) []milestone {
	newest := list[len(list)-1].message
	closest, best := 0, uint64(0)
	for i := range len(list) - 1 {
		age, distance := newest-list[i].message, list[i+1].message-list[i].message
		if closeness := age / max(distance, 1); closeness > best {
			closest, best = i, closeness
		}
	}
	list[closest+1].message = list[closest].message
	return slices.Delete(list, closest, closest+1)
}
