package im

import (
	"parley/log/event"
	"parley/projections/chat"
)

// Post posts a message in the direct conversation with a person, or in the one that has the address, and waits for
// the commit. It begins the conversation with the command that the web client uses, so the refusals are the same. id
// is the same for each retry of the request.
func (d *Device) Post(to event.Principal, post *chat.Post, id event.CommandID) error {
	st, origin := d.cfg.Pool.State(), d.link.Origin()
	origin.ID = id
	if _, took, err := st.Took(&origin, post); took || err != nil { // whatever has happened to the rights since
		return err
	}
	limit := st.Limits().MessageSizeLimit
	if post.Story {
		limit = st.Limits().StorySizeLimit
	}
	if uint64(len(post.Text)) > limit { // the rules would refuse it only after the conversation was begun
		return chat.Refuse(chat.CodeTooLarge, "the text has %d bytes; the maximum is %d", len(post.Text), limit)
	}
	room, err := d.conversationFor(st, to)
	if err != nil {
		return err
	}
	if err := d.link.Join(d.ctx, room); err != nil {
		return err
	}
	post.Room = room
	d.expectAnswers(room)
	d.posting.Lock()
	defer d.posting.Unlock()
	posted, err := d.submit(id, post)
	if err != nil {
		return err
	}
	d.written = append(d.written[max(0, len(d.written)-maxWaiting):], messageKey{room, posted.Result.MessageID})
	d.cfg.Receipts.Answered(d.user, room, posted.Result.MessageID, d.link.Displayed())
	d.cfg.Receipts.FlushUser(d.user)
	return nil
}
