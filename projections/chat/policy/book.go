package policy

import (
	"fmt"
	"iter"

	"parley/log/event"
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

// Grant is the policy that is granted to a user.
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

	// Derived by settle from the tables and the two names: what applies to the pool and to users without a grant.
	domain, site string
	policy       *Policy // nil: no policy is set
	config       event.ConfigurationInfo
}

// Prefixes are the row prefixes of the four tables.
type Prefixes struct{ Policy, Configuration, Compliance, Grant byte }

// NewBook returns an empty book.
func NewBook(p Prefixes) Book {
	b := Book{
		policies:       table.NewKeyed(p.Policy, 0, func(p *Policy) event.Scope { return p.Scope }, (*Policy).code),
		configurations: table.NewKeyed(p.Configuration, 0, func(c *Configuration) event.Scope { return c.Scope }, (*Configuration).code),
		compliance:     table.NewKeyed(p.Compliance, 0, func(c *Compliance) event.Scope { return c.Scope }, (*Compliance).code),
		grants:         table.NewHashed(p.Grant, len("sip:"), func(g *Grant) event.Principal { return g.User }, (*Grant).code),
	}
	b.settle()
	return b
}

// Tables returns the tables by prefix.
func (b *Book) Tables(p Prefixes) map[byte]table.Rows {
	return map[byte]table.Rows{p.Policy: b.policies, p.Configuration: b.configurations, p.Compliance: b.compliance, p.Grant: b.grants}
}

// Copy returns an independent copy in O(1). Only the owner of b may call it.
func (b *Book) Copy() Book {
	c := *b
	c.policies = table.Copy(b.policies)
	c.configurations = table.Copy(b.configurations)
	c.compliance = table.Copy(b.compliance)
	c.grants = table.Copy(b.grants)
	return c
}

// Place sets the pool's domain and site. Call it after loading, and when either changes.
func (b *Book) Place(domain, site string) {
	b.domain, b.site = domain, site
	b.settle()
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

// Enabled reports whether the policy that applies to a user allows persistent chat. decided is false if no policy
// applies.
func (b *Book) Enabled(user event.Principal) (enabled, decided bool) {
	p := b.For(user)
	return p != nil && p.Info.Enabled, p != nil
}

// For returns the policy that applies to a user, or nil.
func (b *Book) For(user event.Principal) *Policy {
	if b.grants.Len() > 0 {
		if g := b.grants.Get(user); g != nil {
			return b.policies.Get(g.Scope) // it exists, because removing a policy removes its grants
		}
	}
	return b.policy
}

// Limits returns the configuration that applies to the pool.
func (b *Book) Limits() event.ConfigurationInfo { return b.config }

// Archiving returns the compliance configuration that applies to the pool.
func (b *Book) Archiving() event.ComplianceInfo { return b.After(nil).Archiving() }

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

// Granted returns the scope of the policy that is granted to a user, "" if none is.
func (b *Book) Granted(user event.Principal) event.Scope {
	if g := b.grants.Get(user); g != nil {
		return g.Scope
	}
	return ""
}

// Grants returns all grants, by user.
func (b *Book) Grants() iter.Seq[Grant] { return b.grants.All() }

// GrantedTo returns a user to whom the policy of a scope is granted, if there is one.
func (b *Book) GrantedTo(s event.Scope) (user event.Principal, found bool) {
	b.grants.Scan(func(g *Grant) bool {
		if g.Scope == s {
			user, found = g.User, true
		}
		return !found
	})
	return user, found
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
		var held []event.Principal
		b.grants.Scan(func(g *Grant) bool {
			if g.Scope == v.Scope {
				held = append(held, g.User)
			}
			return true
		})
		for _, u := range held {
			b.grants.Remove(save, u)
		}
		b.policies.Remove(save, v.Scope)
	case *event.PolicyGranted:
		if v.Scope != "" && b.policies.Get(v.Scope) == nil {
			return true, fmt.Errorf("there is no policy of scope %q", v.Scope)
		}
		for _, u := range v.Users {
			switch {
			case v.Scope == "":
				b.grants.Remove(save, u)
			case b.Granted(u) != v.Scope:
				b.grants.Put(save, &Grant{User: u, Scope: v.Scope})
			}
		}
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
