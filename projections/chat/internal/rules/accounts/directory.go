package accounts

import (
	"cmp"
	"fmt"
	"slices"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/directory/bulk"
	"parley/projections/chat/directory/plan"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/roles"
)

// CreateUser creates an account.
type CreateUser struct {
	User   event.Principal `wire:"1"`
	Info   event.UserInfo  `wire:"2"`
	Secret event.Secret    `wire:"3"`

	Groups chatcmd.GroupsClaim `wire:"22"` // of an account that single sign-on creates
}

// ChangeUser replaces the fields of an account. An empty secret keeps the old one. Revision 0 skips the check for a
// concurrent change.
type ChangeUser struct {
	User     event.Principal `wire:"1"`
	Info     event.UserInfo  `wire:"2"`
	Secret   event.Secret    `wire:"3"`
	Revision event.Offset    `wire:"4"`
	To       event.Principal `wire:"5"` // the new address, for which Secret is made; empty: it stays
}

// RemoveUser removes an account.
type RemoveUser struct {
	User event.Principal `wire:"1"`
}

// CreateGroup creates a group. An empty ID gets a new one. Members are users and groups.
type CreateGroup struct {
	ID      event.GroupID     `wire:"1"`
	Info    event.GroupInfo   `wire:"2"`
	Members []event.Principal `wire:"3"`
}

// ChangeGroup replaces the fields of a group, then adds the members in Add and removes those in Remove. With Replace
// the members become exactly Add, and Remove must be empty. Revision 0 skips the check for a concurrent change.
type ChangeGroup struct {
	ID       event.GroupID     `wire:"1"`
	Info     event.GroupInfo   `wire:"2"`
	Replace  bool              `wire:"3"`
	Add      []event.Principal `wire:"4"`
	Remove   []event.Principal `wire:"5"`
	Revision event.Offset      `wire:"6"`
}

// RemoveGroup removes a group, its roles in rooms and its memberships. A group that a category names must be removed
// from the category first.
type RemoveGroup struct {
	ID event.GroupID `wire:"1"`
}

// CreateUnit creates an organisational unit. An empty ID gets a new one.
type CreateUnit struct {
	ID   event.UnitID   `wire:"1"`
	Info event.UnitInfo `wire:"2"`
}

// ChangeUnit replaces the fields of an organisational unit. Revision 0 skips the check for a concurrent change.
type ChangeUnit struct {
	ID       event.UnitID   `wire:"1"`
	Info     event.UnitInfo `wire:"2"`
	Revision event.Offset   `wire:"3"`
}

// RemoveUnit removes an organisational unit. It must be empty, and no category may name it.
type RemoveUnit struct {
	ID event.UnitID `wire:"1"`
}

// ImportDirectory creates, changes and removes accounts, groups and units, at most MaxImportRows. Rows may refer to
// each other in any order. Rows that change nothing lead to no event, so an import can be repeated. If one row is
// invalid nothing is changed, and Refusal.Rows lists all invalid rows.
type ImportDirectory struct {
	Rows []bulk.Row `wire:"1"`
}

// MaxImportRows bounds one import, so that its events fit into one entry of the log.
const MaxImportRows = 20_000

// stale compares the revision that the caller has seen with the present one. show is the command that shows the object.
//
// Rule D8: A change of an account, group or unit is refused if it names an outdated revision (R13).
func stale(what, show string, seen, now event.Offset) error {
	if seen == 0 || seen == now {
		return nil
	}
	return state.Faulty(what, plan.Refuse(plan.Conflict, "D8", "", "%s", refusal.Outdated(show, seen)))
}

