package browser

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/internal/front/access/apart"
	"parley/internal/front/answer"
	"parley/internal/text/namematch"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
)

// How many of each an answer has.
const (
	maxFound     = 100 // rooms
	maxMembers   = 100
	maxSuggested = 10 // people, or rooms to join
)

// typedName returns what the user has typed into a field that finds people or rooms.
func (c *call) typedName() namematch.Query { return namematch.Parse(c.r.URL.Query().Get("find")) }

// Rooms is the answer to a search for rooms.
type Rooms struct {
	Rooms []view.Room `json:"rooms"`
	More  bool        `json:"more,omitempty"` // there are others
	Total int         `json:"total,omitempty"`
}

// findRooms lists the rooms that a user sees, also closed ones, and whose name or description contains a text: the best matches first,
// without the first skip. With suggest it lists the busiest open rooms that the user has neither joined nor left.
// With archived=false it leaves out archived rooms.
func (c *call) findRooms() error {
	st, user, q := c.front.cfg.Pool.State(), c.ticket.User, c.r.URL.Query()
	skip, err := strconv.ParseUint(cmp.Or(q.Get("skip"), "0"), 10, 31)
	if err != nil {
		return chat.Refuse(chat.CodeInvalid, "skip=%q is not a number", q.Get("skip"))
	}
	type match struct {
		id    event.RoomID
		name  string
		order [2]int64
	}
	var found []match
	typed, suggest, most := c.typedName(), q.Get("suggest") == "true", maxFound
	hidesArchived := q.Get("archived") == "false"
	for r := range st.Rooms() {
		invitesJoining := r.Info.Privacy == event.PrivacyOpen && !r.Info.Disabled && !r.Info.ReadOnly
		if r.Info.Direct != 0 || suggest && !invitesJoining || hidesArchived && r.Info.ReadOnly {
			continue
		}
		rank := typed.Rank(r.Info.Name) // a room that only its description matches comes last
		if rank == namematch.None && typed.Rank(r.Info.Description) == namematch.None || !st.Rights(r.ID, user).See {
			continue
		}
		m := match{r.ID, event.FoldName(r.Info.Name), [2]int64{int64(rank)}}
		if suggest {
			if most = maxSuggested; st.Listed(&r, user) || st.Mark(user, r.ID).Standing == event.StandingLeft {
				continue
			}
			m.order = [2]int64{-int64(r.Participants), -int64(r.MessageCount())}
		}
		found = append(found, m)
	}
	slices.SortFunc(found, func(a, b match) int {
		return cmp.Or(slices.Compare(a.order[:], b.order[:]), strings.Compare(a.name, b.name))
	})
	out := Rooms{Rooms: []view.Room{}, More: len(found) > int(skip)+most, Total: len(found)}
	for _, m := range found[min(len(found), int(skip)):min(len(found), int(skip)+most)] {
		r, _ := st.Room(m.id)
		out.Rooms = append(out.Rooms, c.front.reader.RoomOf(st, &r, user))
	}
	return answer.JSON(c.w, http.StatusOK, out)
}

// people suggests users by a part of their name or address, the best matches first. With groups it suggests groups too; their address
// is group:ID.
func (c *call) people() error {
	st, typed := c.front.cfg.Pool.State(), c.typedName()
	if typed.Empty() {
		return answer.JSON(c.w, http.StatusOK, []view.Person{})
	}
	var found [namematch.None][]view.Person
	listable := apart.Listable(st, c.ticket.User, "")
	if c.r.URL.Query().Get("groups") == "true" {
		for g := range st.Directory().Groups() {
			group, rank := event.GroupPrincipal(g.ID), typed.Rank(g.Info.Name)
			if rank != namematch.None && len(found[rank]) < maxSuggested/2 && listable(group) {
				found[rank] = append(found[rank], view.Person{Address: string(group), Name: g.Info.Name})
			}
		}
	}
	users := 0
	for user, rank := range c.front.people.At(st).Matching(typed) {
		if st.Enabled(user) && listable(user) {
			found[rank] = append(found[rank], view.PersonOf(st, user))
			users++
		}
		if users == maxSuggested {
			break
		}
	}
	all := append([]view.Person{}, slices.Concat(found[:]...)...)
	return answer.JSON(c.w, http.StatusOK, all[:min(len(all), maxSuggested)])
}

// about is what a room is about, and who belongs to it.
type about struct {
	Room        view.Room    `json:"room"`
	Topic       []spans.Span `json:"topic,omitempty"` // in parts, if it has links
	Description []spans.Span `json:"description,omitempty"`
	Members     []roomMember `json:"members"`             // managers first
	Total       int          `json:"total"`               // of those that match
	Everybody   bool         `json:"everybody,omitempty"` // a whole domain has a role too, and is not listed
}

type roomMember struct {
	view.Person
	Manager   bool `json:"manager,omitempty"`
	Presenter bool `json:"presenter,omitempty"`

	key string
}

// members lists the people who have a role in a room, also through groups, or have joined it. Those who may neither enter nor manage
// the room get only its managers, whom they can ask. With count, the others get only the total.
func (c *call) members() error {
	r, err := c.room()
	if err != nil {
		return err
	}
	st := c.front.cfg.Pool.State()
	own := st.Rights(r.ID, c.ticket.User)
	out := about{Room: c.front.reader.RoomOf(st, &r, c.ticket.User), Topic: spans.Parse(r.Info.Topic, nil),
		Description: spans.Parse(r.Info.Description, nil), Members: []roomMember{}}
	if c.r.URL.Query().Get("count") == "true" && (own.Join || own.Manager) {
		out.Total = c.front.memberCounts.of(st, &r, time.Now())
		return answer.JSON(c.w, http.StatusOK, out)
	}
	out.Members, out.Everybody = c.visibleMembers(st, &r)
	out.Total, out.Members = len(out.Members), out.Members[:min(len(out.Members), maxMembers)]
	return answer.JSON(c.w, http.StatusOK, out)
}

// visibleMembers returns the members that the user may see and the request looks for, managers first.
func (c *call) visibleMembers(st *chat.State, r *chat.Room) (members []roomMember, everybody bool) {
	own, typed := st.Rights(r.ID, c.ticket.User), c.typedName()
	users, everybody := memberCandidates(st, r)
	members = []roomMember{}
	for user, name := range users {
		if !typed.Empty() && typed.RankPerson(name, user.Address()) == namematch.None {
			continue
		}
		if rights := st.Rights(r.ID, user); rights.Manager || rights.Join && (own.Join || own.Manager) {
			p := view.PersonOf(st, user)
			key := strconv.FormatBool(!rights.Manager) + event.FoldName(p.Name) + "\x00" + p.Address
			members = append(members, roomMember{p, rights.Manager, rights.Presenter, key})
		}
	}
	slices.SortFunc(members, func(a, b roomMember) int { return strings.Compare(a.key, b.key) })
	return members, everybody && own.Join
}
