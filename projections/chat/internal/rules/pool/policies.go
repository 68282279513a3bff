package pool

import (
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/holds"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
	"parley/projections/chat/policy"
)

// SetPolicy creates or replaces the policy of a scope. Users who may no longer use persistent chat leave all rooms.
//
// Here and in the commands below, scopes are in canonical form (policy.ParseScope), Revision 0 skips the check for a
// concurrent change, and Create fails if the scope has one already. Without Create all but the global one must exist.
type SetPolicy struct {
	Scope    event.Scope      `wire:"1"`
	Info     event.PolicyInfo `wire:"2"`
	Create   bool             `wire:"3"`
	Revision event.Offset     `wire:"4"`
}

// RemovePolicy removes the policy of a scope. Force removes it although it is granted.
type RemovePolicy struct {
	Scope event.Scope `wire:"1"`
	Force bool        `wire:"2"`
}

// GrantPolicy grants the policy of a scope "user:TAG" to users, groups and units, at most MaxPrincipals. An empty scope
// revokes their grants.
type GrantPolicy struct {
	Users []event.Principal `wire:"1"`
	Scope event.Scope       `wire:"2"`

	GroupsAndUnits []event.Principal `wire:"3"`
}

// SetConfiguration creates or replaces the configuration of a scope.
type SetConfiguration struct {
	Scope    event.Scope             `wire:"1"`
	Info     event.ConfigurationInfo `wire:"2"`
	Create   bool                    `wire:"3"`
	Revision event.Offset            `wire:"4"`
}

// RemoveConfiguration removes the configuration of a scope. The global one then has its defaults.
type RemoveConfiguration struct {
	Scope event.Scope `wire:"1"`
}

// SetCompliance creates or replaces the compliance configuration of a scope.
type SetCompliance struct {
	Scope    event.Scope          `wire:"1"`
	Info     event.ComplianceInfo `wire:"2"`
	Create   bool                 `wire:"3"`
	Revision event.Offset         `wire:"4"`
}

// RemoveCompliance removes the compliance configuration of a scope.
type RemoveCompliance struct {
	Scope event.Scope `wire:"1"`
}

// maxPolicies bounds the scopes that have a policy.
const maxPolicies = 10_000

func noSuch(what string, s event.Scope) error {
	return refusal.Refuse(refusal.CodeNotFound, "there is no %s %q", what, s)
}

// checkScope refuses to set something for a scope that is invalid, exists already, or was changed meanwhile. now is its
// present revision, 0 if it does not exist; show is the command that shows it.
func checkScope(what, show string, scope event.Scope, create bool, seen, now event.Offset) error {
	if s, err := policy.ParseScope(string(scope)); err != nil || s != scope {
		return refusal.Refuse(refusal.CodeInvalid, "cannot set the %s: the scope %q is not valid; use global, site:NAME, pool:DOMAIN or user:NAME in lower case", what, scope)
	}
	switch {
	case create && now != 0:
		return refusal.Refuse(refusal.CodeConflict, "cannot create the %s: %q has one already; change that one", what, scope).Breaks("R12", "")
	case !create && now == 0 && scope != policy.Global:
		return noSuch(what, scope)
	}
	return refusal.Changed("the "+what+" of "+string(scope), show, seen, now)
}

func (d Decider) SetPolicy(c *SetPolicy) (rules.Decision, error) {
	old, exists := d.State.Book.Policy(c.Scope)
	if err := checkScope("policy", "policy get", c.Scope, c.Create, c.Revision, old.Revision); err != nil {
		return rules.Decision{}, err
	}
	if err := rules.CheckLine("the description of the policy", c.Info.Description, policy.MaxText); err != nil {
		return rules.Decision{}, err
	}
	switch {
	case !exists && rules.Count(d.State.Book.Policies()) >= maxPolicies:
		return rules.Decision{}, refusal.Refuse(refusal.CodeTooLarge, "cannot create the policy: there are %d already, which is the maximum", maxPolicies)
	case exists && old.Info == c.Info:
		return rules.Decision{}, nil
	}
	return d.withKicks(&event.PolicySet{Scope: c.Scope, Info: c.Info})
}

