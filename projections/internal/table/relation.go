package table

import (
	"cmp"
	"slices"
	"strings"

	"parley/log/event"
)

// Relation links principals with rooms, as sessions, roles and invitations do. A large pool has millions of links, so
// a link is no object and has no string: each principal has an array of its links, and each room an array with the
// numbers of its principals. A change copies these two arrays, or a part of a long one.
//
// The methods that take a function stop when it returns false. The function must not change the relation.
// Returned links are valid until the next change.
type Relation[V any] interface {
	copier
	// Len returns the number of links.
	Len() int
	// CountOf returns the number of a principal's links.
	CountOf(event.Principal) int
	// CountPrincipals returns how many principals have a link.
	CountPrincipals() int
	// Between returns the links of a principal with a room, by value. The caller must not change them.
	Between(event.Principal, event.RoomID) []Link[V]
	// SomeOf returns up to a few dozen of a principal's links. The caller must not change them.
	SomeOf(event.Principal) []Link[V]
	// AllOf returns the links of a principal in an order that differs between nodes. The caller must not change them.
	AllOf(event.Principal) []Link[V]
	// Of yields the links of a principal, by room and value.
	Of(principal event.Principal, yield func(event.RoomID, V) bool)
	// UnsortedOf is a faster Of, whose order differs between nodes.
	UnsortedOf(principal event.Principal, yield func(event.RoomID, V) bool)
	// In yields the links of a room, by principal and value.
	In(room event.RoomID, yield func(event.Principal, V) bool)
	// PrincipalsIn yields the principals that have a link with a room, ascending.
	PrincipalsIn(room event.RoomID, yield func(event.Principal) bool)
	// ByRoom yields all links by room, principal and value, and reports whether yield always returned true.
	ByRoom(yield func(event.Principal, event.RoomID, V) bool) bool
	// ByPrincipal is ByRoom in the order of principal, room and value.
	ByPrincipal(yield func(event.Principal, event.RoomID, V) bool) bool
	// Scan yields the links from a cursor on, one principal after the other. It is the fastest way to read all links,
	// but its order differs between nodes.
	Scan(from Cursor, yield func(Cursor, event.Principal, event.RoomID, V) bool)

	// Set adds a link, or replaces the one with an equal value. The relation keeps the strings that are new to it.
	Set(event.Principal, event.RoomID, V)
	// Remove deletes the link with an equal value, and reports whether there was one.
	Remove(event.Principal, event.RoomID, V) bool
	// ShareStrings lets two functions replace each string by an equal one, to save memory.
	ShareStrings(func(*event.Principal), func(*event.RoomID))
}

// Link is an item of a Relation.
type Link[V any] struct {
	Value V
	room  uint32
}

// Cursor is the place of a principal's links with one room. It stays valid while the relation changes. The zero value
// is before all links.
type Cursor struct{ principal, room uint32 }

// relation implements Relation. A principal or a room is removed with its last link.
type relation[V any] struct {
	principals numbered[sortedList[Link[V]]] // the links are ordered by the room's number, which needs no string
	rooms      numbered[sortedList[uint32]]  // the numbers are ordered by the principal's name
	links      int
	compare    func(a, b V) int

	// A client joins its rooms one after the other. Meanwhile its links are in a scratch array, which changes in place.
	latest    uint32    // the principal of the latest Set
	inScratch bool      // whether the links of latest may be in a scratch array
	scratch   []Link[V] // no copy of the relation has this array
}

// NewRelation returns an empty relation. compare orders the values between one principal and one room. If it is nil,
// all values count as equal, so such a pair has one link at most.
func NewRelation[V any](compare func(a, b V) int) Relation[V] { return &relation[V]{compare: compare} }

func (r *relation[V]) clone() any {
	if r.scratch != nil { // a snapshot is not written to
		r.scratch = nil
	}
	c := *r
	c.principals, c.rooms = r.principals.copy(), r.rooms.copy()
	return &c
}

func (r *relation[V]) Len() int             { return r.links }
func (r *relation[V]) CountPrincipals() int { return int(r.principals.count) }

func (r *relation[V]) CountOf(principal event.Principal) int      { return r.linksOf(principal).len() }
func (r *relation[V]) SomeOf(principal event.Principal) []Link[V] { return r.linksOf(principal).items }

