// Package plan checks changes to a pool's accounts, groups and organisational units, and turns the changes into events.
// A Plan is a preview of the result: it changes nothing until its events are applied.
package plan

import (
	"maps"
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/internal/people"
)

// Plan is a directory with planned changes. It is used for one decision. Other goroutines may read its Directory
// meanwhile.
type Plan struct {
	d      renamed
	users  map[event.Principal]*directory.User // as planned; nil: removed
	groups map[event.GroupID]*directory.Group
	units  map[event.UnitID]*directory.Unit

	userIn map[event.Principal][]directory.Ref // of accounts whose groups, unit or existence change
	nodeIn map[directory.Ref][]directory.Ref   // the same for groups and units
	gone   map[directory.Ref]bool              // groups that are removed
	fresh  []event.Principal                   // new groups and units; their numbers follow those of the Directory
	refs   map[event.Principal]directory.Ref   // theirs

	members    map[event.GroupID]map[event.Principal]bool // true: added, false: removed
	groupNames map[string]event.GroupID                   // "": the name is free
	unitNames  map[string]event.UnitID
	entryNames map[string]event.Principal

	people *people.Book                     // nil: ids are not checked, and nobody is renamed
	ids    map[event.UserID]event.Principal // of the accounts that are put
}

// NewPlan returns a plan without changes.
func NewPlan(d *directory.Directory) *Plan {
	return &Plan{d: renamed{Directory: d}, users: map[event.Principal]*directory.User{}, groups: map[event.GroupID]*directory.Group{}, units: map[event.UnitID]*directory.Unit{},
		userIn: map[event.Principal][]directory.Ref{}, nodeIn: map[directory.Ref][]directory.Ref{}, gone: map[directory.Ref]bool{}, refs: map[event.Principal]directory.Ref{},
		members:    map[event.GroupID]map[event.Principal]bool{},
		groupNames: map[string]event.GroupID{}, unitNames: map[string]event.UnitID{}, entryNames: map[string]event.Principal{}}
}

// User returns an account as planned, or nil.
func (p *Plan) User(u event.Principal) *directory.User {
	if planned, ok := p.users[u]; ok {
		return planned
	}
	return p.d.User(u)
}

// Group returns a group as planned, or nil.
func (p *Plan) Group(id event.GroupID) *directory.Group {
	if planned, ok := p.groups[id]; ok {
		return planned
	}
	return p.d.Group(id)
}

// Unit returns a unit as planned, or nil.
func (p *Plan) Unit(id event.UnitID) *directory.Unit {
	if planned, ok := p.units[id]; ok {
		return planned
	}
	return p.d.Unit(id)
}

// GroupByName is Directory's.
func (p *Plan) GroupByName(name string) *directory.Group {
	if id, ok := p.groupNames[event.FoldName(name)]; ok {
		return p.Group(id)
	}
	return p.d.GroupByName(name)
}

// UnitByName is Directory's.
func (p *Plan) UnitByName(parent event.UnitID, name string) *directory.Unit {
	if id, ok := p.unitNames[directory.PlaceName(parent, name)]; ok {
		return p.Unit(id)
	}
	return p.d.UnitByName(parent, name)
}

// EntryByName is Directory's.
func (p *Plan) EntryByName(unit event.UnitID, name string) event.Principal {
	if who, ok := p.entryNames[directory.PlaceName(unit, name)]; ok {
		return who
	}
	return p.d.EntryByName(unit, name)
}

// ref returns the number of a group or unit, and assigns one to a new group or unit.
func (p *Plan) ref(who event.Principal) directory.Ref {
	if r, ok := p.d.Find(who); ok {
		return r
	}
	r, ok := p.refs[who]
	if !ok {
		r = directory.Ref(int(p.d.Size()) + len(p.fresh))
		p.refs[who] = r
		p.fresh = append(p.fresh, who)
	}
	return r
}

