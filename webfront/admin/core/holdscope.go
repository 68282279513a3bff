package core

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
	"parley/webfront/internal/custodians"
)

// SearchInHold is the parameter that SearchingHold reads.
var SearchInHold = Param{Name: "hold", Doc: "only what this legal hold covers, in the place of people and rooms; " +
	"dates narrow it further. Its terms do not apply unless filter repeats them"}

// ScopeNames has the names that a route gives to the parameters for people and times.
type ScopeNames struct{ People, Since, Until string }

// SearchingHold returns a handler of a compliance search that also takes SearchInHold.
func (a *Server) SearchingHold(search Handler) Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		if !r.URL.Query().Has(SearchInHold.Name) {
			return search(w, r)
		}
		s := a.Pool.State()
		hold, err := ActiveHold(s, r.URL.Query().Get(SearchInHold.Name))
		if err != nil {
			return err
		}
		query, err := a.QueryOfHold(w, r, s, &hold, ScopeNames{PostedBy.Name, "start_date", "end_date"})
		if err != nil {
			return err
		}
		if query.Has("room") { // a search, unlike an export, refuses removed rooms
			query["room"] = slices.DeleteFunc(query["room"], func(id string) bool {
				_, exists := s.Room(event.RoomID(id))
				return !exists
			})
			if len(query["room"]) == 0 {
				return errHoldWithoutRooms(&hold)
			}
		}
		return search(w, WithQuery(r, query))
	}
}

// FindHold returns the hold that a name means, even if it is released.
func FindHold(s *chat.State, name string) (holds.Hold, error) {
	hold, found := custodians.FindHold(s, name)
	if !found {
		return hold, chat.Refuse(chat.CodeNotFound, "there is no hold %q", name)
	}
	return hold, nil
}

// ActiveHold is FindHold for a hold that is not released.
func ActiveHold(s *chat.State, name string) (holds.Hold, error) {
	hold, err := FindHold(s, name)
	if err == nil && hold.Released {
		err = chat.Refuse(chat.CodeConflict, "legal hold %q is released, and covers nothing; "+
			"to select its custodians, name the user hold:%s", hold.Name, hold.Name)
	}
	return hold, err
}

// QueryOfHold returns the query of a request with the people, rooms and period of an active hold. So the handlers and
// the audit log need not know holds. It warns if these parameters cannot say exactly what the hold covers.
func (a *Server) QueryOfHold(w http.ResponseWriter, r *http.Request, s *chat.State, hold *holds.Hold, names ScopeNames,
) (url.Values, error) {
	v := QueryOf(r)
	for _, name := range []string{names.People, "room", "category", WithConversations.Name, WithRooms.Name} {
		if v.Has(name) {
			return nil, chat.Refuse(chat.CodeInvalid, "hold and %s cannot be used together, because the hold "+
				"selects the people and rooms; to select only its custodians, name the user hold:%s", name, hold.Name)
		}
	}
	period := v.Period(names.Since, names.Until)
	if v.Err != nil {
		return nil, v.Err
	}
	query, info := v.Values, &hold.Info
	if len(info.Authors) > 0 {
		query.Set(names.People, "hold:"+hold.Name)
	}
	query.Set(WithRooms.Name, strconv.FormatBool(info.WithRooms))
	if info.WithConversations && !info.WithRooms {
		query.Set(WithConversations.Name, "true")
	}
	if err := addRoomsOfHold(w, query, s, hold); err != nil {
		return nil, err
	}
	begin, err := a.beginningOfHold(w, s, info)
	if begin > period.Since {
		query.Set(names.Since, begin.String())
	}
	if info.To != 0 && (period.Until == 0 || info.To < period.Until) {
		query.Set(names.Until, info.To.String())
	}
	return query, err
}

// addRoomsOfHold adds the rooms that a hold names, and those that are or were in its categories.
func addRoomsOfHold(w http.ResponseWriter, query url.Values, s *chat.State, hold *holds.Hold) error {
	if len(hold.Info.Rooms)+len(hold.Info.Categories) == 0 {
		return nil
	}
	rooms, moved := map[event.RoomID]bool{}, 0
	for _, id := range hold.Info.Rooms {
		rooms[id] = true
	}
	for room := range s.Rooms() {
		keeps := s.Holds().Keeps(room.ID, room.Info.Category)
		if at := slices.IndexFunc(keeps, func(k event.Keep) bool { return k.Hold == hold.Name }); at >= 0 {
			rooms[room.ID] = true
			if keeps[at].Last != 0 {
				moved++
			}
		}
	}
	if len(rooms) == 0 {
		return errHoldWithoutRooms(hold)
	}
	if len(rooms) > maxScopeList {
		return chat.Refuse(chat.CodeTooLarge, "legal hold %q covers %d rooms, but one request can select at most %d",
			hold.Name, len(rooms), maxScopeList)
	}
	for _, id := range slices.Sorted(maps.Keys(rooms)) {
		query.Add("room", string(id))
	}
	if moved > 0 {
		AddWarning(w, fmt.Sprintf("rooms that have left the categories of the hold: %d. "+
			"Their later messages are included too, although the hold does not keep them", moved))
	}
	return nil
}

func errHoldWithoutRooms(hold *holds.Hold) error {
	return chat.Refuse(chat.CodeNotFound, "legal hold %q covers no room that exists", hold.Name)
}

// beginningOfHold returns the earliest time of posting that a hold covers, or 0.
func (a *Server) beginningOfHold(w http.ResponseWriter, s *chat.State, info *event.HoldInfo) (event.Time, error) {
	if info.FromOffset <= 1 {
		return info.From, nil
	}
	run, err := a.Log.Read(min(info.FromOffset, s.Offset()), 1)
	if err != nil || len(run) == 0 || run[0].At <= info.From {
		return info.From, err
	}
	AddWarning(w, fmt.Sprintf("the hold begins at event %d, so this begins at %s. Messages that were posted "+
		"before that time and imported after it are left out", info.FromOffset, run[0].At))
	return run[0].At, nil
}

// WithQuery returns a copy of a request with another query.
func WithQuery(r *http.Request, query url.Values) *http.Request {
	r = r.Clone(r.Context())
	r.URL.RawQuery = query.Encode()
	return r
}
