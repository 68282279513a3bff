package custodians

import (
	"fmt"
	"slices"
	"time"

	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat"
)

// EarlierOwner is somebody who had an address or a display name that a query uses, and whom the query leaves out.
type EarlierOwner struct {
	Had   string          // the address, or the display name
	Until event.Time      // 0 if it is not known
	Name  string          // the display name, which may be empty
	AskAs event.Principal // the address that means this person now
}

// LeftOut returns the people who have had an address of the selected people and are not selected themselves. It adds
// people without an account whose display name is one of the names that the user typed.
func LeftOut(s *chat.State, selected []event.Principal, typed []string) []EarlierOwner {
	book := s.People()
	covered := map[event.UserID]bool{}
	for _, address := range selected {
		for _, id := range book.Meant(address, s.At()) {
			covered[id] = true
		}
	}
	var out []EarlierOwner
	add := func(id event.UserID, had string, until event.Time) {
		if covered[id] {
			return
		}
		covered[id] = true
		owner := EarlierOwner{Had: had, AskAs: book.Name(id), Name: book.Addresses(id)[0].Name}
		if account, ok := s.UserByID(id); ok {
			owner.Name = account.Info.DisplayName
		}
		if until > event.Time(time.Second) { // an import gives people with an unknown period the first nanoseconds
			owner.Until = until
		}
		out = append(out, owner)
	}
	for _, address := range selected {
		for _, owner := range book.Owners(address) {
			if !owner.Present() {
				add(owner.ID, address.Address(), owner.Until)
			}
		}
	}
	for _, name := range typed {
		if _, err := objects.Address(s, name); err == nil && !isDisplayName(s, selected, name) {
			continue
		}
		for owner := range book.Former() {
			if event.SameName(owner.Name, name) {
				add(owner.ID, name, owner.Until)
			}
		}
	}
	return out
}

// isDisplayName reports whether one of the selected accounts has a display name.
func isDisplayName(s *chat.State, selected []event.Principal, name string) bool {
	return slices.ContainsFunc(selected, func(address event.Principal) bool {
		account, ok := s.User(address)
		return ok && event.SameName(account.Info.DisplayName, name)
	})
}

// LeftOutOf is LeftOut for a query that resolves its names itself. It skips the names that it cannot resolve.
func LeftOutOf(s *chat.State, names []string) []EarlierOwner {
	return LeftOut(s, authors(s, names), names)
}

func authors(s *chat.State, names []string) (selected []event.Principal) {
	for _, name := range names {
		if who, err := objects.Author(s, name); err == nil {
			selected = append(selected, who)
		}
	}
	return selected
}

// maxNotes limits the notes, which travel in HTTP headers.
const maxNotes = 20

// Notes describes earlier owners to the user, in ASCII.
func Notes(owners []EarlierOwner) []string {
	var notes []string
	for i, owner := range owners {
		if i == maxNotes {
			return append(notes, fmt.Sprintf(
				"%d more earlier owners are left out; `parley user get` lists those of an address", len(owners)-i))
		}
		note := fmt.Sprintf("left out: an earlier owner of %+q", owner.Had)
		if owner.Name != "" {
			note += fmt.Sprintf(", called %+q", owner.Name)
		}
		if owner.Until != 0 {
			note += ", until " + time.Unix(0, int64(owner.Until)).UTC().Format(time.RFC3339)
		}
		notes = append(notes, fmt.Sprintf("%s. To include that person, also name %+q", note, owner.AskAs.Address()))
	}
	return notes
}

// MisdatedNotesOf is misdatedNotes for a query that resolves its names itself.
func MisdatedNotesOf(s *chat.State, names []string) []string {
	return misdatedNotes(s, s.People().Find(authors(s, names)...))
}

// misdatedNotes warns of addresses whose owners cannot be told apart by the times of their events.
func misdatedNotes(s *chat.State, tenures event.Tenures) []string {
	var notes []string
	for _, address := range tenures.Addresses() {
		misdated := false
		for _, owner := range s.People().Owners(address) {
			misdated = misdated || owner.Misdated
		}
		if misdated && len(notes) < maxNotes {
			notes = append(notes, fmt.Sprintf("in the query, %+q got a new owner after the clock was ahead. "+
				"What the former owner wrote or received under that clock counts for the new owner, so name both",
				address.Address()))
		}
	}
	return notes
}
