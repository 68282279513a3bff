package objects

import (
	"cmp"
	"context"
	"net/url"
	"slices"

	"parley/internal/front/access/apart"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/projections/chat/roles"
)

// Group is a group in the API.
type Group struct {
	Group             event.Principal `json:"group" doc:"principal of the group: group:GUID"`
	ID                event.GroupID   `json:"id"`
	Name              string          `json:"name"`
	Description       string          `json:"description"`
	Email             string          `json:"email"`
	Unit              string          `json:"unit" doc:"distinguished name of the organisational unit; empty: the top"`
	Members           []Who           `json:"members" doc:"direct members"`
	MemberOf          []Who           `json:"member_of" doc:"groups, directly"`
	Directory         string          `json:"directory,omitempty" doc:"LDAP directory that keeps the group up to date"`
	Users             int             `json:"users" doc:"number of users in it, including those of its groups"`
	DistinguishedName string          `json:"distinguished_name"`
	Revision          event.Offset    `json:"revision"`

	Walls string `json:"walls,omitempty" doc:"for people: the sides of information barriers that it is, or is part of"`

	ClaimValue string `json:"claim_value,omitempty" doc:"whoever has it in the provider's groups claim is a member"`

	Policy event.Scope `json:"policy,omitempty" doc:"chat policy that is granted to the group"`
}

// GroupChange is the body of POST and PATCH. Missing fields stay as they are.
type GroupChange struct {
	Name        *string     `json:"name,omitempty" doc:"unique in the pool, or a distinguished name, which also names the unit; required in a new group"`
	Description *string     `json:"description,omitempty" doc:"what the group is for"`
	Email       *string     `json:"email,omitempty"`
	Unit        *string     `json:"unit,omitempty" doc:"organisational unit; empty: the top"`
	Members     *ListChange `json:"members,omitempty"`
	ClaimValue  *string     `json:"claim_value,omitempty" doc:"whoever has it in the groups claim is a member"`
	Seen
}

// Groups is a type of object.
func Groups() *Resource[directory.Group, Group, GroupChange, *GroupChange] {
	apply := func(s *chat.State, c *GroupChange, i event.GroupInfo) (event.GroupInfo, error) {
		Set(&i.Description, c.Description)
		setMail(&i.Email, c.Email)
		Set(&i.ClaimValue, c.ClaimValue)
		return i, setPlace(s, "cn", &i.Name, c.Name, &i.Unit, c.Unit)
	}
	return &Resource[directory.Group, Group, GroupChange, *GroupChange]{
		Path: "/groups", Key: "group", Noun: "group", Identity: "name, GUID, group:GUID or distinguished name",
		Read: roles.UserRead, Create: roles.UserChange, Change: roles.UserChange, Remove: roles.UserChange,
		Lists: "Groups, by name", Makes: "Create a group", Alters: "Change a group; users who lose the right to be in a room leave it",
		Drops: "Remove a group that has no policy, and that no category refers to", AsObjects: true,
		ListParams: []Param{{Name: "filter", Doc: "words in the name or description"},
			{Name: "member", Doc: "only groups that contain one of these, directly or through other groups",
				Many: true, Exists: FoundBy(Principal)}},
		Find: findGroup,
		List: func(_ context.Context, s *chat.State, q url.Values) (out []directory.Group, err error) {
			var member event.Principal
			if v := q.Get("member"); v != "" {
				if member, err = Principal(s, v); err != nil {
					return nil, err
				}
			}
			for g := range s.Directory().Groups() {
				if HasWords(q.Get("filter"), g.Info.Name+"\n"+g.Info.Description) &&
					(member == "" || s.Directory().Contains(event.GroupPrincipal(g.ID), member)) {
					out = append(out, g)
				}
			}
			return out, nil
		},
		Order:    func(g Group) string { return g.Name },
		Place:    func(_ *chat.State, g *directory.Group) string { return g.Info.Name },
		ID:       func(g directory.Group) string { return string(g.ID) },
		Name:     func(g directory.Group) string { return g.Info.Name },
		Revision: func(g directory.Group) event.Offset { return g.Revision },
		Show: func(v View, g directory.Group) Group {
			p, d := event.GroupPrincipal(g.ID), v.State.Directory()
			out := Group{Group: p, ID: g.ID, Name: g.Info.Name, Description: g.Info.Description, Email: g.Info.Email, Directory: g.Info.Origin.Directory, Unit: unitName(v.State, g.Info.Unit),
				Members: v.list(slices.Collect(d.Members(p))), MemberOf: v.list(d.MemberOf(p)), DistinguishedName: v.State.DistinguishedName(p), Revision: g.Revision}
			out.Users = v.usersIn(p)
			out.Walls = apart.DescribeSides(v.State, p)
			out.Policy = v.State.Policies().Granted(p)
			out.ClaimValue = g.Info.ClaimValue
			return out
		},
		Make: func(s *chat.State, c *GroupChange) (chat.Command, error) {
			if c.Name == nil {
				return nil, chat.Refuse(chat.CodeInvalid, "a new group needs a name").InField("name")
			}
			info, err := apply(s, c, event.GroupInfo{})
			if err != nil {
				return nil, err
			}
			members, err := c.Members.principals(s, nil)
			return &chat.CreateGroup{Info: info, Members: members}, InField("members", err)
		},
		Made: func(_ *chat.State, _ *GroupChange, out chat.Result) string { return string(out.Group) },
		Alter: func(s *chat.State, g directory.Group, c *GroupChange, revision event.Offset) (chat.Command, error) {
			info, err := apply(s, c, g.Info)
			if err != nil {
				return nil, err
			}
			old := slices.Collect(s.Directory().Members(event.GroupPrincipal(g.ID)))
			now, err := c.Members.principals(s, old)
			if err != nil {
				return nil, InField("members", err)
			}
			cmd := &chat.ChangeGroup{ID: g.ID, Info: info, Revision: revision}
			cmd.Add, cmd.Remove = without(now, old), without(old, now)
			return cmd, nil
		},
		Drop: func(g directory.Group, _ url.Values) (chat.Command, error) { return &chat.RemoveGroup{ID: g.ID}, nil },
	}
}

