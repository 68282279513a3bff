package hub

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
)

// Roster says who is in the room that a tab shows. It takes the place of the notices Joined and Left of all its rooms.
type Roster struct {
	Users []event.Principal // empty if too many are there
}

// MaxRoster is how many people of a room are listed.
const MaxRoster = 500

// RosterOf returns who is in a room, unless there are too many to list.
func RosterOf(st *chat.State, room event.RoomID) (users []event.Principal, many bool) {
	if r, _ := st.Room(room); r.Quiet || r.Participants > MaxRoster {
		return nil, true
	}
	for s := range st.SessionsIn(room) {
		users = append(users, s.User)
	}
	return slices.Compact(users), false
}

// Show makes the listeners of a tab get the roster of a room instead of that of another: at once, and whenever it has
// changed. Call it after the node has applied the join of that room.
func (h *Hub) Show(in *chat.SignedIn, tab string, room event.RoomID) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for l := range h.users.of(in.User) {
		if tab != "" && l.tab == tab && l.in.SignIn == in.SignIn {
			h.showing.remove(l.shown, l)
			h.showing.add(room, l)
			l.shown, l.roster = room, nil
		}
	}
	h.rosterDue(room)
}

// noteRosters sends the rosters that a run may have changed, or gives their rooms a turn for that. A user who has lost
// the connection may be back in a moment, so that is never sent at once.
func (h *Hub) noteRosters(batch []event.Envelope) {
	h.mu.Lock()
	defer h.mu.Unlock()
	var changed []event.RoomID
	lost := false
	for i := range batch {
		switch ev := batch[i].Event.(type) {
		case *event.Joined:
		case *event.Parted:
			lost = lost || notices.ConnectionLost(ev.Reason)
		case *event.NodeLost, *event.NodeStarted:
			for room := range h.showing.sets {
				h.rosters.Add(room)
			}
			continue
		default:
			continue
		}
		if room := batch[i].Room; h.showing.count(room) > 0 {
			changed = append(changed, room)
		}
	}
	if len(changed) == 0 {
		return
	}
	send := h.rosters.Add
	if h.rosters.NoteChange() && !lost {
		send = h.sendRoster
	}
	for _, room := range slices.Compact(slices.Sorted(slices.Values(changed))) {
		send(room)
	}
}

// rosterDue sends the roster of a room once the runs so far are routed.
func (h *Hub) rosterDue(room event.RoomID) {
	h.enqueue(0, func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.sendRoster(room)
	})
}

// sendRoster sends the roster of a room to those who show it and have another. The caller holds the lock.
func (h *Hub) sendRoster(room event.RoomID) {
	if h.showing.count(room) == 0 {
		return
	}
	users, _ := RosterOf(h.state, room)
	roster := &Roster{Users: users}
	n := &Notice{Offset: h.state.Offset(), Room: room, News: roster}
	for l := range h.showing.of(room) {
		if h.hearing.has(room, l) && (l.roster == nil || !slices.Equal(l.roster.Users, users)) {
			l.roster = roster
			l.add(n, (*Listener).poke)
		}
	}
}
