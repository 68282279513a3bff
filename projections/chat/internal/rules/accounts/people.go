package accounts

import (
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory/plan"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// planRename adds the new address of one account to an empty plan.
func planRename(s *state.State, what string, p *plan.Plan, was, to event.Principal) error {
	if to.Parked() {
		return state.Faulty(what, plan.Refuse(plan.Invalid, "D1", to, "nobody can use the address %s", to))
	}
	if f := p.Rename(map[event.Principal]event.Principal{was: to})[was]; f != nil {
		return state.Faulty(what, f)
	}
	return nil
}

// recategorize returns the events that keep the lists of categories with the people in them. A renamed account is listed under
// its new address, and a new owner of an address loses the entries of an earlier one.
func (d Decider) recategorize(p *plan.Plan, changes []event.Event) (out []event.Draft) {
	next := map[event.Principal]event.Principal{} // "": the entry goes
	arrives := func(who event.Principal, id event.UserID) {
		if all := d.State.PeopleTable.Owners(who); len(all) > 0 && all[len(all)-1].ID != id {
			next[who] = ""
		}
	}
	for _, e := range changes {
		if v, ok := e.(*event.UserCreated); ok {
			arrives(v.User, v.Info.ID)
		}
	}
	for _, was := range p.Renamed() {
		arrives(p.After(was), d.State.PeopleTable.ID(was))
	}
	for _, was := range p.Renamed() {
		next[was] = p.After(was)
	}
	if len(next) == 0 {
		return nil
	}
	d.State.CategoryTable.Scan(func(g *state.CategoryRow) bool {
		info, changed := g.Info, false
		for _, list := range []*[]event.Principal{&info.Allowed, &info.Denied, &info.Creators} {
			if slices.ContainsFunc(*list, func(who event.Principal) bool { _, ok := next[who]; return ok }) {
				*list, changed = replaced(*list, next), true
			}
		}
		if changed {
			out = append(out, d.Draft("", &event.CategoryChanged{Category: g.ID, Info: info}))
		}
		return true
	})
	return out
}

// replaced returns a sorted copy of a list with some principals replaced, or left out for "".
func replaced(list []event.Principal, next map[event.Principal]event.Principal) (out []event.Principal) {
	for _, who := range list {
		if to, ok := next[who]; ok {
			who = to
		}
		if who != "" {
			out = append(out, who)
		}
	}
	return state.Sorted(out)
}

// ImportFormerAddresses records who had addresses in the system that messages are imported from. An entry without an id gets
// one that follows from its address and name. Entries that the pool has, or that it Contradicts, lead to no event.
type ImportFormerAddresses struct {
	List []event.FormerAddressImported `wire:"1"`
}

func (d Decider) ImportFormerAddresses(c *ImportFormerAddresses) (out rules.Decision, err error) {
	if len(c.List) > MaxImportRows {
		return rules.Decision{}, refusal.Refuse(refusal.CodeTooLarge, "cannot import %d former addresses in one command; the maximum is %d", len(c.List), MaxImportRows)
	}
	var bad refusal.Faults
	seen := map[event.Tenure]bool{}
	for i, f := range c.List {
		f.ID = state.IdOf(&f)
		switch key := (event.Tenure{Address: f.User, To: f.Until}); {
		case !plan.IsUser(f.User) || !plan.IsUser(f.User.Unparked()):
			bad.Add(i, refusal.Refuse(refusal.CodeInvalid, "%q is not an address; use \"sip:user@domain\" in lower case", f.User))
		case !event.IsGUID(string(f.ID)):
			bad.Add(i, refusal.Refuse(refusal.CodeInvalid, "the id %q of %s is not a GUID in lower case", f.ID, f.User))
		case f.Until <= 0 || f.Until >= d.Env.At:
			bad.Add(i, refusal.Refuse(refusal.CodeInvalid, "the time until which somebody had the address %s is missing or in the future", f.User))
		case rules.CheckLine("name", f.DisplayName, plan.MaxNameBytes) != nil:
			bad.Add(i, refusal.Refuse(refusal.CodeInvalid, "the display name of %s is not one line of at most %d bytes", f.User, plan.MaxNameBytes))
		case d.State.KnownOwner(&f) == "" && !seen[key]:
			seen[key] = true
			out.Events = append(out.Events, d.Draft("", &f))
		}
	}
	if err := bad.Refusal("import the former addresses"); err != nil {
		return rules.Decision{}, err
	}
	out.Result.Changed = uint64(len(out.Events))
	return out, nil
}
