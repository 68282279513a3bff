package eventindex

import (
	"cmp"
	"slices"
	"strings"

	"parley/log/event"
)

// store has the rows to which blocks are added. It reads its own writes.
type store interface {
	Set(key, value []byte) error
	// Prefetch announces the keys of the next calls of Update, ascending.
	Prefetch(keys [][]byte) error
	// Update replaces the value of a row, which is nil if there is none, by a copy of what change returns.
	Update(key []byte, change func(old []byte) ([]byte, error)) error
	Scan(first, end []byte, visit func(key, value []byte) bool) error
}

// block collects consecutive events, so that the head of a subject is read and written once for many of them. The zero
// value is empty.
type block struct {
	pages    []*[recordsPerPage]pendingRecord // so that the memory grows with the events, and is never copied
	events   int
	subjects map[Subject]*pendingSubject
	order    []*pendingSubject // by first appearance

	pause func() // is called during a flush, every few milliseconds; may be nil
	items int    // that the flush has hashed

	// A flush reuses these for all subjects.
	head    head
	encoded []byte
}

const (
	recordsPerPage   = 1024
	itemsPerPause    = 256
	headsPerPrefetch = 512
)

// pendingRecord has no pointers, so the garbage collector does not read the pages.
type pendingRecord struct {
	record
	room uint32 // the number of a subject; 0: none
}

type pendingSubject struct {
	Subject
	number uint32             // in order, from 1
	lists  [maxLists][]uint32 // positions of records
	direct *conversation      // the first that the block creates in this room
	facts  *roomFacts         // of a room, once its head was read
}

func (b *block) subject(s Subject) *pendingSubject {
	p := b.subjects[s]
	if p == nil {
		if b.subjects == nil {
			b.subjects = map[Subject]*pendingSubject{}
		}
		p = &pendingSubject{Subject: s, number: uint32(len(b.order) + 1)}
		b.subjects[s], b.order = p, append(b.order, p)
	}
	return p
}

func (b *block) add(e *event.Envelope) {
	position, r := uint32(b.events), pendingRecord{record: recordOf(e)}
	eachList(e, func(s Subject, list List) {
		p := b.subject(s)
		p.lists[s.slot(list)] = append(p.lists[s.slot(list)], position)
		if s.Type == TypeRoom {
			r.room = p.number
		}
	})
	for _, address := range introduced(e) {
		if address != "" {
			b.subject(Address(address))
		}
	}
	if e.Kind() == event.KindSupervisionSet { // its report must be able to show that these lists are empty
		b.subject(Supervision(event.OfficersQueue))
	}
	if direct := conversationOf(e); direct != nil && b.order[r.room-1].direct == nil {
		b.order[r.room-1].direct = direct
	}
	if position%recordsPerPage == 0 {
		b.pages = append(b.pages, new([recordsPerPage]pendingRecord))
	}
	*b.record(position) = r
	b.events++
}

func (b *block) record(position uint32) *pendingRecord {
	return &b.pages[position/recordsPerPage][position%recordsPerPage]
}

// flush adds the events to the rows, and empties the block, even after an error.
func (b *block) flush(rows store) error {
	defer func() { *b = block{} }()
	// Rooms come first: the other lists need their secrets, and the members of direct conversations.
	if err := b.extendAll(rows, func(p *pendingSubject) bool { return p.Type == TypeRoom }); err != nil {
		return err
	}
	return b.extendAll(rows, func(p *pendingSubject) bool { return p.Type != TypeRoom })
}

// extendAll extends some subjects in the order of their rows, in which the store reads and writes them fastest.
func (b *block) extendAll(rows store, wanted func(*pendingSubject) bool) error {
	subjects := slices.DeleteFunc(slices.Clone(b.order), func(p *pendingSubject) bool { return !wanted(p) })
	slices.SortFunc(subjects, func(p, q *pendingSubject) int {
		return cmp.Or(cmp.Compare(p.Type, q.Type), strings.Compare(p.Name, q.Name))
	})
	var keys [][]byte
	for some := range slices.Chunk(subjects, headsPerPrefetch) {
		keys = keys[:0]
		for _, p := range some {
			keys = append(keys, headKey(p.Subject))
		}
		if err := rows.Prefetch(keys); err != nil {
			return err
		}
		for i, p := range some {
			if err := b.extend(rows, keys[i], p); err != nil {
				return err
			}
		}
	}
	return nil
}

// extend appends the items of one subject to its lists.
func (b *block) extend(rows store, key []byte, p *pendingSubject) error {
	if p.Type == TypeAddress {
		slices.Sort(p.lists[p.slot(DirectContent)])
	}
	return rows.Update(key, func(old []byte) ([]byte, error) {
		h := &b.head
		if old == nil {
			h.reset()
		} else if err := h.decode(p.Subject, old); err != nil {
			return nil, err
		}
		if p.Type == TypeRoom {
			b.prepareRoom(p, h, old == nil)
		}
		for slot, list := range p.Subject.lists() {
			if err := b.extendList(rows, p, list, &h.lists[slot]); err != nil {
				return nil, err
			}
		}
		b.encoded = h.appendTo(b.encoded[:0], p.Subject)
		return b.encoded, nil
	})
}

func (b *block) extendList(rows store, p *pendingSubject, list List, l *listHead) error {
	for _, position := range p.lists[p.slot(list)] {
		b.items++
		if b.items%itemsPerPause == 0 && b.pause != nil {
			b.pause()
		}
		r := b.record(position)
		var room *roomFacts
		if r.room != 0 {
			room = b.order[r.room-1].facts
		}
		leaf := newItem(&r.record, p.Name, list, l.size, room)
		full := l.push(&leaf.node)
		if full == nil {
			continue
		}
		if err := rows.Set(chunkKey(p.Name, list, l.size/chunkSize-1), full.encode()); err != nil {
			return err
		}
	}
	return nil
}

// prepareRoom completes the head of a room, and gives the content of a direct conversation to its members.
func (b *block) prepareRoom(p *pendingSubject, h *head, isNew bool) {
	content, other := p.lists[p.slot(RoomContent)], p.lists[p.slot(RoomOther)]
	if isNew {
		first := slices.Min(slices.Concat(content, other))
		h.secret = roomSecret(&b.record(first).chain)
	}
	if h.direct == nil {
		h.direct = p.direct
	}
	p.facts = h.facts()
	if h.direct == nil {
		return
	}
	for len(content) > 0 && b.record(content[0]).offset < h.direct.offset {
		content = content[1:]
	}
	if len(content) == 0 && h.direct != p.direct {
		return // the members exist already
	}
	for _, member := range h.direct.members {
		m := b.subject(Address(member))
		m.lists[m.slot(DirectContent)] = append(m.lists[m.slot(DirectContent)], content...)
	}
}
