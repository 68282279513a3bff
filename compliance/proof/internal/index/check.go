package index

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/bits"

	"parley/log/event"
)

var errMalformed = errors.New("it does not have the form of a proof from the index")

// Ends has the times of the events next to a case, and of its last event. Before is 0 if the case begins with event 1.
// Last is 0 unless that event is a pruned leaf.
type Ends struct{ Before, Last, After event.Time }

// Check reads the proofs for a case. It returns an error unless they lead to the root, and show that the disclosed
// events are in the index, and that the index has no other event that the case selects.
func Check(proofs io.Reader, root []byte, scope *Scope, events Events) (Ends, error) {
	c := &checker{reader: reader{in: proofs}, scope: scope, events: events, times: map[event.Offset]event.Time{}}
	c.of = "the export"
	c.omitsKind = func(list byte, kind event.Kind) bool {
		return scope.OmitsKind(kind) || list == acts && scope.OmitsAct != nil && scope.OmitsAct(kind)
	}
	if err := c.all(scope.subjects(), root); err != nil {
		return Ends{}, err
	}
	before, hasBefore := c.times[scope.First-1]
	after, hasAfter := c.times[scope.Last+1]
	if !hasAfter || !hasBefore && scope.First > 1 {
		return Ends{}, fmt.Errorf("lacks the times of the events before event %d and after event %d",
			scope.First, scope.Last)
	}
	return Ends{before, c.times[scope.Last], after}, nil
}

// CheckAccess reads the proof for the access to rooms. It returns an error unless the disclosed events are in the
// index, and include all changes of access before the event first, and all imports between the events importsAfter and
// first.
func CheckAccess(proof io.Reader, root []byte, importsAfter, first event.Offset, events Events) error {
	c := &checker{reader: reader{in: proof}, scope: new(Scope), events: events, times: map[event.Offset]event.Time{}}
	c.of = "the proof"
	c.omitsKind = func(byte, event.Kind) bool { return false }
	access := subject{typ: accessType, lists: map[byte]region{
		accessChanges: func(b bounds) bool { return b.first < first },
		imports:       func(b bounds) bool { return b.first < first && b.last > importsAfter },
	}}
	return c.all([]subject{access}, root)
}

type checker struct {
	reader
	of      string // what has the events, for errors
	scope   *Scope
	events  Events
	secrets []roomSecret                // of the selected rooms, or if the case selects all, of the withheld ones
	times   map[event.Offset]event.Time // for Ends

	omitsKind func(list byte, kind event.Kind) bool   // whether such an item may stay undisclosed
	sawPruned func(list byte, b bounds, items uint64) // may be nil
}

// roomSecret lets the reader recognise the items of a room in other lists.
type roomSecret struct {
	room   event.RoomID
	secret salt
}

// all reads the proofs for some subjects, which must have all disclosed events.
func (c *checker) all(subjects []subject, root []byte) error {
	for _, s := range subjects {
		got := c.subject(s)
		if c.err != nil {
			return c.err
		}
		if !bytes.Equal(got[:], root) {
			return fmt.Errorf("what it says of %s is not in the index that the pool has committed: an event, "+
				"its time or its place was altered, left out or added", s)
		}
	}
	if _, err := io.ReadFull(c.in, make([]byte, 1)); !errors.Is(err, io.EOF) {
		return errors.Join(errMalformed, err)
	}
	var added event.Offset
	for o, e := range c.events {
		if !e.inIndex && (added == 0 || o < added) {
			added = o
		}
	}
	if added != 0 {
		return fmt.Errorf("does not show that event %d is in the log", added)
	}
	return nil
}

// subject reads the proof for a subject, and returns the root that it leads to.
func (c *checker) subject(s subject) hash {
	name := append([]byte{s.typ}, text(s.name)...)
	if got := c.bytes(len(name)); !bytes.Equal(got, name) {
		c.fail(fmt.Errorf("lacks the proof for %s", s))
	}
	parts := [][]byte{name}
	for _, id := range listsOf[s.typ] {
		h := c.part(s, s.lists[id] != nil, func() hash { return c.list(&list{s, id, s.lists[id]}) })
		parts = append(parts, h[:])
	}
	if s.typ == roomType {
		h := c.part(s, s.secret, func() hash { return c.secret(event.RoomID(s.name)) })
		parts = append(parts, h[:])
	}
	node := sum(hashOfSubject, parts...)
	for range c.byte() {
		if isRight, sibling := c.flag(), c.hash(); isRight {
			node = sum(hashOfMap, node[:], sibling[:])
		} else {
			node = sum(hashOfMap, sibling[:], node[:])
		}
	}
	return node
}

// part returns the hash of a list or a secret, which must be opened exactly if the case needs it.
func (c *checker) part(of subject, needed bool, open func() hash) hash {
	if c.flag() != needed {
		c.fail(fmt.Errorf("does not show those parts of the index of %s that %s needs", of, c.of))
	}
	if needed {
		return open()
	}
	return c.hash()
}

func (c *checker) secret(room event.RoomID) hash {
	secretSalt, secret := c.salt(), c.salt()
	c.secrets = append(c.secrets, roomSecret{room, secret})
	return sum(hashOfSecret, secretSalt[:], secret[:])
}

// list is an opened list.
type list struct {
	of     subject
	id     byte
	wanted region
}

func (c *checker) list(l *list) hash {
	listSalt, size := c.salt(), c.number()
	parts := [][]byte{listSalt[:], number(size)}
	for first := uint64(0); first < size; {
		height := bits.Len64(size-first) - 1
		top := c.tree(l, first, height)
		parts, first = append(parts, top[:]), first+1<<height
	}
	return sum(hashOfList, parts...)
}

