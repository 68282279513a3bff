package history

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
)

// Fate says whether a message of a file is imported, or why not.
type Fate uint8

// The fates. Tombstones store their numbers.
const (
	Added    Fate = iota // the room has never had it
	Present              // with the same text
	Differs              // present, with another text
	Replaced             // present, but an administrator has replaced its text
	Removed              // by an administrator
	Expired              // purged by the retention of its category
)

// String returns the fate for people.
func (f Fate) String() string {
	return [...]string{"added", "present", "present with another text", "replaced by an administrator", "removed by an administrator",
		"erased by retention"}[f]
}

// trace is a message that a room has, or had.
type trace struct {
	id   uint64
	fate Fate
}

// Sift returns the fate of each message of a command, and leaves only those in it that are to be added. A message is identified by its
// time and its id in the file: sources give old messages the addresses of today. The timeline must have the messages of the state.
func (t Timeline) Sift(s *chat.State, c *chat.ImportMessages) ([]Fate, error) {
	room, _ := s.Room(c.Room)
	times := timesOf(c)
	known := map[Place][]trace{} // by time and id in the file
	for _, kind := range []string{kept, buried} {
		if err := t.traces(kind, c, times, known); err != nil {
			return nil, err
		}
	}
	superseded, err := t.Superseded(s, c.Room, c.Messages)
	if err != nil {
		return nil, err
	}
	fates, added := make([]Fate, len(c.Messages)), make([]chat.ImportedMessage, 0, len(c.Messages))
	for i, m := range c.Messages {
		was, is, err := t.identify(c.Room, known[Place{m.PostedAt, m.ID}])
		switch {
		case err != nil:
		case was.fate == Added:
			err = t.link(c, &room, &m, known)
			if answered := known[Place{m.AnsweredAt, m.ReplyTo}]; len(answered) > 0 {
				m.Answered = answered[0].id
			}
			if first := known[Place{m.VersionOfInFile.At, m.VersionOfInFile.MessageID}]; len(first) > 0 {
				m.VersionOf = first[0].id
			}
			if m.Replaces.Any() {
				m.LacksEarlier = len(known[Place{m.Replaces.At, m.Replaces.MessageID}]) == 0
			}
			m.Hidden = m.Hidden || superseded[i]
			added = append(added, m)
		case was.fate != Present || is.Text == m.Text:
		case is.ByAdmin || is.Erased:
			was.fate = Replaced
		default:
			was.fate = Differs
		}
		if err != nil {
			return nil, err
		}
		fates[i] = was.fate
	}
	c.Messages, c.Sifted, c.After = added, true, room.LastImported
	return fates, nil
}

// Matching returns the places of the room's messages that may be those of a command: they have such a time and id in the file.
func (t Timeline) Matching(c *chat.ImportMessages) (places []Place, err error) {
	known := make(map[Place][]trace, len(c.Messages))
	err = t.traces(kept, c, timesOf(c), known)
	for at, all := range known {
		for _, x := range all {
			places = append(places, Place{at.At, x.id})
		}
	}
	return places, err
}

// timesOf returns the times of the messages of a command, and of those that they replace or answer, ascending.
func timesOf(c *chat.ImportMessages) []event.Time {
	times := make([]event.Time, 0, len(c.Messages))
	for i := range c.Messages {
		m := &c.Messages[i]
		if times = append(times, m.PostedAt); m.Replaces.Any() {
			times = append(times, m.Replaces.At)
		}
		if m.ReplyTo != 0 {
			times = append(times, m.AnsweredAt)
		}
		if m.VersionOfInFile.MessageID != 0 {
			times = append(times, m.VersionOfInFile.At)
		}
	}
	slices.Sort(times)
	return times
}

// seekAfter is the number of rows of other times after which a seek is cheaper than reading on.
const seekAfter = 32

// traces collects the rows of one kind that the messages of a command may be or replace. times are theirs, ascending.
func (t Timeline) traces(kind string, c *chat.ImportMessages, times []event.Time, known map[Place][]trace) (bad error) {
	var ids map[uint64]bool // a room may have any number of messages of one time
	for more := len(times) > 0; more && bad == nil; {
		in, others := Span{Place{times[0], 0}, Place{times[len(times)-1], math.MaxUint64}}, 0
		more = false
		err := t.scan(kind, c.Room, in, false, func(p Place, row []byte) bool {
			for times[0] < p.At {
				times = times[1:]
			}
			if times[0] != p.At {
				others++
				more = others == seekAfter
				return !more
			}
			if others = 0; ids == nil {
				ids = idsOf(c)
			}
			source, n := binary.Uvarint(row)
			if n <= 0 || kind == buried && (len(row) == n || Fate(row[n]) != Removed && Fate(row[n]) != Expired) {
				bad = fmt.Errorf("the place of message %d of room %s cannot be read: %w", p.ID, c.Room, event.ErrCorrupt)
				return false
			}
			x, at := trace{id: p.ID, fate: Present}, Place{p.At, cmp.Or(source, p.ID)}
			if kind == buried {
				x.fate = Fate(row[n])
			}
			if ids[at.ID] {
				known[at] = append(known[at], x)
			}
			return true
		})
		bad = cmp.Or(bad, err)
	}
	return bad
}

func idsOf(c *chat.ImportMessages) map[uint64]bool {
	ids := make(map[uint64]bool, len(c.Messages))
	for i := range c.Messages {
		m := &c.Messages[i]
		ids[m.ID], ids[m.Replaces.MessageID], ids[m.ReplyTo] = true, true, true
		ids[m.VersionOfInFile.MessageID] = true
	}
	return ids
}

// identify returns the first of some traces, with its message if that is present. Its fate is Added if there is none.
func (t Timeline) identify(room event.RoomID, among []trace) (x trace, m Message, err error) {
	if len(among) == 0 {
		return x, m, nil
	}
	if x = among[0]; x.fate == Present {
		if m, err = t.message(room, x.id); m.ID == 0 { // just now
			x.fate = Removed
		}
	}
	return x, m, err
}

// message returns a message. Its ID is 0 if there is none.
func (t Timeline) message(room event.RoomID, id uint64) (Message, error) {
	rows, err := t.rows()
	if err != nil {
		return Message{}, err
	}
	k := key(room, id)
	v, ok, err := rows.Get(k)
	if err != nil || !ok {
		return Message{}, err
	}
	return decode(k, v)
}

// link finds the ids that the earlier versions of a message have in the room. If the room has never had them, their ids in the file
// will do as long as they mean no other message.
func (t Timeline) link(c *chat.ImportMessages, room *chat.Room, m *chat.ImportedMessage, known map[Place][]trace) error {
	r := &m.Replaces
	if !r.Any() {
		return nil
	}
	was, earlier, err := t.identify(c.Room, known[Place{r.At, r.MessageID}])
	if m.Earlier, m.First = was.id, earlier.Replaces.Original(); err != nil || was.id != 0 || c.Renumber || r.MessageID > room.LastMessage {
		return err
	}
	rows, err := t.rows()
	if err != nil {
		return err
	}
	for _, k := range [][]byte{key(c.Room, r.MessageID), key(c.Room, r.Original()), newestKey(c.Room, r.Original())} {
		if _, taken, err := rows.Get(k); err != nil || taken {
			return err
		}
	}
	m.Earlier, m.First = r.MessageID, r.First
	return nil
}
