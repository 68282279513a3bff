package event

import "strings"

// GroupID is the GUID of a group, same form as RoomID. A group imported from another directory keeps its GUID there.
type GroupID string

// UnitID is the GUID of an organisational unit, same form as RoomID.
type UnitID string

// Prefixes of the principals that stand for more than one user. Groups and units are named by GUID, so that a rename or
// move changes no rights.
const (
	Everyone = Principal("*")

	domainPrefix = "domain:"
	groupPrefix  = "group:"
	unitPrefix   = "ou:"
)

// DomainPrincipal returns the principal for all users with a SIP address in a domain, which must be in lower case.
func DomainPrincipal(domain string) Principal { return Principal(domainPrefix + domain) }

// GroupPrincipal returns the principal for the members of a group.
func GroupPrincipal(id GroupID) Principal { return Principal(groupPrefix + string(id)) }

// UnitPrincipal returns the principal for all users in an organisational unit or in a unit below it.
func UnitPrincipal(id UnitID) Principal { return Principal(unitPrefix + string(id)) }

// Domain returns the domain if p is one.
func (p Principal) Domain() (domain string, ok bool) {
	return strings.CutPrefix(string(p), domainPrefix)
}

// Group returns the group if p is one.
func (p Principal) Group() (id GroupID, ok bool) {
	s, ok := strings.CutPrefix(string(p), groupPrefix)
	return GroupID(s), ok
}

// Unit returns the organisational unit if p is one.
func (p Principal) Unit() (id UnitID, ok bool) {
	s, ok := strings.CutPrefix(string(p), unitPrefix)
	return UnitID(s), ok
}

// GroupInfo has the settable fields of a group, without its members.
type GroupInfo struct {
	Name        string `wire:"1" hidden:"label"` // unique in the pool, ignoring case
	Description string `wire:"2" hidden:"body"`
	Email       string `wire:"3" hidden:"label"`
	Unit        UnitID `wire:"4"` // the unit that the group is in; empty: the top

	Origin Origin `wire:"5" json:",omitzero" since:"v0.3" hidden:"label"`
}

// GroupCreated creates a group. Members are users and groups.
type GroupCreated struct {
	Group   GroupID     `wire:"1"`
	Info    GroupInfo   `wire:"2"`
	Members []Principal `wire:"3"`
}

// GroupChanged replaces the fields of a group and changes its members.
type GroupChanged struct {
	Group   GroupID     `wire:"1"`
	Info    GroupInfo   `wire:"2"`
	Added   []Principal `wire:"3"`
	Removed []Principal `wire:"4"`
}

// GroupRemoved removes a group, its memberships and its roles in rooms.
type GroupRemoved struct {
	Group GroupID `wire:"1"`
	Name  string  `wire:"2" hidden:"label"`
}

// UnitInfo has the settable fields of an organisational unit.
type UnitInfo struct {
	Name        string `wire:"1" hidden:"label"` // unique among the units with the same parent, ignoring case
	Description string `wire:"2" hidden:"body"`
	Parent      UnitID `wire:"3"` // empty: the top

	Origin Origin `wire:"4" json:",omitzero" since:"v0.3" hidden:"label"`
}

// UnitCreated creates an organisational unit.
type UnitCreated struct {
	Unit UnitID   `wire:"1"`
	Info UnitInfo `wire:"2"`
}

// UnitChanged replaces the fields of an organisational unit. Another parent moves it with everything in it.
type UnitChanged struct {
	Unit UnitID   `wire:"1"`
	Info UnitInfo `wire:"2"`
}

// UnitRemoved removes an empty organisational unit.
type UnitRemoved struct {
	Unit UnitID `wire:"1"`
	Name string `wire:"2" hidden:"label"`
}

func (*GroupCreated) Kind() Kind { return KindGroupCreated }
func (*GroupChanged) Kind() Kind { return KindGroupChanged }
func (*GroupRemoved) Kind() Kind { return KindGroupRemoved }
func (*UnitCreated) Kind() Kind  { return KindUnitCreated }
func (*UnitChanged) Kind() Kind  { return KindUnitChanged }
func (*UnitRemoved) Kind() Kind  { return KindUnitRemoved }
