package threads

import (
	"errors"
	"math"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
)

// Programs of release 0.4 reach these methods through the admin API's pool. They go by who wrote in a thread, not by
// who follows it, and read all rows of a thread or a room for that.

// Followers returns who wrote in the thread of a reply before it, sorted by their present addresses.
//
// Deprecated: FollowersOf returns who is told of a reply.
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
	add := func(m message) bool {
		if m.by != "" {
			user, _ := st.Author(m.by, m.at)
			users = append(users, user)
		}
		return true
	}
	first, err := getMessage(rows, room, posted.root)
	add(first)
	err = errors.Join(err, scanReplies(rows, room, posted.root, 0, reply-1, add))
	return slices.Compact(slices.Sorted(slices.Values(users))), err
}

// ThreadRooms returns the rooms in whose threads a person may have written.
//
// Deprecated: use LatestFollowedBy.
func (x *Index) ThreadRooms(person event.Tenures) (rooms []event.RoomID, err error) {
	rows, err := x.rows()
	if err != nil {
		return nil, err
	}
	for _, address := range person.Addresses() {
		err = errors.Join(err, scanFollowed(rows.Scan, userThreads, address, func(thread Followed, _ uint64) bool {
			rooms = append(rooms, thread.Room)
			return true
		}))
	}
	return slices.Compact(slices.Sorted(slices.Values(rooms))), err
}

// eachInThreads visits the messages of a room that are in a thread, ascending.
func (x *Index) eachInThreads(room event.RoomID, visit func(message)) error {
	rows, err := x.rows()
	if err != nil {
		return err
	}
	return scanMessages(rows.Scan, key(messages+room, 0), key(messages+room, math.MaxUint64), func(m message) bool {
		if m.root != 0 && m.by != "" {
			visit(m)
		}
		return true
	})
}

// ThreadsOf returns the threads of a room in which a person wrote: by their roots, the id of the person's first
// message there.
//
// Deprecated: use LatestFollowedBy.
func (x *Index) ThreadsOf(person event.Tenures, room event.RoomID) (map[uint64]uint64, error) {
	since := map[uint64]uint64{}
	err := x.eachInThreads(room, func(m message) {
		if since[m.root] == 0 && person.Has(m.by, m.at) {
			since[m.root] = m.id
		}
	})
	return since, err
}

// RepliesFor returns the replies with first <= id <= last that others have posted in a person's threads after the
// person had written there, ascending. Of those that accept lets through, it returns the newest limit.
//
// Deprecated: use UnreadBy and CountUnread.
func (x *Index) RepliesFor(person event.Tenures, room event.RoomID, first, last uint64, limit int,
	accept func(id uint64) bool) (ids []uint64, err error) {
	wrote := map[uint64]bool{}
	err = x.eachInThreads(room, func(m message) {
		if person.Has(m.by, m.at) {
			wrote[m.root] = true
		} else if wrote[m.root] && !m.imported && first <= m.id && m.id <= last && accept(m.id) {
			ids = append(ids, m.id)
		}
	})
	return ids[max(0, len(ids)-limit):], err
}
