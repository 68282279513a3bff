package invite

import (
	"context"
	"maps"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/front/access/apart"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
)

const maxExamples = 5 // rooms of one domain

// outsideDomains says what the invited people of other domains can read in a state that has their accounts.
func (q *request) outsideDomains(ctx context.Context, st *chat.State) ([]adminapi.OutsideDomain, error) {
	people := map[string][]event.Principal{}
	for _, v := range q.invitations {
		if domain := directory.Domain(v.User); domain != st.Domain() {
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