func (d Decider) RemovePolicy(c *RemovePolicy) (rules.Decision, error) {
	if _, exists := d.State.Book.Policy(c.Scope); !exists {
		return rules.Decision{}, noSuch("policy", c.Scope)
	}
	if u, granted := d.State.Book.GrantedTo(c.Scope); granted && !c.Force {
		if directory.IsCollective(u) {
			return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "cannot remove policy %s: it is granted to "+
				"%s; revoke that grant first, or remove it with force (--force)", c.Scope, d.State.Called(u)).About(u)
		}
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "cannot remove policy %s: it is granted to users, such as %s; take it from them first, or remove it with force (--force)", c.Scope, u).About(u)
	}
	return d.withKicks(&event.PolicyRemoved{Scope: c.Scope})
}

// GrantPolicy grants a policy to all of the users, groups and units, or to none.
func (d Decider) GrantPolicy(c *GrantPolicy) (rules.Decision, error) {
	if len(c.Users) > rules.MaxPrincipals {
		return rules.Decision{}, refusal.Refuse(refusal.CodeTooLarge, "cannot grant the policy to %d users in one command; the maximum is %d", len(c.Users), rules.MaxPrincipals)
	}
	if len(c.GroupsAndUnits) > rules.MaxPrincipals {
		return rules.Decision{}, refusal.Refuse(refusal.CodeTooLarge,
			"cannot grant the policy to %d groups and units in one command; the maximum is %d",
			len(c.GroupsAndUnits), rules.MaxPrincipals)
	}
	if c.Scope != "" {
		if !policy.IsUser(c.Scope) {
			return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "cannot grant policy %q to users; only policies with a name such as user:NAME can be granted", c.Scope)
		}
		if _, exists := d.State.Book.Policy(c.Scope); !exists {
			return rules.Decision{}, noSuch("policy", c.Scope)
		}
	}
	var bad refusal.Faults
	var users, groupsAndUnits []event.Principal
	for i, u := range c.Users {
		switch {
		case d.State.Dir.User(u) == nil:
			bad.Add(i, refusal.Refuse(refusal.CodeNotFound, "there is no user %q", u).About(u))
		case d.State.Book.Granted(u) != c.Scope:
			users = append(users, u)
		}
	}
	for i, p := range c.GroupsAndUnits {
		_, isUnit := p.Unit()
		isKnown := d.State.Dir.Exists(p) || p == state.AllGuests // WithGuests creates that group
		switch {
		case !isUnit && !directory.IsGroup(p) || !isKnown:
			bad.Add(len(c.Users)+i, refusal.Refuse(refusal.CodeNotFound, "there is no group or unit %q", p).About(p))
		case d.State.Book.Granted(p) != c.Scope:
			groupsAndUnits = append(groupsAndUnits, p)
		}
	}
	if err := bad.Refusal("grant the policy"); err != nil {
		return rules.Decision{}, err
	}
	if len(users)+len(groupsAndUnits) == 0 {
		return rules.Decision{}, nil
	}
	return d.withKicks(&event.PolicyGranted{
		Scope: c.Scope, Users: state.Sorted(users), GroupsAndUnits: state.Sorted(groupsAndUnits),
	})
}