func (r *relation[V]) AllOf(principal event.Principal) []Link[V] {
	links := r.linksOf(principal)
	if links.parts == nil {
		return links.items
	}
	return slices.Collect(links.all)
}

func (r *relation[V]) linksOf(principal event.Principal) sortedList[Link[V]] {
	_, links := r.principals.find(string(principal))
	return links
}

func (r *relation[V]) roomID(number uint32) event.RoomID {
	return event.RoomID(r.rooms.entries.at(number).key)
}

func linksWith[V any](links sortedList[Link[V]], room uint32) []Link[V] {
	if links.parts != nil {
		return links.equalTo(func(link Link[V]) int { return cmp.Compare(link.room, room) })
	}
	first, items := 0, links.items // nearly all lists are short, and a pass is faster than a binary search
	for first < len(items) && items[first].room < room {
		first++
	}
	end := first
	for end < len(items) && items[end].room == room {
		end++
	}
	return items[first:end]
}

func (r *relation[V]) compareLinks(a, b Link[V]) int {
	if a.room != b.room || r.compare == nil {
		return cmp.Compare(a.room, b.room)
	}
	return r.compare(a.Value, b.Value)
}

func (r *relation[V]) compareName(number uint32, wanted event.Principal) int {
	return strings.Compare(r.principals.entries.at(number).key, string(wanted))
}

func (r *relation[V]) Between(principal event.Principal, room event.RoomID) []Link[V] {
	links := r.linksOf(principal)
	if links.isEmpty() {
		return nil
	}
	roomNumber, _ := r.rooms.find(string(room))
	return linksWith(links, roomNumber)
}

func (r *relation[V]) Set(principal event.Principal, room event.RoomID, value V) {
	number := r.principals.findOrAdd(string(principal))
	link := Link[V]{value, r.rooms.findOrAdd(string(room))}
	links := &r.principals.entries.edit(number).value
	if len(linksWith(*links, link.room)) == 0 {
		inRoom := &r.rooms.entries.edit(link.room).value
		byName := func(other uint32) int { return r.compareName(other, principal) }
		*inRoom, _ = inRoom.withOwned(r.rooms.entries.owner, number, byName)
	}
	var added bool
	compare := func(other Link[V]) int { return r.compareLinks(other, link) }
	if number == r.latest && links.parts == nil && len(links.items) < maxLeafItems {
		added = r.setInScratch(links, link, compare)
	} else {
		r.releaseScratch()
		*links, added = links.withOwned(r.principals.entries.owner, link, compare)
	}
	r.latest = number
	if added {
		r.links++
	}
}

// setInScratch moves a short list to the scratch array, unless it is there, and sets a link.
func (r *relation[V]) setInScratch(links *sortedList[Link[V]], link Link[V], compare func(Link[V]) int) (added bool) {
	place, found := links.search(compare)
	r.scratch = append(r.scratch[:0], links.items...)
	if found {
		r.scratch[place] = link
	} else {
		r.scratch = slices.Insert(r.scratch, place, link)
	}
	links.items, r.inScratch = r.scratch, true
	return !found
}

// releaseScratch moves the links of the latest principal to an array of their own size.
func (r *relation[V]) releaseScratch() {
	if r.inScratch {
		links := &r.principals.entries.edit(r.latest).value
		links.items, r.inScratch = slices.Clone(links.items), false
	}
}

func (r *relation[V]) Remove(principal event.Principal, room event.RoomID, value V) bool {
	number, links := r.principals.find(string(principal))
	roomNumber, inRoom := r.rooms.find(string(room))
	link := Link[V]{value, roomNumber}
	links, removed := links.without(func(other Link[V]) int { return r.compareLinks(other, link) })
	if !removed {
		return false
	}
	if len(linksWith(links, roomNumber)) == 0 {
		inRoom, _ = inRoom.without(func(other uint32) int { return r.compareName(other, principal) })
		setOrRemove(&r.rooms, roomNumber, inRoom)
	}
	setOrRemove(&r.principals, number, links)
	r.links--
	return true
}

func setOrRemove[T any](lists *numbered[sortedList[T]], number uint32, list sortedList[T]) {
	if list.isEmpty() {
		lists.remove(number)
	} else {
		lists.entries.edit(number).value = list
	}
}

