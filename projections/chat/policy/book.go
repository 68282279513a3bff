package policy

import (
	"fmt"
	"iter"
	"math/big"
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/internal/table"
)

// Policy is the policy of a scope.
//
//wiregen:method code
type Policy struct {
	Scope    event.Scope      `wire:"1"`
	Info     event.PolicyInfo `wire:"2"`
	Revision event.Offset     `wire:"3"`
}

// Configuration is the configuration of a scope.
//
//wiregen:method code
type Configuration struct {
	Scope    event.Scope             `wire:"1"`
	Info     event.ConfigurationInfo `wire:"2"`
	Revision event.Offset            `wire:"3"` // 0: never set, these are the defaults
}

// Compliance is the compliance configuration of a scope.
//
//wiregen:method code
type Compliance struct {
	Scope    event.Scope          `wire:"1"`
	Info     event.ComplianceInfo `wire:"2"`
	Revision event.Offset         `wire:"3"`
}

// Grant is the policy that is granted to a user, a group or an organisational unit.
//
//wiregen:method code
type Grant struct {
	User  event.Principal `wire:"1"`
	Scope event.Scope     `wire:"2"`
}

// Book has all policies, configurations and grants. It is a copy-on-write value: Copy takes O(1).
type Book struct {
	policies       table.Keyed[event.Scope, Policy]
	configurations table.Keyed[event.Scope, Configuration]
	compliance     table.Keyed[event.Scope, Compliance]
	grants         table.Keyed[event.Principal, Grant]
	groupGrants    table.Keyed[event.Principal, Grant] // to groups and units

	dir      *directory.Directory
	hasGrant *big.Int // a bit for the number of each group or unit with a grant, or nil; never changed in place

	// Derived by settle from the tables and the two names: what applies to the pool and to users without a grant.
	domain, site string
	policy       *Policy // nil: no policy is set
	config       event.ConfigurationInfo
}

// Prefixes are the row prefixes of the tables.
type Prefixes struct{ Policy, Configuration, Compliance, Grant, GroupGrant byte }

// NewBook returns an empty book.
func NewBook(p Prefixes) Book {
	b := Book{
		policies:       table.NewKeyed(p.Policy, 0, func(p *Policy) event.Scope { return p.Scope }, (*Policy).code),
		configurations: table.NewKeyed(p.Configuration, 0, func(c *Configuration) event.Scope { return c.Scope }, (*Configuration).code),
		compliance:     table.NewKeyed(p.Compliance, 0, func(c *Compliance) event.Scope { return c.Scope }, (*Compliance).code),
		grants:         table.NewHashed(p.Grant, len("sip:"), func(g *Grant) event.Principal { return g.User }, (*Grant).code),
	}
	b.groupGrants = table.NewKeyed(p.GroupGrant, 0, func(g *Grant) event.Principal { return g.User }, (*Grant).code)
	b.settle()
	return b
}

// Tables returns the tables by prefix.
func (b *Book) Tables(p Prefixes) map[byte]table.Rows {
	return map[byte]table.Rows{
		p.Policy: b.policies, p.Configuration: b.configurations, p.Compliance: b.compliance,
		p.Grant: b.grants, p.GroupGrant: b.groupGrants,
	}
}

// Copy returns an independent copy in O(1). Only the owner of b may call it.
func (b *Book) Copy() Book {
	c := *b
	c.policies = table.Copy(b.policies)
	c.configurations = table.Copy(b.configurations)
	c.compliance = table.Copy(b.compliance)
	c.grants = table.Copy(b.grants)
	c.groupGrants = table.Copy(b.groupGrants)
	return c
}

// UseDirectory sets the directory that has the groups and units of the grants. A copy of the book needs the copy of the
// directory.
func (b *Book) UseDirectory(dir *directory.Directory) { b.dir = dir }

// Place sets the pool's domain and site. Call it after loading, and when either changes.
func (b *Book) Place(domain, site string) {
	b.domain, b.site = domain, site
	b.settle()
	b.indexGroupGrants()
}

