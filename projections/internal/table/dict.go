package table

import (
	"slices"
	"strings"
)

// Dict finds values by the hash of a string. It stores them in arrays, so a value is no object for the garbage
// collector. A copy takes O(1).
//
// The caller must not change a value through a pointer that a Dict returns, nor use the pointer after a change.
type Dict[V any] interface {
	copier
	Len() int
	// Find returns the stored string of a key and its value, or nil.
	Find(key string) (string, *V)
	// Set adds or replaces a value. It also replaces the stored string of the key.
	Set(key string, value V)
	// Delete removes a key, and reports whether it was there.
	Delete(key string) bool
	// Scan yields the values by key, and reports whether yield always returned true. yield may replace values.
	Scan(yield func(string, *V) bool) bool
	// Visit visits the values in an order that differs between nodes. visit may replace values.
	Visit(visit func(string, *V))
}

type dict[V any] struct {
	values     numbered[V]
	keepsOrder bool
	order      sortedList[uint32] // the numbers by key
}

// NewDict returns an empty Dict that sorts its keys for each Scan.
func NewDict[V any]() Dict[V] { return &dict[V]{} }

// NewSortedDict returns an empty Dict that keeps its keys in order, which makes adding one slower.
func NewSortedDict[V any]() Dict[V] { return &dict[V]{keepsOrder: true} }

func (d *dict[V]) clone() any { return &dict[V]{d.values.copy(), d.keepsOrder, d.order} }

func (d *dict[V]) Len() int { return int(d.values.count) }

func (d *dict[V]) at(number uint32) (string, *V) {
	e := d.values.entries.at(number)
	return e.key, &e.value
}

func (d *dict[V]) keyOf(number uint32) string { return d.values.entries.at(number).key }

func (d *dict[V]) Find(key string) (string, *V) {
	number, _ := d.values.find(key)
	if number == 0 {
		return "", nil
	}
	return d.at(number)
}

func (d *dict[V]) Set(key string, value V) {
	before := d.Len()
	number := d.values.findOrAdd(key)
	*d.values.entries.edit(number) = entry[V]{key, value}
	if d.keepsOrder && d.Len() > before {
		d.order, _ = d.order.with(number, func(other uint32) int { return strings.Compare(d.keyOf(other), key) })
	}
}

func (d *dict[V]) Delete(key string) bool {
	number, _ := d.values.find(key)
	if number == 0 {
		return false
	}
	d.order, _ = d.order.without(func(other uint32) int { return strings.Compare(d.keyOf(other), key) })
	d.values.remove(number)
	return true
}

// usedNumbers yields the numbers that have a key.
func (d *dict[V]) usedNumbers(yield func(uint32) bool) {
	ofEmptyKey, _ := d.values.find("")
	for number := uint32(1); number <= d.values.highest; number++ {
		if (d.keyOf(number) != "" || number == ofEmptyKey) && !yield(number) {
			return
		}
	}
}

func (d *dict[V]) Visit(visit func(string, *V)) {
	for number := range d.usedNumbers {
		visit(d.at(number))
	}
}

func (d *dict[V]) Scan(yield func(string, *V) bool) bool {
	order := d.order
	if !d.keepsOrder {
		order.items = slices.AppendSeq(make([]uint32, 0, d.Len()), d.usedNumbers)
		slices.SortFunc(order.items, func(a, b uint32) int { return strings.Compare(d.keyOf(a), d.keyOf(b)) })
	}
	for number := range order.all {
		if !yield(d.at(number)) {
			return false
		}
	}
	return true
}
