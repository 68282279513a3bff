package state

import (
	"slices"
	"strconv"

	"parley/internal/rules/received"
	"parley/log/event"
	"parley/projections/internal/table"
)

// markLink is the form of a Mark in memory.
type markLink struct {
	details          *markDetails // nil if all are zero
	read, next, sent uint64
	at               event.Time
	version          uint32
	device           received.Device
	followed, opened bool
}

// markDetails contains the fields that most marks lack. It is immutable.
type markDetails struct {
	skipped, seen []uint64
	deliveries    []Delivery
	standing      event.Standing
	notify        event.Notify
	position      received.Position // without Next, Sent and Device
	morePositions []received.Position
	rewinds       uint32
}

func (m *Mark) link() markLink {
	l := markLink{read: m.Read, next: m.Position.Next, sent: m.Position.Sent, at: m.At, version: m.Version,
		device: m.Position.Device, followed: m.Followed, opened: m.Opened}
	position := m.Position
	position.Next, position.Sent, position.Device = 0, 0, received.AnyDevice
	hasLists := len(m.Skipped)+len(m.Seen)+len(m.Deliveries)+len(m.MorePositions) > 0
	if hasLists || m.Standing != "" || m.Notify != "" || position != (received.Position{}) || m.Rewinds != 0 {
		l.details = &markDetails{m.Skipped, m.Seen, m.Deliveries, m.Standing, m.Notify, position, m.MorePositions,
			m.Rewinds}
	}
	return l
}

func (l markLink) mark(user event.Principal, room event.RoomID) Mark {
	m := Mark{
		User: user, Room: room, Read: l.read, At: l.at, Version: l.version, Followed: l.followed, Opened: l.opened,
	}
	if d := l.details; d != nil {
		m.Skipped, m.Seen, m.Deliveries = d.skipped, d.seen, d.deliveries
		m.Standing, m.Notify, m.Position, m.Rewinds = d.standing, d.notify, d.position, d.rewinds
		m.MorePositions = d.morePositions
	}
	m.Position.Next, m.Position.Sent, m.Position.Device = l.next, l.sent, l.device
	return m
}

func (m *Mark) key() []byte { return m.keyIn(nil) }

func (m *Mark) keyIn(buffer *table.Buffer) []byte {
	return buffer.Key(rowMark, string(m.User), strconv.FormatBool(m.Followed), string(m.Room))
}

// markTable has the marks of all users.
type markTable struct{ links table.Relation[markLink] }

// Len returns the number of marks.
func (t markTable) Len() int { return t.links.Len() }

// CountFollowed returns how many rooms a user follows.
func (t markTable) CountFollowed(user event.Principal) (n int) {
	t.links.UnsortedOf(user, func(_ event.RoomID, l markLink) bool {
		if l.followed {
			n++
		}
		return true
	})
	return n
}

// get returns a mark, which is empty unless it exists.
func (t markTable) get(user event.Principal, room event.RoomID) (m Mark, exists bool) {
	if links := t.links.Between(user, room); len(links) > 0 {
		return links[0].Value.mark(user, room), true
	}
	return Mark{User: user, Room: room}, false
}

// put stores a mark. If Followed changes, the old mark must be dropped first, because its row has another key.
func (t markTable) put(save Saver, m *Mark) {
	t.links.Set(m.User, m.Room, m.link())
	if save != nil {
		buffer := table.BufferOf(save)
		save.Set(m.keyIn(buffer), table.Value(buffer, m.code))
	}
}

func (t markTable) drop(save Saver, m *Mark) {
	if t.links.Remove(m.User, m.Room, markLink{}) && save != nil {
		save.Delete(m.key())
	}
}

// inKeyOrder takes links by user and room, and yields the followed rooms of each user after the others. It reports
// whether yield always returned true.
func inKeyOrder(links func(func(event.Principal, event.RoomID, markLink) bool) bool, yield func(Mark) bool) bool {
	var followed []Mark
	yieldFollowed := func() bool {
		stopped := slices.ContainsFunc(followed, func(m Mark) bool { return !yield(m) })
		followed = followed[:0]
		return !stopped
	}
	return links(func(user event.Principal, room event.RoomID, l markLink) bool {
		if len(followed) > 0 && followed[0].User != user && !yieldFollowed() {
			return false
		}
		if l.followed {
			followed = append(followed, l.mark(user, room))
			return true
		}
		return yield(l.mark(user, room))
	}) && yieldFollowed()
}

// Load implements table.Rows.
func (t markTable) Load(key, value []byte) error {
	return table.Decode(key, value, (*Mark).key, (*Mark).code, func(m *Mark) { t.put(nil, m) })
}

// Each implements table.Rows.
func (t markTable) Each(yield func(key, value []byte) bool) bool { return t.EachIn(nil, yield) }

// EachIn implements table.BufferedRows.
func (t markTable) EachIn(buffer *table.Buffer, yield func(key, value []byte) bool) bool {
	yieldRow := func(m Mark) bool { return yield(m.keyIn(buffer), table.Value(buffer, m.code)) }
	return inKeyOrder(t.links.ByPrincipal, yieldRow)
}
