package threads

import (
	"errors"
	"slices"

	"parley/log/event"
)

// Periods can be imported in any order, so a reply can come before the message that it answers. Until that message
// comes, the reply is an ordinary message, and may begin a thread of its own.

func (w roomWriter) earlyKey(answered event.Answered) []byte {
	return withID(key(earlyReplies+w.room, answered.MessageID), uint64(answered.At))
}

// linkEarlyReplies puts the replies that have waited for an imported message into its thread, and notes the message if
// it has to wait itself.
func (w roomWriter) linkEarlyReplies(imported *event.MessageImported) error {
	if err := w.adoptWaiting(imported); err != nil || imported.Answers.MessageID == 0 || imported.Replaces.Any() {
		return err
	}
	k := w.earlyKey(imported.Answers)
	ids, _, err := w.rows.Get(k)
	if err != nil {
		return err
	}
	return w.rows.Set(k, withID(ids, imported.MessageID))
}

// prefixProber is implemented by the writer of a projections.Store.
type prefixProber interface {
	MayHave(prefix []byte) (bool, error)
}

func (w roomWriter) adoptWaiting(answered *event.MessageImported) error {
	k := w.earlyKey(nameInFile(answered))
	if rows, ok := w.rows.(prefixProber); ok { // in most rooms no reply waits
		if some, err := rows.MayHave(k[:len(earlyReplies)+len(w.room)+1]); err != nil || !some {
			return err
		}
	}
	ids, exists, err := w.rows.Get(k)
	if err != nil || !exists {
		return err
	}
	ids = slices.Clone(ids)
	root, err := w.rootFor(answered.MessageID)
	if err != nil {
		return err
	}
	for id := range slices.Chunk(ids, 8) {
		if err := w.moveThread(idOfKey(id), root); err != nil {
			return err
		}
	}
	return w.rows.Delete(k)
}

// moveThread moves a message, with its replies and their followers, into another thread.
func (w roomWriter) moveThread(from, to uint64) error {
	if from == to {
		return nil
	}
	old, err := getAudience(w.rows, w.room, from)
	if err != nil {
		return err
	}
	replies, err := allReplies(w.rows.Scan, w.room, from)
	if err != nil {
		return err
	}
	for _, id := range append([]uint64{from}, replies...) {
		if err := w.moveMessage(id, to); err != nil {
			return err
		}
	}
	return errors.Join(
		w.editAudience(from, func(a *audience) { *a = audience{} }),
		w.editAudience(to, func(a *audience) {
			for _, f := range old.followers { // they keep what they have chosen and read
				a.setFollowing(f.user, f.following)
				*a.find(f.user) = f
			}
		}))
}

func (w roomWriter) moveMessage(id, root uint64) error {
	m, err := getMessage(w.rows, w.room, id)
	if err != nil {
		return err
	}
	if m.by == "" || m.withdrawn {
		err = w.rows.Delete(m.goneKey(w.room))
		m = message{id: id, root: root, folded: m.folded}
		return errors.Join(err, w.put(m), w.rows.Set(m.goneKey(w.room), nil))
	}
	if m.isReply() {
		err = errors.Join(w.rows.Delete(m.replyKey(w.room)), w.count(m.root, -1))
	}
	return errors.Join(err, w.addToThread(m, root))
}
