package history

import (
	"encoding/binary"
	"errors"
	"slices"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections"
)

// An order to erase a person's texts hides their reactions from users at once. Otherwise the reactions that stay
// would reveal a legal hold or a review. Officers and exports get them until they are erased.

// addressKey is the address, NUL, and the key of a message. The row exists as long as that of reactorKey.
func addressKey(room event.RoomID, id uint64, by event.Principal) []byte {
	return key(reactedBy+event.RoomID(by)+"\x00"+room, id)
}

// hideReactions hides the reactions that an order covers.
func hideReactions(w projections.Writer, at event.Offset, order *event.ErasureOrdered) error {
	rows, canScan := w.(projections.ReadWriter)
	updater, canUpdate := w.(projections.Updater)
	if !canScan || !canUpdate {
		return errUpdater
	}
	type message struct {
		room event.RoomID
		id   uint64
	}
	for _, by := range event.Tenures(order.Addresses).Addresses() {
		var messages []message
		prefix := reactedBy + string(by)
		err := rows.Scan([]byte(prefix+"\x00"), []byte(prefix+"\x01"), func(k, _ []byte) bool {
			room, id := k[len(prefix)+1:len(k)-9], k[len(k)-8:]
			messages = append(messages, message{event.RoomID(room), binary.BigEndian.Uint64(id)})
			return true
		})
		covers := func(r *Reactor) bool { return order.Covers(r.offset, by, r.At) }
		for i := 0; i < len(messages) && err == nil; i++ {
			err = hideReactionsTo(updater, at, messages[i].room, messages[i].id, by, covers)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// hideReactionsTo hides some reactions of one address to one message.
func hideReactionsTo(rows projections.Updater, at event.Offset, room event.RoomID, id uint64, by event.Principal,
	covers func(*Reactor) bool,
) error {
	return rows.Update(key(counted+room, id), func(old []byte) ([]byte, error) {
		var sum Reactions
		if err := wire.Unmarshal(old, &sum); err != nil {
			return nil, err
		}
		err := rows.Update(reactorKey(room, id, by), func(stored []byte) ([]byte, error) {
			var row reactorRow
			err := wire.Unmarshal(stored, &row)
			for i := range row {
				if r := &row[i]; !r.hidden && covers(r) {
					r.hidden, sum.Offset = true, at
					sum.hide(r.Emoji)
				}
			}
			return wire.Marshal(&row), err
		})
		return wire.Marshal(&sum), err
	})
}

// hide takes one reaction out of the counts for users.
func (r *Reactions) hide(emoji string) {
	if r.hidden == 0 {
		r.shown = slices.Clone(r.Counts)
	}
	r.hidden++
	r.shown = changeCount(r.shown, emoji, true)
}

// keepShown changes the counts of some messages to those that users get. A purge would delete the reactions to an
// expired first version, even if its edit stays.
func (t Timeline) keepShown(room event.RoomID, all map[uint64]Reactions) (failed error) {
	if !t.isForUsers() || len(all) == 0 {
		return nil
	}
	until := t.expiredUpTo(room)
	for id, r := range all {
		if r.hidden > 0 {
			all[id] = Reactions{Offset: r.Offset, Counts: r.shown}
		}
		if until == NoExpiry {
			continue
		}
		place, err := t.Find(room, id)
		failed = errors.Join(failed, err)
		if place.At <= until {
			delete(all, id)
		}
	}
	return failed
}
