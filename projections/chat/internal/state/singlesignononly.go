package state

import (
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat/internal/refusal"
)

// SingleSignOnOnly reports whether people get in only through the provider. That is so on all nodes as soon as one
// running node has the key oidc.only, so a forgotten file opens no way in. A node that is down counts only while all
// are, so that it cannot keep the others from ending the policy.
func (s *State) SingleSignOnOnly() bool {
	var onAny, onRunning bool
	s.nodeSettings.Scan(func(row *nodeSettings) bool {
		byKey := func(v settingValue, key string) int { return strings.Compare(v.key, key) }
		if i, found := slices.BinarySearchFunc(row.values, "oidc.only", byKey); found && row.values[i].value == "true" {
			node := s.NodeTable.Get(row.node)
			onAny, onRunning = true, node != nil && node.Alive
		}
		return !onRunning
	})
	if onRunning || !onAny {
		return onRunning
	}
	for node := range s.Nodes() {
		if node.Alive {
			return false
		}
	}
	return true
}

// CheckWithoutProvider refuses an account's password, a directory's password, a Kerberos ticket or a password link, if
// oidc.only does not allow it for a type of client. Only declared bots keep their passwords, and not in a browser.
// Guests, whom the provider does not know, keep theirs in a browser. It is the part of CheckCredential that a front
// can ask before it knows the account.
func (s *State) CheckWithoutProvider(user event.Principal, door event.Door) error {
	if !s.SingleSignOnOnly() {
		return nil
	}
	if s.IsGuest(user) && (door == event.DoorPage || door == event.DoorLink) {
		return nil
	}
	if s.IsDeclaredBot(user) && (door == event.DoorBot || door == event.DoorSIP) {
		return nil
	}
	return refusal.Refuse(refusal.CodeForbidden, "this server admits people only through single sign-on (oidc.only)")
}
