// Package memory remembers which commands took effect in the last 24 hours, so that the pool detects a command that a
// client sends again. The 24 hours are measured with the timestamps of events, not with a clock, so every node
// remembers the same commands. The remembered commands are the only part of the state that grows with traffic
// (docs/develop/decisions/0002).
package memory

import (
	"cmp"
	"encoding/binary"
	"slices"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/internal/table"
)

const (
	// For is how long a command is remembered, by the times of events.
	For = event.Time(24 * 3600 * 1e9)
	// Most is the maximum number of commands remembered to detect duplicates; they take about 600 MiB. Above it the
	// oldest is forgotten early, and a retry of it would take effect again. A pool reaches it with 97 posts a second
	// all day.
	Most = 8 << 20
	// PerEvent is the maximum number of commands forgotten with one event. An event adds at most one.
	PerEvent = 4
)

// key is a CommandID in a form that compares fast.
type key struct{ hi, lo uint64 }

func keyOf(id event.CommandID) key {
	return key{binary.BigEndian.Uint64(id[:8]), binary.BigEndian.Uint64(id[8:])}
}

func (k key) compare(l key) int {
	if c := cmp.Compare(k.hi, l.hi); c != 0 {
		return c
	}
	return cmp.Compare(k.lo, l.lo)
}

func (k key) id() (id event.CommandID) {
	binary.BigEndian.PutUint64(id[:8], k.hi)
	binary.BigEndian.PutUint64(id[8:], k.lo)
	return id
}

// seen is a command that took effect. There may be millions, so it has no pointers, which the garbage collector would
// follow, and only two words of the result: the retry has the rest.
type seen struct {
	id     key
	offset event.Offset // of the command's last event
	at     event.Time
	a, b   uint64
}

func (x *seen) code(c *wire.Coder) {
	id := x.id.id()
	c.Fixed(1, id[:])
	x.id = keyOf(id)
	wire.Uint(c, 2, &x.offset)
	wire.Int(c, 3, &x.at)
	wire.Uint(c, 4, &x.a)
	wire.Uint(c, 5, &x.b)
}

// Memory has the remembered commands. It is a copy-on-write value: Copy takes O(1).
type Memory struct {
	prefix  byte
	limit   int
	rows    queue                            // oldest first
	index   index                            // derived: place of each command in the queue
	loading table.Map[event.Offset, *[]seen] // loaded rows that are not linked yet, by the leading bits of their offset; nil: none
}

// New returns an empty memory for at most limit commands. With 0 it remembers none.
func New(prefix byte, limit int) Memory {
	return Memory{prefix: prefix, limit: limit, rows: newQueue(), index: newIndex()}
}

// Copy returns an independent copy in O(1). Only the owner of m may call it.
func (m *Memory) Copy() Memory {
	c := *m
	c.rows, c.index = m.rows.copy(), m.index.copy()
	return c
}

// Forget drops all commands and remembers no others.
func (m *Memory) Forget() { *m = New(m.prefix, 0) }

// Len returns how many commands are remembered.
func (m *Memory) Len() int { return m.rows.n }

// Oldest returns the time of the oldest command, 0 if there is none.
func (m *Memory) Oldest() event.Time {
	if x := m.rows.first(); x != nil {
		return x.at
	}
	return 0
}

func (m *Memory) key(x *seen) []byte {
	id := x.id.id()
	return append([]byte{m.prefix}, id[:]...)
}

// loadBits is how many trailing bits of an offset do not count for the choice of an array while rows are loaded. One
// array for all rows would need two or three times the memory when it grows.
const loadBits = 12

// Load implements table.Rows. Recall finds the row after Link.
func (m *Memory) Load(key, value []byte) error {
	return table.Decode(key, value, m.key, (*seen).code, func(x *seen) {
		if m.loading == nil {
			m.loading = table.NewMap[event.Offset, *[]seen]()
		}
		rows, ok := m.loading.Get(x.offset >> loadBits)
		if !ok {
			rows = new([]seen)
			m.loading.Set(x.offset>>loadBits, rows)
		}
		*rows = append(*rows, *x)
	})
}