// without returns what is in a but not in b.
func without(a, b []event.Principal) (out []event.Principal) {
	in := make(map[event.Principal]bool, len(b))
	for _, p := range b {
		in[p] = true
	}
	for _, p := range a {
		if !in[p] {
			out = append(out, p)
		}
	}
	return out
}

func findGroup(s *chat.State, identity string) (directory.Group, error) {
	d := s.Directory()
	if id, ok := isGUID(identity); ok {
		if g := d.Group(event.GroupID(id)); g != nil {
			return *g, nil
		}
	}
	if g := d.GroupByName(identity); g != nil {
		return *g, nil
	}
	p, err := s.ResolvePrincipal(identity)
	if id, ok := p.Group(); err == nil && ok {
		if g := d.Group(id); g != nil {
			return *g, nil
		}
	}
	return directory.Group{}, chat.Refuse(chat.CodeNotFound, "there is no group %q", identity)
}

// Unit is an organisational unit in the API.
type Unit struct {
	Unit              event.Principal `json:"unit" doc:"principal of the unit: ou:GUID"`
	ID                event.UnitID    `json:"id"`
	Name              string          `json:"name"`
	Description       string          `json:"description"`
	Parent            string          `json:"parent" doc:"distinguished name of the parent; empty: the top"`
	Users             int             `json:"users" doc:"number of users in it and in the units below"`
	DistinguishedName string          `json:"distinguished_name"`
	Revision          event.Offset    `json:"revision"`

	Walls string `json:"walls,omitempty" doc:"for people: the sides of information barriers that it is, or is part of"`

	Policy event.Scope `json:"policy,omitempty" doc:"chat policy that is granted to the unit"`
}

// UnitChange is the body of POST and PATCH. Missing fields stay as they are.
type UnitChange struct {
	Name        *string `json:"name,omitempty" doc:"unique in its parent, or a distinguished name, which also names the parent; required in a new unit"`
	Description *string `json:"description,omitempty" doc:"what the unit is for"`
	Parent      *string `json:"parent,omitempty" doc:"parent unit; empty: the top. A change moves the unit with everything in it"`
	Seen
}