func (d Decider) SetConfiguration(c *SetConfiguration) (rules.Decision, error) {
	old, _ := d.State.Book.Configuration(c.Scope) // revision 0: it is not set
	if policy.IsUser(c.Scope) {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "cannot set the configuration for scope %q: only global, a site or a pool can have one", c.Scope)
	}
	if err := checkScope("configuration", "config get", c.Scope, c.Create, c.Revision, old.Revision); err != nil {
		return rules.Decision{}, err
	}
	if err := policy.CheckConfiguration(&c.Info); err != nil {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "cannot set the configuration for scope %s: %v", c.Scope, err)
	}
	if err := checkDefaultMinimum(c); err != nil {
		return rules.Decision{}, err
	}
	if old.Revision != 0 && old.Info == c.Info {
		return rules.Decision{}, nil
	}
	return d.One("", &event.ConfigurationSet{Scope: c.Scope, Info: c.Info}, rules.Result{})
}

func checkDefaultMinimum(c *SetConfiguration) error {
	const field = "default_keep_at_least_days"
	switch days := c.Info.DefaultKeepDays; {
	case days > 0 && c.Scope != policy.Global:
		return refusal.Refuse(refusal.CodeInvalid, "cannot set a default minimum retention for scope %s: "+
			"set it in the global configuration, from which it always applies", c.Scope).InField(field)
	case days > holds.MaxDays:
		return refusal.Refuse(refusal.CodeInvalid, "cannot set a default minimum retention of %d days: "+
			"use 1 to %d, or 0 for none", days, holds.MaxDays).InField(field)
	}
	return nil
}

func (d Decider) RemoveConfiguration(c *RemoveConfiguration) (rules.Decision, error) {
	if old, _ := d.State.Book.Configuration(c.Scope); old.Revision == 0 {
		return rules.Decision{}, noSuch("configuration", c.Scope)
	}
	return d.One("", &event.ConfigurationRemoved{Scope: c.Scope}, rules.Result{})
}

func (d Decider) SetCompliance(c *SetCompliance) (rules.Decision, error) {
	old, _ := d.State.Book.Compliance(c.Scope) // revision 0: it is not set
	if policy.IsUser(c.Scope) {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "cannot set the compliance configuration for scope %q: only global, a site or a pool can have one", c.Scope)
	}
	if err := checkScope("compliance configuration", "compliance get", c.Scope, c.Create, c.Revision, old.Revision); err != nil {
		return rules.Decision{}, err
	}
	if err := policy.CheckCompliance(&c.Info); err != nil {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "cannot set the compliance configuration for scope %s: %v", c.Scope, err)
	}
	ev := &event.ComplianceSet{Scope: c.Scope, Info: c.Info}
	if old.Revision != 0 && old.Info == c.Info {
		return d.archiving(ev, rules.Decision{}, nil) // versions before 0.2 made no feed for it
	}
	out, err := d.One("", ev, rules.Result{})
	return d.archiving(ev, out, err)
}

func (d Decider) RemoveCompliance(c *RemoveCompliance) (rules.Decision, error) {
	if old, _ := d.State.Book.Compliance(c.Scope); old.Revision == 0 {
		return rules.Decision{}, noSuch("compliance configuration", c.Scope)
	}
	ev := &event.ComplianceRemoved{Scope: c.Scope}
	out, err := d.One("", ev, rules.Result{})
	return d.archiving(ev, out, err)
}

// withKicks decides a change of policies, and ends the sessions of users who may no longer use persistent chat (R15).
func (d Decider) withKicks(ev event.Event) (rules.Decision, error) {
	out, err := d.One("", ev, rules.Result{})
	after := d.State.Book.After(ev)
	look := func(x *state.Session) {
		if on, decided := after.Enabled(x.User); !on && decided {
			// A session that the pool opened for a disabled user stays.
			if u := d.State.Dir.User(x.User); u != nil && d.State.IsEnabled(u) {
				out.Events = append(out.Events, d.Parted(x, event.PartKicked))
			}
		}
	}
	if g, ok := ev.(*event.PolicyGranted); ok {
		for _, u := range d.State.AccountsIn(g.Grantees()) {
			for x := range d.State.SessionsOf(u) {
				look(&x)
			}
		}
		return out, err
	}
	for x := range d.State.Sessions() {
		look(&x)
	}
	return out, err
}
