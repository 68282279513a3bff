package approvalnotes

import (
	"slices"

	"parley/log/event"
	"parley/projections/internal/table"
)

// Account has the notes about one account. Most accounts have none.
//
//wiregen:method code
type Account struct {
	user event.Principal `wire:"1"`

	// When somebody else last did this, which may have let them take the account over. 0: never.
	Unbound      event.Time `wire:"2"`
	FactorsReset event.Time `wire:"3"`

	// The categories that admitted the account before it last had none, while approvals were on.
	LastCategories []event.CategoryID `wire:"4"`
	LastDirect     []event.CategoryID `wire:"5"` // the same, of the categories with direct conversations
}

// Account returns the notes about an account.
func (t *Tables) Account(user event.Principal) Account {
	notes, _ := t.accounts.Value(user)
	notes.user = user
	return notes
}

func (t *Tables) followAccount(e event.Event, by event.Principal, at event.Time, save table.Saver) {
	switch v := e.(type) {
	case *event.AccountUnbound:
		if notes := t.Account(v.User); by != v.User {
			notes.Unbound = at
			t.accounts.Put(save, &notes)
		}
	case *event.FactorsReset:
		if notes := t.Account(v.User); by != v.User {
			notes.FactorsReset = at
			t.accounts.Put(save, &notes)
		}
	case *event.UserRenamed:
		if notes, exists := t.accounts.Value(v.User); exists {
			t.accounts.Remove(save, v.User)
			notes.user = v.To
			t.accounts.Put(save, &notes)
		}
	case *event.UserRemoved:
		t.accounts.Remove(save, v.User)
	}
}

// mayLoseCategory returns principals that contain everybody whom a category no longer admits after an event. Each of
// their accounts is checked against every category, so it returns as few as it can.
func (p Pool) mayLoseCategory(e event.Event) []event.Principal {
	switch v := e.(type) {
	case *event.UserChanged:
		if old := p.Dir.User(v.User); old != nil && old.Info.Unit != v.Info.Unit {
			return []event.Principal{v.User}
		}
	case *event.UserRenamed:
		return []event.Principal{v.User}
	case *event.GroupChanged:
		return p.mayLoseCategoryByGroup(v.Group, v.Added, v.Removed)
	case *event.GroupRemoved:
		return p.mayLoseCategoryByGroup(v.Group, nil, []event.Principal{event.GroupPrincipal(v.Group)})
	case *event.UnitChanged:
		if old := p.Dir.Unit(v.Unit); old != nil && old.Info.Parent != v.Info.Parent {
			return []event.Principal{event.UnitPrincipal(v.Unit)}
		}
	case *event.CategoryChanged:
		if old := p.CategoryInfo(v.Category); old != nil {
			return mayLoseCategoryBySettings(old, &v.Info)
		}
	}
	return nil
}

// mayLoseCategoryByGroup returns those who leave a group that a category allows, or join one that a category denies.
func (p Pool) mayLoseCategoryByGroup(id event.GroupID, joining, leaving []event.Principal) (people []event.Principal) {
	groups := without(p.Dir.Containing(event.GroupPrincipal(id)), []event.Principal{event.Everyone})
	allowed, denied := p.ListedByCategories(groups)
	if allowed {
		people = append(people, leaving...)
	}
	if denied {
		people = append(people, joining...)
	}
	return people
}

func mayLoseCategoryBySettings(was, is *event.CategoryInfo) []event.Principal {
	if was.Direct && !is.Direct {
		return was.Allowed
	}
	return slices.Concat(without(was.Allowed, is.Allowed), without(is.Denied, was.Denied))
}

func without(list, others []event.Principal) []event.Principal {
	others = sorted(others)
	return slices.DeleteFunc(slices.Clone(list), func(x event.Principal) bool {
		_, found := slices.BinarySearch(others, x)
		return found
	})
}

// admissionsOf returns the present categories of the accounts in some principals.
func (p Pool) admissionsOf(principals []event.Principal) (admitted []Account) {
	for _, address := range p.accountsIn(principals) {
		if u := p.Dir.User(address); u != nil {
			all, direct := p.CategoriesOf(u)
			admitted = append(admitted, Account{user: u.URI, LastCategories: all, LastDirect: direct})
		}
	}
	return admitted
}

// noteShutOut notes whom an event has left without any category, or without one for direct conversations.
func (p Pool) noteShutOut(e event.Event, admitted []Account, save table.Saver) {
	for _, was := range admitted {
		if renamed, ok := e.(*event.UserRenamed); ok {
			was.user = renamed.To
		}
		all, direct := p.CategoriesOf(p.Dir.User(was.user))
		old := p.Notes.Account(was.user)
		notes := old
		if len(was.LastCategories) > 0 && len(all) == 0 {
			notes.LastCategories = was.LastCategories
		}
		if len(was.LastDirect) > 0 && len(direct) == 0 {
			notes.LastDirect = was.LastDirect
		}
		if !slices.Equal(notes.LastCategories, old.LastCategories) || !slices.Equal(notes.LastDirect, old.LastDirect) {
			p.Notes.accounts.Put(save, &notes)
		}
	}
}
