package policy

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
)

// View answers as the book would after an event that is not folded yet.
type View struct {
	b        *Book
	set      *Policy
	removed  event.Scope
	site     string
	fallback *Policy // for users without a grant
	granted  map[event.Principal]event.Scope

	grantsGroups bool // granted has groups or units

	archive    *event.ComplianceSet
	unarchived event.Scope // whose compliance configuration is removed
}

// Choice is the policy that applies to a user, and why.
type Choice struct {
	Policy *Policy // nil: none applies
	// Grantee is the user, or the group or unit of the user, to which the policy is granted. It is empty if the policy
	// applies by its scope.
	Grantee event.Principal
}

// Allows reports whether the choice lets an enabled account chat.
func (c Choice) Allows() bool { return c.Policy == nil || c.Policy.Info.Enabled }

// view returns the view without an event.
func (b *Book) view() View { return View{b: b, site: b.site, fallback: b.policy} }

// After returns the view after one event: PolicySet, PolicyRemoved, PolicyGranted, ComplianceSet, ComplianceRemoved
// or PoolPlaced.
func (b *Book) After(ev event.Event) *View {
	v := new(b.view())
	switch e := ev.(type) {
	case *event.PolicySet:
		v.set = &Policy{Scope: e.Scope, Info: e.Info}
		v.findFallback()
	case *event.PolicyRemoved:
		v.removed = e.Scope
		v.findFallback()
	case *event.PolicyGranted:
		v.granted, v.grantsGroups = map[event.Principal]event.Scope{}, len(e.GroupsAndUnits) > 0
		for _, p := range e.Grantees() {
			v.granted[p] = e.Scope
		}
	case *event.ComplianceSet:
		v.archive = e
	case *event.ComplianceRemoved:
		v.unarchived = e.Scope
	case *event.PoolPlaced:
		v.site = e.Site
		v.findFallback()
	}
	return v
}

func (v *View) findFallback() {
	v.fallback = nil
	for _, s := range slices.Backward(order(v.b.domain, v.site)) {
		if p := v.policy(s); p != nil {
			v.fallback = p
		}
	}
}

func (v *View) policy(s event.Scope) *Policy {
	switch {
	case s == "" || s == v.removed:
		return nil
	case v.set != nil && v.set.Scope == s:
		return v.set
	}
	return v.b.policies.Get(s)
}

// grantedTo returns the policy that is granted to a user, a group or a unit itself, or nil.
func (v *View) grantedTo(p event.Principal) *Policy {
	scope, changed := v.granted[p]
	if !changed {
		scope = v.b.Granted(p)
	}
	return v.policy(scope)
}

// containing returns what a user is in, if that matters.
func (v *View) containing(user event.Principal) []directory.Ref {
	if !v.grantsGroups && !v.b.HasGroupGrants() {
		return nil
	}
	return v.b.dir.ReachOf(user, nil)
}

// choose is the one place that says which policy applies to a user who is in some groups and units.
func (v *View) choose(user event.Principal, in []directory.Ref) Choice {
	if own := v.grantedTo(user); own != nil {
		return Choice{own, user}
	}
	best := Choice{Policy: v.fallback}
	for _, ref := range in {
		if !v.grantsGroups && !v.b.isGrantee(ref) {
			continue
		}
		grantee := v.b.dir.Principal(ref)
		if next := (Choice{v.grantedTo(grantee), grantee}); next.Policy != nil && next.beats(best) {
			best = next
		}
	}
	return best
}

// beats orders the grant to a group or unit and another choice. Among equal grants the principal decides, because
// the order of their numbers differs between nodes.
func (c Choice) beats(other Choice) bool {
	switch {
	case other.Grantee == "":
		return true
	case c.Allows() != other.Allows():
		return !c.Allows()
	}
	return c.Grantee < other.Grantee
}

// Enabled is Book.Enabled after the event.
func (v *View) Enabled(user event.Principal) (enabled, decided bool) {
	p := v.choose(user, v.containing(user)).Policy
	return p != nil && p.Info.Enabled, p != nil
}

// Archiving returns the compliance configuration that applies to the pool after the event.
func (v *View) Archiving() event.ComplianceInfo {
	for _, s := range order(v.b.domain, v.site) {
		if v.archive != nil && v.archive.Scope == s {
			return v.archive.Info
		}
		if c := v.b.compliance.Get(s); c != nil && s != v.unarchived {
			return c.Info
		}
	}
	return DefaultCompliance()
}
