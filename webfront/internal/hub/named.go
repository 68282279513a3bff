package hub

import (
	"maps"
	"slices"

	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
)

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
