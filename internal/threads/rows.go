package threads

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"parley/log/event"
	"parley/log/wire"
)

// The first bytes of the keys. All rows but the sums have a message as their value.
const (
	messages      = "m" // room, id
	threadSums    = "s" // room, root: a threadSum. Only Update changes it
	threadReplies = "r" // room, root, id
	threadWriters = "w" // room, root, address, id
	writerThreads = "t" // address, room, root, id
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
	original uint64          `wire:"6"` // in a correction: id of the first version
}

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

// writerKey begins the keys of an author's messages in a thread.
func writerKey(room event.RoomID, root uint64, by event.Principal) []byte {
	return append(append(key(threadWriters+room, root), by...), 0)
}

// writerPrefix begins the keys of an author's messages in all threads.
func writerPrefix(by event.Principal) event.RoomID { return event.RoomID(writerThreads + by + "\x00") }

// indexKeys returns the keys of the rows by which a message of a thread is found.
func (m *message) indexKeys(room event.RoomID) [][]byte {
	keys := [][]byte{withID(writerKey(room, m.root, m.by), m.id), withID(key(writerPrefix(m.by)+room, m.root), m.id)}
	if m.id != m.root {
		keys = append(keys, withID(key(threadReplies+room, m.root), m.id))
	}
	return keys
}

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
		m := message{id: binary.BigEndian.Uint64(k[len(k)-8:])}
		bad = wire.Unmarshal(v, &m)
		return bad == nil && visit(m)
	})
	if err := errors.Join(err, bad); err != nil {
		return fmt.Errorf("cannot read the threads: %w", err)
	}
	return nil
}
