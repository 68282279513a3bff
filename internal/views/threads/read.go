package threads

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections"
	"parley/projections/chat"
)

// Thread sums up the replies of a thread that are neither deleted nor removed.
type Thread struct {
	Offset  event.Offset // of the last change; 0: it has never had a reply
	Replies int64
	LastID  uint64 // of the newest reply
	LastAt  event.Time
}

// Thread returns the summary of the thread that begins with a message.
func (x *Index) Thread(room event.RoomID, root uint64) (Thread, error) {
	rows, err := x.rows()
	if err != nil {
		return Thread{}, err
	}
	value, exists, err := rows.Get(key(threadSums+room, root))
	if err != nil || !exists {
		return Thread{}, err
	}
	var sum threadSum
	if err := wire.Unmarshal(value, &sum); err != nil {
		return Thread{}, err
	}
	expired, err := countExpired(rows, room, root, x.expiredUpTo(room))
	if err != nil {
		return Thread{}, err
	}
	thread := Thread{Offset: sum.offset, Replies: max(sum.replies-expired, 0)}
	err = x.scanReplies(rows, room, root, 0, math.MaxUint64, func(m message) bool {
		thread.LastID, thread.LastAt = m.id, m.at
		return false
	})
	return thread, err
}

// scanReplies visits the replies of a thread with first <= id <= last, the newest first, until visit returns false.
func (x *Index) scanReplies(rows projections.BackReader, room event.RoomID, root, first, last uint64,
	visit func(message) bool) error {
	if first > last {
		return nil
	}
	prefix, until := key(threadReplies+room, root), x.expiredUpTo(room)
	var bad error
	err := scanMessages(rows.ScanBack, withID(prefix, first), withID(prefix, last), func(m message) bool {
		var expired bool
		expired, bad = hasExpired(rows, room, m, until)
		return bad == nil && (expired || visit(m))
	})
	return cmp.Or(err, bad)
}

// seekAfter is the largest gap between ids over which one scan is cheaper than two.
const seekAfter = 32

// Roots returns the root for each of some messages that is or was in a thread, by the id of the message.
func (x *Index) Roots(room event.RoomID, ids []uint64) (map[uint64]uint64, error) {
	rows, err := x.rows()
	if err != nil {
		return nil, err
	}
	roots := map[uint64]uint64{}
	err = visitMessages(rows, room, ids, func(m message) {
		if m.root != 0 {
			roots[m.id] = m.root
		}
	})
	return roots, err
}

// visitMessages visits the rows of some messages.
func visitMessages(rows projections.BackReader, room event.RoomID, ids []uint64, visit func(message)) error {
	for ids = slices.Sorted(slices.Values(ids)); len(ids) > 0; {
		n := 1
		for n < len(ids) && ids[n]-ids[n-1] <= seekAfter {
			n++
		}
		first, last := key(messages+room, ids[0]), key(messages+room, ids[n-1])
		err := scanMessages(rows.Scan, first, last, func(m message) bool {
			if _, wanted := slices.BinarySearch(ids[:n], m.id); wanted {
				visit(m)
			}
			return true
		})
		if err != nil {
			return err
		}
		ids = ids[n:]
	}
	return nil
}

// Replies returns the ids of the newest replies of a thread up to an id, ascending. limit is at least 1.
func (x *Index) Replies(room event.RoomID, root, upTo uint64, limit int) ([]uint64, error) {
	rows, err := x.rows()
	if err != nil {
		return nil, err
	}
	var ids []uint64
	err = x.scanReplies(rows, room, root, 0, upTo, func(m message) bool {
		ids = append(ids, m.id)
		return len(ids) < limit
	})
	slices.Reverse(ids)
	return ids, err
}

// AllReplies returns the ids of all replies that a thread has had, even deleted, hidden and removed ones, ascending.
func (x *Index) AllReplies(room event.RoomID, root uint64) ([]uint64, error) {
	rows, err := x.rows()
	if err != nil {
		return nil, err
	}
	return allReplies(rows.Scan, room, root)
}

func allReplies(scan scanFunc, room event.RoomID, root uint64) ([]uint64, error) {
	var ids []uint64
	for _, kind := range []event.RoomID{threadReplies, goneReplies} { // a reply may move to the second meanwhile
		err := scan(key(kind+room, root), key(kind+room, root+1), func(k, _ []byte) bool {
			ids = append(ids, idOfKey(k))
			return true
		})
		if err != nil {
			return nil, err
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids), nil
}

// Folded returns those of some messages that the room does not show. A folded reply is shown there again once the
// first message of its thread is removed, because nothing would lead to it.
func (x *Index) Folded(room event.RoomID, ids []uint64) (map[uint64]bool, error) {
	rows, err := x.rows()
	if err != nil {
		return nil, err
	}
	replies := map[uint64][]uint64{}
	err = visitMessages(rows, room, ids, func(m message) {
		if m.folded {
			replies[m.root] = append(replies[m.root], m.id)
		}
	})
	if err != nil {
		return nil, err
	}
	folded, until := map[uint64]bool{}, x.expiredUpTo(room)
	err = visitMessages(rows, room, slices.Collect(maps.Keys(replies)), func(root message) {
		for _, id := range replies[root.id] {
			folded[id] = root.by != "" && root.at > until
		}
	})
	return folded, err
}

// Has reports whether a message exists, and is not removed.
func (x *Index) Has(room event.RoomID, id uint64) (bool, error) {
	rows, err := x.rows()
	if err != nil {
		return false, err
	}
	m, err := x.shownMessage(rows, room, id)
	return m.by != "", err
}

// RecentAuthors returns who wrote the newest replies of a thread, the latest first. It looks at a few replies only.
func (x *Index) RecentAuthors(st *chat.State, room event.RoomID, root uint64, limit int) ([]event.Principal, error) {
	rows, err := x.rows()
	if err != nil {
		return nil, err
	}
	var authors []event.Principal
	remaining := 10 * limit
	err = x.scanReplies(rows, room, root, 0, math.MaxUint64, func(m message) bool {
		if author, _ := st.Author(m.by, m.at); !slices.Contains(authors, author) {
			authors = append(authors, author)
		}
		remaining--
		return remaining > 0 && len(authors) < limit
	})
	return authors, err
}
