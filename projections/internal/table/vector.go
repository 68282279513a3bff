package table

import "slices"

// vector is an array that grows on demand. A copy takes O(1): the first change after it copies a leaf, the two
// branches above the leaf, and one pointer for each 4,096 items. The zero value is empty.
type vector[T any] struct {
	top   []*upperBranch[T]
	owner *owner // of top and of the branches that may be changed in place; nil: none
}

// owner identifies the vector that may change a branch in place. It has a size so that two never have the same address.
type owner struct{ _ byte }

// How many items are in a leaf, and below each kind of branch.
const (
	leafItems  = 8
	lowerItems = 16 * leafItems
	upperItems = 32 * lowerItems
)

type upperBranch[T any] struct {
	owner *owner
	below [upperItems / lowerItems]*lowerBranch[T]
}

type lowerBranch[T any] struct {
	owner     *owner
	leaves    [lowerItems / leafItems]*[leafItems]T
	ownLeaves uint16 // a bit for each leaf that belongs to the owner too, so that leaves need no pointer
}

// at returns an item for which edit has been called before. The caller must not change it.
func (v *vector[T]) at(i uint32) *T {
	return &v.top[i/upperItems].below[i%upperItems/lowerItems].leaves[i%lowerItems/leafItems][i%leafItems]
}

// edit returns an item that the caller may change until the next copy.
func (v *vector[T]) edit(i uint32) *T {
	if v.owner == nil {
		v.top, v.owner = slices.Clone(v.top), new(owner)
	}
	for len(v.top) <= int(i/upperItems) {
		v.top = append(v.top, nil)
	}
	upper := v.top[i/upperItems]
	if upper == nil || upper.owner != v.owner {
		upper = replaceByCopy(&v.top[i/upperItems])
		upper.owner = v.owner
	}
	lower := upper.below[i%upperItems/lowerItems]
	if lower == nil || lower.owner != v.owner {
		lower = replaceByCopy(&upper.below[i%upperItems/lowerItems])
		lower.owner, lower.ownLeaves = v.owner, 0
	}
	leaf := i % lowerItems / leafItems
	if lower.ownLeaves&(1<<leaf) == 0 {
		replaceByCopy(&lower.leaves[leaf])
		lower.ownLeaves |= 1 << leaf
	}
	return &lower.leaves[leaf][i%leafItems]
}

// replaceByCopy lets a pointer point to a copy of its value, or to a zero value if it is nil, and returns it.
func replaceByCopy[T any](pointer **T) *T {
	copied := new(T)
	if *pointer != nil {
		*copied = **pointer
	}
	*pointer = copied
	return copied
}

// share must be called before the vector is copied by assignment.
func (v *vector[T]) share() {
	if v.owner != nil { // a snapshot is not written to
		v.owner = nil
	}
}
