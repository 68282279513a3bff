package threads

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"parley/log/event"
	"parley/log/wire"
)

// The first bytes of the keys.
const (
	messages        = "m" // room, id: a message
	threadReplies   = "r" // room, root, id: a message
	goneReplies     = "g" // room, root, id: no value. The reply was deleted, hidden or removed
	threadSums      = "s" // room, root: a threadSum. Only Update changes it
	threadAudiences = "a" // room, root: an audience
	userThreads     = "t" // address, day of the newest reply, room, root: a follower
	userUnread      = "u" // the same with day 0, if replies are unread
	addressMoves    = "n" // address: its moves
	earlyReplies    = "e" // room, id in the file, time: the ids of the replies that were imported before that message
)

// message is what the index keeps of a message. Every message has a row, because any may get a reply.
//
//wiregen:method Code
type message struct {
	id       uint64          `wire:"-"` // is in the key
	root     uint64          `wire:"1"` // 0: it is in no thread
	by       event.Principal `wire:"2"` // empty: it is gone, and only root is kept, for later replies to it
	at       event.Time      `wire:"3"`
	imported bool            `wire:"4"`
	offset   event.Offset    `wire:"5"`
	original uint64          `wire:"6"` // in a later version: id of the first version
	folded   bool            `wire:"7"` // the reply is shown only in its thread
	former   bool            `wire:"8"` // it was imported, and by is no longer its author's address
	newest   uint64          `wire:"9"` // id of the newest version, if there are several

	withdrawn bool `wire:"10"` // this version, or the newest one, is a deletion by the author
}

// isReply reports whether a message is in a thread that another message begins.
func (m *message) isReply() bool { return m.root != 0 && m.root != m.id }

// threadSum counts the replies of a thread.
//
//wiregen:method Code
type threadSum struct {
	offset  event.Offset `wire:"1"` // of the last change
	replies int64        `wire:"2"`
}

// key returns a key from its beginning, which ends with a room, and an id.
func key(prefix event.RoomID, id uint64) []byte { return withID([]byte(prefix+"\x00"), id) }

func withID(prefix []byte, id uint64) []byte {
	return binary.BigEndian.AppendUint64(slices.Clip(prefix), id)
}

// idOfKey returns the id with which a key ends.
func idOfKey(k []byte) uint64 { return binary.BigEndian.Uint64(k[len(k)-8:]) }

// replyKey returns the key by which a reply is found in its thread.
func (m *message) replyKey(room event.RoomID) []byte {
	return withID(key(threadReplies+room, m.root), m.id)
}

// goneKey is replyKey for a reply that is gone.
func (m *message) goneKey(room event.RoomID) []byte {
	return withID(key(goneReplies+room, m.root), m.id)
}

// followerKey returns the key of a row of the kind userThreads or userUnread.
func followerKey(kind string, user event.Principal, day uint64, room event.RoomID, root uint64) []byte {
	return key(event.RoomID(withID([]byte(kind+string(user)+"\x00"), day))+room, root)
}

// dayOf numbers the days from 1970 on, beginning with 1. A user's threads are sorted by days and not by exact times, so
// that the row of each follower moves once a day at most.
func dayOf(at event.Time) uint64 { return uint64(max(at, 0)/event.Time(24*time.Hour)) + 1 }

// getter reads single rows.
type getter interface {
	Get(key []byte) (value []byte, ok bool, err error)
}

// getMessage returns the row of a message. Without a row, the message has only its id.
func getMessage(rows getter, room event.RoomID, id uint64) (message, error) {
	m := message{id: id}
	value, _, err := rows.Get(key(messages+room, id))
	if err != nil {
		return m, err
	}
	err = wire.Unmarshal(value, &m)
	return m, err
}

// scanFunc is Scan or ScanBack of some rows.
type scanFunc func(first, end []byte, visit func(key, value []byte) bool) error

// scanMessages visits the rows with first <= key <= last, until visit returns false.
func scanMessages(scan scanFunc, first, last []byte, visit func(message) bool) error {
	var bad error
	err := scan(first, append(slices.Clip(last), 0), func(k, v []byte) bool {
		m := message{id: idOfKey(k)}
		bad = wire.Unmarshal(v, &m)
		return bad == nil && visit(m)
	})
	if err := errors.Join(err, bad); err != nil {
		return fmt.Errorf("cannot read the threads: %w", err)
	}
	return nil
}
