package browser

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/internal/access/apart"
	"parley/internal/answer"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/view"
)

// How many of each an answer has.
const (
	maxFound     = 100 // rooms
	maxMembers   = 100
	maxSuggested = 10 // people, or rooms to join
)

// fit says how well a name matches what was typed. The best is the smallest.
type fit int

const (
	whole fit = iota
	beginning
	wordBeginning
	inside
	elsewhere // not in the name, but beside it
	misfit
)

// wordSeparators divide a name into words.
const wordSeparators = " -_."

// containsWords reports whether a name contains each of several folded words, in any order.
func containsWords(name string, words []string) bool {
	if len(words) < 2 {
		return false
	}
	name = event.FoldName(name)
	return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(name, word) })
}

// fitOf compares a name with a folded text.
func fitOf(name, text string) fit {
	name = event.FoldName(name)
	switch at := strings.Index(name, text); {
	case at < 0:
		return misfit
	case len(name) == len(text):
		return whole
	case at == 0:
		return beginning
	case strings.ContainsRune(wordSeparators, rune(name[at-1])):
		return wordBeginning
	}
	return inside
}

func personFit(u *chat.User, text string) fit {
	login, _, _ := strings.Cut(u.URI.Address(), "@")
	if text == login {
		return whole
	}
	return min(fitOf(u.Info.DisplayName, text), fitOf(u.URI.Address(), text))
}

func (c *call) typed() string {
	return event.FoldName(strings.Join(strings.Fields(c.r.URL.Query().Get("find")), " "))
}

// Rooms is the answer to a search for rooms.
type Rooms struct {
	Rooms []Room `json:"rooms"`
	More  bool   `json:"more,omitempty"` // there are others
	Total int    `json:"total,omitempty"`
}

// findRooms lists the rooms that a user sees, also closed ones, and whose name or description contains a text: the best matches first,
// without the first skip. With suggest it lists the busiest open rooms that the user has neither joined nor left.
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
	text, suggest, most := c.typed(), q.Get("suggest") == "true", maxFound
	words := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(wordSeparators, r) })
	for r := range st.Rooms() {
		f := fitOf(r.Info.Name, text)
		if f == misfit && containsWords(r.Info.Name, words) {
			f = inside
		}
		if f == misfit && fitOf(r.Info.Description, text) != misfit {
			f = elsewhere
		}
		if f == misfit || r.Info.Direct != 0 || suggest && (r.Info.Privacy != event.PrivacyOpen || r.Info.Disabled) || !st.Rights(r.ID, user).See {
			continue
		}
		m := match{r.ID, event.FoldName(r.Info.Name), [2]int64{int64(f)}}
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
	out := Rooms{Rooms: []Room{}, More: len(found) > int(skip)+most, Total: len(found)}
	for _, m := range found[min(len(found), int(skip)):min(len(found), int(skip)+most)] {
		r, _ := st.Room(m.id)
		out.Rooms = append(out.Rooms, view.RoomOf(st, &r, user))
	}
	return answer.JSON(c.w, http.StatusOK, out)
}

// people suggests users by a part of their name or address, the best matches first. With groups it suggests groups too; their address
// is group:ID.
func (c *call) people() error {
	st, text := c.front.cfg.Pool.State(), c.typed()
	if text == "" {
		return answer.JSON(c.w, http.StatusOK, []Person{})
	}
	var found [misfit][]Person
	listable := apart.Listable(st, c.ticket.User, "")
	wanted := func(f fit, p event.Principal) bool { return f != misfit && len(found[f]) < maxSuggested && listable(p) }
	if c.r.URL.Query().Get("groups") == "true" {
		for g := range st.Directory().Groups() {
			if f := fitOf(g.Info.Name, text); wanted(f, event.GroupPrincipal(g.ID)) && len(found[f]) < maxSuggested/2 {
				found[f] = append(found[f], Person{Address: string(event.GroupPrincipal(g.ID)), Name: g.Info.Name})
			}
		}
	}
	for u := range st.Users() {
		if f := personFit(&u, text); wanted(f, u.URI) && st.Enabled(u.URI) {
			found[f] = append(found[f], view.NamedPerson(u.URI, u.Info.DisplayName))
		}
	}
	all := append([]Person{}, slices.Concat(found[:]...)...)
	return answer.JSON(c.w, http.StatusOK, all[:min(len(all), maxSuggested)])
}

// about is what a room is about, and who belongs to it.
type about struct {
	Room        Room         `json:"room"`
	Topic       []spans.Span `json:"topic,omitempty"` // in parts, if it has links
	Description []spans.Span `json:"description,omitempty"`
	Members     []roomMember `json:"members"`             // managers first
	Total       int          `json:"total"`               // of those that match
	Everybody   bool         `json:"everybody,omitempty"` // a whole domain has a role too, and is not listed
}

type roomMember struct {
	Person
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
	st, text := c.front.cfg.Pool.State(), c.typed()
	own := st.Rights(r.ID, c.ticket.User)
	out := about{Room: view.RoomOf(st, &r, c.ticket.User), Topic: spans.Parse(r.Info.Topic, nil), Description: spans.Parse(r.Info.Description, nil), Members: []roomMember{}}
	if c.r.URL.Query().Get("count") == "true" && (own.Join || own.Manager) {
		out.Total = c.front.memberCounts.of(st, &r, time.Now())
		return answer.JSON(c.w, http.StatusOK, out)
	}
	users, everybody := memberCandidates(st, &r)
	out.Everybody = everybody && own.Join
	for _, u := range users {
		if personFit(u, text) == misfit {
			continue
		}
		if rights := st.Rights(r.ID, u.URI); rights.Manager || rights.Join && (own.Join || own.Manager) {
			p := view.NamedPerson(u.URI, u.Info.DisplayName)
			key := strconv.FormatBool(!rights.Manager) + event.FoldName(p.Name) + "\x00" + p.Address
			out.Members = append(out.Members, roomMember{p, rights.Manager, rights.Presenter, key})
		}
	}
	slices.SortFunc(out.Members, func(a, b roomMember) int { return strings.Compare(a.key, b.key) })
	out.Total, out.Members = len(out.Members), out.Members[:min(len(out.Members), maxMembers)]
	return answer.JSON(c.w, http.StatusOK, out)
}
