package custodians

import (
	"fmt"
	"slices"
	"strings"

	"parley/internal/past/recipients"
	"parley/log/event"
	"parley/projections/chat"
)

// NotesOnEarlierGroups names the removed groups that had the name of a selected group, if the selection lacks somebody
// who was in them during a period. selected has people and groups, and typed the names from which they come. It refuses
// such a group unless it was typed with its id, because its name can mean either group.
func NotesOnEarlierGroups(s *chat.State, read recipients.Memberships, typed []string, selected []event.Principal,
	period event.Period,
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
			if len(leftOut) == 0 {
				continue
			}
			const fact = "an earlier group with the name %q was removed. People who were in it during the period " +
				"and are left out: %d. To add them, also name %s"
			note := fmt.Sprintf(fact, name, len(leftOut), earlier)
			if !slices.ContainsFunc(typed, func(text string) bool { return strings.EqualFold(text, string(who)) }) {
				// The API would replace group:ID of a present group by its name.
				return nil, chat.Refuse(chat.CodeInvalid, "%s. For the present group alone, write group:ID with "+
					"the id %s", note, id)
			}
			notes = append(notes, note)
		}
	}
	return notes, nil
}
