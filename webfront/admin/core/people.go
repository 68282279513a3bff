package core

import (
	"fmt"
	"net/http"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/past/recipients"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/custodians"
)

// WithConversations is the parameter that SelectPeople reads.
var WithConversations = Param{Name: "with_conversations", Kind: "boolean",
	Doc: "for the people named, also what others wrote to them in direct conversations"}

// WithRooms is the parameter for all that some people received or read.
var WithRooms = Param{Name: "with_rooms", Kind: "boolean",
	Doc: "for the people named, also what they received or read in any room; it includes with_conversations"}

// ErrRoomsOfNobody refuses WithRooms without people.
func ErrRoomsOfNobody() error {
	return chat.Refuse(chat.CodeInvalid, "with_rooms needs the people or groups whose received messages are wanted")
}

// Resolver returns the resolver of people, groups and holds for a state.
func (a *Server) Resolver(s *chat.State) custodians.Resolver {
	return custodians.Resolver{State: s, Log: a.Log, Index: a.Index}
}

// Recipients returns the finder of what people received.
func (a *Server) Recipients() recipients.Finder {
	return recipients.Finder{Log: a.Log, Index: a.Index, Base: a.Base}
}

// SelectPeople resolves the people and groups that a request names, with their direct conversations if the request
// asks for them. It adds a warning to the answer for everybody who is left out.
func (a *Server) SelectPeople(w http.ResponseWriter, r *http.Request, s *chat.State, names []string,
) (custodians.Selection, error) {
	if asksWithRooms(r) && len(names) == 0 {
		return custodians.Selection{}, ErrRoomsOfNobody()
	}
	conversations := asksWithRooms(r) || r.URL.Query().Get(WithConversations.Name) == "true"
	sel, err := a.Resolver(s).Resolve(r.Context(), names, conversations)
	sel.Notes = append(sel.Notes, a.ImportedMessageWarnings(r.Context(), s,
		ByPerson{People: sel.Tenures, WithConversations: conversations, WithRooms: asksWithRooms(r)})...)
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

// WarnOfStrangers names the first of some authors whose address the pool does not know. That may be a misspelt name,
// but also a person whose messages are yet to be imported. The pool knows the addresses of people who have left.
func WarnOfStrangers(w http.ResponseWriter, s *chat.State, authors []event.Principal) {
	for _, p := range authors {
		if len(s.People().Owners(p)) == 0 && !p.Parked() && strings.HasPrefix(string(p), "sip:") {
			w.Header().Add(adminapi.WarningHeader, fmt.Sprintf("%+q has no account in this pool; check the spelling, "+
				"unless you mean an author of imported messages", p.Address()))
			return
		}
	}
}

// PostedBy is the parameter that selects messages by their authors.
var PostedBy = Param{Name: "user_uri", Many: true,
	Doc: "posted by one of these people, by a member of group:NAME, or by a custodian of hold:NAME"}