// Link builds what is derived, after rows were loaded into an empty memory. Rows are loaded by key and needed by
// offset.
func (m *Memory) Link() {
	for m.loading != nil {
		_, rows, ok := m.loading.PopMin()
		if !ok {
			m.loading = nil
			return
		}
		slices.SortFunc(*rows, func(x, y seen) int { return cmp.Compare(x.offset, y.offset) })
		for i, x := range *rows {
			if i > 0 && x.offset == (*rows)[i-1].offset {
				continue // an event has one command, so these rows are damaged; the hash of the state will differ
			}
			m.rows.push(x)
			m.index.add(x.id, x.offset)
		}
	}
}

// Each implements table.Rows. It sorts the rows by id.
func (m *Memory) Each(yield func(key, value []byte) bool) bool { return m.EachIn(nil, yield) }

// EachIn implements table.BufferedRows.
func (m *Memory) EachIn(buffer *table.Buffer, yield func(key, value []byte) bool) bool {
	return m.rows.byID(func(x *seen) bool {
		id := x.id.id()
		return yield(buffer.Key(m.prefix, string(id[:])), table.EncodeIn(buffer, x, (*seen).code))
	})
}

// Remember records the command that caused the event at an offset, with two words of its result, both 0 if this event
// has none. It also forgets some old commands; with a zero id it does only that. Offsets must ascend. skipped is by how
// much the clock has lately jumped ahead, which does not make commands older.
func (m *Memory) Remember(save table.Saver, id event.CommandID, offset event.Offset, at, skipped event.Time,
	a, b uint64) {
	if m.limit == 0 {
		return
	}
	for i := 0; i < PerEvent && m.Len() > 0 && (at-skipped-m.Oldest() > For || m.Len() >= m.limit); i++ {
		m.forgetOldest(save)
	}
	if id.IsZero() {
		return
	}
	x := seen{id: keyOf(id), offset: offset, at: at, a: a, b: b}
	if before := m.index.find(x.id, m.rows.at); before != nil { // a command with several events
		if a|b == 0 {
			x.a, x.b = before.a, before.b
		}
		before := before.offset
		m.index.remove(x.id, before)
		m.rows.remove(before)
	}
	m.rows.push(x)
	m.index.add(x.id, offset)
	if save != nil {
		buffer := table.BufferOf(save)
		save.Set(buffer.Key(m.prefix, string(id[:])), table.Value(buffer, x.code))
	}
}

// ForgetMisdated forgets some commands before an offset whose time is after now. A clock that was ahead has dated
// them, and until it caught up they would keep all later commands from being forgotten.
func (m *Memory) ForgetMisdated(save table.Saver, now event.Time, before event.Offset) {
	for i := 0; i < PerEvent && m.Len() > 0 && m.Oldest() > now && m.rows.first().offset < before; i++ {
		m.forgetOldest(save)
	}
}

func (m *Memory) forgetOldest(save table.Saver) {
	old := m.rows.pop()
	m.index.remove(old.id, old.offset)
	if save != nil {
		save.Delete(m.key(&old))
	}
}

// Recall returns the offset of the last event of a command that took effect, and two words of its result.
func (m *Memory) Recall(id event.CommandID) (offset event.Offset, a, b uint64, ok bool) {
	x := m.index.find(keyOf(id), m.rows.at)
	if x == nil {
		return 0, 0, 0, false
	}
	return x.offset, x.a, x.b, true
}

// Beginning returns the id of a remembered command that has the same first 8 bytes as id.
func (m *Memory) Beginning(id event.CommandID) (event.CommandID, bool) {
	x := m.index.beginning(keyOf(id), m.rows.at)
	if x == nil {
		return event.CommandID{}, false
	}
	return x.id.id(), true
}
