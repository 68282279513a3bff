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
	Name        string `wire:"1" hidden:"label" siem:"send"` // unique in the pool, ignoring case
	Description string `wire:"2" hidden:"body"`
	Email       string `wire:"3" hidden:"label"`
	Unit        UnitID `wire:"4" siem:"send"` // the unit that the group is in; empty: the top

	Origin Origin `wire:"5" json:",omitzero" since:"v0.3" hidden:"label"`

	// Whoever has this value in the single sign-on provider's groups claim is a member.
	ClaimValue string `wire:"22" json:",omitempty" since:"v0.6" hidden:"label" siem:"send"`
}

// GroupCreated creates a group. Members are users and groups.
//
//wiregen:kind 33
type GroupCreated struct {
	Group   GroupID     `wire:"1" siem:"send"`
	Info    GroupInfo   `wire:"2" siem:"send"`
	Members []Principal `wire:"3" siem:"send"`
}

func (*GroupCreated) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicPeople, Content: NoContent, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Created the group “{{.Info.Name}}”",
	}
}

// GroupChanged replaces the fields of a group and changes its members.
//
//wiregen:kind 34
type GroupChanged struct {
	Group   GroupID     `wire:"1" siem:"send"`
	Info    GroupInfo   `wire:"2" siem:"send"`
	Added   []Principal `wire:"3" siem:"send"`
	Removed []Principal `wire:"4" siem:"send"`
}

func (*GroupChanged) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicPeople, Content: NoContent, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceInCode,
	}
}

// GroupRemoved removes a group, its memberships and its roles in rooms.
//
//wiregen:kind 35
type GroupRemoved struct {
	Group GroupID `wire:"1" siem:"send"`
	Name  string  `wire:"2" hidden:"label" siem:"send"`
}

func (*GroupRemoved) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicPeople, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Removed the group “{{.Name}}”",
	}
}

// UnitInfo has the settable fields of an organisational unit.
type UnitInfo struct {
	// unique among the units with the same parent, ignoring case
	Name        string `wire:"1" hidden:"label" siem:"send"`
	Description string `wire:"2" hidden:"body"`
	Parent      UnitID `wire:"3" siem:"send"` // empty: the top

	Origin Origin `wire:"4" json:",omitzero" since:"v0.3" hidden:"label"`
}

// UnitCreated creates an organisational unit.
//
//wiregen:kind 36
type UnitCreated struct {
	Unit UnitID   `wire:"1" siem:"send"`
	Info UnitInfo `wire:"2" siem:"send"`
}

func (*UnitCreated) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicPeople, Content: NoContent, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Created the unit “{{.Info.Name}}”",
	}
}

// UnitChanged replaces the fields of an organisational unit. Another parent moves it with everything in it.
//
//wiregen:kind 37
type UnitChanged struct {
	Unit UnitID   `wire:"1" siem:"send"`
	Info UnitInfo `wire:"2" siem:"send"`
}

func (*UnitChanged) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicPeople, Content: NoContent, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Changed the unit “{{.Info.Name}}”",
	}
}

// UnitRemoved removes an empty organisational unit.
//
//wiregen:kind 38
type UnitRemoved struct {
	Unit UnitID `wire:"1" siem:"send"`
	Name string `wire:"2" hidden:"label" siem:"send"`
}

func (*UnitRemoved) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicPeople, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: Yes, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Removed the unit “{{.Name}}”",
	}
}
