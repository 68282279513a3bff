package threads

import (
	"errors"
	"math"
	"slices"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections"
)

// writableRows is what threads need of a writer.
type writableRows interface {
	projections.ReadWriter
	projections.Updater
	getter
}

// roomWriter applies one event to the threads of its room.
type roomWriter struct {
	rows   writableRows
	room   event.RoomID
	offset event.Offset
}

// post takes a new message, a correction or a deletion by the author. former is as in message.
func (w roomWriter) post(posted *event.ChatMessage, former bool) error {
	if posted.Replaces.Withdrawn {
		return w.withdraw(posted.Replaces.Original())
	}
	if posted.Unlogged {
		return nil
	}
	m := message{id: posted.ID, by: posted.By, at: posted.At, imported: posted.Importer != "", offset: w.offset,
		original: posted.Replaces.Original(), former: former}
	if m.original != 0 {
		return w.correct(m)
	}
	if posted.ReplyTo == 0 {
		return w.put(m)
	}
	root, err := w.rootFor(posted.ReplyTo)
	if err != nil {
		return err
	}
	m.folded = posted.Folded()
	return w.addToThread(m, root)
}

func (w roomWriter) put(m message) error {
	return w.rows.Set(key(messages+w.room, m.id), wire.Marshal(&m))
}

// correct adds a correction, and notes it in the first version.
func (w roomWriter) correct(correction message) error {
	first, err := getMessage(w.rows, w.room, correction.original)
	if err == nil && first.by != "" {
		first.newest = correction.id
		err = w.put(first)
	}
	return errors.Join(err, w.put(correction))
}

// rootFor returns the root for a reply to a message. If the message is in no thread, it begins one.
func (w roomWriter) rootFor(id uint64) (uint64, error) {
	answered, err := getMessage(w.rows, w.room, id)
	switch {
	case err != nil || answered.root != 0:
		return answered.root, err
	case answered.original != 0 && answered.original < id:
		return w.rootFor(answered.original)
	case answered.by == "":
		return id, nil
	}
	return id, w.addToThread(answered, id)
}

// addToThread adds a reply or the first message, and makes its author follow the thread.
func (w roomWriter) addToThread(m message, root uint64) error {
	m.root = root
	value, isReply := wire.Marshal(&m), m.id != root
	author, err := presentAuthor(w.rows, &m)
	err = errors.Join(err, w.rows.Set(key(messages+w.room, m.id), value))
	if isReply {
		err = errors.Join(err, w.rows.Set(m.replyKey(w.room), value), w.count(root, +1))
	}
	return errors.Join(err, w.editAudience(root, func(a *audience) {
		a.setFollowing(author, true)
		if isReply {
			a.replies++
			a.day = max(a.day, dayOf(m.at))
		}
		if m.folded && !m.imported {
			a.addFolded(&m)
		}
	}))
}

// withdraw takes a reply that its author has deleted out of its thread. A root stays.
func (w roomWriter) withdraw(id uint64) error {
	m, err := getMessage(w.rows, w.room, id)
	if err != nil || m.root == 0 || m.root == id {
		return err
	}
	return w.drop(m)
}

// remove takes out the messages of a removal. Those whose text an administrator has replaced stay.
func (w roomWriter) remove(removal *event.MessagesRemoved) error {
	if removal.Replaced {
		return nil
	}
	if removal.Until != 0 {
		return w.removeIf(0, math.MaxUint64, func(m message) bool { return m.at <= removal.Until })
	}
	named := map[uint64]bool{}
	first, last := uint64(math.MaxUint64), uint64(0)
	for _, ref := range removal.Messages {
		named[ref.MessageID] = true
		first, last = min(first, ref.MessageID), max(last, ref.MessageID)
	}
	return w.removeIf(first, last, func(m message) bool { return named[m.id] })
}

