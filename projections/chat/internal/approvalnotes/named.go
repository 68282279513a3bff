package approvalnotes

import (
	"slices"

	"parley/internal/rules/effect"
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/holds"
	"parley/projections/chat/internal/oversight"
	"parley/projections/internal/table"
)

// This file says whom a safeguard names: a legal hold, content policy, supervision or information barrier. Those people
// cannot approve its weakening. A safeguard for the whole pool names nobody, or nobody could approve. But anybody can
// widen a safeguard or fill its groups, so the people whom it has named before stay named.

// poolWide is a safeguard that covered the whole pool when its list of people was set.
type poolWide struct {
	key        string            `wire:"1"`
	stillNamed []event.Principal `wire:"2"` // accounts, ascending
	at         event.Time        `wire:"3"` // at which they had these addresses
}

func keyOf(safeguard effect.Object) string {
	if safeguard.Type == effect.ContentPolicy || safeguard.Type == effect.Supervision { // their names ignore case
		safeguard.Key = event.FoldName(safeguard.Key)
	}
	return string(safeguard.Type) + "/" + safeguard.Key
}

// NamedBy returns the principals that a safeguard names, ascending.
func (p Pool) NamedBy(safeguard effect.Object) []event.Principal {
	listed, named := p.coveredBy(safeguard)
	note, wasPoolWide := p.Notes.poolWide.Value(keyOf(safeguard))
	if wasPoolWide && p.IsWholePool(listed) {
		named = slices.DeleteFunc(slices.Clone(listed), directory.IsCollective)
	}
	named = slices.Clone(named)
	for _, address := range note.stillNamed {
		present, _ := p.Author(address, note.at)
		named = append(named, present)
	}
	return sorted(named)
}

// IsWholePool reports whether the groups, units and domains in a list contain every enabled account.
func (p Pool) IsWholePool(listed []event.Principal) bool {
	groups := slices.DeleteFunc(sorted(listed), func(x event.Principal) bool { return !directory.IsCollective(x) })
	if len(groups) == 0 || slices.Contains(groups, event.Everyone) {
		return len(groups) > 0
	}
	for u := range p.Dir.UsersIn(event.Everyone) {
		if p.IsEnabled(u) && !oversight.ListsAny(groups, p.Dir.Containing(u.URI)) {
			return false
		}
	}
	return true
}

// coveredBy returns the principals that a safeguard lists, nil if it does not exist. covered is the same, except that a
// hold has its custodians, with the former members of its groups.
func (p Pool) coveredBy(safeguard effect.Object) (listed, covered []event.Principal) {
	everybody := []event.Principal{event.Everyone}
	switch safeguard.Type {
	case effect.Hold:
		hold, exists := p.Holds.Hold(safeguard.Key)
		if !exists || hold.Released {
			return nil, nil
		}
		if len(hold.Info.Authors) == 0 {
			return everybody, nil
		}
		return hold.Authors(p.People), p.CustodiansOf(&hold)
	case effect.ContentPolicy:
		policy, exists := p.Oversight.Policy(safeguard.Key)
		if exists && len(policy.Info.Users) == 0 {
			return everybody, nil
		}
		listed = policy.Info.Users
	case effect.Supervision:
		supervision, _ := p.Oversight.SupervisionByName(safeguard.Key)
		listed = supervision.Info.Users
	case effect.Barrier:
		for id, sides := range p.BarrierSides() {
			if string(id) == safeguard.Key {
				listed = sides
			}
		}
	}
	return listed, listed
}

// CustodiansOf returns the people whom a hold covers, directly or through a group.
func (p Pool) CustodiansOf(h *holds.Hold) (custodians []event.Principal) {
	for _, t := range h.People(p.People) {
		if !directory.IsCollective(t.Address) {
			custodians = append(custodians, p.PersonOf(t))
		}
	}
	return sorted(custodians)
}

// PersonOf returns the address that means the owner of a tenure now.
func (p Pool) PersonOf(t event.Tenure) event.Principal {
	if t.To == 0 {
		return t.Address
	}
	person, _ := p.Author(t.Address, t.To)
	return person
}

// safeguardChangedBy returns the safeguard that an event sets or ends, or else the zero value. Removing a supervision
// does not count, because its items stay.
func safeguardChangedBy(e event.Event) effect.Object {
	switch v := e.(type) {
	case *event.HoldSet:
		return effect.Object{Type: effect.Hold, Key: v.Hold}
	case *event.HoldReleased:
		return effect.Object{Type: effect.Hold, Key: v.Hold}
	case *event.ContentPolicySet:
		return effect.Object{Type: effect.ContentPolicy, Key: v.Policy}
	case *event.ContentPolicyRemoved:
		return effect.Object{Type: effect.ContentPolicy, Key: v.Policy}
	case *event.SupervisionSet:
		return effect.Object{Type: effect.Supervision, Key: v.Name}
	case *event.WallSet:
		return effect.Object{Type: effect.Barrier, Key: string(v.Wall)}
	case *event.WallRemoved:
		return effect.Object{Type: effect.Barrier, Key: string(v.Wall)}
	}
	return effect.Object{}
}

// noteDefinition follows an event that has set or ended a safeguard.
func (p Pool) noteDefinition(before *Pending, at event.Time, save table.Saver) {
	key := keyOf(before.safeguard)
	switch listed, _ := p.coveredBy(before.safeguard); {
	case slices.Equal(listed, before.listed):
	case p.IsWholePool(listed):
		p.Notes.poolWide.Put(save, &poolWide{key: key, stillNamed: p.accountsIn(before.named), at: at})
	default:
		p.Notes.poolWide.Remove(save, key)
	}
}

// noteEarlierSafeguards takes the holds and barriers of a pool that has just got format 0.5 as if they were new.
func (p Pool) noteEarlierSafeguards(save table.Saver) {
	for hold := range p.Holds.All() {
		p.noteDefinition(&Pending{safeguard: effect.Object{Type: effect.Hold, Key: hold.Name}}, 0, save)
	}
	for id := range p.BarrierSides() {
		p.noteDefinition(&Pending{safeguard: effect.Object{Type: effect.Barrier, Key: string(id)}}, 0, save)
	}
}

// accountsIn replaces the groups, units and domains in a list by their accounts.
func (p Pool) accountsIn(list []event.Principal) (accounts []event.Principal) {
	for _, x := range list {
		if !directory.IsCollective(x) {
			accounts = append(accounts, x)
			continue
		}
		for u := range p.Dir.UsersIn(x) {
			accounts = append(accounts, u.URI)
		}
	}
	return sorted(accounts)
}

func sorted(list []event.Principal) []event.Principal {
	return slices.Compact(slices.Sorted(slices.Values(list)))
}
