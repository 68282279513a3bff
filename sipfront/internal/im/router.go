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

// Router gives the notices of the log to the devices that they concern. One goroutine owns it. The zero
// value is ready for use.
type Router struct {
	devices map[event.Principal][]*Device
}

// Add makes a device get the notices of the conversations in which it writes.
func (r *Router) Add(d *Device) {
	if d.ctx.Err() != nil || slices.Contains(r.devices[d.user], d) {
		return
	}
	if r.devices == nil {
		r.devices = map[event.Principal][]*Device{}
	}
	r.devices[d.user] = append(r.devices[d.user], d)
}

// Register makes a device get all notices after a state, and what its user has missed up to that state.
func (r *Router) Register(d *Device, st *chat.State) {
	r.Add(d)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.registered, d.ignoresMessages = true, false
	if d.ctx.Err() == nil {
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
	switch news := n.News.(type) {
	case *notices.Posted, *notices.Reacted, *notices.Pinned, *notices.MessagesRemoved, *notices.HistoryCleared:
	case *notices.Invited:
		if room, _ := st.Room(n.Room); room.Info.Direct == 0 { // a conversation announces itself by its first message
			for _, d := range r.devices[n.User] {
				if d.registered {
					d.add("", d.hintItem(d.invitationHint(n.Room, news.Invitation.ID)))
				}
			}
		}
		return
	default:
		return
	}
	if room, _ := st.Room(n.Room); room.Info.Direct != 0 {
		for member := range st.Access(n.Room) {
			for _, d := range r.devices[member.Principal] {
				if d.takes(n) {
					d.route(*n, st)
				}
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
			if user == e.By || !d.registered || d.link.ChatIn(e.Room) != nil {
				continue
			}
			if how := reachOf(st, all, e.Room, user); how != notMentioned {
				d.hintMention(mention{room: e.Room, message: post.Message.MessageID, by: e.By, reach: how}, e.At)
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
	news, isPost := n.News.(*notices.Posted)
	if !isPost {
		switch {
		case accepted != nil: // the chat room tells the device
		case n.Removal():
			d.routeRemoval(&n, st)
		default:
			d.add(n.Room, it)
		}
		return
	}
	it.message = news.Message.MessageID
	if !news.Message.Unlogged {
		it = d.storedItem(n.Room, it.message, labels{repeat: accepted != nil})
	}
	if news.Event.By == d.user {
		it = d.ownItem(n.Room, it)
	}
	if accepted != nil {
		it = unlessAccepted(it, accepted)
	}
	it.ofOthers = news.Event.By != d.user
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
