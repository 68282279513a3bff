package directory

import (
	"fmt"
	"slices"

	"parley/log/event"
	"parley/projections/internal/table"
)

// Folds reports whether Fold handles an event.
func Folds(e event.Event) bool {
	switch e.(type) {
	case *event.UserCreated, *event.UserChanged, *event.UserRenamed, *event.UserRemoved, *event.GroupCreated, *event.GroupChanged,
		*event.GroupRemoved, *event.UnitCreated, *event.UnitChanged, *event.UnitRemoved:
		return true
	}
	return false
}

// Fold applies an event and passes the changed rows to save, which may be nil. After an error, which means that the
// event cannot have happened in this state, nothing is changed.
func (d *Directory) Fold(e event.Envelope, save table.Saver) error {
	switch v := e.Event.(type) {
	case *event.UserCreated:
		if d.User(v.User) != nil {
			return fmt.Errorf("user %s exists already", v.User)
		}
		return d.putUser(save, nil, User{URI: v.User, Info: v.Info, Secret: v.Secret, Revision: e.Offset})
	case *event.UserChanged:
		old := d.User(v.User)
		if old == nil {
			return fmt.Errorf("there is no user %s", v.User)
		}
		u := User{URI: old.URI, Info: v.Info, Secret: v.Secret, Revision: e.Offset}
		if NoSecret(&u.Secret) && !e.Erased { // nobody knows an erased password, and the one before it must not become valid again
			u.Secret = old.Secret
		}
		u.notePasswordChange(old)
		return d.putUser(save, old, u)
	case *event.UserRenamed:
		return d.renameUser(save, v, e.Offset)
	case *event.UserRemoved:
		return d.removeUser(save, v.User, e.Offset)
	case *event.GroupCreated:
		if d.groups.Get(v.Group) != nil {
			return fmt.Errorf("group %s exists already", v.Group)
		}
		return d.putGroup(save, nil, Group{ID: v.Group, Info: v.Info, Revision: e.Offset}, v.Members, nil)
	case *event.GroupChanged:
		old := d.groups.Get(v.Group)
		if old == nil {
			return fmt.Errorf("there is no group %s", v.Group)
		}
		return d.putGroup(save, old, Group{ID: old.ID, Info: v.Info, Revision: e.Offset}, v.Added, v.Removed)
	case *event.GroupRemoved:
		return d.removeGroup(save, v.Group, e.Offset)
	case *event.UnitCreated:
		if d.units.Get(v.Unit) != nil {
			return fmt.Errorf("unit %s exists already", v.Unit)
		}
		return d.putUnit(save, nil, Unit{ID: v.Unit, Info: v.Info, Revision: e.Offset})
	case *event.UnitChanged:
		old := d.units.Get(v.Unit)
		if old == nil {
			return fmt.Errorf("there is no unit %s", v.Unit)
		}
		return d.putUnit(save, old, Unit{ID: old.ID, Info: v.Info, Revision: e.Offset})
	case *event.UnitRemoved:
		return d.removeUnit(save, v.Unit)
	}
	return fmt.Errorf("%s is not an event of the directory", e.Kind())
}

// notePasswordChange sets PasswordNoticed in the next revision of an account.
func (u *User) notePasswordChange(old *User) {
	u.PasswordNoticed = old.PasswordNoticed
	if u.Info.Origin.PasswordChanged > old.Info.Origin.PasswordChanged {
		u.PasswordNoticed = u.Revision
	}
}

// DropPassword deletes the password of an account, if there is one.
func (d *Directory) DropPassword(save table.Saver, user event.Principal) error {
	old := d.User(user)
	if old == nil || NoSecret(&old.Secret) {
		return nil
	}
	u := *old
	u.Secret = event.Secret{}
	return d.putUser(save, old, u)
}

// NoSecret reports whether a secret is empty.
func NoSecret(s *event.Secret) bool {
	return len(s.HA1SHA256) == 0 && len(s.HA1MD5) == 0 && len(s.Sealed) == 0
}

// place returns the id and number of a unit; nothing for the top.
func (d *Directory) place(id *event.UnitID) (Ref, bool, error) {
	if *id == "" {
		return 0, false, nil
	}
	u := d.units.Get(*id)
	if u == nil {
		return 0, false, fmt.Errorf("there is no unit %s", *id)
	}
	*id = u.ID // rows share the string
	return d.Intern(event.UnitPrincipal(u.ID)), true, nil
}