// follow turns a plan into a decision: its changes, the end of sessions whose users lose the right to be in their
// rooms, and its removals.
func (d Decider) follow(what string, p *plan.Plan, r rules.Result) (rules.Decision, error) {
	changes, removals := p.Events()
	if err := cmp.Or(d.unnamed(what, removals), d.checkClaimValues(what, changes)); err != nil {
		return rules.Decision{}, err
	}
	if err := d.checkDeclaredBots(changes); err != nil {
		return rules.Decision{}, err
	}
	out := rules.Decision{Result: r}
	for _, was := range p.Renamed() {
		for x := range d.State.SessionsOf(was) {
			out.Events = append(out.Events, d.Parted(&x, event.PartSignedOut))
		}
	}
	out.Events = append(out.Events, d.recategorize(p, changes)...)
	for _, e := range changes {
		out.Events = append(out.Events, d.Draft("", e))
	}
	for _, x := range rules.Lose(d.State, p) {
		out.Events = append(out.Events, d.Parted(&x, event.PartKicked))
	}
	for _, e := range removals {
		out.Events = append(out.Events, d.Draft("", e))
	}
	return out, nil
}

// unnamed refuses to remove a group or unit that is in use: a denied group must not be admitted because it is gone.
//
// Rule D7: Objects in use cannot be removed: a unit that contains accounts, groups or units; a group or unit that a
// category names or that has a policy; a side of an information barrier. An administrator also cannot remove an
// account, group, unit or category that an active legal hold, content policy or supervision names.
func (d Decider) unnamed(what string, removals []event.Event) (err error) {
	gone := map[directory.Ref]event.Principal{}
	for _, e := range removals {
		var p event.Principal
		switch e := e.(type) {
		case *event.GroupRemoved:
			p = event.GroupPrincipal(e.Group)
		case *event.UnitRemoved:
			p = event.UnitPrincipal(e.Unit)
		case *event.UserRemoved: // categories can name accounts that do not exist
			p = e.User
		default:
			continue
		}
		for _, w := range d.State.WallsNaming(p) {
			cause := fmt.Sprintf("is a side of information barrier %q; remove the barrier first", w.Info.Name)
			return d.RefuseInUse(what, p, d.State.Called(p), cause, roles.WallRead)
		}
		if err := d.CheckPrincipalUnprotected(what, p); err != nil {
			return err
		}
		if scope := d.State.Book.Granted(p); scope != "" && directory.IsCollective(p) {
			return state.Faulty(what, plan.Refuse(plan.Conflict, "D7", p,
				"policy %s is granted to %s; revoke that grant first", scope, d.State.Called(p)))
		}
		if r, ok := d.State.Dir.Find(p); ok {
			gone[r] = p
		}
	}
	if len(gone) == 0 {
		return nil
	}
	d.State.CategoryTable.Scan(func(g *state.CategoryRow) bool {
		for _, r := range slices.Concat(g.Allowed.Shared, g.Denied.Shared, g.Creators.Shared) {
			if p, ok := gone[r]; ok {
				err = state.Faulty(what, plan.Refuse(plan.Conflict, "D7", p, "category %q refers to %s; change the category first", g.Info.Name, p))
			}
		}
		return err == nil
	})
	return err
}

// putUser creates or changes an account.
func (d Decider) putUser(what string, p *plan.Plan, who event.Principal, info event.UserInfo,
	secret event.Secret) (rules.Decision, error) {
	if f := p.PutUser(who, info, secret); f != nil {
		return rules.Decision{}, state.Faulty(what, f)
	}
	return d.follow(what, p, rules.Result{})
}

func (d Decider) CreateUser(c *CreateUser) (rules.Decision, error) {
	if d.State.Dir.User(c.User) != nil {
		return rules.Decision{}, state.Faulty("create the user", plan.Refuse(plan.Conflict, "D2", c.User, "%s exists already", c.User))
	}
	out, err := d.putUser("create the user", d.State.Plan(), c.User, c.Info, c.Secret)
	if err == nil {
		out.Events, err = d.followClaim(out.Events, c.User, c.Groups, true)
	}
	return out, err
}

