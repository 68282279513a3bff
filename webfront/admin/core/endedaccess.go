package core

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"parley/internal/front/access/issuers"
	"parley/log/event"
	"parley/projections/chat"
)

// endedAccess returns what a change costs beyond the chat if it disables administrators, whether by their accounts, a
// policy, or their groups and units. The rules allow such a change, because a leaver must lose access.
func (a *Server) endedAccess(before, after *chat.State) (warnings []string) {
	if _, on := after.ApprovalRule(); on {
		left := after.Administrators(a.Configured(), a.Now())
		if len(left) == 1 && len(before.Administrators(a.Configured(), a.Now())) > 1 {
			warnings = append(warnings, fmt.Sprintf("this leaves four-eyes approval with one administrator, %+q, "+
				"whose requests no other administrator can approve; undo the change, or add an administrator to a "+
				"node's configuration (see `parley manual compliance/four-eyes`)", left[0]))
		}
	}
	if owners := ownersOfEndedTokens(before, after); len(owners) > 0 {
		const maxNamed = 5
		named := fmt.Sprintf("%+q", owners[0])
		for _, owner := range owners[1:min(len(owners), maxNamed)] {
			named += fmt.Sprintf(", %+q", owner)
		}
		if len(owners) > maxNamed {
			named += fmt.Sprintf(" and %d more", len(owners)-maxNamed)
		}
		warnings = append(warnings, "this revokes the admin tokens of "+named+"; allowing chat again does not "+
			"restore them")
	}
	return warnings
}

// ownersOfEndedTokens returns the accounts that lose tokens with the right to chat, ascending.
func ownersOfEndedTokens(before, after *chat.State) (owners []event.Principal) {
	for token := range before.AdminTokens() {
		if _, stays := after.AdminToken(token.ID); stays {
			continue
		}
		if _, exists := after.User(token.Admin); exists && before.Enabled(token.Admin) && !after.Enabled(token.Admin) {
			owners = append(owners, token.Admin)
		}
	}
	slices.Sort(owners)
	return slices.Compact(owners)
}

// warnOfEndedAccess adds the endedAccess of a request that has changed something to its answer.
func (a *Server) warnOfEndedAccess(ctx context.Context, w http.ResponseWriter, after *chat.State) {
	ask, _ := ctx.Value(AskedKey{}).(Asked)
	if ask.start == nil {
		return
	}
	AddLateWarnings(w, a.endedAccess(ask.start, after))
	if !ask.Route.Lines { // imports and directory syncs have the tokens in their reports
		AddLateWarnings(w, issuers.OutlastingTokens(a.Log, ask.start, after))
	}
}
