package im

import (
	"context"
	"slices"
	"strings"

	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
)

// Router gives the notices of the log to the registered devices that they concern. One goroutine owns it. The zero
// value is ready for use.
type Router struct {
	devices map[event.Principal][]*Device
}

// Add makes a device get the notices after a state, and offers it what it has missed up to that state.
func (r *Router) Add(d *Device, st *chat.State) {
	if d.ctx.Err() != nil {
		return
	}
	if r.devices == nil {
		r.devices = map[event.Principal][]*Device{}
	}
	r.devices[d.user] = append(r.devices[d.user], d)
	if st.Uses(event.Format05) { // before that, nothing says what a device has received
		d.mu.Lock()
		defer d.mu.Unlock()
		d.signedIn = st
		d.startLocked()
	}
}

// Remove forgets a device that was closed.
func (r *Router) Remove(d *Device) {
	rest := slices.DeleteFunc(r.devices[d.user], func(other *Device) bool { return other == d })
	if len(rest) == 0 {
		delete(r.devices, d.user)
		return
	}
	r.devices[d.user] = rest
}

// Route queues a notice for devices. Call it in the order of the log, after the chat rooms have got the notice. st is
// the state after its run of events.
func (r *Router) Route(n *notices.Notice, st *chat.State) {
	if len(r.devices) == 0 {
		return
	}
	switch n.News.(type) {
	case *notices.Posted, *notices.Reacted, *notices.Pinned, *notices.MessagesRemoved, *notices.HistoryCleared:
	case *notices.Invited:
		if room, _ := st.Room(n.Room); room.Info.Direct == 0 { // a conversation announces itself by its first message
			for _, d := range r.devices[n.User] {
				d.hintInvitation(n.Room)
			}
		}
		return
	default:
		return
	}
	if room, _ := st.Room(n.Room); room.Info.Direct != 0 {
		for member := range st.Access(n.Room) {
			for _, d := range r.devices[member.Principal] {
				d.route(*n, st)
			}
		}
	} else if post, ok := n.News.(*notices.Posted); ok {
		r.routeMentions(post, st)
	}
}

func (r *Router) routeMentions(post *notices.Posted, st *chat.State) {
	e := post.Event
	if post.Message.Replaces.Any() || !strings.ContainsAny(post.Message.Text, spans.AtSigns) {
		return
	}
	all := st.Spans(post.Message.Text, e.By, e.Offset)
	hint := func(user event.Principal) {
		for _, d := range r.devices[user] {
			if user != e.By && d.link.ChatIn(e.Room) == nil && st.Mentions(all, e.Room, user) {
				d.hintMention(e.Meta, e.At, post.Message.MessageID)
			}
		}
	}
	if slices.ContainsFunc(all, func(s spans.Span) bool { return s.Type == spans.Group }) {
		for user := range r.devices {
			hint(user)
		}
		return
	}
	for _, user := range spans.Mentioned(all) {
		hint(user)
	}
}

// route queues a notice of a direct conversation.
func (d *Device) route(n notices.Notice, st *chat.State) {
	origin := d.link.Origin()
	heard := st.Heard(n.Room, d.user, origin.Endpoint, origin.Node, n.Offset)
	it := item{send: func(ctx context.Context) error { return d.sendNotice(ctx, &n, heard) }}
	accepted := d.link.ChatIn(n.Room)
	if news, ok := n.News.(*notices.Posted); ok {
		if !news.Message.Unlogged {
			it = d.storedItem(n.Room, news.Message.MessageID, false)
		}
		switch {
		case news.Event.By != d.user:
			delete(d.monologues, n.Room)
		case news.Message.Endpoint == origin.Endpoint:
			d.wroteHere(n.Room)
			d.add(n.Room, item{message: it.message, send: func(context.Context) error { return nil }})
			return
		case accepted == nil && !d.takesCopy(n.Room):
			return
		}
	}
	if accepted != nil {
		if it.message == 0 {
			return
		}
		it = unlessAccepted(it, accepted)
	}
	d.add(n.Room, it)
}

// unlessAccepted returns an item for a message that the device gets in a chat room. It is sent only if that fails.
func unlessAccepted(it item, accepted func(context.Context) bool) item {
	return item{message: it.message, send: func(ctx context.Context) error {
		if accepted(ctx) {
			return nil
		}
		return it.send(ctx)
	}}
}
