package admin

import (
	"net/http"
	"slices"
	"strings"

	"parley/internal/admin/objects"
	"parley/internal/front/access/apart"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

func (a *API) eligibleRoutes() []core.Route {
	return []core.Route{{Method: "GET", Path: "/eligible", Right: roles.EligibleRead, Out: []objects.WhoObject{},
		Summary: "Principals who can be added to a category or room: allowed and not denied",
		Params: []core.Param{{Name: "category", Doc: "either this"}, {Name: "room", Doc: "or this"},
			{Name: "presenters", Kind: "boolean", Doc: "members of the room, which must be an auditorium, who can become presenters"},
			{Name: "new_room", Kind: "boolean",
				Doc: "only those whom information barriers allow in a new room; the category is optional"},
			{Name: "with", Many: true, Doc: "with new_room: who is chosen already; an unknown name excludes nobody"},
			{Name: "filter", Doc: "only addresses or names that match, with * and ?"},
			{Name: "search", Doc: "only those with these words in their name or address"},
			core.ResultSize, core.PoolParam},
		Handle: a.getEligible}}
}

// principals is a list of principals, prepared to check whether it contains another.
type principals struct {
	d      *directory.Directory
	people map[event.Principal]bool
	shared map[directory.Ref]bool
}

func newPrincipals(d *directory.Directory, list []event.Principal) principals {
	p := principals{d, map[event.Principal]bool{}, map[directory.Ref]bool{}}
	for _, who := range list {
		if r, ok := d.Find(who); ok && directory.IsCollective(who) {
			p.shared[r] = true
		}
		p.people[who] = true
	}
	return p
}

func (p principals) contain(who event.Principal) bool {
	if p.people[who] {
		return true
	}
	return slices.ContainsFunc(p.d.ReachOf(who, nil), func(r directory.Ref) bool { return p.shared[r] })
}

// walledOut returns the accounts that a wall keeps out of a room, and the groups and units that would bring one in (rule W3).
// room may be empty.
func walledOut(s *chat.State, room event.RoomID, admitted func(event.Principal) bool) map[event.Principal]bool {
	out := map[event.Principal]bool{}
	if room == "" || !apart.HasWalls(s) {
		return out
	}
	for u := range s.Users() {
		walls := s.Barring(room, u.URI)
		if len(walls) == 0 {
			continue
		}
		out[u.URI] = true
		// Those who are kept out already do not stop the others of their groups.
		both := slices.ContainsFunc(walls, func(w chat.Wall) bool { return s.SideOf(w.ID, u.URI) == event.SideBoth })
		if has := s.RightsWithoutWalls(room, u.URI); both || has.Join || has.Manager || !s.Enabled(u.URI) || !admitted(u.URI) {
			continue
		}
		for _, p := range s.Directory().Containing(u.URI) {
			out[p] = true
		}
	}
	return out
}

// walledOutOfNewRoom returns the accounts, groups and units that would give a new room both sides of an information
// barrier (rule W3), by themselves or together with the principals that are chosen already.
func walledOutOfNewRoom(s *chat.State, names []string, admitted func(event.Principal) bool) map[event.Principal]bool {
	var list []event.Principal
	for _, name := range names {
		if p, err := objects.Principal(s, name); err == nil {
			list = append(list, p)
		}
	}
	chosen, out := newPrincipals(s.Directory(), list), map[event.Principal]bool{}
	for wall := range s.Walls() {
		var taken event.Side
		brings := map[event.Principal]event.Side{}
		for _, group := range []event.Principal{wall.Info.A, wall.Info.B} {
			for u := range s.Directory().UsersIn(group) {
				side := s.SideOf(wall.ID, u.URI)
				brings[u.URI] = side
				if side == event.SideBoth || !s.Enabled(u.URI) || !admitted(u.URI) {
					continue // kept out anyway, which does not stop the others of a group
				}
				for _, p := range s.Directory().Containing(u.URI) {
					brings[p] |= side
				}
				if chosen.contain(u.URI) {
					taken |= side
				}
			}
		}
		for p, sides := range brings {
			out[p] = out[p] || sides|taken == event.SideBoth
		}
	}
	return out
}

// isNamedBy reports whether the name of a principal, or the address of a user, has all of some words.
func isNamedBy(s *chat.State, p event.Principal, words string) bool {
	if words == "" {
		return true
	}
	if u, ok := s.User(p); ok {
		return objects.HasWords(words, u.Info.DisplayName+"\n"+p.Address())
	}
	return objects.HasWords(words, objects.WhoIs(s, p).Name)
}

// getEligible implements Microsoft's Get-CsPersistentChatEligiblePrincipal.
func (a *API) getEligible(w http.ResponseWriter, r *http.Request) error {
	s, q := a.Pool.State(), r.URL.Query()
	limit, err := core.LimitOf(q)
	if err != nil {
		return err
	}
	presenters := q.Get("presenters") == "true"
	newRoom := q.Get("new_room") == "true"
	if newRoom && q.Get("room") != "" {
		return chat.Refuse(chat.CodeInvalid, "give either new_room or a room")
	}
	if !newRoom && q.Has("with") {
		return chat.Refuse(chat.CodeInvalid, "with needs new_room").InField("with")
	}
	if !newRoom && (q.Get("category") == "") == (q.Get("room") == "") {
		return chat.Refuse(chat.CodeInvalid, "give either a category or a room")
	}
	if presenters && q.Get("room") == "" {
		return chat.Refuse(chat.CodeInvalid, "presenters needs a room")
	}
	var members []event.Principal
	var id event.RoomID
	category := q.Get("category")
	if v := q.Get("room"); v != "" {
		room, err := objects.FindRoomAs(s, core.ViewerOf(r), v)
		if err != nil {
			return err
		}
		if presenters && room.Info.Type != event.RoomAuditorium {
			f := chat.Refuse(chat.CodeInvalid, "room %q is not an auditorium, so it has no presenters", room.Info.Name)
			f.Rule, f.Room = "R6", room.ID
			return f
		}
		id, category = room.ID, string(room.Info.Category)
		for x := range s.Access(room.ID) {
			if x.Role&event.RoleMember != 0 {
				members = append(members, x.Principal)
			}
		}
	}
	c := chat.Category{Info: event.CategoryInfo{Allowed: []event.Principal{event.Everyone}}}
	if !newRoom || category != "" {
		if c, err = objects.FindCategory(s, category); err != nil {
			return err
		}
	}
	d := s.Directory()
	allowed, denied, in := newPrincipals(d, c.Info.Allowed), newPrincipals(d, c.Info.Denied), newPrincipals(d, members)
	admitted := func(p event.Principal) bool { return allowed.contain(p) && !denied.contain(p) }
	out, walled := []objects.WhoObject{}, walledOut(s, id, admitted)
	if newRoom {
		walled = walledOutOfNewRoom(s, q["with"], admitted)
	}
	take := func(p event.Principal) {
		f := q.Get("filter")
		if admitted(p) && !walled[p] && (!presenters || in.contain(p)) && isNamedBy(s, p, q.Get("search")) {
			if o := objects.WhoIs(s, p); objects.Glob(f, p.Address()) || objects.Glob(f, string(p)) || objects.Glob(f, o.Name) {
				out = append(out, o)
			}
		}
	}
	for u := range s.Users() {
		take(u.URI)
	}
	for g := range d.Groups() {
		take(event.GroupPrincipal(g.ID))
	}
	for u := range d.Units() {
		take(event.UnitPrincipal(u.ID))
	}
	slices.SortFunc(out, func(x, y objects.WhoObject) int { return strings.Compare(string(x.Principal), string(y.Principal)) })
	return answer.JSON(w, http.StatusOK, out[:min(limit, len(out))])
}
