package topicfeeds

import (
	"cmp"
	"slices"

	"parley/log/event"
	"parley/search"
)

const (
	maxCount = 100           // clients show it as "99+"
	maxKept  = maxCount + 20 // so that a few deletions need no search
)

// Unseen has the newest of the new matches of a topic feed. The zero value has none.
type Unseen struct {
	hits      []search.Hit // oldest first
	droppedTo event.Offset // there may be others up to here; 0: there are none
}

// Add adds a match, unless it is there.
func (u *Unseen) Add(hit search.Hit) {
	byOffset := func(a, b search.Hit) int { return cmp.Compare(a.Offset, b.Offset) }
	if i, found := slices.BinarySearchFunc(u.hits, hit, byOffset); !found {
		u.hits = slices.Insert(u.hits, i, hit)
	}
	if len(u.hits) > maxKept {
		u.droppedTo = max(u.droppedTo, u.hits[0].Offset)
		u.hits = slices.Delete(u.hits, 0, 1)
	}
}

// Prune removes the matches that are seen or gone. It reports, once, that only a search can tell the count now.
func (u *Unseen) Prune(seen event.Offset, isGone func(search.Hit) bool) (needsSearch bool) {
	u.hits = slices.DeleteFunc(u.hits, func(hit search.Hit) bool { return hit.Offset <= seen || isGone(hit) })
	if len(u.hits) < maxCount {
		needsSearch, u.droppedTo = u.droppedTo > seen, 0
	}
	return needsSearch
}

// Count returns the number of new matches, up to 100.
func (u *Unseen) Count() int { return min(len(u.hits), maxCount) }
