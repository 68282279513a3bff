package core

import (
	"context"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"parley/internal/admin/adminapi"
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
		query, bounds, err := QueryOfHold(r, s, &hold, ScopeNames{PostedBy.Name, "start_date", "end_date"})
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
		return search(w, WithQuery(r.WithContext(context.WithValue(r.Context(), holdBoundsKey{}, bounds)), query))
	}
}

type holdBoundsKey struct{}

// HoldBoundsOf returns the bounds that the handler of SearchingHold must obey, or nil.
func HoldBoundsOf(r *http.Request) *adminapi.HoldBounds {
	bounds, _ := r.Context().Value(holdBoundsKey{}).(*adminapi.HoldBounds)
	return bounds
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
// the audit log need not know holds. The bounds have what these parameters cannot say.
func QueryOfHold(r *http.Request, s *chat.State, hold *holds.Hold, names ScopeNames,
) (url.Values, *adminapi.HoldBounds, error) {
	v := QueryOf(r)
	for _, name := range []string{names.People, "room", "category", WithConversations.Name, WithRooms.Name} {
		if v.Has(name) {
			return nil, nil, chat.Refuse(chat.CodeInvalid, "hold and %s cannot be used together, because the hold "+
				"selects the people and rooms; to select only its custodians, name the user hold:%s", name, hold.Name)
		}
	}
	period := v.Period(names.Since, names.Until)
	if v.Err != nil {
		return nil, nil, v.Err
	}
	query, info := v.Values, &hold.Info
	if len(info.Authors) > 0 {
		query.Set(names.People, "hold:"+hold.Name)
	}
	query.Set(WithRooms.Name, strconv.FormatBool(info.WithRooms))
	if info.WithConversations && !info.WithRooms {
		query.Set(WithConversations.Name, "true")
	}
	bounds := &adminapi.HoldBounds{From: info.FromOffset, Rooms: map[event.RoomID]event.OffsetRanges{}}
	if err := addRoomsOfHold(query, bounds, s, hold); err != nil {
		return nil, nil, err
	}
	if info.From > period.Since {
		query.Set(names.Since, info.From.String())
	}
	if info.To != 0 && (period.Until == 0 || info.To < period.Until) {
		query.Set(names.Until, info.To.String())
	}
	return query, bounds, nil
}

// addRoomsOfHold adds the rooms that a hold names, and those that are or were in its categories.
func addRoomsOfHold(query url.Values, bounds *adminapi.HoldBounds, s *chat.State, hold *holds.Hold) error {
	if len(hold.Info.Rooms)+len(hold.Info.Categories) == 0 {
		return nil
	}
	rooms := map[event.RoomID]bool{}
	for _, id := range hold.Info.Rooms {
		rooms[id] = true
	}
	for room := range s.Rooms() {
		var ranges []event.OffsetRange
		for _, keep := range s.Holds().Keeps(room.ID, room.Info.Category) {
			if keep.Hold != hold.Name {
				continue
			}
			rooms[room.ID] = true
			if keep.Last != 0 {
				ranges = append(ranges, event.OffsetRange{First: max(keep.First, 1), Last: keep.Last})
			}
		}
		if len(ranges) > 0 {
			bounds.Rooms[room.ID] = event.MergeRanges(ranges)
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
	return nil
}

func errHoldWithoutRooms(hold *holds.Hold) error {
	return chat.Refuse(chat.CodeNotFound, "legal hold %q covers no room that exists", hold.Name)
}

// WithQuery returns a copy of a request with another query.
func WithQuery(r *http.Request, query url.Values) *http.Request {
	r = r.Clone(r.Context())
	r.URL.RawQuery = query.Encode()
	return r
}