// Units is a type of object.
func Units() *Resource[directory.Unit, Unit, UnitChange, *UnitChange] {
	apply := func(s *chat.State, c *UnitChange, i event.UnitInfo) (event.UnitInfo, error) {
		Set(&i.Description, c.Description)
		return i, setPlace(s, "ou", &i.Name, c.Name, &i.Parent, c.Parent)
	}
	return &Resource[directory.Unit, Unit, UnitChange, *UnitChange]{
		Path: "/units", Key: "unit", Noun: "organisational unit", Identity: "distinguished name, GUID or ou:GUID",
		Read: roles.UserRead, Create: roles.UserChange, Change: roles.UserChange, Remove: roles.UserChange,
		Lists: "Organisational units, by distinguished name", Makes: "Create an organisational unit", Alters: "Change or move an organisational unit",
		Drops:      "Remove an empty organisational unit that has no policy, and that no category refers to",
		ListParams: []Param{{Name: "filter", Doc: "words in the distinguished name or description"}},
		Find:       findUnit,
		List: func(_ context.Context, s *chat.State, q url.Values) (out []directory.Unit, err error) {
			for u := range s.Directory().Units() {
				if HasWords(q.Get("filter"), unitName(s, u.ID)+"\n"+u.Info.Description) {
					out = append(out, u)
				}
			}
			return out, nil
		},
		Order:    func(u Unit) string { return u.DistinguishedName },
		Place:    func(s *chat.State, u *directory.Unit) string { return s.DistinguishedName(event.UnitPrincipal(u.ID)) },
		ID:       func(u directory.Unit) string { return string(u.ID) },
		Name:     func(u directory.Unit) string { return u.Info.Name },
		Revision: func(u directory.Unit) event.Offset { return u.Revision },
		Show: func(v View, u directory.Unit) Unit {
			p := event.UnitPrincipal(u.ID)
			out := Unit{Unit: p, ID: u.ID, Name: u.Info.Name, Description: u.Info.Description, Parent: unitName(v.State, u.Info.Parent),
				DistinguishedName: v.State.DistinguishedName(p), Revision: u.Revision}
			out.Users = v.usersIn(p)
			out.Walls = apart.DescribeSides(v.State, p)
			out.Policy = v.State.Policies().Granted(p)
			return out
		},
		Make: func(s *chat.State, c *UnitChange) (chat.Command, error) {
			if c.Name == nil {
				return nil, chat.Refuse(chat.CodeInvalid, "a new organisational unit needs a name").InField("name")
			}
			info, err := apply(s, c, event.UnitInfo{})
			return &chat.CreateUnit{Info: info}, err
		},
		Made: func(_ *chat.State, _ *UnitChange, out chat.Result) string { return string(out.Unit) },
		Alter: func(s *chat.State, u directory.Unit, c *UnitChange, revision event.Offset) (chat.Command, error) {
			info, err := apply(s, c, u.Info)
			return &chat.ChangeUnit{ID: u.ID, Info: info, Revision: revision}, err
		},
		Drop: func(u directory.Unit, _ url.Values) (chat.Command, error) { return &chat.RemoveUnit{ID: u.ID}, nil },
	}
}

func findUnit(s *chat.State, identity string) (directory.Unit, error) {
	id, ok := isGUID(identity)
	if !ok {
		found, err := s.ResolveUnit(identity)
		if err != nil {
			return directory.Unit{}, err
		}
		id = string(found)
	}
	if u := s.Directory().Unit(event.UnitID(id)); u != nil {
		return *u, nil
	}
	return directory.Unit{}, chat.Refuse(chat.CodeNotFound, "there is no organisational unit %q", identity)
}

func setUnit(s *chat.State, to *event.UnitID, from *string) error {
	if from == nil {
		return nil
	}
	if *from == "" {
		*to = ""
		return nil
	}
	u, err := findUnit(s, *from)
	if err == nil {
		*to = u.ID
	}
	return err
}

// setPlace sets the name and the unit of an object. The name may be a distinguished name that begins with typ.
func setPlace(s *chat.State, typ string, name, toName *string, unit *event.UnitID, toUnit *string) error {
	unitField := "unit"
	if typ == "ou" {
		unitField = "parent"
	}
	if toName == nil || *toName == *name { // version 0.1 stored such a name as it was
		return InField(unitField, setUnit(s, unit, toUnit))
	}
	plain, in, placed, err := s.ResolveEntry(typ, *toName)
	if err != nil {
		return InField("name", err)
	}
	if *name = plain; !placed {
		return InField(unitField, setUnit(s, unit, toUnit))
	}
	if toUnit != nil {
		return chat.Refuse(chat.CodeInvalid, "the distinguished name %q already includes a unit, and another option names one too; use only one of the two", *toName)
	}
	*unit = in
	return nil
}

// unitName returns the distinguished name of a unit, "" for the top.
func unitName(s *chat.State, id event.UnitID) string {
	if id == "" {
		return ""
	}
	return cmp.Or(s.DistinguishedName(event.UnitPrincipal(id)), string(event.UnitPrincipal(id)))
}