func (p *Plan) principal(r directory.Ref) event.Principal {
	if n := int(p.d.Size()); int(r) >= n {
		return p.fresh[int(r)-n]
	}
	return p.d.Principal(r)
}

// in returns the groups and the unit that directly contain a principal.
func (p *Plan) in(who event.Principal) []directory.Ref {
	if directory.IsCollective(who) {
		return p.inNode(p.ref(who))
	}
	if in, ok := p.userIn[who]; ok {
		return in
	}
	return p.d.In(who)
}

func (p *Plan) inNode(r directory.Ref) []directory.Ref {
	if in, ok := p.nodeIn[r]; ok {
		return in
	}
	if r < p.d.Size() {
		return p.d.InOf(r)
	}
	return nil
}

// above returns what contained a number before the plan; nil for a new one.
func (p *Plan) above(r directory.Ref) []directory.Ref {
	if r < p.d.Size() {
		return p.d.Above(r)
	}
	return nil
}

func (p *Plan) setIn(who event.Principal, in []directory.Ref) {
	if directory.IsCollective(who) {
		p.nodeIn[p.ref(who)] = in
	} else {
		p.userIn[who] = in
	}
}

// climb returns these and everything that contains them.
func (p *Plan) climb(from []directory.Ref) []directory.Ref {
	var out []directory.Ref
	seen := map[directory.Ref]bool{}
	add := func(in []directory.Ref) {
		for _, r := range in {
			if !seen[r] && !p.gone[r] {
				seen[r] = true
				out = append(out, r)
			}
		}
	}
	add(from)
	for i := 0; i < len(out); i++ {
		add(p.inNode(out[i]))
	}
	return out
}

// Reach is Directory.Reach for the planned state. The result includes the numbers of new groups and units.
func (p *Plan) Reach(u *directory.User, buf []directory.Ref) []directory.Ref {
	buf = append(buf, directory.Everyone)
	for _, r := range p.in(u.URI) {
		if p.gone[r] {
			continue
		}
		if above := p.above(r); above != nil && !slices.ContainsFunc(above, p.changes) {
			buf = append(buf, above...)
		} else {
			buf = append(buf, p.climb([]directory.Ref{r})...)
		}
	}
	return buf
}

// changes reports whether the plan changes what contains a node.
func (p *Plan) changes(r directory.Ref) bool {
	_, moved := p.nodeIn[r]
	return moved || p.gone[r]
}

// Effect says whose rights a plan may change, so that a decision only checks those.
type Effect struct {
	// Changed are the accounts that are removed or whose fields change, by URI.
	Changed []event.Principal
	// Moved are the accounts, groups and units that get into or out of others, by principal. A group or unit stands for
	// everybody in it.
	Moved []event.Principal
	// Through are the principals that gain or lose somebody.
	Through map[directory.Ref]bool
}

// Effect returns whose rights the plan may change.
func (p *Plan) Effect() Effect {
	e := Effect{Changed: slices.Sorted(maps.Keys(p.users)), Through: map[directory.Ref]bool{}}
	note := func(who event.Principal, before, after []directory.Ref) { // both lists are ascending
		if slices.Equal(before, after) {
			return
		}
		e.Moved = append(e.Moved, who)
		for _, r := range before {
			if _, stays := slices.BinarySearch(after, r); !stays {
				for _, up := range p.above(r) {
					e.Through[up] = true
				}
			}
		}
		for _, r := range after {
			if _, had := slices.BinarySearch(before, r); !had {
				for _, up := range p.climb([]directory.Ref{r}) {
					e.Through[up] = true
				}
			}
		}
	}
	for who, in := range p.userIn {
		if p.d.User(who) != nil && p.User(who) != nil { // removed accounts are in Changed
			note(who, p.d.In(who), in)
		}
	}
	for r, in := range p.nodeIn {
		if r < p.d.Size() {
			note(p.principal(r), p.d.InOf(r), in)
		}
	}
	for r := range p.gone {
		e.Moved = append(e.Moved, p.principal(r))
		for _, up := range p.above(r) {
			e.Through[up] = true
		}
	}
	slices.Sort(e.Moved)
	e.Moved = slices.Compact(e.Moved)
	return e
}

