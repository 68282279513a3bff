package table

import "hash/maphash"

// numbered is a hash table that gives each key a small number, by which other tables can refer to it without a pointer.
// The number of a removed key is used again. Numbers differ between nodes, so no output may depend on them.
// A copy takes O(1). The zero value is empty.
type numbered[V any] struct {
	entries vector[entry[V]] // by number, from 1
	highest uint32           // of the numbers that were ever used
	unused  vector[uint32]   // a stack with the numbers of removed keys
	count   uint32

	slots    vector[[slotsInLine]slot] // with linear probing
	capacity uint32                    // of slots: 0, or a power of two
}

type entry[V any] struct {
	key   string
	value V
}

// slot is free if its number is 0.
type slot struct{ hash, number uint32 }

// slotsInLine fill a cache line.
const slotsInLine = 8

var hashSeed = maphash.MakeSeed()

func hashKey(key string) uint32 { return uint32(maphash.String(hashSeed, key)) }

// copy returns an independent copy.
func (t *numbered[V]) copy() numbered[V] {
	t.entries.share()
	t.unused.share()
	t.slots.share()
	return *t
}

// slotAt returns a slot. Places wrap around.
func (t *numbered[V]) slotAt(place uint32) slot {
	return t.slots.at(place & (t.capacity - 1) / slotsInLine)[place%slotsInLine]
}

func (t *numbered[V]) setSlot(place uint32, s slot) {
	t.slots.edit(place & (t.capacity - 1) / slotsInLine)[place%slotsInLine] = s
}

// find returns the number and the value of a key, or zero values.
func (t *numbered[V]) find(key string) (number uint32, value V) {
	if t.count == 0 {
		return 0, value
	}
	hash := hashKey(key)
	for place := hash; ; place++ {
		s := t.slotAt(place)
		if s.number == 0 {
			return 0, value
		}
		if s.hash != hash {
			continue
		}
		if e := t.entries.at(s.number); e.key == key {
			return s.number, e.value
		}
	}
}

// findOrAdd returns the number of a key. A new key has the zero value.
func (t *numbered[V]) findOrAdd(key string) uint32 {
	number, _ := t.find(key)
	if number != 0 {
		return number
	}
	if t.count >= t.capacity/4*3 {
		t.grow()
	}
	if t.count < t.highest {
		number = *t.unused.at(t.highest - t.count - 1)
	} else {
		t.highest++
		number = t.highest
	}
	t.count++
	t.entries.edit(number).key = key
	t.insertSlot(slot{hashKey(key), number})
	return number
}

func (t *numbered[V]) insertSlot(s slot) {
	place := s.hash
	for t.slotAt(place).number != 0 {
		place++
	}
	t.setSlot(place, s)
}

// grow doubles the slots. It reads no key.
func (t *numbered[V]) grow() {
	old := *t
	t.slots, t.capacity = vector[[slotsInLine]slot]{}, max(2*t.capacity, leafItems*slotsInLine)
	for line := range t.capacity / slotsInLine {
		t.slots.edit(line)
	}
	for place := range old.capacity {
		if s := old.slotAt(place); s.number != 0 {
			t.insertSlot(s)
		}
	}
}

// remove deletes the key of a number that is in use, and leaves a zero entry.
func (t *numbered[V]) remove(number uint32) {
	gap := hashKey(t.entries.at(number).key)
	for t.slotAt(gap).number != number {
		gap++
	}
	for place := gap + 1; t.slotAt(place).number != 0; place++ {
		s := t.slotAt(place)
		if probes := (place - s.hash) & (t.capacity - 1); probes >= place-gap { // a search would stop at the gap
			t.setSlot(gap, s)
			gap = place
		}
	}
	t.setSlot(gap, slot{})
	*t.entries.edit(number) = entry[V]{}
	*t.unused.edit(t.highest - t.count) = number
	t.count--
}
