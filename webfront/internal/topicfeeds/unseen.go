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

// Match is a new match of a topic feed.
type Match struct {
	search.Hit
	// OutOfLine says that the room does not show it in the order of its id: it is a folded reply, or a correction.
	OutOfLine bool
}

// Unseen has the newest of the new matches of a topic feed. The zero value has none.
type Unseen struct {
	matches   []Match      // oldest first
	droppedTo event.Offset // there may be others up to here; 0: there are none
	searching bool         // for those others
	unknownTo event.Offset // the last search has not looked at the offsets up to here
	changes   uint64
}

// Add adds a match, unless it is there.
func (u *Unseen) Add(match Match) {
	byOffset := func(a, b Match) int { return cmp.Compare(a.Offset, b.Offset) }
	i, found := slices.BinarySearchFunc(u.matches, match, byOffset)
	if found {
		return
	}
	u.matches = slices.Insert(u.matches, i, match)
	u.changes++
	if len(u.matches) > maxKept {
		u.droppedTo = max(u.droppedTo, u.matches[0].Offset)
		u.matches = slices.Delete(u.matches, 0, 1)
	}
}

// Prune removes the matches that are seen or gone. It reports, once, that only a search can tell the count now.
func (u *Unseen) Prune(seen event.Offset, isOver func(search.Hit) bool) (needsSearch bool) {
	before := len(u.matches)
	u.matches = slices.DeleteFunc(u.matches, func(m Match) bool { return m.Offset <= seen || isOver(m.Hit) })
	if len(u.matches) < before {
		u.changes++
	}
	if len(u.matches) < maxCount {
		needsSearch, u.droppedTo = u.droppedTo > seen, 0
	}
	u.searching = u.searching || needsSearch
	if u.unknownTo <= seen {
		u.unknownTo = 0
	}
	return needsSearch
}

// Searched notes that the result of a search has been added.
func (u *Unseen) Searched(result Newest) { u.searching, u.unknownTo = false, result.UnknownUpTo }

// Count returns the number of new matches, up to 100.
func (u *Unseen) Count() int { return min(len(u.matches), maxCount) }

// Matches returns the matches, the oldest first. The caller must not change them.
func (u *Unseen) Matches() []Match { return u.matches }

// HasMore reports whether there may be further new matches.
func (u *Unseen) HasMore() bool { return u.droppedTo != 0 || u.unknownTo != 0 || u.searching }

// Changes returns a number that grows whenever Matches changes.
func (u *Unseen) Changes() uint64 { return u.changes }