// entryFree refuses a relative name that another account or group in the unit has.
//
// Rule D2: These must be unique: addresses, [ids of accounts](../administer/users.md) and other GUIDs, names of groups
// in the pool, names of units within their parent, and relative names of accounts and groups within their unit.
func (p *Plan) entryFree(who event.Principal, unit event.UnitID, name string) *Fault {
	if has := p.EntryByName(unit, name); name != "" && has != "" && has != who {
		return Refuse(Conflict, "D2", has, "%s already has the name %q in that unit", has, name)
	}
	return nil
}

// moveEntry updates the place and name of an account or group.
func (p *Plan) moveEntry(who event.Principal, from, to event.UnitID, oldName, newName string) {
	if oldName != "" && p.EntryByName(from, oldName) == who {
		p.entryNames[directory.PlaceName(from, oldName)] = ""
	}
	if newName != "" {
		p.entryNames[directory.PlaceName(to, newName)] = who
	}
}

func (p *Plan) checkUnit(id event.UnitID) *Fault {
	if id != "" && p.Unit(id) == nil {
		return Refuse(NotFound, "D3", event.UnitPrincipal(id), "there is no unit with the id %s", id)
	}
	return nil
}

// removed refuses to create what the same plan removes: the new object would keep what was given to the old one.
func removed(who event.Principal) *Fault {
	return Refuse(Conflict, "D2", who, "one command cannot both remove and create %s", who)
}

func badAddress(who event.Principal) *Fault {
	return Refuse(Invalid, "D1", who, "the address %q is not valid; use \"user@domain\" in lower case", who.Address())
}

// PutUser creates an account or replaces its fields. An empty secret keeps the old one.
func (p *Plan) PutUser(who event.Principal, info event.UserInfo, secret event.Secret) *Fault {
	if !IsUser(who) {
		return badAddress(who)
	}
	if f := lines(MaxNameBytes, [2]string{"the display name", info.DisplayName}, [2]string{"the e-mail address", info.Email},
		[2]string{"the name in the directory", info.Name}, [2]string{"the given name", info.GivenName}, [2]string{"the surname", info.Surname},
		[2]string{"the company", info.Company}, [2]string{"the title", info.Title},
		[2]string{"the realm of the password", secret.Realm}); f != nil {
		return f
	}
	if len(secret.HA1SHA256) > maxHashBytes || len(secret.HA1MD5) > maxHashBytes || len(secret.Sealed) > maxSealedBytes {
		return Refuse(Invalid, "D1", who, "the password was stored in a wrong form: a hash has at most %d bytes, and a sealed password at most %d", maxHashBytes, maxSealedBytes)
	}
	if planned, ok := p.users[who]; ok && planned == nil {
		return removed(who)
	}
	if info.Bot && info.Origin.Directory != "" { // its tokens would get the groups of a person
		return Refuse(Conflict, "D2", who, "%s cannot be both a bot account and an account of directory %q",
			who.Address(), info.Origin.Directory)
	}
	if who.Parked() { // see renamed.User
		info.Name = ""
	}
	if f := p.checkUnit(info.Unit); f != nil {
		return f
	}
	if f := p.entryFree(who, info.Unit, info.Name); f != nil {
		return f
	}
	if f := p.checkID(who, info.ID); f != nil {
		return f
	}
	old := p.User(who)
	in := p.in(who)
	var was event.UserInfo
	if old != nil {
		was = old.Info
		if directory.NoSecret(&secret) {
			secret = old.Secret
		}
	}
	if was.Unit != info.Unit || old == nil {
		if was.Unit != "" {
			in = directory.Without(in, p.ref(event.UnitPrincipal(was.Unit)))
		}
		if info.Unit != "" {
			in = directory.With(in, p.ref(event.UnitPrincipal(info.Unit)))
		}
		if r, ok := p.d.Find(event.DomainPrincipal(directory.Domain(who))); ok && old == nil {
			in = directory.With(in, r)
		}
		p.setIn(who, in)
	}
	p.moveEntry(who, was.Unit, info.Unit, was.Name, info.Name)
	p.users[who] = &directory.User{URI: who, Info: info, Secret: secret}
	return nil
}

