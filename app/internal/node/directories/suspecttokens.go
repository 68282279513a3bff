package directories

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/registry"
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

// suspectTokens returns the valid admin API tokens that a thief of a previous password of a directory may have issued,
// directly or with another such token, oldest first. They stay too, because a script may depend on them. known is the
// result of an earlier call: the state has only each user's latest password change.
func suspectTokens(state *chat.State, directory string, known []event.TokenID) (suspects []event.TokenID) {
	source, ok := state.Source(directory)
	if !ok {
		return nil
	}
	now := event.Time(time.Now().UnixNano())
	suspectUntil := map[event.Principal]event.Time{} // until when each holder has a suspect token
	byAge := func(a, b registry.Token) int { return cmp.Compare(a.Revision, b.Revision) }
	for _, token := range slices.SortedFunc(state.AdminTokens(), byAge) {
		issuer, _ := state.Author(token.By, token.Issued)
		user, _ := state.User(issuer)
		isSuspect := token.Issued < suspectUntil[issuer] || slices.Contains(known, token.ID) ||
			followsPasswordChange(&token, &user, &source)
		if !isSuspect {
			continue
		}
		expires := cmp.Or(token.Expires, math.MaxInt64)
		if now < expires {
			suspects = append(suspects, token.ID)
		}
		suspectUntil[token.Admin] = max(suspectUntil[token.Admin], expires)
	}
	return suspects
}

// followsPasswordChange reports whether a user has issued a token for somebody else after a password change, but while
// the previous password, or a sign-in with it, may still have worked.
func followsPasswordChange(token *registry.Token, issuer *chat.User, source *chat.Source) bool {
	origin := &issuer.Info.Origin
	if token.Admin == issuer.URI || origin.Directory != source.Name {
		return false
	}
	if issuer.PasswordNoticed == 0 || token.Issued < origin.PasswordChanged {
		return false
	}
	earliestSignIn := token.Issued - event.Time(chat.FreshSignIn)
	return token.Revision < issuer.PasswordNoticed || isBeforeEndOfGracePeriod(earliestSignIn, issuer, source)
}

// checkAdminTokens names the suspectTokens.
func checkAdminTokens(state *chat.State, directory string, known []event.TokenID) error {
	var named []string
	for _, id := range suspectTokens(state, directory, known) {
		token, _ := state.AdminToken(id)
		named = append(named, fmt.Sprintf("%s, issued by %s", id, token.By.Address()))
	}
	if len(named) == 0 {
		return nil
	}
	return fmt.Errorf("directory %s: somebody who knew an administrator's previous password may have issued admin "+
		"tokens (%s): revoke all of them with `parley admin token rm ID`, and review `parley admin activity`",
		directory, strings.Join(named, "; "))
}

// isBeforeEndOfGracePeriod reports whether a user's last password change has a grace period that ends after a time.
func isBeforeEndOfGracePeriod(at event.Time, user *chat.User, source *chat.Source) bool {
	origin := &user.Info.Origin
	hasGracePeriod := origin.SID != "" || len(source.Info.URLs()) > 1
	return hasGracePeriod && at < latestMomentOf(origin.PasswordChanged.UTC())+gracePeriod
}