// ChangeUser replaces the fields. The sessions end of a user who is disabled, or who loses rights with a move to
// another unit.
func (d Decider) ChangeUser(c *ChangeUser) (rules.Decision, error) {
	what := fmt.Sprintf("change user %s", c.User)
	u := d.State.Dir.User(c.User)
	if u == nil {
		return rules.Decision{}, state.Faulty("change the user", plan.Refuse(plan.NotFound, "D3", c.User, "there is no user %s", c.User))
	}
	if err := stale(what, "user get", c.Revision, u.Revision); err != nil {
		return rules.Decision{}, err
	}
	p, who, info := d.State.Plan(), cmp.Or(c.To, c.User), c.Info
	if info.ID = cmp.Or(info.ID, u.Info.ID); who != c.User {
		if err := planRename(d.State, what, p, c.User, who); err != nil {
			return rules.Decision{}, err
		}
	}
	out, err := d.putUser(what, p, who, info, c.Secret)
	if err != nil || directory.NoSecret(&c.Secret) {
		return out, err
	}
	// The same password again is recorded too, because it ends the user's sign-ins. In an import it is no change.
	changed := d.Draft("", &event.UserChanged{User: who, Info: info, Secret: c.Secret})
	out.Events = slices.DeleteFunc(out.Events, func(e event.Draft) bool { return e.Event.Kind() == event.KindUserChanged })
	renamed := slices.IndexFunc(out.Events, func(e event.Draft) bool { return e.Event.Kind() == event.KindUserRenamed })
	out.Events = slices.Insert(out.Events, renamed+1, changed)
	return out, nil
}

func (d Decider) RemoveUser(c *RemoveUser) (rules.Decision, error) {
	p := d.State.Plan()
	if f := p.RemoveUser(c.User); f != nil {
		return rules.Decision{}, state.Faulty("remove the user", f)
	}
	return d.follow("remove the user", p, rules.Result{})
}

func (d Decider) CreateGroup(c *CreateGroup) (rules.Decision, error) {
	what := fmt.Sprintf("create group %q", c.Info.Name)
	raw, err := d.FreshID(what, string(c.ID))
	if err != nil {
		return rules.Decision{}, err
	}
	id := event.GroupID(raw)
	if d.State.Dir.Group(id) != nil {
		return rules.Decision{}, state.Faulty(what, plan.Refuse(plan.Conflict, "D2", event.GroupPrincipal(id), "there is already a group with the id %s", id))
	}
	p := d.State.Plan()
	if f := p.PutGroup(id, c.Info); f != nil {
		return rules.Decision{}, state.Faulty(what, f)
	}
	if f := setMembers(p, id, c.Members); f != nil {
		return rules.Decision{}, state.Faulty(what, f)
	}
	return d.follow(what, p, rules.Result{Group: id})
}

func setMembers(p *plan.Plan, id event.GroupID, members []event.Principal) *plan.Fault {
	if len(members) > plan.MaxMembers {
		return plan.Refuse(plan.TooLarge, "D6", event.GroupPrincipal(id), "the list has %d members; the maximum is %d", len(members), plan.MaxMembers)
	}
	return p.SetMembers(id, members)
}

func (d Decider) ChangeGroup(c *ChangeGroup) (rules.Decision, error) {
	who := event.GroupPrincipal(c.ID)
	g := d.State.Dir.Group(c.ID)
	if g == nil {
		return rules.Decision{}, state.Faulty("change the group", plan.Refuse(plan.NotFound, "D3", who, "there is no group with the id %s", c.ID))
	}
	what := fmt.Sprintf("change group %q", g.Info.Name)
	if err := stale(what, "group get", c.Revision, g.Revision); err != nil {
		return rules.Decision{}, err
	}
	p := d.State.Plan()
	f := p.PutGroup(c.ID, c.Info)
	switch {
	case f != nil:
	case c.Replace && len(c.Remove) > 0:
		f = plan.Refuse(plan.Invalid, "D1", who, "one command cannot both replace the members and remove some")
	case c.Replace:
		f = setMembers(p, c.ID, c.Add)
	case len(c.Add)+len(c.Remove) > plan.MaxMembers:
		f = plan.Refuse(plan.TooLarge, "D6", who, "the command adds and removes %d members; the maximum is %d", len(c.Add)+len(c.Remove), plan.MaxMembers)
	default:
		f = changeMembers(p, c)
	}
	if f != nil {
		return rules.Decision{}, state.Faulty(what, f)
	}
	return d.follow(what, p, rules.Result{Group: c.ID})
}

