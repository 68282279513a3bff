package gate

import (
	"cmp"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat"
)

// Partner is another person of a direct conversation.
type Partner struct {
	User event.Principal
	Name string // the display name, or else the address
	Left bool   // the account is disabled or removed
}

// Partners returns the other people of a user's direct conversation by address, including those whose accounts were
// removed. It returns nil for a room. In notes to oneself, the user is their own partner.
func Partners(st *chat.State, r *chat.Room, user event.Principal) (all []Partner) {
	if r.Info.Direct == 0 {
		return nil
	}
	roles := uint64(0)
	for a := range st.Access(r.ID) {
		roles++
		if u, _ := st.User(a.Principal); a.Principal != user || r.Info.Direct == 1 {
			name := cmp.Or(u.Info.DisplayName, a.Principal.Address())
			all = append(all, Partner{a.Principal, name, !st.Enabled(a.Principal)})
		}
	}
	if roles >= r.Info.Direct {
		return all
	}
	// Removing an account removes its roles.
	addIfRemoved := func(address event.Principal, at event.Time) {
		person, name := st.Author(address, at)
		_, exists := st.User(person)
		if !exists && person != "" && !slices.ContainsFunc(all, func(p Partner) bool { return p.User == person }) {
			all = append(all, Partner{person, cmp.Or(name, address.Address()), true})
		}
	}
	for _, party := range st.Holds().Parties(r.ID) {
		addIfRemoved(party.User, party.At)
	}
	for _, address := range addressesInName(r.Info.Name) { // parties are recorded only from format 0.4 on
		addIfRemoved(event.UserPrincipal(address), r.CreatedAt)
	}
	slices.SortFunc(all, func(a, b Partner) int { return cmp.Compare(a.User, b.User) })
	return all
}

// addressesInName returns the whole addresses in a name such as "Direct: a@x + b@x (2)". A long name is cut off.
func addressesInName(name string) (addresses []string) {
	list, ok := strings.CutPrefix(name, "Direct: ")
	if !ok {
		return nil
	}
	for _, word := range strings.Fields(list) {
		if strings.Contains(word, "@") && !strings.HasSuffix(word, "…") {
			addresses = append(addresses, word)
		}
	}
	return addresses
}