func (r *relation[V]) Of(principal event.Principal, yield func(event.RoomID, V) bool) {
	var buffer [maxLeafItems]Link[V]
	for _, link := range r.sortByRoom(buffer[:0], r.linksOf(principal)) {
		if !yield(r.roomID(link.room), link.Value) {
			return
		}
	}
}

func (r *relation[V]) UnsortedOf(principal event.Principal, yield func(event.RoomID, V) bool) {
	r.linksOf(principal).all(func(link Link[V]) bool { return yield(r.roomID(link.room), link.Value) })
}

// sortByRoom appends links to an empty buffer, by room and value.
func (r *relation[V]) sortByRoom(buffer []Link[V], links sortedList[Link[V]]) []Link[V] {
	for link := range links.all {
		buffer = append(buffer, link)
	}
	slices.SortFunc(buffer, func(a, b Link[V]) int {
		if a.room == b.room {
			return r.compareLinks(a, b)
		}
		return strings.Compare(string(r.roomID(a.room)), string(r.roomID(b.room)))
	})
	return buffer
}

func (r *relation[V]) In(room event.RoomID, yield func(event.Principal, V) bool) {
	if number, _ := r.rooms.find(string(room)); number != 0 {
		r.yieldRoom(number, yield)
	}
}

func (r *relation[V]) yieldRoom(room uint32, yield func(event.Principal, V) bool) bool {
	for number := range r.rooms.entries.at(room).value.all {
		principal := r.principals.entries.at(number)
		for _, link := range linksWith(principal.value, room) {
			if !yield(event.Principal(principal.key), link.Value) {
				return false
			}
		}
	}
	return true
}

func (r *relation[V]) PrincipalsIn(room event.RoomID, yield func(event.Principal) bool) {
	_, inRoom := r.rooms.find(string(room))
	inRoom.all(func(number uint32) bool { return yield(event.Principal(r.principals.entries.at(number).key)) })
}

func (r *relation[V]) ByRoom(yield func(event.Principal, event.RoomID, V) bool) bool {
	for _, number := range numbersByKey(&r.rooms) {
		room := r.roomID(number)
		if !r.yieldRoom(number, func(p event.Principal, value V) bool { return yield(p, room, value) }) {
			return false
		}
	}
	return true
}

func (r *relation[V]) ByPrincipal(yield func(event.Principal, event.RoomID, V) bool) bool {
	var sorted []Link[V]
	for _, number := range numbersByKey(&r.principals) {
		principal := r.principals.entries.at(number)
		sorted = r.sortByRoom(sorted[:0], principal.value)
		for _, link := range sorted {
			if !yield(event.Principal(principal.key), r.roomID(link.room), link.Value) {
				return false
			}
		}
	}
	return true
}

// numbersByKey includes unused numbers, whose lists are empty.
func numbersByKey[T any](lists *numbered[sortedList[T]]) []uint32 {
	numbers := make([]uint32, lists.highest)
	for i := range lists.highest {
		numbers[i] = i + 1
	}
	slices.SortFunc(numbers, func(a, b uint32) int {
		return strings.Compare(lists.entries.at(a).key, lists.entries.at(b).key)
	})
	return numbers
}

func (r *relation[V]) Scan(from Cursor, yield func(Cursor, event.Principal, event.RoomID, V) bool) {
	for number := max(from.principal, 1); number <= r.principals.highest; number++ {
		principal := r.principals.entries.at(number)
		compare := func(link Link[V]) int { return cmp.Compare(link.room, from.room) }
		more := principal.value.leavesFrom(compare, func(links []Link[V]) bool {
			for _, link := range links {
				if !yield(Cursor{number, link.room}, event.Principal(principal.key), r.roomID(link.room), link.Value) {
					return false
				}
			}
			return true
		})
		if !more {
			return
		}
		from.room = 0
	}
}

func (r *relation[V]) ShareStrings(principal func(*event.Principal), room func(*event.RoomID)) {
	for i := range r.principals.highest {
		principal((*event.Principal)(&r.principals.entries.edit(i + 1).key))
	}
	for i := range r.rooms.highest {
		room((*event.RoomID)(&r.rooms.entries.edit(i + 1).key))
	}
}
