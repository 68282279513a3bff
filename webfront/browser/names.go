package browser

import (
	"net/http"
	"slices"
	"strings"

	"parley/internal/access/apart"
	"parley/internal/answer"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/view"
)

// suggestion is whom a user can mention.
type suggestion struct {
	Person
	Group   bool `json:"group,omitempty"`   // its address is what the user writes after the @
	Outside bool `json:"outside,omitempty"` // cannot read the room, and will not be told
}

const mostSuggestions = 8

// suggestNames suggests whom to mention in a room, by the beginning of an address or of a word of a name: who is in the room now, its
// members, groups, and then everybody else.
func (c *call) suggestNames() error {
	room, err := c.room()
	if err != nil {
		return err
	}
	st := c.front.cfg.Pool.State()
	if !st.Rights(room.ID, c.ticket.User).Post {
		return chat.Refuse(chat.CodeForbidden, "names are suggested only to those who may write in the room")
	}
	text := event.FoldName(c.r.URL.Query().Get("find"))
	fits := func(name string) bool {
		name = event.FoldName(name)
		return strings.HasPrefix(name, text) || strings.Contains(name, " "+text)
	}
	var members, groups, readers, outside []suggestion
	seen := map[event.Principal]bool{c.ticket.User: text == ""}
	listable := apart.Listable(st, c.ticket.User, room.ID)
	consider := func(u *chat.User, here bool) {
		if seen[u.URI] || !strings.HasPrefix(u.URI.Address(), text) && !fits(u.Info.DisplayName) || !st.Enabled(u.URI) || !listable(u.URI) {
			return
		}
		rights, list := st.Rights(room.ID, u.URI), &outside
		if here || rights.Member {
			list = &members
		} else if rights.ReadHistory {
			list = &readers
		}
		if len(*list) < mostSuggestions {
			seen[u.URI] = true
			person := view.NamedPerson(u.URI, u.Info.DisplayName)
			*list = append(*list, suggestion{Person: person, Outside: list == &outside})
		}
	}
	for s := range st.SessionsIn(room.ID) {
		if u, ok := st.User(s.User); ok && len(members) < mostSuggestions {
			consider(&u, true)
		}
	}
	for a := range st.Access(room.ID) {
		if len(members) == mostSuggestions {
			break
		}
		if _, group := a.Principal.Group(); group {
			for u := range st.Directory().UsersIn(a.Principal) {
				if consider(u, false); len(members) == mostSuggestions {
					break
				}
			}
		} else if u, ok := st.User(a.Principal); ok {
			consider(&u, false)
		}
	}
	for u := range st.Users() {
		if text == "" || len(members)+len(readers) >= mostSuggestions {
			break
		}
		consider(&u, false)
	}
	if !room.Info.NoGroupMentions {
		if fits(string(spans.Here)) {
			groups = append(groups, suggestion{Person: Person{Address: string(spans.Here)}, Group: true})
		}
		for g := range st.Directory().Groups() {
			if text == "" || len(groups) == 3 {
				break
			}
			if fits(g.Info.Name) && listable(event.GroupPrincipal(g.ID)) {
				group := Person{Address: g.Info.Name, Name: g.Info.Name}
				groups = append(groups, suggestion{Person: group, Group: true})
			}
		}
	}
	all := slices.Concat(members[:min(len(members), mostSuggestions-len(groups))], groups, readers, outside)
	return answer.JSON(c.w, http.StatusOK, append([]suggestion{}, all[:min(len(all), mostSuggestions)]...))
}