// RemoveUser removes an account.
func (p *Plan) RemoveUser(who event.Principal) *Fault {
	u := p.User(who)
	if u == nil {
		return Refuse(NotFound, "D3", who, "there is no user %s", who)
	}
	for _, changed := range p.members {
		delete(changed, who) // the removal covers its changes
	}
	p.moveEntry(who, u.Info.Unit, "", u.Info.Name, "")
	p.users[who], p.userIn[who] = nil, nil
	return nil
}

// PutGroup creates a group or replaces its fields.
func (p *Plan) PutGroup(id event.GroupID, info event.GroupInfo) *Fault {
	if f := guid("the id of the group", string(id)); f != nil {
		return f
	}
	if f := name("the name of the group", info.Name); f != nil {
		return f
	}
	if f := line("the description of the group", info.Description, MaxTextBytes); f != nil {
		return f
	}
	if f := name("the claim value of the group", info.ClaimValue); f != nil && info.ClaimValue != "" {
		return f
	}
	if f := line("the e-mail address of the group", info.Email, MaxNameBytes); f != nil {
		return f
	}
	who := event.GroupPrincipal(id)
	if planned, ok := p.groups[id]; ok && planned == nil {
		return removed(who)
	}
	if other := p.GroupByName(info.Name); other != nil && other.ID != id {
		return Refuse(Conflict, "D2", event.GroupPrincipal(other.ID), "another group has the name %q", other.Info.Name)
	}
	if f := p.checkUnit(info.Unit); f != nil {
		return f
	}
	if f := p.entryFree(who, info.Unit, info.Name); f != nil {
		return f
	}
	var was event.GroupInfo
	if old := p.Group(id); old != nil {
		was = old.Info
		p.groupNames[event.FoldName(was.Name)] = ""
	} else {
		p.setIn(who, nil)
	}
	p.groupNames[event.FoldName(info.Name)] = id
	p.moveEntry(who, was.Unit, info.Unit, was.Name, info.Name)
	p.groups[id] = &directory.Group{ID: id, Info: info}
	return nil
}

// RemoveGroup removes a group. Its cost does not depend on the number of members.
func (p *Plan) RemoveGroup(id event.GroupID) *Fault {
	g := p.Group(id)
	who := event.GroupPrincipal(id)
	if g == nil {
		return Refuse(NotFound, "D3", who, "there is no group with the id %s", id)
	}
	for _, changed := range p.members {
		delete(changed, who)
	}
	delete(p.members, id)
	p.groupNames[event.FoldName(g.Info.Name)] = ""
	p.moveEntry(who, g.Info.Unit, "", g.Info.Name, "")
	p.groups[id] = nil
	p.gone[p.ref(who)] = true
	return nil
}

func (p *Plan) isMember(id event.GroupID, who event.Principal) bool {
	if is, ok := p.members[id][who]; ok {
		return is
	}
	return p.wasMember(id, who)
}

func (p *Plan) wasMember(id event.GroupID, who event.Principal) bool {
	r, ok := p.d.Find(event.GroupPrincipal(id))
	return ok && p.d.HasMember(r, who)
}

func (p *Plan) noteMember(id event.GroupID, who event.Principal, comes bool) {
	changed := p.members[id]
	if changed == nil {
		changed = map[event.Principal]bool{}
		p.members[id] = changed
	}
	if p.wasMember(id, who) == comes {
		delete(changed, who)
	} else {
		changed[who] = comes
	}
}

