package holds

import (
	"cmp"
	"iter"
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/internal/people"
	"parley/projections/internal/table"
)

// Member is a person who was in a group during the period of a hold, or while the hold named the group. The person
// stays a custodian as long as the hold names the group, so no change of the directory can take messages out of a hold.
//
//wiregen:method code
type Member struct {
	Group event.Principal `wire:"1"`
	ID    event.UserID    `wire:"2"`
}

func compareMembers(a, b Member) int {
	return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.ID, b.ID))
}

func sortedMembers(members []Member) []Member {
	slices.SortFunc(members, compareMembers)
	return slices.Compact(members)
}

// Groups returns the groups among the authors of the hold.
func (h *Hold) Groups() iter.Seq[event.Principal] {
	return func(yield func(event.Principal) bool) {
		for _, author := range h.Info.Authors {
			if directory.IsGroup(author) && !yield(author) {
				return
			}
		}
	}
}

// MemberIDs returns the ids of the hold's members, ascending, each once.
func (h *Hold) MemberIDs() []event.UserID {
	ids := make([]event.UserID, len(h.Members))
	for i, member := range h.Members {
		ids[i] = member.ID
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// HasMember reports whether a person is a custodian through a group.
func (h *Hold) HasMember(group event.Principal, id event.UserID) bool {
	_, has := slices.BinarySearchFunc(h.Members, Member{Group: group, ID: id}, compareMembers)
	return has
}

// After returns a hold as it would be with a new definition. It keeps its members for the groups that it still names,
// and gains the present members of all its groups, and some former ones.
func (h *Holds) After(dir *directory.Directory, b *people.Book, name string, info event.HoldInfo,
	former ...event.FormerMember,
) Hold {
	next := Hold{Name: name, Info: info}
	for _, member := range former {
		if slices.Contains(info.Authors, member.Group) && b.Name(member.ID) != "" { // an id can have changed
			next.Members = append(next.Members, Member(member))
		}
	}
	if old := h.rows.Get(name); old != nil && !old.Released {
		for _, member := range old.Members {
			if slices.Contains(info.Authors, member.Group) {
				next.Members = append(next.Members, member)
			}
		}
	}
	for group := range next.Groups() {
		for account := range dir.UsersIn(group) {
			next.Members = append(next.Members, Member{Group: group, ID: b.ID(account.URI)})
		}
	}
	next.Members = sortedMembers(next.Members)
	return next
}

// SetMembers stores the members of a hold whose event.HoldSet has just been folded.
func (h *Holds) SetMembers(save table.Saver, name string, members []Member) {
	if len(members) == 0 {
		return
	}
	row := *h.rows.Get(name)
	row.Members = members
	h.rows.Put(save, &row)
}

// Admit follows an event that has added accounts or groups to a group. A hold that gains members gets a new revision,
// so that a removal which was checked against the hold before is checked again.
func (h *Holds) Admit(save table.Saver, dir *directory.Directory, b *people.Book, at event.Offset,
	changed event.GroupID, added []event.Principal,
) {
	h.changeMembers(save, b, func(hold *Hold) []Member {
		var gained []Member
		for group := range hold.Groups() {
			if !dir.Contains(group, event.GroupPrincipal(changed)) {
				continue
			}
			for _, who := range added {
				for account := range dir.UsersIn(who) {
					if id := b.ID(account.URI); !hold.HasMember(group, id) {
						gained = append(gained, Member{Group: group, ID: id})
					}
				}
			}
		}
		if len(gained) == 0 {
			return nil
		}
		hold.Revision = at
		return append(gained, hold.Members...)
	})
}

// ChangeID follows an account that has got another id.
func (h *Holds) ChangeID(save table.Saver, b *people.Book, from, to event.UserID) {
	h.changeMembers(save, b, func(hold *Hold) []Member {
		if !slices.ContainsFunc(hold.Members, func(m Member) bool { return m.ID == from }) {
			return nil
		}
		members := slices.Clone(hold.Members)
		for i := range members {
			if members[i].ID == from {
				members[i].ID = to
			}
		}
		return members
	})
}

// changeMembers passes a copy of each active hold to change, which returns a new list of members, or nil for no change.
func (h *Holds) changeMembers(save table.Saver, b *people.Book, change func(*Hold) []Member) {
	var changed []*Hold
	for hold := range h.rows.All() {
		if hold.Released {
			continue
		}
		if members := change(&hold); members != nil {
			hold.Members = sortedMembers(members)
			changed = append(changed, &hold)
		}
	}
	for _, hold := range changed {
		h.rows.Put(save, hold)
		h.find(b, hold)
	}
}
