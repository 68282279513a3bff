package core

import (
	"fmt"
	"net/http"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/past/recipients"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/custodians"
)

// The parameters that objects.ReachIn reads.
var (
	WithConversations = Param{Name: objects.WithConversationsKey, Kind: "boolean",
		Doc: "for the people named, of all that they received only the direct conversations"}
	WithRooms = Param{Name: objects.WithRoomsKey, Kind: "boolean", Default: true,
		Doc: "for the people named, also what they received or read in any room or direct conversation. " +
			"It is the default, unless with_conversations is true"}
)

// Resolver returns the resolver of people, groups and holds for a state.
func (a *Server) Resolver(s *chat.State) custodians.Resolver {
	return custodians.Resolver{State: s, Log: a.Log, Index: a.Index}
}

// Recipients returns the finder of what people received.
func (a *Server) Recipients() recipients.Finder {
	return recipients.Finder{Log: a.Log, Index: a.Index, Base: a.Base}
}

// SelectPeople resolves the people of a compliance search in a period, with the reach that its request has. It adds a
// warning to the answer for everybody who is left out.
func (a *Server) SelectPeople(w http.ResponseWriter, r *http.Request, s *chat.State, period event.Period,
) (custodians.Selection, error) {
	names := r.URL.Query()[PostedBy.Name]
	reach, err := objects.ReachIn(r.URL.Query(), len(names) > 0)
	if err != nil {
		return custodians.Selection{}, err
	}
	return a.selectPeople(w, r, s, custodians.Question{Names: names, Reach: reach, Period: period})
}

// SelectAuthors is SelectPeople for the list of a room's messages, with which administrators check a removal. It
// selects what others wrote only on request, and a group means its present members.
func (a *Server) SelectAuthors(w http.ResponseWriter, r *http.Request, s *chat.State) (custodians.Selection, error) {
	query := r.URL.Query()
	names := query[PostedBy.Name]
	if query.Get(WithRooms.Name) == "" {
		query.Set(WithRooms.Name, "false")
	}
	reach, err := objects.ReachIn(query, len(names) > 0)
	if err != nil {
		return custodians.Selection{}, err
	}
	return a.selectPeople(w, r, s, custodians.Question{Names: names, Reach: reach, PresentMembers: true})
}

func (a *Server) selectPeople(w http.ResponseWriter, r *http.Request, s *chat.State, q custodians.Question,
) (custodians.Selection, error) {
	sel, err := a.Resolver(s).Resolve(r.Context(), q)
	AddWarnings(w, sel.Notes)
	return sel, err
}

// WarnOfEarlierOwners is for a handler that resolves names itself. It adds a warning to the answer for each earlier
// owner of an address or a display name who is left out.
func WarnOfEarlierOwners(w http.ResponseWriter, s *chat.State, names []string) {
	AddWarnings(w, custodians.Notes(custodians.LeftOutOf(s, names)))
	AddWarnings(w, custodians.MisdatedNotesOf(s, names))
}

// AddWarnings adds warnings to an answer.
func AddWarnings(w http.ResponseWriter, texts []string) {
	for _, text := range texts {
		w.Header().Add(adminapi.WarningHeader, text)
	}
}

// IsStranger reports whether a principal is an address that nobody in the pool has or had.
func IsStranger(s *chat.State, p event.Principal) bool {
	return len(s.People().Owners(p)) == 0 && !p.Parked() && strings.HasPrefix(string(p), "sip:")
}

// WarnOfStrangers names the first of some authors whose address the pool does not know. That may be a misspelt name,
// but also a person whose messages are yet to be imported. The pool knows the addresses of people who have left.
func WarnOfStrangers(w http.ResponseWriter, s *chat.State, authors []event.Principal) {
	for _, p := range authors {
		if IsStranger(s, p) {
			w.Header().Add(adminapi.WarningHeader, fmt.Sprintf("%+q has no account in this pool; check the spelling, "+
				"unless you mean an author of imported messages", p.Address()))
			return
		}
	}
}

// PostedBy is the parameter that selects messages by their authors.
var PostedBy = Param{Name: "user_uri", Many: true,
	Doc: "these people, the members of group:NAME, or the custodians of hold:NAME"}