func (b *Book) indexGroupGrants() {
	hasGrant := new(big.Int)
	for g := range b.groupGrants.All() {
		if ref, known := b.dir.Find(g.User); known {
			hasGrant.SetBit(hasGrant, int(ref), 1)
		}
	}
	b.hasGrant = hasGrant
}

func (b *Book) settle() {
	b.policy, b.config = nil, DefaultConfiguration()
	policy, config := false, false
	for _, s := range order(b.domain, b.site) {
		if p := b.policies.Get(s); p != nil && !policy {
			b.policy, policy = p, true
		}
		if c := b.configurations.Get(s); c != nil && !config {
			b.config, config = c.Info, true
		}
	}
}

// order returns the scopes of a pool, the most specific first.
func order(domain, site string) []event.Scope {
	return []event.Scope{Pool(domain), Site(site), Global}
}

// For returns the policy that applies to a user, or nil.
func (b *Book) For(user event.Principal) *Policy { return b.Choose(user).Policy }

// Choose returns the policy that applies to a user, and why.
func (b *Book) Choose(user event.Principal) Choice {
	now := b.view()
	return now.choose(user, now.containing(user))
}

// ChooseIn is Choose for a user who is in some groups and units. These count only if HasGroupGrants.
func (b *Book) ChooseIn(user event.Principal, in []directory.Ref) Choice {
	if b.grants.Len() == 0 && !b.HasGroupGrants() { // as in most pools, and each check of rights asks
		return Choice{Policy: b.policy}
	}
	now := b.view()
	return now.choose(user, in)
}

// HasGroupGrants reports whether a policy is granted to any group or unit.
func (b *Book) HasGroupGrants() bool { return b.hasGrant != nil && b.hasGrant.Sign() != 0 }

// Covers reports whether a policy is granted to a group or unit, or to one that it is nested in.
func (b *Book) Covers(p event.Principal) bool {
	if !b.HasGroupGrants() {
		return false
	}
	ref, known := b.dir.Find(p)
	return known && slices.ContainsFunc(b.dir.Above(ref), b.isGrantee)
}

func (b *Book) isGrantee(ref directory.Ref) bool {
	return b.hasGrant != nil && b.hasGrant.Bit(int(ref)) == 1
}

// Limits returns the configuration that applies to the pool.
func (b *Book) Limits() event.ConfigurationInfo { return b.config }

// DefaultKeepDays returns the minimum retention of new and imported categories. A pool that has one is regulated. It is
// always that of the global configuration, so that no configuration for a site or the pool can end it.
func (b *Book) DefaultKeepDays() uint64 {
	global, _ := b.Configuration(Global)
	return global.Info.DefaultKeepDays
}

// Policy returns the policy of exactly this scope.
func (b *Book) Policy(s event.Scope) (Policy, bool) { return b.policies.Value(s) }

// Policies returns all policies, by scope.
func (b *Book) Policies() iter.Seq[Policy] { return b.policies.All() }

// Configuration returns the configuration of exactly this scope. The global one always exists.
func (b *Book) Configuration(s event.Scope) (Configuration, bool) {
	c, ok := b.configurations.Value(s)
	if !ok && s == Global {
		return Configuration{Scope: s, Info: DefaultConfiguration()}, true
	}
	return c, ok
}

// Configurations returns the configurations that were set, by scope.
func (b *Book) Configurations() iter.Seq[Configuration] { return b.configurations.All() }

// Compliance returns the compliance configuration of exactly this scope. The global one always exists.
func (b *Book) Compliance(s event.Scope) (Compliance, bool) {
	c, ok := b.compliance.Value(s)
	if !ok && s == Global {
		return Compliance{Scope: s, Info: DefaultCompliance()}, true
	}
	return c, ok
}

// Compliances returns the compliance configurations that were set, by scope.
func (b *Book) Compliances() iter.Seq[Compliance] { return b.compliance.All() }

// Granted returns the scope of the policy that is granted to a user, a group or a unit itself, "" if none is.
func (b *Book) Granted(p event.Principal) event.Scope {
	if g := b.tableOf(p).Get(p); g != nil {
		return g.Scope
	}
	return ""
}

