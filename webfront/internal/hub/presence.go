package hub

import (
	"maps"
	"slices"
	"time"

	"parley/internal/front/access/apart"
	"parley/internal/front/presence"
	"parley/log/event"
	"parley/projections/chat"
)

// PresenceDue says that the presence of the people whom a tab observes may have changed. The listener reads it from the
// newest state, and applies the information barriers.
type PresenceDue struct {
	People []event.Principal
}

// Observe sets the people whose presence the listeners of a tab get: soon, and then after changes. Changes go through
// a pacer, so their cost has a limit however many people sign in.
func (h *Hub) Observe(in *chat.SignedIn, tab string, people []event.Principal) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for l := range h.users.of(in.User) {
		if tab != "" && l.tab == tab && l.in.SignIn == in.SignIn {
			h.setObserved(l, people)
			h.sendPresence(l)
		}
	}
}

// setObserved replaces the people whom a listener observes. The caller holds the lock.
func (h *Hub) setObserved(l *Listener, people []event.Principal) {
	for _, person := range l.observed {
		h.observing.remove(person, l)
	}
	for _, person := range people {
		h.observing.add(person, l)
	}
	l.observed = people
}

// sendPresence gives a listener a PresenceDue once the runs so far are routed.
func (h *Hub) sendPresence(l *Listener) {
	h.enqueue(0, func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		l.add(&Notice{Offset: max(l.since, h.state.Offset()), News: &PresenceDue{l.observed}}, h.presence.Add)
	})
}

// notePresence gives a turn to the observers of the people whose presence a run has changed.
func (h *Hub) notePresence(batch []event.Envelope, before, after *chat.State) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.observing.sets) == 0 {
		return
	}
	now := time.Now()
	var previous event.Principal // a sign-in joins many rooms in a row
	for i := range batch {
		person, anybody := presence.AffectedBy(after, &batch[i])
		h.allPresenceStale = h.allPresenceStale || anybody
		if person == previous || h.observing.count(person) == 0 {
			continue
		}
		previous = person
		if presence.StatusOf(before, person, now) != presence.StatusOf(after, person, now) {
			h.paceObservers(person)
		}
	}
}

// paceObservers gives a turn to those who observe a person. The caller holds the lock.
func (h *Hub) paceObservers(person event.Principal) {
	for l := range h.observing.of(person) {
		h.observers.Add(l)
	}
}

// RefreshPresence finds the changes of presence that no event of one person announces. Call it about once a second,
// from one goroutine. Once a minute it goes through all observed people, without holding the hub up.
func (h *Hub) RefreshPresence(now time.Time) {
	h.paceAllIfStale()
	last := h.presenceChecked
	if now.Truncate(time.Minute).Equal(last.Truncate(time.Minute)) {
		return
	}
	h.presenceChecked = now
	h.mu.Lock()
	people := slices.Collect(maps.Keys(h.observing.sets))
	h.mu.Unlock()
	st := h.newest()
	for _, person := range people {
		preferences := st.Preferences(person)
		if presence.DoNotDisturb(preferences, last) != presence.DoNotDisturb(preferences, now) {
			h.mu.Lock()
			h.paceObservers(person)
			h.mu.Unlock()
		}
	}
}

func (h *Hub) paceAllIfStale() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.allPresenceStale {
		return
	}
	h.allPresenceStale = false
	for l := range h.users.all {
		if len(l.observed) > 0 {
			h.observers.Add(l)
		}
	}
}

// noteLeaver has the direct conversations of a person sent again, if an event has disabled, enabled or removed the
// account. Users across an information barrier get no event. The caller holds the lock.
func (h *Hub) noteLeaver(e *event.Envelope, before *chat.State) {
	person, _ := chat.MayEnd(e)
	if person == "" || before.Enabled(person) == h.state.Enabled(person) {
		return
	}
	enabled := before // a disabled account has no rooms
	if h.state.Enabled(person) {
		enabled = h.state
	}
	h.noteConversationsOf(enabled, person)
}

// noteProfile is noteLeaver for a changed title or status.
func (h *Hub) noteProfile(e *event.Envelope) {
	switch v := e.Event.(type) {
	case *event.ProfileSet:
		h.noteConversationsOf(h.state, e.By)
	case *event.ProfileCleared:
		h.noteConversationsOf(h.state, v.User)
	}
}

// noteConversationsOf has the direct conversations of a person sent again to the others in them.
func (h *Hub) noteConversationsOf(st *chat.State, person event.Principal) {
	for r := range st.RoomsOf(person, event.RoleMember) {
		if r.Info.Direct == 0 {
			continue
		}
		for l := range h.watching.of(r.ID) {
			if l.in.User != person && apart.Nameable(st, l.in.User)(person) {
				h.digest(l).Stale[r.ID] = true
			}
		}
	}
}
