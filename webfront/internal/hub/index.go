package hub

import "iter"

// longestScan is the number of listeners of a key from which a map finds one of them.
const longestScan = 32

// index finds listeners by a key. Nearly all keys have only a few. So the listeners of a key are a linked list, and all
// lists share one array, which is one object for the garbage collector.
type index[K comparable] struct {
	sets    map[K]linkedSet
	links   []link                    // place 0 stands for none, and may be written to
	free    int32                     // the first unused place; the others follow by next
	places  map[K]map[*Listener]int32 // in links, for the keys that have had longestScan listeners
	visited int                       // listeners that it has yielded: the measure of the hub's work in tests
}

type linkedSet struct{ first, count int32 }

type link struct {
	listener       *Listener
	previous, next int32
}

func (x *index[K]) add(k K, l *Listener) {
	if x.has(k, l) {
		return
	}
	if x.sets == nil {
		x.sets, x.places, x.links = map[K]linkedSet{}, map[K]map[*Listener]int32{}, make([]link, 1)
	}
	old, place := x.sets[k], x.takeFreePlace()
	x.links[place] = link{listener: l, next: old.first}
	x.links[old.first].previous = place
	x.sets[k] = linkedSet{first: place, count: old.count + 1}
	switch {
	case x.places[k] != nil:
		x.places[k][l] = place
	case old.count+1 == longestScan:
		x.places[k] = map[*Listener]int32{}
		for ; place != 0; place = x.links[place].next {
			x.places[k][x.links[place].listener] = place
		}
	}
}

func (x *index[K]) takeFreePlace() int32 {
	if place := x.free; place != 0 {
		x.free = x.links[place].next
		return place
	}
	x.links = append(x.links, link{})
	return int32(len(x.links) - 1) // #nosec G115 -- so many links would take 32 GiB
}

func (x *index[K]) remove(k K, l *Listener) {
	place := x.find(k, l)
	if place == 0 {
		return
	}
	set, removed := x.sets[k], x.links[place]
	x.links[removed.previous].next = removed.next
	x.links[removed.next].previous = removed.previous
	x.links[place], x.free = link{next: x.free}, place
	if set.count == 1 {
		delete(x.sets, k)
		delete(x.places, k)
		return
	}
	if set.first == place {
		set.first = removed.next
	}
	set.count--
	x.sets[k] = set
	delete(x.places[k], l)
}

// find returns the place of a listener in links, or 0.
func (x *index[K]) find(k K, l *Listener) int32 {
	if places := x.places[k]; places != nil {
		return places[l]
	}
	place := x.sets[k].first
	for place != 0 && x.links[place].listener != l {
		place = x.links[place].next
	}
	return place
}

func (x *index[K]) has(k K, l *Listener) bool { return x.find(k, l) != 0 }

func (x *index[K]) count(k K) int { return int(x.sets[k].count) }

// of yields the listeners of a key. None of them must be removed meanwhile.
func (x *index[K]) of(k K) iter.Seq[*Listener] {
	return func(yield func(*Listener) bool) {
		for place := x.sets[k].first; place != 0; place = x.links[place].next {
			if x.visited++; !yield(x.links[place].listener) {
				return
			}
		}
	}
}

// all yields the listeners of all keys. It is for what concerns everybody.
func (x *index[K]) all(yield func(*Listener) bool) {
	for k := range x.sets {
		for l := range x.of(k) {
			if !yield(l) {
				return
			}
		}
	}
}