func (b *Book) tableOf(grantee event.Principal) table.Keyed[event.Principal, Grant] {
	if directory.IsCollective(grantee) {
		return b.groupGrants
	}
	return b.grants
}

// Grants returns the grants to users, by user.
func (b *Book) Grants() iter.Seq[Grant] { return b.grants.All() }

// GroupGrants returns the grants to groups and units, by principal.
func (b *Book) GroupGrants() iter.Seq[Grant] { return b.groupGrants.All() }

// Grantees returns the users, and then the groups and units, to which the policy of a scope is granted.
func (b *Book) Grantees(s event.Scope) (grantees []event.Principal) {
	for _, grants := range []iter.Seq[Grant]{b.Grants(), b.GroupGrants()} {
		for g := range grants {
			if g.Scope == s {
				grantees = append(grantees, g.User)
			}
		}
	}
	return grantees
}

// GrantedTo returns a user, group or unit to which the policy of a scope is granted, if there is one.
func (b *Book) GrantedTo(s event.Scope) (user event.Principal, found bool) {
	for _, grantee := range b.Grantees(s) {
		return grantee, true
	}
	return "", false
}

// grant replaces the grants of users, groups and units. An empty scope removes them.
func (b *Book) grant(save table.Saver, grantees []event.Principal, scope event.Scope) {
	for _, p := range grantees {
		switch {
		case scope == "":
			b.tableOf(p).Remove(save, p)
		case b.Granted(p) != scope:
			b.tableOf(p).Put(save, &Grant{User: p, Scope: scope})
		}
	}
	if slices.ContainsFunc(grantees, directory.IsCollective) {
		b.indexGroupGrants()
	}
}

// Fold applies an event of policies and configurations; known is false for other events. An error means that the event
// cannot have happened, and the book is unchanged.
func (b *Book) Fold(ev event.Event, at event.Offset, save table.Saver) (known bool, err error) {
	switch v := ev.(type) {
	case *event.PolicySet:
		b.policies.Put(save, &Policy{Scope: v.Scope, Info: v.Info, Revision: at})
	case *event.PolicyRemoved:
		if b.policies.Get(v.Scope) == nil {
			return true, fmt.Errorf("there is no policy of scope %q", v.Scope)
		}
		b.grant(save, b.Grantees(v.Scope), "")
		b.policies.Remove(save, v.Scope)
	case *event.PolicyGranted:
		if v.Scope != "" && b.policies.Get(v.Scope) == nil {
			return true, fmt.Errorf("there is no policy of scope %q", v.Scope)
		}
		for _, p := range v.GroupsAndUnits {
			if b.dir == nil || !directory.IsCollective(p) || !b.dir.Exists(p) {
				return true, fmt.Errorf("there is no group or unit %s", p)
			}
		}
		b.grant(save, v.Grantees(), v.Scope)
		return true, nil
	case *event.ConfigurationSet:
		b.configurations.Put(save, &Configuration{Scope: v.Scope, Info: v.Info, Revision: at})
	case *event.ConfigurationRemoved:
		if b.configurations.Get(v.Scope) == nil {
			return true, fmt.Errorf("there is no configuration of scope %q", v.Scope)
		}
		b.configurations.Remove(save, v.Scope)
	case *event.ComplianceSet:
		b.compliance.Put(save, &Compliance{Scope: v.Scope, Info: v.Info, Revision: at})
		return true, nil
	case *event.ComplianceRemoved:
		if b.compliance.Get(v.Scope) == nil {
			return true, fmt.Errorf("there is no compliance configuration of scope %q", v.Scope)
		}
		b.compliance.Remove(save, v.Scope)
		return true, nil
	default:
		return false, nil
	}
	b.settle()
	return true, nil
}

// Forget removes the grant of a removed account.
func (b *Book) Forget(save table.Saver, user event.Principal) { b.grants.Remove(save, user) }

// Rename moves the grant of an account to its new address.
func (b *Book) Rename(save table.Saver, from, to event.Principal) {
	if g := b.grants.Get(from); g != nil {
		b.grants.Remove(save, from)
		b.grants.Put(save, &Grant{to, g.Scope})
	}
}
