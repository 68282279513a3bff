// Package issuers finds out who has issued a token for another account. The issuer has seen the token's secret, so the
// token is a way in that outlasts the issuer's own access.
package issuers

import (
	"fmt"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat"
)

// Log is the audit log.
type Log interface {
	Read(from event.Offset, limit int) ([]event.Envelope, error)
}

// OfBotToken returns the present name of the administrator who got a bot's token or a webhook's URL. It is empty for a
// token that an account got with its password.
func OfBotToken(log Log, s *chat.State, token *chat.SignedIn) event.Principal {
	issuer := token.IssuedBy
	if issuer == "" && token.OnlyPosts() && log != nil { // the state lacks the issuers of webhooks from before 0.8
		events, err := log.Read(token.Offset, 1)
		if err == nil && len(events) > 0 && events[0].Kind() == event.KindBotTokenIssued { // not after a rename
			issuer = events[0].By
		}
	}
	issuer, _ = s.Author(issuer, token.Since)
	return issuer
}

// OutlastingTokens returns warnings that list the tokens which stay valid although their issuers have lost access
// between two states.
func OutlastingTokens(log Log, before, after *chat.State) (warnings []string) {
	leavers := map[event.Principal]bool{} // by their names before
	for user := range after.EndedSince(before.Offset()) {
		if !after.Enabled(after.People().Name(before.People().ID(user))) {
			leavers[user] = true
		}
	}
	if len(leavers) == 0 {
		return nil
	}

	var bots, adminTokens []string
	for token := range before.BotTokens() {
		kept, stays := after.SignInFrom(token.User, token.SignIn)
		if stays && leavers[OfBotToken(log, before, &token)] {
			bots = append(bots, fmt.Sprintf("%+q", kept.User.Address()))
		}
	}
	for token := range before.AdminTokens() {
		issuer, _ := before.Author(token.By, token.Issued)
		_, stays := after.AdminToken(token.ID)
		if stays && leavers[issuer] && (token.Expires == 0 || after.At() < token.Expires) {
			adminTokens = append(adminTokens, fmt.Sprintf("%s of %+q", token.ID, token.Admin))
		}
	}
	if len(bots) > 0 {
		warnings = append(warnings, "somebody who loses access has issued the tokens of these bots and webhooks, "+
			"and can still use them: "+List(bots)+". Replace the tokens with `parley bot token`")
	}
	if len(adminTokens) > 0 {
		warnings = append(warnings, "somebody who loses access has issued these admin tokens, and can still use them: "+
			List(adminTokens)+". Revoke them with `parley admin token rm`")
	}
	return warnings
}

// List sorts some items and joins the first ones. It counts the others, because a warning must fit into an HTTP header.
func List(items []string) string {
	const maxListed = 20
	slices.Sort(items)
	items = slices.Compact(items)
	list := strings.Join(items[:min(len(items), maxListed)], ", ")
	if more := len(items) - maxListed; more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	return list
}
