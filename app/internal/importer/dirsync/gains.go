package dirsync

import (
	"maps"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

// access is what an account may do in one state of the pool.
type access struct {
	state   *chat.State
	address event.Principal
	in      []event.Principal // its groups, units and domain, sorted
	enabled bool
}

func accessOf(it *item, s *chat.State) access {
	address := it.was
	if u, ok := s.UserByID(event.UserID(it.id)); ok {
		address = u.URI
	}
	in := slices.DeleteFunc(s.Directory().Containing(address), func(p event.Principal) bool {
		return !directory.IsCollective(p)
	})
	return access{state: s, address: address, in: in, enabled: s.Enabled(address)}
}

// restrainGainers finds the accounts to which the tried changes give access that they have neither before the sync
// nor after all of it. It restrains them further, and reports whether there were any.
//
// A group can both deny and give: who joins a denied group also gets the rooms of that group. So whether such a
// change only takes access away is decided by the rights that result from it.
func (h *holdback) restrainGainers() (found bool) {
	limiting := denials(h.before)
	maps.Copy(limiting, sides(h.before))
	for _, it := range h.accounts {
		if !it.held.partly || max(it.held.restraint, h.floor) >= leaveOnly {
			continue
		}
		tried, before := accessOf(it, h.after), accessOf(it, h.before)
		if !tried.enabled || before.enabled && slices.Equal(tried.in, before.in) {
			continue
		}
		complete := accessOf(it, h.complete)
		if it.held.distrusted || !complete.enabled {
			complete = before
		}
		if tried.escapes(before, limiting) && tried.escapes(complete, limiting) || tried.exceeds(before, complete) {
			it.held.restraint, found = max(it.held.restraint, h.floor)+1, true
		}
	}
	return found
}

// escapes reports whether the account is outside something that limits it in another state.
func (s access) escapes(other access, limiting map[event.Principal]string) bool {
	return slices.ContainsFunc(other.in, func(p event.Principal) bool {
		_, limits := limiting[p]
		return limits && !slices.Contains(s.in, p)
	})
}

// exceeds reports whether the account has a right that it has in neither of two other states.
func (s access) exceeds(a, b access) bool {
	for category := range s.state.Categories() {
		creates := func(x access) bool { return x.state.MayCreateIn(category.ID, x.address) }
		if creates(s) && !creates(a) && !creates(b) {
			return true
		}
	}
	for room := range s.state.Rooms() {
		if has := s.rights(room.ID); has != 0 && has&^(a.rights(room.ID)|b.rights(room.ID)) != 0 {
			return true
		}
	}
	return false
}

// rights returns the rights in a room as a set of bits.
func (s access) rights(room event.RoomID) (bits uint) {
	r := s.state.Rights(room, s.address)
	for i, has := range [...]bool{r.See, r.Join, r.Post, r.ReadHistory, r.Manage, r.Member, r.Presenter} {
		if has {
			bits |= 1 << i
		}
	}
	return bits
}