// AddMember adds an account or a group to a group. It has no effect if it is a member already.
//
// Rule D4: Only accounts and groups can be members of a group.
//
// Rule D5: A group cannot contain itself through other groups. A unit cannot be below itself.
//
// Rule D6: A principal can be in at most 1,000 groups. Units can be at most 32 levels deep. One change can have at most
// 100,000 principals. One step of an import can have at most 20,000 rows.
func (p *Plan) AddMember(id event.GroupID, who event.Principal) *Fault {
	group := event.GroupPrincipal(id)
	switch {
	case p.Group(id) == nil:
		return Refuse(NotFound, "D3", group, "there is no group with the id %s", id)
	case !directory.IsGroup(who) && !IsUser(who):
		return Refuse(Invalid, "D4", who, "%q is neither an account nor a group, so it cannot be a member of a group", who)
	case !directory.Known(p, who):
		return Refuse(NotFound, "D3", who, "%s does not exist", who)
	case p.isMember(id, who):
		return nil
	}
	g := p.ref(group)
	if who == group {
		return Refuse(Conflict, "D5", who, "a group cannot be a member of itself")
	}
	up := p.climb([]directory.Ref{g})
	if directory.IsGroup(who) && slices.Contains(up, p.ref(who)) {
		return Refuse(Conflict, "D5", who, "%s cannot become a member of group %s, because the groups would contain each other", who, id)
	}
	in := directory.With(p.in(who), g)
	if n := max(len(in), len(up)); n > MaxGroupsOf {
		return Refuse(TooLarge, "D6", who, "%s would be in %d groups; the maximum is %d", who, n, MaxGroupsOf)
	}
	p.setIn(who, in)
	p.noteMember(id, who, true)
	return nil
}

// RemoveMember removes an account or a group from a group. It has no effect if it is not a member.
func (p *Plan) RemoveMember(id event.GroupID, who event.Principal) *Fault {
	if p.Group(id) == nil {
		return Refuse(NotFound, "D3", event.GroupPrincipal(id), "there is no group with the id %s", id)
	}
	if !p.isMember(id, who) {
		if !directory.Known(p, who) {
			return Refuse(NotFound, "D3", who, "%s does not exist", who)
		}
		return nil
	}
	p.setIn(who, directory.Without(p.in(who), p.ref(event.GroupPrincipal(id))))
	p.noteMember(id, who, false)
	return nil
}

// SetMembers sets the members of a group.
func (p *Plan) SetMembers(id event.GroupID, list []event.Principal) *Fault {
	if f := p.KeepMembers(id, list); f != nil { // remove first, so that members may change places without forming a cycle
		return f
	}
	for _, who := range list {
		if f := p.AddMember(id, who); f != nil {
			return f
		}
	}
	return nil
}

// KeepMembers removes all members that are not in the list.
func (p *Plan) KeepMembers(id event.GroupID, list []event.Principal) *Fault {
	stays := make(map[event.Principal]bool, len(list))
	for _, who := range list {
		stays[who] = true
	}
	var leave []event.Principal
	for who := range p.d.Members(event.GroupPrincipal(id)) {
		if !stays[who] && p.isMember(id, who) {
			leave = append(leave, who)
		}
	}
	for who, comes := range p.members[id] {
		if comes && !stays[who] {
			leave = append(leave, who)
		}
	}
	for _, who := range leave {
		if f := p.RemoveMember(id, who); f != nil {
			return f
		}
	}
	return nil
}

