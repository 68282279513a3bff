package health

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/webfront/provider"
)

// ProviderGroups names the changes from the provider's groups claim that wait for an administrator, and the settings
// under which people do not get their groups. Operators read it, so it names no barrier and no supervision.
func ProviderGroups(s *chat.State, p *provider.Provider, createsAccounts bool) error {
	var problems []string
	var afterMissingClaim, guarded []event.Principal
	for _, user := range s.AccountsWithWaitingChanges() {
		if s.ClaimWasMissing(user) {
			afterMissingClaim = append(afterMissingClaim, user)
		} else {
			guarded = append(guarded, user)
		}
	}
	const safeguard = "would end an information barrier, a supervision or a similar rule for them"
	nameWaiting := func(users []event.Principal, why string) {
		if len(users) > 0 {
			problems = append(problems, fmt.Sprintf("changes of the groups of %s wait for an administrator, "+
				"because %s. Correct the groups at %s, or run `parley user accept-groups %s`",
				adminapi.Examples(users, len(users)), why, p.Name(), users[0].Address()))
		}
	}
	nameWaiting(guarded, "they "+safeguard)
	nameWaiting(afterMissingClaim, "the provider has stopped sending their groups. Either that has happened to "+
		"more than ten people in an hour, or leaving the groups "+safeguard)
	if problem := mappingProblem(s, p.GroupsClaim(), createsAccounts); problem != "" {
		problems = append(problems, problem)
	}
	if err := p.GroupsErr(); err != nil {
		problems = append(problems, err.Error()+". Check oidc.groups_claim, and the claim at the provider. If "+
			"somebody has no group there, remove them from their groups in parley")
	}
	if len(problems) == 0 {
		return nil
	}
	return errors.New(strings.Join(problems, "; "))
}

func mappingProblem(s *chat.State, claim string, createsAccounts bool) string {
	const onNoSide = "oidc.create_accounts makes accounts that are on no side of an information barrier, and can " +
		"read the open rooms of both sides: "
	mapped, barriers := slices.Collect(s.MappedGroups()), slices.Collect(s.Walls())
	isUnmapped := func(side event.Principal) bool {
		_, isDomain := side.Domain()
		return directory.IsCollective(side) && !isDomain && !slices.ContainsFunc(mapped, func(g directory.Group) bool {
			return directory.IsGroup(side) && s.Directory().Contains(side, event.GroupPrincipal(g.ID))
		})
	}
	hasUnmappedSide := func(w chat.Wall) bool { return isUnmapped(w.Info.A) || isUnmapped(w.Info.B) }
	switch {
	case claim == "" && createsAccounts && len(barriers) > 0:
		return onNoSide + "set oidc.groups_claim, or turn oidc.create_accounts off"
	case claim == "" && len(mapped) > 0:
		return "some groups have a claim value, which has no effect without oidc.groups_claim"
	case createsAccounts && slices.ContainsFunc(barriers, hasUnmappedSide):
		return onNoSide + "map each side with `parley group set GROUP --claim-value VALUE`"
	}
	return ""
}
