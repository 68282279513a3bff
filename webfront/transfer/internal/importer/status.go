package importer

import (
	"fmt"
	"slices"
	"strings"

	"parley/internal/exportformat"
	"parley/log/event"
	"parley/projections/chat"
)

// Reasons of notes.
const (
	whyGuestAdmitted = "it is made for a guest or outsider, and a category that allows everybody or its domain " +
		"ADMITS it to its open rooms; deny it there, or disable it"
	whyNotSynced = "it is made enabled, and NO SYNC will disable this account unless a directory entry has " +
		"its address; otherwise disable it when the person leaves"
	whyStillEnabled = "it is deactivated in the source, but STILL ENABLED in the pool, and no import disables it; " +
		"disable it if the person has left"
)

// accountCheck is what a pass remembers for its warnings about accounts.
type accountCheck struct {
	madeEnabled map[event.Principal]bool
	matcher     *matcher // nil until it is needed
}

// madeEnabled notes an enabled account that a converted file adds to the pool.
func (p *pass) madeEnabled(account event.Principal) {
	if p.accounts.madeEnabled == nil {
		p.accounts.madeEnabled = map[event.Principal]bool{}
	}
	p.accounts.madeEnabled[account] = true
	for range p.now().Sources() {
		p.notes.name("account", whyNotSynced, string(account))
		break
	}
}

// status warns about a guest or a deactivated person. The pool has the file's accounts and categories by then.
func (p *pass) status(s *chat.State, v *exportformat.Status) {
	account := p.ids.Principal(v.User)
	if v.Guest && p.accounts.madeEnabled[account] {
		if names := categoriesOpenTo(s, account); len(names) > 0 {
			p.notes.name("account", whyGuestAdmitted, fmt.Sprintf("%s in %s", account, strings.Join(names, ", ")))
		}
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