// PutUnit creates a unit or replaces its fields.
func (p *Plan) PutUnit(id event.UnitID, info event.UnitInfo) *Fault {
	if f := guid("the id of the unit", string(id)); f != nil {
		return f
	}
	if f := name("the name of the unit", info.Name); f != nil {
		return f
	}
	if f := line("the description of the unit", info.Description, MaxTextBytes); f != nil {
		return f
	}
	if f := p.checkUnit(info.Parent); f != nil {
		return f
	}
	who := event.UnitPrincipal(id)
	if planned, ok := p.units[id]; ok && planned == nil {
		return removed(who)
	}
	if other := p.UnitByName(info.Parent, info.Name); other != nil && other.ID != id {
		return Refuse(Conflict, "D2", event.UnitPrincipal(other.ID), "another unit in the same place has the name %q", other.Info.Name)
	}
	var in []directory.Ref
	if info.Parent != "" {
		in = []directory.Ref{p.ref(event.UnitPrincipal(info.Parent))}
	}
	up := p.climb(in)
	if slices.Contains(up, p.ref(who)) {
		return Refuse(Conflict, "D5", event.UnitPrincipal(info.Parent), "unit %s cannot be the parent of unit %s, because it is that unit or inside it", info.Parent, id)
	}
	if len(up)+p.height(id) > MaxUnitDepth {
		return Refuse(TooLarge, "D6", who, "the unit would be too deep: units have at most %d levels", MaxUnitDepth)
	}
	old := p.Unit(id)
	if old != nil {
		p.unitNames[directory.PlaceName(old.Info.Parent, old.Info.Name)] = ""
	}
	if old == nil || old.Info.Parent != info.Parent {
		p.setIn(who, in)
	}
	p.unitNames[directory.PlaceName(info.Parent, info.Name)] = id
	p.units[id] = &directory.Unit{ID: id, Info: info}
	return nil
}

// height returns the levels of units from a unit down, including itself. Units that the plan moved also count where
// they were.
func (p *Plan) height(id event.UnitID) int {
	r, ok := p.d.Find(event.UnitPrincipal(id))
	if !ok {
		return 1
	}
	deepest := 0
	for _, b := range p.d.Below(r) {
		deepest = max(deepest, len(p.d.Above(b)))
	}
	return deepest - len(p.d.Above(r)) + 1
}

// RemoveUnit removes an empty unit.
func (p *Plan) RemoveUnit(id event.UnitID) *Fault {
	u := p.Unit(id)
	who := event.UnitPrincipal(id)
	if u == nil {
		return Refuse(NotFound, "D3", who, "there is no unit with the id %s", id)
	}
	if in := p.resident(id); in != "" {
		return Refuse(Conflict, "D7", in, "unit %q still has %s; move or remove everything in it first", u.Info.Name, in)
	}
	p.unitNames[directory.PlaceName(u.Info.Parent, u.Info.Name)] = ""
	p.setIn(who, nil)
	p.units[id] = nil
	return nil
}

// resident returns an account, group or unit that will be in a unit; "" if it will be empty.
func (p *Plan) resident(id event.UnitID) event.Principal {
	for who := range p.d.Members(event.UnitPrincipal(id)) {
		if g, ok := who.Group(); ok {
			if at := p.Group(g); at != nil && at.Info.Unit == id {
				return who
			}
		} else if u := p.User(who); u != nil && u.Info.Unit == id {
			return who
		}
	}
	if at, ok := p.d.Find(event.UnitPrincipal(id)); ok {
		for _, r := range p.d.Kids(at) {
			kid, _ := p.principal(r).Unit()
			if u := p.Unit(kid); u != nil && u.Info.Parent == id {
				return p.principal(r)
			}
		}
	}
	var in []event.Principal
	for who, u := range p.users {
		if u != nil && u.Info.Unit == id {
			in = append(in, who)
		}
	}
	for g, at := range p.groups {
		if at != nil && at.Info.Unit == id {
			in = append(in, event.GroupPrincipal(g))
		}
	}
	for kid, u := range p.units {
		if u != nil && u.Info.Parent == id {
			in = append(in, event.UnitPrincipal(kid))
		}
	}
	if len(in) == 0 {
		return ""
	}
	return slices.Min(in)
}
