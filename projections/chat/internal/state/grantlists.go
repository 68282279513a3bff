package state

import (
	"cmp"
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
)

// accountGrant is a role given to an account: the account's number, with the roles in the lowest bits.
// 0 is an empty slot.
type accountGrant uint32

const (
	roleBits         = 3
	maxAccountNumber = 1<<(32-roleBits) - 1 // accounts of higher numbers are looked up in the state's table of grants
)

func (g accountGrant) Number() directory.Number { return directory.Number(g >> roleBits) }

func (g accountGrant) Role() event.Role { return event.Role(g & (1<<roleBits - 1)) }

// accountGrants is a hash table of grants with linear probing, by the number of the account. At most two thirds of the
// slots are taken.
type accountGrants struct {
	Slots []accountGrant // a power of two, or none
	n     int32
}

func (o *accountGrants) home(n directory.Number) int {
	h := uint32(n) * 2654435769
	return int(h^h>>15) & (len(o.Slots) - 1)
}

// find returns the slot of an account's grant, or the free slot where it belongs. The table must have slots.
func (o *accountGrants) find(n directory.Number) (at int, has bool) {
	for at = o.home(n); o.Slots[at] != 0; at = (at + 1) & (len(o.Slots) - 1) {
		if o.Slots[at].Number() == n {
			return at, true
		}
	}
	return at, false
}

// Role returns the roles given to exactly this account.
func (o *accountGrants) Role(n directory.Number) event.Role {
	if o.n == 0 {
		return 0
	}
	at, _ := o.find(n)
	return o.Slots[at].Role()
}

// Clone returns a copy that may be changed in place.
func (o *accountGrants) Clone() accountGrants { return accountGrants{slices.Clone(o.Slots), o.n} }

// Set changes the table in place. The caller must be its only owner.
func (o *accountGrants) Set(n directory.Number, role event.Role) {
	if role == 0 {
		o.drop(n)
		return
	}
	if int(o.n+1)*3 > len(o.Slots)*2 {
		o.Fit(int(o.n) + 1)
	}
	at, has := o.find(n)
	if !has {
		o.n++
	}
	o.Slots[at] = accountGrant(n)<<roleBits | accountGrant(role)
}

// Fit moves the grants to a table with room for n and a quarter more.
func (o *accountGrants) Fit(n int) {
	size := 4
	for size*2 < (n+n/4)*3 {
		size *= 2
	}
	old := o.Slots
	o.Slots = make([]accountGrant, size)
	for _, g := range old {
		if g != 0 {
			at, _ := o.find(g.Number())
			o.Slots[at] = g
		}
	}
}

// drop removes a grant and moves up those behind it that belong further forward.
func (o *accountGrants) drop(n directory.Number) {
	if o.n == 0 {
		return
	}
	free, has := o.find(n)
	if !has {
		return
	}
	mask := len(o.Slots) - 1
	for at := (free + 1) & mask; o.Slots[at] != 0; at = (at + 1) & mask {
		if home := o.home(o.Slots[at].Number()); (at-home)&mask >= (at-free)&mask {
			o.Slots[free], free = o.Slots[at], at
		}
	}
	o.Slots[free] = 0
	o.n--
}

// collectiveGrant gives roles to a group, unit, domain or everyone.
type collectiveGrant struct {
	To   directory.Ref
	Role event.Role
}

// collectiveGrants holds the grants of a room to groups, units, domains and everyone.
type collectiveGrants struct {
	List   []collectiveGrant // by number
	filter grantFilter
}

func (l *collectiveGrants) find(to directory.Ref) (int, bool) {
	return slices.BinarySearchFunc(l.List, to, func(g collectiveGrant, r directory.Ref) int {
		return cmp.Compare(g.To, r)
	})
}

// Role returns the union of the roles given to these principals.
func (l *collectiveGrants) Role(in []directory.Ref) (role event.Role) {
	for _, r := range in {
		if l.filter.MayContain(r) {
			if i, ok := l.find(r); ok {
				role |= l.List[i].Role
			}
		}
	}
	return role
}

// Clone returns a copy that may be changed in place.
func (l *collectiveGrants) Clone() collectiveGrants {
	return collectiveGrants{slices.Clone(l.List), l.filter}
}

// Set changes the list in place. The caller must be its only owner.
func (l *collectiveGrants) Set(to directory.Ref, role event.Role) {
	i, has := l.find(to)
	switch {
	case role == 0 && has:
		l.List = slices.Delete(l.List, i, i+1)
	case role == 0:
	case has:
		l.List[i].Role = role
	default:
		l.List = slices.Insert(l.List, i, collectiveGrant{to, role})
		l.filter.Add(to)
	}
}

// grantFilter is a small Bloom filter: MayContain returns false for most numbers that are not in a list.
type grantFilter uint64

func (f grantFilter) MayContain(r directory.Ref) bool { return f>>(r%64)&1 != 0 }

func (f *grantFilter) Add(r directory.Ref) { *f |= 1 << (r % 64) }
