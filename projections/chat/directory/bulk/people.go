package bulk

import (
	"cmp"
	"maps"
	"slices"

	"parley/log/event"
	"parley/projections/chat/directory/plan"
)

// userID returns the id in the row of an account. Other numbers than GUIDs, such as those of a staff list, do not count.
func (m *importer) userID(r *Row) event.UserID {
	if r.Kind != KindUser || !m.HasPeople() || !event.IsGUID(r.ID) {
		return ""
	}
	return event.UserID(r.ID)
}

// account returns the account that a row is about: the one with its id, else the one with its address.
func (m *importer) account(r *Row) event.Principal {
	if id := m.userID(r); id != "" {
		return cmp.Or(m.Account(id), event.UserPrincipal(r.Address))
	}
	return event.UserPrincipal(r.Address)
}

// rename plans the changes of addresses. An account that loses its address to another person of a directory is parked, until a
// row gives it a new one. If whole is set, these are all rows of a file, and it must say what has become of that account: otherwise
// a file with the ids of another system would replace everybody.
func (m *importer) rename(rows []*Row, whole bool) {
	to, asked, listed := map[event.Principal]event.Principal{}, map[event.Principal]*Row{}, map[event.Principal]bool{}
	for _, r := range rows {
		if id := m.userID(r); id != "" && m.Account(id) != "" {
			was, who := m.Account(id), event.UserPrincipal(r.Address)
			if listed[was] = true; who != "" && who != was && !r.Remove {
				to[was], asked[was] = who, r
			}
		}
	}
	for _, r := range rows {
		id, who := m.userID(r), event.UserPrincipal(r.Address)
		if !id.FromDirectory() || r.Remove || to[who] != "" {
			continue
		}
		switch other := m.ID(who); {
		case other == id || !other.FromDirectory():
		case whole && !listed[who] && m.User(who).Info.Active():
			m.bad = append(m.bad, BadRow{r.Line, plan.Refuse(plan.Conflict, "D2", who,
				"%s is the address of another person, with the id %s; disable, rename or remove that account first", who, other)})
		default:
			to[who], asked[who] = who.Park(other), r
		}
	}
	bad := m.Rename(to)
	for _, was := range slices.Sorted(maps.Keys(bad)) {
		m.bad = append(m.bad, BadRow{asked[was].Line, bad[was]})
	}
}

// freeName lets people swap their relative names.
func (m *importer) freeName(r *Row) *plan.Fault {
	if u := m.User(m.account(r)); u != nil && r.Has&HasName != 0 && r.Name != u.Info.Name {
		m.FreeName(u)
	}
	return nil
}

// identify returns the id that the account of a row is to have in its fields, where it has had old.
func (m *importer) identify(r *Row, who event.Principal, old event.UserID) event.UserID {
	if id := m.userID(r); id != "" && id != m.ID(who) && (old == "" || id.FromDirectory() && !old.FromDirectory()) {
		return id
	}
	return old
}
