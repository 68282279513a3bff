package browser

import (
	"maps"
	"sync"
	"time"

	"parley/internal/base/panics"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
)

// memberCandidates returns the users who have a role in a room, also through groups, or have joined it. Some may lack
// the right to enter. everybody says that a whole domain has a role too; its users are not returned for that.
// The values are display names.
func memberCandidates(st *chat.State, r *chat.Room) (users map[event.Principal]string, everybody bool) {
	users = map[event.Principal]string{}
	for a := range st.Access(r.ID) {
		if _, domain := a.Principal.Domain(); domain || a.Principal == chat.Everyone {
			everybody = true
			continue
		}
		for u := range st.Directory().UsersIn(a.Principal) {
			users[u.URI] = u.Info.DisplayName
		}
	}
	for p := range st.Markers(r.ID) {
		if u := st.Directory().User(p); u != nil && users[p] == "" && st.Listed(r, p) {
			users[p] = u.Info.DisplayName
		}
	}
	return users, everybody
}

// countMembers returns the length of the list of members, as somebody who may enter the room gets it.
func countMembers(st *chat.State, r *chat.Room) (n int) {
	users, _ := memberCandidates(st, r)
	for user := range users {
		if rights := st.Rights(r.ID, user); rights.Manager || rights.Join {
			n++
		}
	}
	return n
}

// The number of members of a large room is kept for a while, because everybody who opens the room gets it.
const (
	largeRoom       = 100 // members
	keepMemberCount = 30 * time.Second
)

// memberCounts caches countMembers. The zero value is empty.
type memberCounts struct {
	mu     panics.Mutex
	byRoom map[event.RoomID]*memberCount
}

type memberCount struct {
	revision event.Offset // of the room
	expires  time.Time
	value    func() int // requests that come during the count wait for it
}

// of returns the number of members of a room.
func (m *memberCounts) of(st *chat.State, r *chat.Room, now time.Time) int {
	m.mu.Lock()
	count := m.byRoom[r.ID]
	if count == nil || count.revision != r.Revision || now.After(count.expires) {
		value := sync.OnceValue(func() int { return countMembers(st, r) })
		count = &memberCount{r.Revision, now.Add(keepMemberCount), value}
		if m.byRoom == nil {
			m.byRoom = map[event.RoomID]*memberCount{}
		}
		m.byRoom[r.ID] = count
	}
	m.mu.Unlock()
	n := count.value()
	if n < largeRoom {
		m.mu.Lock()
		delete(m.byRoom, r.ID)
		m.mu.Unlock()
	}
	return n
}

// dropExpired frees the counts that are too old.
func (m *memberCounts) dropExpired(now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.DeleteFunc(m.byRoom, func(_ event.RoomID, count *memberCount) bool { return now.After(count.expires) })
}

// addColleagues makes some people members of an open room, and answers with the room.
func (c *call) addColleagues() error {
	var in struct {
		People []string `json:"people"` // addresses
	}
	if err := answer.Read(c.r, &in); err != nil {
		return err
	}
	room, err := c.room()
	if err != nil {
		return err
	}
	users, err := c.accounts(in.People)
	if err != nil {
		return err
	}
	if _, err := c.do(&chatcmd.AddColleagues{Room: room.ID, Users: users}, event.CommandID{}); err != nil {
		return err
	}
	return c.showRoom(room.ID)
}
