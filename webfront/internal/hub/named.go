package hub

import (
	"maps"
	"slices"

	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
)

// addressees returns the users whom a message mentions, and for a new reply those who wrote in its thread.
func (h *Hub) addressees(st *chat.State, e *event.Envelope, p *event.Posted) []event.Principal {
	users := h.named(st, e, p)
	if p.ReplyTo == 0 || p.Replaces.Any() || h.Followers == nil {
		return users
	}
	users = slices.Concat(users, h.Followers(e.Room, p.MessageID))
	slices.Sort(users)
	return slices.Compact(users)
}

// named returns the users whom a message mentions. Of groups, these are the users who listen on this node.
func (h *Hub) named(st *chat.State, e *event.Envelope, p *event.Posted) []event.Principal {
	all := st.Spans(p.Text, e.By, e.Offset)
	if spans.Groups(all) == nil {
		return spans.Mentioned(all)
	}
	h.mu.Lock()
	users := slices.Collect(maps.Keys(h.users.sets))
	h.mu.Unlock()
	all = slices.DeleteFunc(all, func(s spans.Span) bool { return s.Address == "" })
	return slices.DeleteFunc(users, func(user event.Principal) bool { return !st.Mentions(all, e.Room, user) })
}
