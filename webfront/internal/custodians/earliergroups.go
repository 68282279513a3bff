package custodians

import (
	"fmt"
	"slices"

	"parley/internal/past/recipients"
	"parley/log/event"
	"parley/projections/chat"
)

// NotesOnEarlierGroups names the removed groups that had the name of a selected group, if the selection lacks somebody
// who was in them during a period. selected has people and groups.
func NotesOnEarlierGroups(s *chat.State, read recipients.Memberships, selected []event.Principal, period event.Period,
) (notes []string, err error) {
	for _, who := range selected {
		id, isGroup := who.Group()
		if !isGroup || s.Directory().Group(id) == nil {
			continue
		}
		history, err := read()
		if err != nil {
			return nil, err
		}
		name := s.Directory().Group(id).Info.Name
		for _, earlier := range history.RemovedCalled(name) {
			covered := slices.Concat(selected, membersDuring(s, history, period, who))
			slices.Sort(covered)
			leftOut := slices.DeleteFunc(membersDuring(s, history, period, earlier), func(p event.Principal) bool {
				_, isCovered := slices.BinarySearch(covered, p)
				return isCovered
			})
			if len(leftOut) > 0 {
				notes = append(notes, fmt.Sprintf("an earlier group with the name %q was removed. People who were in "+
					"it during the period and are left out: %d. To add them, also name %s",
					name, len(leftOut), earlier))
			}
		}
	}
	return notes, nil
}
