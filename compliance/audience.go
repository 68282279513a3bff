package compliance

import (
	"slices"
	"time"

	"parley/internal/past/logreplay"
	"parley/internal/past/recipients"
	"parley/log/event"
	"parley/projections/chat"
)

// Recipients are the people to whom an event in a room is addressed, as chat.State.Recipients defines them. Both lists
// ascend, and must not be changed.
type Recipients struct {
	Audience  []event.Principal // who belongs to the room
	Mentioned []event.Principal // others, whom a post in an open room mentions; nobody if its text is erased
}

// Recipients returns the recipients of the present event of the run.
func (c Cut) Recipients(e *event.Envelope) Recipients {
	return Recipients{c.dir.audiences.Of(c.dir.state, e), c.dir.state.MentionedOutsiders(e)}
}

// Since compares the audience with an earlier one. That is quick if nobody has come or gone.
func (r Recipients) Since(earlier []event.Principal) (added, removed []event.Principal) {
	now := r.Audience
	if recipients.Same(earlier, now) {
		return nil, nil
	}
	for len(earlier) > 0 && len(now) > 0 {
		switch {
		case earlier[0] == now[0]:
			earlier, now = earlier[1:], now[1:]
		case earlier[0] < now[0]:
			removed, earlier = append(removed, earlier[0]), earlier[1:]
		default:
			added, now = append(added, now[0]), now[1:]
		}
	}
	return append(added, now...), append(removed, earlier...)
}

// ChangedAccounts returns the addresses whose accounts were created, changed or removed from the start of the run up
// to the present event, also by events that the filter leaves out. The list only grows during a run.
func (c Cut) ChangedAccounts() []event.Principal { return c.dir.accounts }

// follow notes the next event of the log, before the state applies it.
func (c *cursor) follow(e *event.Envelope) {
	c.audiences.Follow(c.state, e)
	if c.rights != nil && logreplay.ChangesRights(e) {
		c.rights = nil
	}
	switch v := e.Event.(type) {
	case *event.UserCreated:
		c.accounts = append(c.accounts, v.User)
	case *event.UserChanged:
		c.accounts = append(c.accounts, v.User)
	case *event.UserRemoved:
		c.accounts = append(c.accounts, v.User)
	case *event.UserRenamed:
		c.accounts = append(c.accounts, v.User, v.To)
	}
}

// frozenRights returns a state that keeps the present rights. It is the same one until an event changes rights.
func (c *cursor) frozenRights() *chat.State {
	if c.rights == nil {
		c.rights = c.state.Clone()
	}
	return c.rights
}

// Conversations divides what is written during one run into conversations, for formats that address a conversation as
// a whole. A conversation is in one room and on one day (UTC). It ends before its recipients would include somebody who
// could not read the room at one of its events. So a new member ends it, and a visitor of an open room does not.
// Imported messages have conversations of their own, by the day of their posting.
//
// The zero value is ready to use.
type Conversations struct {
	open map[conversationKey]*conversation
}

type conversationKey struct {
	room     event.RoomID
	imported bool
	day      int64 // of imported messages
}

// conversation has what decides whether the next event belongs to it.
type conversation struct {
	day      int64
	audience []event.Principal        // of its last event
	outside  map[event.Principal]bool // its other authors and recipients
	rights   []*chat.State            // at its events
}

// midnight returns the start of the day (UTC) of a time.
func midnight(t event.Time) int64 { return t.UTC().Truncate(24 * time.Hour).Unix() }

// Begins takes the present event of a cut with its recipients, and reports whether it begins a conversation. Otherwise
// it continues the last one of its room, or for an imported message the last one of its room and day.
func (all *Conversations) Begins(cut Cut, e *event.Envelope, r Recipients) bool {
	key, at := conversationKey{room: e.Room}, e.At
	if v, ok := e.Event.(*event.MessageImported); ok {
		at = v.PostedAt
		key.imported, key.day = true, midnight(at)
	}
	last := all.open[key]
	switch {
	case last == nil || last.day != midnight(at):
	case key.imported && recipients.Same(last.audience, r.Audience):
		return false
	case !key.imported && last.extend(cut, e, r):
		return false
	}
	next := &conversation{day: midnight(at), audience: r.Audience, outside: map[event.Principal]bool{}}
	if !key.imported {
		next.extend(cut, e, r)
	}
	if all.open == nil {
		all.open = map[conversationKey]*conversation{}
	}
	all.open[key] = next
	return true
}

// extend adds an event if everybody in the conversation could read all of it. After false the conversation is over.
func (c *conversation) extend(cut Cut, e *event.Envelope, r Recipients) bool {
	now := cut.dir.frozenRights()
	reads := func(s *chat.State, person event.Principal) bool { return s.Rights(e.Room, person).ReadHistory }
	added, removed := r.Since(c.audience)
	outside := r.Mentioned
	if _, belongs := slices.BinarySearch(r.Audience, e.By); !belongs && reads(now, e.By) {
		outside = append(slices.Clip(outside), e.By)
	}
	for _, person := range slices.Concat(added, outside) {
		for _, then := range c.rights {
			if then != now && !reads(then, person) {
				return false
			}
		}
	}
	for _, person := range slices.Concat(removed, outside) {
		c.outside[person] = true
	}
	if len(c.rights) == 0 || c.rights[len(c.rights)-1] != now {
		for person := range c.outside {
			if !reads(now, person) {
				return false
			}
		}
		c.rights = append(c.rights, now)
	}
	c.audience = r.Audience
	return true
}
