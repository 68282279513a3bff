package browser

import (
	"cmp"
	"iter"
	"net/http"
	"slices"
	"strings"

	"parley/internal/front/access/apart"
	"parley/internal/front/answer"
	"parley/internal/text/namematch"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/view"
)

// suggestion is whom a user can mention.
type suggestion struct {
	view.Profile
	Mention string `json:"mention"` // what the user writes, with the @
	Group   bool   `json:"group,omitempty"`
	Outside bool   `json:"outside,omitempty"` // cannot read the room, and will not be told
}

const (
	mostSuggestions     = 8
	mostSuggestedGroups = 3
	// mostCandidates is how many people of the room, and how many matches among all accounts, are considered.
	mostCandidates = 2000
)

// closeness says how near somebody is to a room. The nearest is the lowest.
type closeness int

const (
	inRoom closeness = iota
	mayRead
	outside
)

// candidate is a person who matches what was typed.
type candidate struct {
	user      *chat.User
	rank      namematch.Rank
	closeness closeness
}

// exactThenNearest puts exact matches first, and then the people of the room.
func exactThenNearest(a, b candidate) int {
	return cmp.Or(cmp.Compare(min(a.rank, namematch.Beginning), min(b.rank, namematch.Beginning)),
		cmp.Compare(a.closeness, b.closeness), cmp.Compare(a.rank, b.rank))
}

// suggestNames suggests whom to mention in a room: exact matches, the people of the room, groups, and then everybody
// else.
func (c *call) suggestNames() error {
	room, err := c.room()
	if err != nil {
		return err
	}
	st, typed := c.front.cfg.Pool.State(), c.typedName()
	if !st.Rights(room.ID, c.in.User).Post {
		return chat.Refuse(chat.CodeForbidden, "names are suggested only to those who may write in the room")
	}
	if written := c.r.URL.Query()["written"]; written != nil {
		return answer.JSON(c.w, http.StatusOK, c.previewMentions(st, &room, strings.Join(written, "\n")))
	}
	groups := c.suggestGroups(st, &room, typed, apart.Listable(st, c.in.User, room.ID))
	candidates := c.mentionCandidates(st, &room, typed, apart.Mentionable(st, c.in.User, room.ID))
	writer := c.front.people.At(st).WriterIn(st, room.ID, c.in.User)
	var near, far []suggestion
	for _, one := range candidates[:min(len(candidates), mostSuggestions-len(groups))] {
		person := suggestion{Profile: view.ProfileOf(st, one.user.URI), Mention: writer.MentionOf(one.user)}
		person.Outside = one.closeness == outside
		if one.closeness == inRoom || one.rank == namematch.Whole {
			near = append(near, person)
		} else {
			far = append(far, person)
		}
	}
	return answer.JSON(c.w, http.StatusOK, append([]suggestion{}, slices.Concat(near, groups, far)...))
}

// mentionPreview says whom a text will mention.
type mentionPreview struct {
	Names   []string `json:"names"`
	Unclear string   `json:"unclear,omitempty"` // why the text will be refused

	TooMany bool `json:"too_many,omitempty"` // it has more names than a message can mention
}

// previewMentions leaves out the people whom the user may not know of.
func (c *call) previewMentions(st *chat.State, room *chat.Room, text string) mentionPreview {
	preview := mentionPreview{Names: []string{}}
	stored, err := c.front.people.At(st).WriterIn(st, room.ID, c.in.User).Resolve(text)
	if err != nil {
		preview.Unclear = chat.AsRefusal(err).Text
		return preview
	}
	parse := func(text string) []spans.Span {
		all := st.Spans(text, c.in.User, st.Offset())
		return apart.SpansInRoom(st, room.ID, text, c.in.User, st.Offset(), st.At(), all)
	}
	all, listable := parse(stored), apart.Listable(st, c.in.User, room.ID)
	// The names beyond the limit are left as text, in which they are found again.
	preview.TooMany = len(spans.Mentioned(all))+len(spans.Groups(all)) == spans.MaxMentions
	preview.TooMany = preview.TooMany && slices.ContainsFunc(all, func(span spans.Span) bool {
		return span.Type == spans.Text && len(spans.Mentioned(parse(span.Text))) > 0
	})
	for _, user := range spans.Mentioned(all) {
		if listable(user) {
			preview.Names = append(preview.Names, view.PersonOf(st, user).Name)
		}
	}
	for _, span := range all {
		if span.Type == spans.Group && !room.Info.NoGroupMentions && !slices.Contains(preview.Names, span.Text) {
			preview.Names = append(preview.Names, span.Text)
		}
	}
	return preview
}