func changeMembers(p *plan.Plan, c *ChangeGroup) *plan.Fault {
	for _, m := range c.Remove {
		if f := p.RemoveMember(c.ID, m); f != nil {
			return f
		}
	}
	for _, m := range c.Add {
		if slices.Contains(c.Remove, m) {
			return plan.Refuse(plan.Invalid, "D1", m, "%s is both added and removed", m)
		}
		if f := p.AddMember(c.ID, m); f != nil {
			return f
		}
	}
	return nil
}

func (d Decider) RemoveGroup(c *RemoveGroup) (rules.Decision, error) {
	p := d.State.Plan()
	if f := p.RemoveGroup(c.ID); f != nil {
		return rules.Decision{}, state.Faulty("remove the group", f)
	}
	return d.follow(fmt.Sprintf("remove group %q", d.State.Dir.Group(c.ID).Info.Name), p, rules.Result{Group: c.ID})
}

func (d Decider) CreateUnit(c *CreateUnit) (rules.Decision, error) {
	what := fmt.Sprintf("create unit %q", c.Info.Name)
	raw, err := d.FreshID(what, string(c.ID))
	if err != nil {
		return rules.Decision{}, err
	}
	id := event.UnitID(raw)
	if d.State.Dir.Unit(id) != nil {
		return rules.Decision{}, state.Faulty(what, plan.Refuse(plan.Conflict, "D2", event.UnitPrincipal(id), "there is already a unit with the id %s", id))
	}
	return d.putUnit(what, id, c.Info)
}

func (d Decider) putUnit(what string, id event.UnitID, info event.UnitInfo) (rules.Decision, error) {
	p := d.State.Plan()
	if f := p.PutUnit(id, info); f != nil {
		return rules.Decision{}, state.Faulty(what, f)
	}
	return d.follow(what, p, rules.Result{Unit: id})
}

func (d Decider) ChangeUnit(c *ChangeUnit) (rules.Decision, error) {
	u := d.State.Dir.Unit(c.ID)
	if u == nil {
		return rules.Decision{}, state.Faulty("change the unit", plan.Refuse(plan.NotFound, "D3", event.UnitPrincipal(c.ID), "there is no unit with the id %s", c.ID))
	}
	what := fmt.Sprintf("change unit %q", u.Info.Name)
	if err := stale(what, "ou get", c.Revision, u.Revision); err != nil {
		return rules.Decision{}, err
	}
	return d.putUnit(what, c.ID, c.Info)
}

func (d Decider) RemoveUnit(c *RemoveUnit) (rules.Decision, error) {
	p := d.State.Plan()
	if f := p.RemoveUnit(c.ID); f != nil {
		return rules.Decision{}, state.Faulty("remove the unit", f)
	}
	return d.follow("remove the unit", p, rules.Result{Unit: c.ID})
}

func (d Decider) ImportDirectory(c *ImportDirectory) (rules.Decision, error) {
	if len(c.Rows) > MaxImportRows {
		return rules.Decision{}, state.Faulty("import the directory", plan.Refuse(plan.TooLarge, "D6", "", "there are %d rows; the maximum in one command is %d", len(c.Rows), MaxImportRows))
	}
	p := d.State.Plan()
	if r := state.BadRows(len(c.Rows), bulk.Import(p, c.Rows, d.Env.NewID)); r != nil {
		return rules.Decision{}, r
	}
	changes, removals := p.Events()
	return d.follow("import the directory", p, rules.Result{Changed: uint64(len(changes) + len(removals))})
}
