package plan

import (
	"iter"
	"maps"
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/internal/people"
)

// renamed is a directory as it is after the renames of a plan. They come before all other changes, so the rest of the plan
// knows only the new addresses.
type renamed struct {
	*directory.Directory
	to   map[event.Principal]event.Principal // the new addresses, by the old ones
	from map[event.Principal]event.Principal // the reverse
}

// old returns the address that the account with a new address has in the Directory; "" if the address becomes free.
func (d renamed) old(who event.Principal) event.Principal {
	if was, comes := d.from[who]; comes || d.to[who] != "" {
		return was
	}
	return who
}

func (d renamed) now(who event.Principal) event.Principal {
	if to, goes := d.to[who]; goes {
		return to
	}
	return who
}

func (d renamed) User(who event.Principal) *directory.User {
	u := d.Directory.User(d.old(who))
	if u == nil || u.URI == who {
		return u
	}
	c := *u
	if c.URI = who; who.Parked() { // the next owner of the address may have the same name
		c.Info.Name = ""
	}
	return &c
}

func (d renamed) In(who event.Principal) []directory.Ref { return d.Directory.In(d.old(who)) }

func (d renamed) HasMember(of directory.Ref, who event.Principal) bool {
	return d.Directory.HasMember(of, d.old(who))
}

func (d renamed) Members(of event.Principal) iter.Seq[event.Principal] {
	return func(yield func(event.Principal) bool) {
		d.Directory.Members(of)(func(who event.Principal) bool { return yield(d.now(who)) })
	}
}

func (d renamed) EntryByName(unit event.UnitID, name string) event.Principal {
	if who := d.now(d.Directory.EntryByName(unit, name)); !who.Parked() {
		return who
	}
	return ""
}

// WithPeople lets the plan know the ids of accounts, and returns it.
func (p *Plan) WithPeople(b *people.Book) *Plan {
	p.people, p.ids = b, map[event.UserID]event.Principal{}
	p.d.to, p.d.from = map[event.Principal]event.Principal{}, map[event.Principal]event.Principal{}
	return p
}

// HasPeople reports whether WithPeople was called. The methods about ids and renames need that.
func (p *Plan) HasPeople() bool { return p.people != nil }

// ID returns the id that the account with an address had before the plan, "" if there was none.
func (p *Plan) ID(who event.Principal) event.UserID { return p.people.ID(p.d.old(who)) }

// Account returns the address of the account with an id as planned, "" if there is none.
func (p *Plan) Account(id event.UserID) event.Principal {
	if who, ok := p.ids[id]; ok {
		return who
	}
	return p.d.now(p.people.Account(id))
}

// checkID refuses an id that an account cannot get.
func (p *Plan) checkID(who event.Principal, id event.UserID) *Fault {
	if id == "" || p.people == nil {
		return nil
	}
	if f := guid("the id of the account", string(id)); f != nil {
		return f
	}
	if other := p.Account(id); other != "" && other != who {
		return Refuse(Conflict, "D2", other, "%s has the id %s already", other, id)
	}
	p.ids[id] = who
	return nil
}

// Rename gives accounts other addresses, all at once, so they may swap them. It must be the plan's first change. The result has
// the faults by old address; if there are any, nothing is renamed.
func (p *Plan) Rename(to map[event.Principal]event.Principal) map[event.Principal]*Fault {
	bad, from := map[event.Principal]*Fault{}, map[event.Principal]event.Principal{}
	for _, was := range slices.Sorted(maps.Keys(to)) {
		switch who := to[was]; {
		case !IsUser(who):
			bad[was] = badAddress(who)
		case from[who] != "" || p.d.User(who) != nil && to[who] == "":
			bad[was] = Refuse(Conflict, "D2", who, "%s cannot get the address %s, because another account has it; rename or remove that one first", was, who)
		default:
			from[who] = was
		}
	}
	if len(bad) == 0 {
		p.d.to, p.d.from = to, from
	}
	return bad
}

// Renamed returns the old addresses of the accounts that get new ones, ascending.
func (p *Plan) Renamed() []event.Principal { return slices.Sorted(maps.Keys(p.d.to)) }

// After returns the address that an account of the Directory has as planned.
func (p *Plan) After(was event.Principal) event.Principal { return p.d.now(was) }

// FreeName lets others take the relative name of an account that is about to get another one.
func (p *Plan) FreeName(u *directory.User) { p.moveEntry(u.URI, u.Info.Unit, "", u.Info.Name, "") }

// renames returns the events in an order in which each address is free when it is given. In a ring, one account is parked meanwhile.
func (p *Plan) renames() (out []event.Event) {
	done := map[event.Principal]bool{}
	move := func(was, from, to event.Principal) {
		out = append(out, &event.UserRenamed{User: from, To: to, Info: p.d.User(p.d.to[was]).Info})
	}
	for _, first := range p.Renamed() {
		var chain []event.Principal // each waits for the address of the next
		for was := first; p.d.to[was] != "" && !done[was]; was = p.d.to[was] {
			chain, done[was] = append(chain, was), true
		}
		if len(chain) == 0 {
			continue
		}
		at := first
		if p.d.to[chain[len(chain)-1]] == first {
			at = first.Park(p.people.ID(first))
			move(first, first, at)
		}
		for _, was := range slices.Backward(chain[1:]) {
			move(was, was, p.d.to[was])
		}
		move(first, at, p.d.to[first])
	}
	return out
}
