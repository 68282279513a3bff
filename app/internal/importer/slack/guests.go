package slack

import (
	"maps"
	"slices"

	"parley/internal/export/exportformat"
	"parley/internal/export/importids"
	"parley/log/event"
)

// findGuestAccounts finds the active people who are full members of no workspace, if they are to become guests.
func (c *conversion) findGuestAccounts(spaces []*workspace) {
	if c.w.GuestsUntil() == "" {
		return
	}
	c.guestAccounts = map[event.Principal]bool{}
	for _, p := range c.people {
		if p.listed && p.active() {
			c.guestAccounts[p.address] = true
		}
	}
	for _, space := range spaces {
		for p, isFull := range space.fullMembers {
			c.guestAccounts[p.address] = c.guestAccounts[p.address] && !isFull
		}
	}
	maps.DeleteFunc(c.guestAccounts, func(_ event.Principal, isGuest bool) bool { return !isGuest })
}

// Ends of the names of categories.
const (
	withGuests       = importids.SlackGuestsEnding
	acrossWorkspaces = " across workspaces"
)

// categoryEnding returns the end of the name of a room's category. A guest category takes no conversation of staff.
func (c *conversion) categoryEnding(r *room, row *exportformat.Room) string {
	hasGuestAccount := slices.ContainsFunc(row.Members, func(p event.Principal) bool { return c.guestAccounts[p] })
	switch {
	case !r.guests:
		return ""
	case c.w.GuestsUntil() != "" && !hasGuestAccount:
		return acrossWorkspaces
	}
	return withGuests
}