// mentionCandidates returns the people who match, in the order in which they are suggested.
func (c *call) mentionCandidates(
	st *chat.State, room *chat.Room, typed namematch.Query, listable func(event.Principal) bool,
) (all []candidate) {
	considered := map[event.Principal]bool{c.in.User: typed.Empty()}
	consider := func(u *chat.User, rank namematch.Rank) {
		if u == nil || rank == namematch.None || considered[u.URI] || !st.Enabled(u.URI) || !listable(u.URI) {
			return
		}
		considered[u.URI] = true
		one := candidate{user: u, rank: rank, closeness: outside}
		if rights := st.Rights(room.ID, u.URI); rights.Member || st.Participates(room.ID, u.URI) {
			one.closeness = inRoom
		} else if rights.ReadHistory {
			one.closeness = mayRead
		}
		all = append(all, one)
	}
	remaining := mostCandidates
	for u := range peopleOf(st, room.ID) {
		consider(u, typed.RankPerson(u.Info.DisplayName, u.URI.Address()))
		remaining--
		if remaining == 0 || typed.Empty() && len(all) == mostSuggestions {
			break
		}
	}
	if !typed.Empty() {
		limit := len(all) + mostCandidates
		for user, rank := range c.front.people.At(st).Matching(typed) {
			consider(st.Directory().User(user), rank)
			if len(all) == limit {
				break
			}
		}
	}
	slices.SortStableFunc(all, exactThenNearest)
	return all
}

// peopleOf yields who is in a room now, and then who has a role there. It may yield somebody twice.
func peopleOf(st *chat.State, room event.RoomID) iter.Seq[*chat.User] {
	return func(yield func(*chat.User) bool) {
		for session := range st.SessionsIn(room) {
			if u := st.Directory().User(session.User); u != nil && !yield(u) {
				return
			}
		}
		for grant := range st.Access(room) {
			for u := range st.Directory().UsersIn(grant.Principal) {
				if !yield(u) {
					return
				}
			}
		}
	}
}

// suggestGroups returns the first groups that match, beginning with everybody in the room.
func (c *call) suggestGroups(
	st *chat.State, room *chat.Room, typed namematch.Query, listable func(event.Principal) bool,
) (groups []suggestion) {
	if room.Info.NoGroupMentions {
		return nil
	}
	add := func(address, name string) {
		group := view.Profile{Person: view.Person{Address: address, Name: name}}
		groups = append(groups, suggestion{Profile: group, Mention: "@" + address, Group: true})
	}
	if typed.Empty() || typed.Rank(string(spans.Here)) <= namematch.Beginning {
		add(string(spans.Here), "")
	}
	if !typed.Empty() && typed.Rank("all") <= namematch.Beginning && c.meansEverybody(st, room.ID, "@all") {
		add("all", "")
	}
	for g := range st.Directory().Groups() {
		if typed.Empty() || len(groups) == mostSuggestedGroups {
			break
		}
		if typed.Rank(g.Info.Name) <= namematch.WordBeginnings && listable(event.GroupPrincipal(g.ID)) {
			add(g.Info.Name, g.Info.Name)
		}
	}
	return groups
}

// meansEverybody reports whether a mention that the user writes now is for all people of the room.
func (c *call) meansEverybody(st *chat.State, room event.RoomID, mention string) bool {
	stored, err := c.front.people.At(st).WriterIn(st, room, c.in.User).Resolve(mention)
	return err == nil && slices.Contains(spans.Groups(st.Spans(stored, c.in.User, st.Offset())), spans.Here)
}
