package im

import (
	"context"
	"time"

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
	room, ok := conversationAt(st, d.user, to)
	if !ok || st.Enabled(to) {
		opened, err := d.submit(event.CommandID{}, &chat.OpenDirect{With: []event.Principal{to}})
		if err != nil {
			return err
		}
		room = opened.Result.Room
	}
	if err := d.link.Join(d.ctx, room); err != nil {
		return err
	}
	post.Room = room
	_, err := d.submit(id, post)
	return err
}

// ExplainRefusal is Explain for the error of Post.
func (d *Device) ExplainRefusal(to event.Principal, r *chat.Refusal) {
	if r.Code == chat.CodeUnavailable { // the outcome is unknown
		d.Explain(to, "Your message may not have been delivered, because the server is busy. Send it again.")
		return
	}
	d.Explain(to, "Not delivered: "+r.Text)
}

// Explain tells the user why a request to an address was refused, in the window of that address. Most clients do not
// show the reason of a SIP error, and some do not even show the error.
func (d *Device) Explain(to event.Principal, text string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.binding.Contact == "" || !plainURI(string(to)) || !d.explained.take(time.Now()) {
		return
	}
	d.addLocked("", item{optional: true, send: func(ctx context.Context) error {
		return d.say(ctx, sender{address: to}, notice(text))
	}})
}

// allowance limits explanations, so that a program which answers each message cannot keep a loop going.
type allowance struct{ full time.Time }

const (
	explanationBurst = 10
	explanationEvery = 5 * time.Second
)

func (a *allowance) take(now time.Time) bool {
	if a.full.Before(now) {
		a.full = now
	}
	if a.full.Sub(now) >= explanationBurst*explanationEvery {
		return false
	}
	a.full = a.full.Add(explanationEvery)
	return true
}
