package admin

import (
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/projections/chat"
)

// regulated returns the controls of a pool that has a default minimum retention, and nil for any other pool.
// Operators may read the result, so it names no category.
func (a *API) regulated(s *chat.State) *adminapi.Regulated {
	days := s.Policies().DefaultKeepDays()
	if days == 0 {
		return nil
	}
	out := &adminapi.Regulated{KeepAtLeastDays: days, FactorRequired: s.FactorRequired(),
		Archives: []adminapi.CategoryArchives{}}
	_, out.ApprovalsOn = s.ApprovalRule()
	feeds := a.core.ExistingFeeds(s)
	entryOf := map[string]int{}
	for c := range s.Categories() {
		if c.Info.KeepDays < days {
			out.ShorterCategories++
		}
		names := []string{}
		for _, feed := range feeds {
			if feed.Archives("", c.ID) {
				names = append(names, feed.Name)
			}
		}
		slices.Sort(names)
		key := strings.Join(names, "\n")
		if _, known := entryOf[key]; !known {
			entryOf[key] = len(out.Archives)
			out.Archives = append(out.Archives, adminapi.CategoryArchives{Feeds: names})
		}
		out.Archives[entryOf[key]].Categories++
	}
	return out
}
