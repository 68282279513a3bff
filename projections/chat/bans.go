package chat

// This file finds the grants that allow chat to somebody to whom another grant forbids it. Granting no policy is the
// way to lift a ban, and a pool that forbids chat by default bans nobody.

import (
	"fmt"
	"slices"

	"parley/internal/rules/effect"
	"parley/log/event"
	"parley/projections/chat/internal/coverage"
	"parley/projections/chat/internal/state"
)

// bansLiftedBy returns the effect of one grant.
func bansLiftedBy(before *state.State, granted *event.PolicyGranted) effect.Effect {
	if !allowsChat(before, granted.Scope) {
		return effect.Effect{}
	}
	return bansOf(before, granted.Grantees())
}

// bansLiftedBetween returns the effect of all grants that are new in a later state.
func bansLiftedBetween(before, after *state.State) effect.Effect {
	var allowed []event.Principal
	for _, grant := range slices.AppendSeq(slices.Collect(after.Book.Grants()), after.Book.GroupGrants()) {
		if before.Book.Granted(grant.User) != grant.Scope && allowsChat(after, grant.Scope) {
			allowed = append(allowed, grant.User)
		}
	}
	return bansOf(before, allowed)
}

func allowsChat(s *state.State, scope event.Scope) bool {
	policy, exists := s.Book.Policy(scope)
	return exists && policy.Info.Enabled
}

// bansOf returns the effect of allowing chat to some users, groups and units. It has no kind if none is banned.
func bansOf(s *state.State, allowed []event.Principal) effect.Effect {
	var bans []string
	for _, grantee := range allowed {
		if s.Dir.User(grantee) != nil {
			grantee = s.Book.Choose(grantee).Grantee // perhaps a group of the user
		}
		if ban, exists := s.Book.Policy(s.Book.Granted(grantee)); exists && !ban.Info.Enabled {
			bans = append(bans, fmt.Sprintf("policy %s forbids it to %s", ban.Scope, s.Called(grantee)))
		}
	}
	if len(bans) == 0 {
		return effect.Effect{}
	}
	slices.Sort(bans)
	return effect.OnPool(effect.LiftBan).
		Described("%s", coverage.Because("allow chat in spite of a ban", slices.Compact(bans)))
}
