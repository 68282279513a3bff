package invite

import (
	"context"
	"maps"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/front/access/apart"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

const maxExamples = 5 // rooms of one domain

// outsideDomains says what the invited people of other domains can read in a state that has their accounts.
func (q *request) outsideDomains(ctx context.Context, st *chat.State) ([]adminapi.OutsideDomain, error) {
	if q.guests != nil {
		return q.historiesForGuests(st), nil
	}
	people := map[string][]event.Principal{}
	ownMail := q.ownMailDomains(st)
	for _, v := range q.invitations {
		if domain := directory.Domain(v.User); domain != st.Domain() {
			people[domain] = append(people[domain], v.User)
		}
		// Whoever reads the mailbox gets the account, unless the link only leads to the provider.
		if domain := mailDomain(v.mailbox); !v.toProvider && !ownMail[domain] {
			people[domain] = append(people[domain], v.User)
		}
	}
	viewer := apart.ViewerOf(q.origin.By, q.origin.Roles)
	domains := []adminapi.OutsideDomain{}
	for _, domain := range slices.Sorted(maps.Keys(people)) {
		outside := adminapi.OutsideDomain{Domain: domain, Examples: []string{}}
		for room := range st.Rooms() {
			if err := ctx.Err(); err != nil {
				return nil, err
			}
			enters := func(user event.Principal) bool { return st.Rights(room.ID, user).Join }
			if room.Info.Direct != 0 || !slices.ContainsFunc(people[domain], enters) {
				continue
			}
			outside.Rooms++
			if len(outside.Examples) < maxExamples && !viewer.Hides(st, room.ID) {
				outside.Examples = append(outside.Examples, room.Info.Name)
			}
		}
		slices.Sort(outside.Examples)
		domains = append(domains, outside)
	}
	return domains, nil
}

func mailDomain(address string) string {
	return directory.Mailbox(address[strings.LastIndexByte(address, '@')+1:])
}

// ownMailDomains returns the pool's domain, and those in which many colleagues outside the list have their mailboxes.
func (q *request) ownMailDomains(st *chat.State) map[string]bool {
	const minColleagues, minPercent = 2, 25
	invited := map[event.Principal]bool{}
	for _, v := range q.invitations {
		invited[v.User] = true
	}
	counts, total := map[string]int{}, 0
	for u := range st.Directory().UsersIn(event.DomainPrincipal(st.Domain())) {
		if st.Enabled(u.URI) && !u.Info.Bot && !invited[u.URI] {
			counts[mailDomain(u.Info.Email)]++
			total++
		}
	}
	own := map[string]bool{}
	for domain, count := range counts {
		own[domain] = count >= minColleagues && 100*count >= minPercent*total
	}
	own[st.Domain()] = true
	return own
}
