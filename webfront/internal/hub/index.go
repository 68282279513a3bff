package hub

import (
	"iter"
	"slices"
)

// longestScan is the number of listeners of a key from which a map finds one of them.
const longestScan = 128

// index finds listeners by a key. Nearly all keys have only a few, for which a map would take many times the memory.
type index[K comparable] struct {
	sets    map[K][]*Listener
	places  map[K]map[*Listener]int // in sets, for the keys that have had longestScan listeners
	visited int                     // listeners that it has yielded: the measure of the hub's work in tests
}

func (x *index[K]) add(k K, l *Listener) {
	if x.has(k, l) {
		return
	}
	if x.sets == nil {
		x.sets, x.places = map[K][]*Listener{}, map[K]map[*Listener]int{}
	}
	x.sets[k] = append(x.sets[k], l)
	switch set := x.sets[k]; {
	case x.places[k] != nil:
		x.places[k][l] = len(set) - 1
	case len(set) == longestScan:
		x.places[k] = map[*Listener]int{}
		for place, member := range set {
			x.places[k][member] = place
		}
	}
}

func (x *index[K]) remove(k K, l *Listener) {
	place, found := x.find(k, l)
	if !found {
		return
	}
	set := x.sets[k]
	last := len(set) - 1
	if last == 0 {
		delete(x.sets, k)
		delete(x.places, k)
		return
	}
	if places := x.places[k]; places != nil {
		places[set[last]] = place
		delete(places, l)
	}
	set[place] = set[last]
	x.sets[k] = slices.Delete(set, last, last+1)
}

func (x *index[K]) find(k K, l *Listener) (place int, found bool) {
	if places := x.places[k]; places != nil {
		place, found = places[l]
		return place, found
	}
	place = slices.Index(x.sets[k], l)
	return place, place >= 0
}

func (x *index[K]) has(k K, l *Listener) bool {
	_, found := x.find(k, l)
	return found
}

// of yields the listeners of a key. None of them must be removed meanwhile.
func (x *index[K]) of(k K) iter.Seq[*Listener] {
	return func(yield func(*Listener) bool) {
		for _, l := range x.sets[k] {
			if x.visited++; !yield(l) {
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
