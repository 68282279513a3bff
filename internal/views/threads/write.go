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
//
// A reply counts exactly as long as the history has its newest version, and that version is no deletion.
func (w roomWriter) post(posted *event.ChatMessage, former bool) error {
	m := message{id: posted.ID, by: posted.By, at: posted.At, imported: posted.Importer != "", offset: w.offset,
		original: posted.Replaces.Original(), former: former, withdrawn: posted.Replaces.Withdrawn}
	if posted.Unlogged {
		return w.dropReplaced(m.original)
	}
	if m.original != 0 {
		return w.addVersion(m, posted.ReplyTo)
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

// addVersion adds a correction or a deletion, and notes it in the first version. A deleted reply leaves its thread,
// while a deleted root stays as a placeholder.
func (w roomWriter) addVersion(version message, replyTo uint64) error {
	first, err := getMessage(w.rows, w.room, version.original)
	if err := errors.Join(err, w.put(version)); err != nil || first.newest > version.id {
		return err
	}
	first.newest, first.withdrawn = version.id, version.withdrawn
	switch {
	case first.by == "" && version.withdrawn:
		return nil
	case first.by == "":
		return w.restore(first, version, replyTo)
	case first.withdrawn && first.isReply():
		return w.drop(first)
	}
	return w.put(first)
}

// restore lets a later version stand for a reply whose first version the index lacks: that version had expired before
// an export, or its author had deleted it. The reply is not unread again.
func (w roomWriter) restore(first, version message, replyTo uint64) (err error) {
	if first.root == 0 && replyTo != 0 {
		first.root, err = w.rootFor(replyTo)
	}
	if err != nil || !first.isReply() {
		return err
	}
	reply := version
	reply.id, reply.original, reply.newest, reply.folded = first.id, 0, version.id, first.folded
	return errors.Join(w.rows.Delete(first.goneKey(w.room)), w.insert(reply, first.root))
}

// dropReplaced takes out a message whose newest version is in no history, because users then see no version of it.
func (w roomWriter) dropReplaced(id uint64) error {
	if id == 0 {
		return nil
	}
	first, err := getMessage(w.rows, w.room, id)
	if err != nil {
		return err
	}
	return w.drop(first)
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

// addToThread adds a reply or the first message. A folded reply is unread for the followers.
func (w roomWriter) addToThread(m message, root uint64) error {
	if err := w.insert(m, root); err != nil || !m.folded || m.imported {
		return err
	}
	return w.editAudience(root, func(a *audience) { a.addFolded(&m) })
}

// insert counts a message in a thread, and makes its author follow the thread.
func (w roomWriter) insert(m message, root uint64) error {
	m.root = root
	value := wire.Marshal(&m)
	author, err := presentAuthor(w.rows, &m)
	err = errors.Join(err, w.rows.Set(key(messages+w.room, m.id), value))
	if m.isReply() {
		err = errors.Join(err, w.rows.Set(m.replyKey(w.room), value), w.count(root, +1))
	}
	return errors.Join(err, w.editAudience(root, func(a *audience) {
		a.setFollowing(author, true)
		if m.isReply() {
			a.replies++
			a.day = max(a.day, dayOf(m.at))
		}
	}))
}

// remove takes out the messages of a removal. Those whose text an administrator has replaced stay.
func (w roomWriter) remove(removal *event.MessagesRemoved) error {
	if removal.Replaced {
		return w.showReplacements(removal.Messages)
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

// showReplacements turns the deletions among some messages into corrections: users see the administrator's text.
func (w roomWriter) showReplacements(replaced []event.MessageRef) error {
	for _, ref := range replaced {
		m, err := getMessage(w.rows, w.room, ref.MessageID)
		if err == nil && m.withdrawn && m.original != 0 {
			m.withdrawn = false
			err = w.addVersion(m, 0)
		}
		if err != nil {
			return err
		}
	}
	return nil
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

// dropVersion takes out one version of a message. A reply stays in its thread until its newest version is gone.
func (w roomWriter) dropVersion(m message) error {
	if m.original != 0 {
		first, err := getMessage(w.rows, w.room, m.original)
		if err == nil && first.newest == m.id {
			err = w.drop(first)
		}
		return errors.Join(err, w.drop(m))
	}
	if m.isReply() && m.newest != 0 {
		return nil
	}
	return w.drop(m)
}

func (w roomWriter) drop(m message) error {
	if m.root == 0 {
		return w.rows.Delete(key(messages+w.room, m.id))
	}
	if m.by == "" {
		return nil
	}
	err := w.rows.Set(key(messages+w.room, m.id), wire.Marshal(&message{root: m.root, folded: m.folded}))
	if m.isReply() {
		gone := m.goneKey(w.room)
		err = errors.Join(err, w.rows.Delete(m.replyKey(w.room)), w.rows.Set(gone, nil), w.count(m.root, -1))
	}
	root, rootErr := getMessage(w.rows, w.room, m.root)
	return errors.Join(err, rootErr, w.editAudience(m.root, func(a *audience) {
		if m.isReply() {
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