// move updates the place and relative name of an account or group.
func (d *Directory) move(p event.Principal, from, to event.UnitID, oldName, newName string) {
	if oldName != "" && (from != to || oldName != newName) {
		if has, _ := d.entryNames.Get(PlaceName(from, oldName)); has == p {
			d.entryNames.Delete(PlaceName(from, oldName))
		}
	}
	if newName != "" {
		d.entryNames.Set(PlaceName(to, newName), p)
	}
	if from == to {
		return
	}
	if from != "" {
		d.members.Delete(member{d.Intern(event.UnitPrincipal(from)), p})
	}
	if to != "" {
		d.members.Set(member{d.Intern(event.UnitPrincipal(to)), p})
	}
}

func (d *Directory) putUser(save table.Saver, old *User, u User) error {
	unit, lives, err := d.place(&u.Info.Unit)
	if err != nil {
		return err
	}
	var was User
	if old != nil {
		was = *old
		u.number, u.in = old.number, old.in
	} else {
		u.number, u.in = d.number(), []Ref{d.Intern(event.DomainPrincipal(Domain(u.URI)))}
		d.addresses.Set(u.URI, u.Revision, true)
	}
	if was.Info.Unit != u.Info.Unit {
		if was.Info.Unit != "" {
			u.in = Without(u.in, d.Intern(event.UnitPrincipal(was.Info.Unit)))
		}
		if lives {
			u.in = With(u.in, unit)
		}
	}
	d.move(u.URI, was.Info.Unit, u.Info.Unit, was.Info.Name, u.Info.Name)
	d.moveMailbox(u.URI, was.Info.Email, u.Info.Email)
	d.users.put(save, &u)
	d.moveSID(u.URI, was.Info.Origin.SID, d.User(u.URI).Info.Origin.SID) // shares the packed string
	return nil
}

// renameUser moves an account with its number, its password and its memberships.
func (d *Directory) renameUser(save table.Saver, v *event.UserRenamed, at event.Offset) error {
	old := d.User(v.User)
	if old == nil || d.User(v.To) != nil {
		return fmt.Errorf("there is no user %s, or user %s exists already", v.User, v.To)
	}
	u := User{URI: v.To, Info: v.Info, Secret: old.Secret, Revision: at}
	u.notePasswordChange(old)
	if _, _, err := d.place(&u.Info.Unit); err != nil {
		return err
	}
	if u.Secret.User == v.To {
		u.Secret.User = ""
	} else if u.Secret.User == "" && !NoSecret(&u.Secret) {
		u.Secret.User = v.User
	}
	groups := d.MemberOf(v.User)
	if err := d.removeUser(save, v.User, at); err != nil {
		return err
	}
	d.addresses.Set(v.To, at, true)
	if err := d.putUser(save, &User{number: old.number, in: []Ref{d.Intern(event.DomainPrincipal(Domain(v.To)))}}, u); err != nil {
		return err
	}
	for _, g := range groups {
		d.addMember(save, g, v.To)
	}
	return nil
}

func (d *Directory) removeUser(save table.Saver, p event.Principal, at event.Offset) error {
	u := d.User(p)
	if u == nil {
		return fmt.Errorf("there is no user %s", p)
	}
	for _, g := range d.MemberOf(p) {
		d.dropMember(save, g, p)
	}
	d.move(p, u.Info.Unit, "", u.Info.Name, "")
	d.moveMailbox(p, u.Info.Email, "")
	d.moveSID(p, u.Info.Origin.SID, "")
	d.users.remove(save, u)
	d.addresses.Set(p, at, false)
	return nil
}

func (d *Directory) putGroup(save table.Saver, old *Group, g Group, added, removed []event.Principal) error {
	if _, _, err := d.place(&g.Info.Unit); err != nil {
		return err
	}
	p := event.GroupPrincipal(g.ID)
	for _, m := range slices.Concat(added, removed) {
		if IsCollective(m) && !IsGroup(m) || m != p && !d.Exists(m) {
			return fmt.Errorf("member %s of group %s is neither a user nor a group", m, g.ID)
		}
	}
	var was Group
	if old != nil {
		was = *old
		if has, _ := d.groupNames.Get(event.FoldName(was.Info.Name)); has == g.ID {
			d.groupNames.Delete(event.FoldName(was.Info.Name))
		}
	}
	p = d.Principal(d.Intern(p)) // rows share the string
	g.ID, _ = p.Group()
	d.groupNames.Set(event.FoldName(g.Info.Name), g.ID)
	d.addresses.SetGroup(g.ID, g.Revision, was.Info.Name, g.Info.Name)
	d.move(p, was.Info.Unit, g.Info.Unit, was.Info.Name, g.Info.Name)
	d.groups.Put(save, &g)
	for _, m := range removed {
		d.dropMember(save, p, m)
	}
	for _, m := range added {
		d.addMember(save, p, m)
	}
	return nil
}

