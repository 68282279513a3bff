package directories

import (
	"fmt"
	"slices"
	"strings"

	"parley/internal/adminapi"
	"parley/log/event"
	"parley/projections/chat"
)

// checkBotTokens names the accounts of a directory that have got a token for a bot while the previous password may
// still have worked. Such tokens stay: owners replace theirs just then, and nobody would notice that a webhook stops.
func checkBotTokens(state *chat.State, source *chat.Source) error {
	var accounts []event.Principal
	for token := range state.BotTokens() {
		user, _ := state.User(token.User)
		if token.Scheme != "bind" || user.Info.Origin.Directory != source.Name || user.PasswordNoticed == 0 {
			continue
		}
		if isBeforeEndOfGracePeriod(token.Since, &user, source) {
			accounts = append(accounts, user.URI)
		}
	}
	if len(accounts) == 0 {
		return nil
	}
	slices.Sort(accounts)
	accounts = slices.Compact(accounts)
	return fmt.Errorf("directory %s may have accepted the previous password for bot tokens of %s, which were made "+
		"within an hour of a password change: revoke these tokens, and make new ones after that hour",
		source.Name, adminapi.Examples(accounts, len(accounts)))
}

// checkTokensForOthers names the admin API tokens that an account of a directory has issued under another name, after
// its password had changed but while the previous one, or a sign-in with it, may still have worked. Such tokens stay
// too, because a script may depend on them.
func checkTokensForOthers(state *chat.State, source *chat.Source, now event.Time) error {
	var suspects []string
	for token := range state.AdminTokens() {
		issuer, _ := state.Author(token.By, token.Issued)
		user, _ := state.User(issuer)
		hasExpired := token.Expires != 0 && token.Expires <= now
		if hasExpired || token.Admin == issuer || user.Info.Origin.Directory != source.Name {
			continue
		}
		if user.PasswordNoticed == 0 || token.Issued < user.Info.Origin.PasswordChanged {
			continue
		}
		earliestSignIn := token.Issued - event.Time(chat.FreshSignIn)
		if token.Revision < user.PasswordNoticed || isBeforeEndOfGracePeriod(earliestSignIn, &user, source) {
			suspects = append(suspects, fmt.Sprintf("%s, issued by %s", token.ID, issuer.Address()))
		}
	}
	if len(suspects) == 0 {
		return nil
	}
	slices.Sort(suspects)
	return fmt.Errorf("directory %s: admin tokens were issued just after a password change, perhaps by somebody who "+
		"knew the previous password (%s): review `parley admin activity`, and revoke each with "+
		"`parley admin token rm ID`", source.Name, strings.Join(suspects, "; "))
}

// isBeforeEndOfGracePeriod is about a user's last password change. It is false if the directory has no grace period.
func isBeforeEndOfGracePeriod(at event.Time, user *chat.User, source *chat.Source) bool {
	origin := &user.Info.Origin
	hasGracePeriod := origin.SID != "" || len(source.Info.URLs()) > 1
	return hasGracePeriod && at < latestMomentOf(origin.PasswordChanged.UTC())+gracePeriod
}
