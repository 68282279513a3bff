package threads

import (
	"errors"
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
	thread := Thread{Offset: sum.offset, Replies: sum.replies}
	err = scanReplies(rows, room, root, 0, math.MaxUint64, func(m message) bool {
		thread.LastID, thread.LastAt = m.id, m.at
		return false
	})
	return thread, err
}

// scanReplies visits the replies of a thread with first <= id <= last, the newest first, until visit returns false.
func scanReplies(rows projections.BackReader, room event.RoomID, root, first, last uint64,
	visit func(message) bool) error {
	if first > last {
		return nil
	}
	prefix := key(threadReplies+room, root)
	return scanMessages(rows.ScanBack, withID(prefix, first), withID(prefix, last), visit)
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
	for ids = slices.Sorted(slices.Values(ids)); len(ids) > 0; {
		n := 1
		for n < len(ids) && ids[n]-ids[n-1] <= seekAfter {
			n++
		}
		first, last := key(messages+room, ids[0]), key(messages+room, ids[n-1])
		err := scanMessages(rows.Scan, first, last, func(m message) bool {
			if _, wanted := slices.BinarySearch(ids[:n], m.id); wanted && m.root != 0 {
				roots[m.id] = m.root
			}
			return true
		})
		if err != nil {
			return nil, err
		}
		ids = ids[n:]
	}
	return roots, nil
}

// Replies returns the ids of the newest replies of a thread up to an id, ascending. limit is at least 1.
func (x *Index) Replies(room event.RoomID, root, upTo uint64, limit int) ([]uint64, error) {
	rows, err := x.rows()
	if err != nil {
		return nil, err
	}
	var ids []uint64
	err = scanReplies(rows, room, root, 0, upTo, func(m message) bool {
		ids = append(ids, m.id)
		return len(ids) < limit
	})
	slices.Reverse(ids)
	return ids, err
}

// Followers returns who wrote in the thread of a reply before it, sorted by their present addresses. It reads one row
// for each of them, however much they wrote.
func (x *Index) Followers(st *chat.State, room event.RoomID, reply uint64) ([]event.Principal, error) {
	rows, err := x.rows()
	if err != nil {
		return nil, err
	}
	posted, err := getMessage(rows, room, reply)
	if err != nil || posted.by == "" || posted.root == 0 || posted.root == reply {
		return nil, err
	}
	var users []event.Principal
	from, end := key(threadWriters+room, posted.root), key(threadWriters+room, posted.root+1)
	for {
		var next message
		err := scanMessages(rows.Scan, from, end, func(m message) bool {
			next = m
			return false
		})
		if err != nil || next.id == 0 {
			return slices.Compact(slices.Sorted(slices.Values(users))), err
		}
		user, _ := st.Author(next.by, next.at)
		if next.id < reply {
			users = append(users, user)
		}
		skipTo := uint64(math.MaxUint64)
		if _, taken := st.User(next.by); taken && user != next.by {
			skipTo = next.id + 1 // the address has a new owner, who may have written later
		}
		from = withID(writerKey(room, posted.root, next.by), skipTo)
	}
}

// ThreadRooms returns the rooms in whose threads a person may have written.
func (x *Index) ThreadRooms(person event.Tenures) ([]event.RoomID, error) {
	rows, err := x.rows()
	if err != nil {
		return nil, err
	}
	const afterRoom = 1 + 8 + 8 // bytes of a key: NUL, the root and the id
	var rooms []event.RoomID
	for _, address := range person.Addresses() {
		prefix := writerPrefix(address)
		for from := prefix; from != ""; {
			first := []byte(from)
			from = ""
			err := rows.Scan(first, []byte(prefix+"\xff"), func(k, _ []byte) bool {
				room := event.RoomID(k[len(prefix) : len(k)-afterRoom])
				rooms, from = append(rooms, room), prefix+room+"\x01"
				return false
			})
			if err != nil {
				return nil, err
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(rooms))), nil
}

// ThreadsOf returns the threads of a room in which a person wrote: by their roots, the id of the person's first
// message there.
func (x *Index) ThreadsOf(person event.Tenures, room event.RoomID) (map[uint64]uint64, error) {
	rows, err := x.rows()
	if err != nil {
		return nil, err
	}
	return threadsBetween(rows, person, room, 0, math.MaxUint64)
}

// threadsBetween is ThreadsOf for the roots from firstRoot to lastRoot.
func threadsBetween(rows projections.BackReader, person event.Tenures, room event.RoomID,
	firstRoot, lastRoot uint64) (_ map[uint64]uint64, err error) {
	since := map[uint64]uint64{}
	for _, address := range person.Addresses() {
		prefix := writerPrefix(address) + room
		from, to := key(prefix, firstRoot), withID(key(prefix, lastRoot), math.MaxUint64)
		err = errors.Join(err, scanMessages(rows.Scan, from, to, func(m message) bool {
			if first, known := since[m.root]; (!known || m.id < first) && person.Has(m.by, m.at) {
				since[m.root] = m.id
			}
			return true
		}))
	}
	return since, err
}

// shortRange is the most messages that are cheaper to scan than all threads of a person who has written for years.
const shortRange = 1000

// threadsWithin is ThreadsOf for the threads that may have replies with first <= id <= last.
func threadsWithin(rows projections.BackReader, person event.Tenures, room event.RoomID,
	first, last uint64) (map[uint64]uint64, error) {
	if last-first >= shortRange {
		return threadsBetween(rows, person, room, 0, math.MaxUint64)
	}
	active := map[uint64]bool{}
	err := scanMessages(rows.Scan, key(messages+room, first), key(messages+room, last), func(m message) bool {
		if m.root != 0 && m.root != m.id {
			active[m.root] = true
		}
		return true
	})
	if err != nil || len(active) == 0 {
		return nil, err
	}
	roots := slices.Collect(maps.Keys(active))
	since, err := threadsBetween(rows, person, room, slices.Min(roots), slices.Max(roots))
	maps.DeleteFunc(since, func(root, _ uint64) bool { return !active[root] })
	return since, err
}

// RepliesFor returns the replies with first <= id <= last that others have posted in a person's threads after the
// person had written there, ascending. Of those that accept lets through, it returns the newest limit.
func (x *Index) RepliesFor(person event.Tenures, room event.RoomID, first, last uint64, limit int,
	accept func(id uint64) bool) ([]uint64, error) {
	rows, err := x.rows()
	if err != nil || first > last {
		return nil, err
	}
	threads, err := threadsWithin(rows, person, room, first, last)
	if err != nil {
		return nil, err
	}
	var ids []uint64
	for root, since := range threads {
		remaining := limit
		err := scanReplies(rows, room, root, max(first, since+1), last, func(m message) bool {
			if !m.imported && !person.Has(m.by, m.at) && accept(m.id) {
				ids = append(ids, m.id)
				remaining--
			}
			return remaining > 0
		})
		if err != nil {
			return nil, err
		}
	}
	slices.Sort(ids)
	return ids[max(0, len(ids)-limit):], nil
}