func (d *Directory) memberKey(group, who event.Principal) []byte {
	id, _ := group.Group()
	return table.Key(d.prefix, string(id), string(who))
}

// addMember adds an account or a group to a group. It has no effect if it is a member already.
func (d *Directory) addMember(save table.Saver, group, who event.Principal) {
	g := d.Intern(group)
	if stored, isAccount := d.users.changeGroups(who, With, g); isAccount {
		who = stored
	} else {
		r := d.Intern(who)
		n := d.nodes.get(r)
		d.setIn(r, With(n.in, g))
		who = n.principal
	}
	if _, had := d.members.Set(member{g, who}); !had && save != nil {
		save.Set(d.memberKey(group, who), nil)
	}
}

// dropMember removes an account or a group from a group, if it is a member.
func (d *Directory) dropMember(save table.Saver, group, who event.Principal) {
	g := d.Intern(group)
	if _, had := d.members.Delete(member{g, who}); !had {
		return
	}
	if save != nil {
		save.Delete(d.memberKey(group, who))
	}
	if _, isAccount := d.users.changeGroups(who, Without, g); isAccount {
		return
	}
	if n := d.node(who); n != nil {
		d.setIn(d.Intern(who), Without(n.in, g))
	}
}

func (d *Directory) removeGroup(save table.Saver, id event.GroupID, at event.Offset) error {
	g := d.groups.Get(id)
	if g == nil {
		return fmt.Errorf("there is no group %s", id)
	}
	p := event.GroupPrincipal(id)
	for _, m := range slices.Collect(d.Members(p)) {
		d.dropMember(save, p, m)
	}
	for _, in := range d.MemberOf(p) {
		d.dropMember(save, in, p)
	}
	if has, _ := d.groupNames.Get(event.FoldName(g.Info.Name)); has == id {
		d.groupNames.Delete(event.FoldName(g.Info.Name))
	}
	d.addresses.SetGroup(id, at, g.Info.Name, "")
	d.move(p, g.Info.Unit, "", g.Info.Name, "")
	d.groups.Remove(save, id)
	return nil
}

func (d *Directory) putUnit(save table.Saver, old *Unit, u Unit) error {
	parent, has, err := d.place(&u.Info.Parent)
	if err != nil {
		return err
	}
	r := d.Intern(event.UnitPrincipal(u.ID))
	var in []Ref
	if has {
		in = []Ref{parent}
	}
	if old != nil {
		d.dropUnitName(old)
	}
	d.unitNames.Set(PlaceName(u.Info.Parent, u.Info.Name), u.ID)
	if n := d.nodes.get(r); !slices.Equal(n.in, in) {
		d.setIn(r, in)
	}
	d.units.Put(save, &u)
	return nil
}

func (d *Directory) dropUnitName(u *Unit) {
	if has, _ := d.unitNames.Get(PlaceName(u.Info.Parent, u.Info.Name)); has == u.ID {
		d.unitNames.Delete(PlaceName(u.Info.Parent, u.Info.Name))
	}
}

func (d *Directory) removeUnit(save table.Saver, id event.UnitID) error {
	u := d.units.Get(id)
	if u == nil {
		return fmt.Errorf("there is no unit %s", id)
	}
	if who, has := d.Resident(id); has {
		return fmt.Errorf("%s is still in unit %s", who, id)
	}
	d.dropUnitName(u)
	d.setIn(d.Intern(event.UnitPrincipal(id)), nil)
	d.units.Remove(save, id)
	return nil
}

// Resident returns an account, group or unit that is directly in a unit, if there is one.
func (d *Directory) Resident(id event.UnitID) (who event.Principal, has bool) {
	p := event.UnitPrincipal(id)
	for m := range d.Members(p) {
		return m, true
	}
	if n := d.node(p); n != nil && len(n.kids) > 0 {
		kid := d.nodes.get(n.kids[0])
		return kid.principal, true
	}
	return "", false
}
