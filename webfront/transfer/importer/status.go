package importer

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"parley/internal/export/exportformat"
	"parley/log/event"
	"parley/projections/chat"
)

// Reasons of notes.
const (
	whyGuestAdmitted = "it is a guest's, and is created disabled, because a category ADMITS it to its open rooms; " +
		"deny it there, then enable it"
	whyNotSynced = "it is made enabled, and NO SYNC will disable this account unless a directory entry has " +
		"its address; otherwise disable it when the person leaves"
	whyStillEnabled = "it is deactivated in the source, but STILL ENABLED in the pool, and no import disables it; " +
		"disable it if the person has left"
)

// accountCheck is what a pass remembers of the accounts of a converted file.
type accountCheck struct {
	active  map[event.Principal]bool // the new accounts of people who are active in the source
	matcher *matcher                 // nil until it is needed

	// admittedGuests has the categories that would admit each new guest. The file names its guests only at its end, so
	// the check finds them for the import.
	admittedGuests map[event.Principal][]string
}

// disablesGuests reports whether a guest's account will be created disabled.
func (c *accountCheck) disablesGuests() bool {
	for _, categories := range c.admittedGuests {
		if len(categories) > 0 {
			return true
		}
	}
	return false
}

// enablesNewAccount remembers a new account of somebody who is active in the source, and reports whether to enable it.
func (p *pass) enablesNewAccount(account event.Principal) bool {
	if p.accounts.active == nil {
		p.accounts.active = map[event.Principal]bool{}
	}
	p.accounts.active[account] = true
	return len(p.accounts.admittedGuests[account]) == 0
}

// noteNewAccounts names those of them that need attention.
func (p *pass) noteNewAccounts() {
	synced := len(slices.Collect(p.now().Sources())) > 0
	for _, account := range slices.Sorted(maps.Keys(p.accounts.active)) {
		if names := p.accounts.admittedGuests[account]; len(names) > 0 {
			p.notes.name("account", whyGuestAdmitted, fmt.Sprintf("%s in %s", account, strings.Join(names, ", ")))
		} else if synced {
			p.notes.name("account", whyNotSynced, string(account))
		}
	}
}

// status looks at a guest or a deactivated person. The pool has the file's accounts and categories by then.
func (p *pass) status(s *chat.State, v *exportformat.Status) {
	account := p.ids.Principal(v.User)
	if v.Guest && p.dry && p.accounts.active[account] && p.accounts.admittedGuests[account] == nil &&
		!s.IsGuest(account) {
		p.accounts.admittedGuests[account] = categoriesOpenTo(s, account)
	}
	if !v.Deactivated {
		return
	}
	if p.accounts.matcher == nil {
		p.accounts.matcher = newMatcher(s, true, nil)
	}
	u, has := s.UserByID(p.accounts.matcher.byID(&person{address: v.User, fileID: v.ID}))
	if !has {
		u, has = s.User(account)
	}
	if has && u.Info.Enabled {
		p.notes.name("account", whyStillEnabled, fmt.Sprintf("%s %q", u.URI, u.Info.DisplayName))
	}
}

// categoriesOpenTo returns the names of the categories that allow everybody or the domain of an account, and do not
// deny it.
func categoriesOpenTo(s *chat.State, account event.Principal) (names []string) {
	_, domain, _ := strings.Cut(account.Address(), "@")
	for c := range s.Categories() {
		allowed := c.Info.Allowed
		broad := slices.Contains(allowed, "*") || slices.Contains(allowed, event.DomainPrincipal(domain))
		if broad && s.Admits(c.ID, account) {
			names = append(names, c.Info.Name)
		}
	}
	return names
}