// The forms of nodes.
const (
	formPruned = iota
	formOpened
	formEvent
	formTag
	formKind
	formPlace
)

// tree reads the tree of 1<<height items from the item first on, and returns B and C of its top.
func (c *checker) tree(l *list, first uint64, height int) (top [2 * len(hash{})]byte) {
	var boundsHash, content hash
	switch form := c.byte(); {
	case c.err != nil:
	case form == formPruned:
		boundsHash, content = c.pruned(l, height), c.hash()
	case form == formOpened && height > 0:
		boundsHash = c.hash()
		left, right := c.tree(l, first, height-1), c.tree(l, first+1<<(height-1), height-1)
		content = sum(hashOfChildren, left[:], right[:])
	case form == formEvent && height == 0:
		boundsHash, content = c.disclosedItem(l)
	case (form == formTag || form == formKind) && height == 0:
		boundsHash, content = c.hash(), c.excludedItem(l, first, form == formKind)
	case form == formPlace && height == 0:
		boundsHash, content = c.placedItem(l, first)
	default:
		c.fail(errMalformed)
	}
	copy(top[:], boundsHash[:])
	copy(top[len(boundsHash):], content[:])
	return top
}

// pruned reads the bounds of a node that must have no selected event.
func (c *checker) pruned(l *list, height int) hash {
	boundsSalt, b := c.salt(), c.bounds()
	if c.sawPruned != nil {
		c.sawPruned(l.id, b, 1<<height)
	}
	switch {
	case !l.wanted(b):
	case b.first == b.last:
		c.fail(fmt.Errorf("%s lacks event %d of %s, which it selects", c.of, b.first, l.of))
	default:
		c.fail(fmt.Errorf("%s can lack events of %s from event %d to event %d", c.of, l.of, b.first, b.last))
	}
	if b.first == b.last && (b.first == c.scope.First-1 || b.first == c.scope.Last || b.first == c.scope.Last+1) {
		c.times[b.first] = b.at.from
	}
	return b.hash(boundsSalt)
}

func (c *checker) disclosedItem(l *list) (boundsHash, content hash) {
	offset := event.Offset(c.number())
	boundsSalt, tag, kindSalt, eventSalt, start := c.salt(), c.salt(), c.salt(), c.salt(), c.start(l)
	e, ok := c.events[offset]
	if !ok {
		c.fail(fmt.Errorf("%s lacks event %d of %s, which the index has", c.of, offset, l.of))
		return boundsHash, content
	}
	e.inIndex = true
	c.events[offset] = e
	eventHash := sum(hashOfEvent, eventSalt[:], e.digest[:])
	kindHash := sum(hashOfKind, kindSalt[:], eventHash[:], binary.BigEndian.AppendUint16(nil, uint16(e.kind)), start)
	b := bounds{offset, offset, times{e.at, e.at}, times{e.posted, e.posted}}
	return b.hash(boundsSalt), sum(hashOfItem, tag[:], kindHash[:])
}

// start reads when a direct conversation began, in the one list that has this.
func (c *checker) start(l *list) []byte {
	if l.id != directContent {
		return nil
	}
	return c.bytes(8)
}

// excludedItem reads an undisclosed item, whose room, kind or conversation must show that the case does not select it.
func (c *checker) excludedItem(l *list, itemNumber uint64, withKind bool) hash {
	tag := c.salt()
	excluded := l.id != nodeEvents && l.of.typ != roomType && c.isInExcludedRoom(l, itemNumber, tag)
	var kindHash hash
	if withKind {
		kindSalt, eventHash, kind, start := c.salt(), c.hash(), c.bytes(2), c.start(l)
		kindHash = sum(hashOfKind, kindSalt[:], eventHash[:], kind, start)
		excluded = excluded || c.omitsKind(l.id, event.Kind(binary.BigEndian.Uint16(kind)))
		if start != nil {
			began := event.Time(binary.BigEndian.Uint64(start))
			excluded = excluded || !c.scope.had(event.Principal(l.of.name), times{began, began})
		}
	} else {
		kindHash = c.hash()
	}
	if !excluded {
		c.fail(fmt.Errorf("%s lacks an event of %s, and nothing shows that it does not select it", c.of, l.of))
	}
	return sum(hashOfItem, tag[:], kindHash[:])
}

// placedItem reads an undisclosed item, whose room and offset must show that it is outside the ranges of that room.
func (c *checker) placedItem(l *list, itemNumber uint64) (boundsHash, content hash) {
	boundsSalt, b, tag, kindHash := c.salt(), c.bounds(), c.salt(), c.hash()
	ranges, isBounded := c.scope.RoomRanges[c.roomOf(l, itemNumber, tag)]
	if l.of.typ != addressType || !isBounded || ranges.Has(b.first) {
		c.fail(fmt.Errorf("%s lacks event %d of %s, which it selects", c.of, b.first, l.of))
	}
	return b.hash(boundsSalt), sum(hashOfItem, tag[:], kindHash[:])
}

// roomOf returns the room of an item, or "" if it is none of those whose secrets are opened.
func (c *checker) roomOf(l *list, itemNumber uint64, tag salt) event.RoomID {
	for _, known := range c.secrets {
		h := sum(hashOfTag, known.secret[:], number(itemNumber), []byte{l.id}, []byte(l.of.name))
		if salt(h[:len(tag)]) == tag {
			return known.room
		}
	}
	return ""
}

// isInExcludedRoom reports whether an item is in none of the selected rooms, or in a withheld one.
func (c *checker) isInExcludedRoom(l *list, itemNumber uint64, tag salt) bool {
	isKnown := c.roomOf(l, itemNumber, tag) != ""
	if len(c.scope.Rooms) == 0 {
		return isKnown
	}
	return l.of.typ == addressType && !isKnown
}
