package custodians

import (
	"slices"
	"strings"

	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/projections/chat/holds"
)

const holdPrefix = "hold:"

// NamesHold reports whether a name in a list of people means custodians of a legal hold. hold:NAME means all of them,
// and hold:NAME/group:ID those whom the hold keeps through one of its groups. Both include former members.
func NamesHold(name string) bool {
	name = strings.TrimSpace(name)
	return len(name) >= len(holdPrefix) && strings.EqualFold(name[:len(holdPrefix)], holdPrefix)
}

// SplitHolds returns the custodians of the holds among some names, ascending, and the other names. It refuses names
// that select nobody, because no people would mean everybody.
func SplitHolds(s *chat.State, names []string) (held []event.Principal, others []string, err error) {
	for _, name := range names {
		if !NamesHold(name) {
			others = append(others, name)
			continue
		}
		people, err := ofHold(s, strings.TrimSpace(name)[len(holdPrefix):])
		if err != nil {
			return nil, nil, err
		}
		held = append(held, people...)
	}
	if len(names) > 0 && len(held)+len(others) == 0 {
		refusal := chat.Refuse(chat.CodeInvalid, "%q selects nobody: each of its groups has no members", names[0])
		return nil, nil, refusal.Because(chat.CauseEmptyGroup, "")
	}
	slices.Sort(held)
	return slices.Compact(held), others, nil
}

// ofHold returns the addresses that mean the custodians of NAME or NAME/group:ID now.
func ofHold(s *chat.State, name string) ([]event.Principal, error) {
	var group event.Principal
	hold, found := FindHold(s, name)
	if at := strings.LastIndex(name, "/group:"); !found && at >= 0 {
		name, group = name[:at], event.Principal(name[at+1:])
		hold, found = FindHold(s, name)
	}
	switch {
	case !found:
		return nil, chat.Refuse(chat.CodeNotFound, "there is no hold %q", name)
	case len(hold.Info.Authors) == 0:
		return nil, chat.Refuse(chat.CodeInvalid, "hold %q is for everybody; to select everybody, name nobody", name)
	case group != "" && !slices.Contains(hold.Info.Authors, group):
		return nil, chat.Refuse(chat.CodeNotFound,
			"hold %q does not name %q; `parley hold get` has the ids of its groups", name, group)
	}
	var people []event.Principal
	if group == "" {
		people = slices.DeleteFunc(hold.Authors(s.People()), directory.IsGroup)
	}
	for _, member := range hold.Members {
		if group == "" || member.Group == group {
			people = append(people, s.People().Name(member.ID))
		}
	}
	return people, nil
}

// FindHold returns the hold that a name means, even if it is released.
func FindHold(s *chat.State, name string) (holds.Hold, bool) {
	var names []string
	for hold := range s.Holds().All() {
		names = append(names, hold.Name)
	}
	return s.Holds().Hold(objects.Known(name, slices.Values(names)))
}
