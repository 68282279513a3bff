package adminapi

import (
	"parley/log/event"
	"parley/projections/chat"
)

// LostWayIn is a way to sign in that some accounts lose when the upgrade is finished.
type LostWayIn struct {
	Effect   string            `json:"effect" doc:"for people: what finishing does, and which way stays open"`
	Accounts []event.Principal `json:"accounts"`
}

// LostWaysIn goes through all accounts.
func LostWaysIn(s *chat.State, now event.Time) (all []LostWayIn) {
	add := func(effect string, accounts []event.Principal) {
		if len(accounts) > 0 {
			all = append(all, LostWayIn{Effect: effect, Accounts: accounts})
		}
	}
	lost := s.WaysInLostByUpgrade(now)
	add("refuses the parley passwords of these people, who then need single sign-on or their directory password, and "+
		"for SIP a device password", lost.Password)
	add("lets the tokens, SIP devices, directory passwords and Kerberos tickets of these people work only while "+
		"they have a valid single sign-on", lost.NeedSignOn)
	add("suspends the tokens of these accounts, unless you declare each with `parley user set ADDRESS --bot`",
		lost.Programs)
	add("requires a device password for the SIP clients of these people, who have a second factor", lost.SIP)
	return all
}

// Describe returns a sentence without its subject, with at most some names.
func (l LostWayIn) Describe(most int) string {
	return l.Effect + ": " + FirstNames(l.Accounts, most, len(l.Accounts))
}