// removeIf takes out the messages with first <= id <= last for which isRemoved returns true.
func (w roomWriter) removeIf(first, last uint64, isRemoved func(message) bool) error {
	if first > last {
		return nil
	}
	var removed []message
	err := scanMessages(w.rows.Scan, key(messages+w.room, first), key(messages+w.room, last), func(m message) bool {
		if m.by != "" && isRemoved(m) {
			removed = append(removed, m)
		}
		return true
	})
	if err != nil {
		return err
	}
	for _, m := range removed { // first versions come before their corrections
		if err := w.dropVersion(m); err != nil {
			return err
		}
	}
	return nil
}

// dropVersion takes out one version of a message. A reply stays in its thread until its first and its newest version
// are gone.
func (w roomWriter) dropVersion(m message) error {
	if m.original != 0 {
		first, err := getMessage(w.rows, w.room, m.original)
		if err == nil && first.expired && first.newest == m.id {
			err = w.drop(first)
		}
		return errors.Join(err, w.drop(m))
	}
	if m.newest == 0 || m.root == 0 || m.root == m.id {
		return w.drop(m)
	}
	newest, err := getMessage(w.rows, w.room, m.newest)
	if err != nil {
		return err
	}
	if newest.by == "" {
		return w.drop(m)
	}
	m.expired = true
	return w.put(m)
}

func (w roomWriter) drop(m message) error {
	if m.root == 0 {
		return w.rows.Delete(key(messages+w.room, m.id))
	}
	if m.by == "" {
		return nil
	}
	err := w.rows.Set(key(messages+w.room, m.id), wire.Marshal(&message{root: m.root, folded: m.folded}))
	isReply := m.id != m.root
	if isReply {
		gone := m.goneKey(w.room)
		err = errors.Join(err, w.rows.Delete(m.replyKey(w.room)), w.rows.Set(gone, nil), w.count(m.root, -1))
	}
	root, rootErr := getMessage(w.rows, w.room, m.root)
	return errors.Join(err, rootErr, w.editAudience(m.root, func(a *audience) {
		if isReply {
			a.replies--
		}
		if a.replies == 0 && root.by == "" { // nothing is left of the thread
			a.followers = nil
		}
	}))
}

// count changes the number of replies. The row stays without replies, so that clients know which count is newer.
func (w roomWriter) count(root uint64, change int64) error {
	return w.rows.Update(key(threadSums+w.room, root), func(old []byte) ([]byte, error) {
		var sum threadSum
		if err := wire.Unmarshal(old, &sum); err != nil {
			return nil, err
		}
		return wire.Marshal(&threadSum{w.offset, sum.replies + change}), nil
	})
}

// forget deletes all rows of a removed room. An import may make a room with its id again.
func (w roomWriter) forget() error {
	deleteSum := func(k []byte) error { return w.rows.Update(k, func([]byte) ([]byte, error) { return nil, nil }) }
	deleteAudience := func(k []byte) error { return w.editAudience(idOfKey(k), func(a *audience) { *a = audience{} }) }
	return errors.Join(
		w.removeIf(0, math.MaxUint64, func(message) bool { return true }),
		w.deleteAll(messages, w.rows.Delete),
		w.deleteAll(earlyReplies, w.rows.Delete),
		w.deleteAll(goneReplies, w.rows.Delete),
		w.deleteAll(threadAudiences, deleteAudience),
		w.deleteAll(threadSums, deleteSum))
}

// deleteAll deletes the room's rows of one kind.
func (w roomWriter) deleteAll(kind event.RoomID, deleteRow func(key []byte) error) error {
	var keys [][]byte
	err := w.rows.Scan(key(kind+w.room, 0), key(kind+w.room, math.MaxUint64), func(k, _ []byte) bool {
		keys = append(keys, slices.Clone(k))
		return true
	})
	if err != nil {
		return err
	}
	for _, k := range keys {
		if err := deleteRow(k); err != nil {
			return err
		}
	}
	return nil
}
