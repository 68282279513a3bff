package core

import (
	"fmt"
	"slices"
	"strings"

	"parley/log/event"
	"parley/projections/chat"
)

// IssuerOf returns the present name of the administrator who got a bot's token or a webhook's URL. It is empty for a
// token that an account got with its password.
func (a *Server) IssuerOf(s *chat.State, token *chat.SignedIn) event.Principal {
	issuer := token.IssuedBy
	if token.OnlyPosts() { // the state does not keep the issuer of a webhook
		if issued, err := a.Log.Read(token.Offset, 1); err == nil && len(issued) > 0 {
			issuer = issued[0].By
		}
	}
	if owner, hadAccount := s.People().At(issuer, token.Since); hadAccount {
		return s.People().Name(owner.ID)
	}
	return issuer
}

// botTokenEffects says which bot tokens end when a change shuts accounts out, and which of them those people keep.
func (a *Server) botTokenEffects(before, after *chat.State) (effects []string) {
	isShutOut := func(user event.Principal) bool { return before.Enabled(user) && !after.Enabled(user) }
	var ended, kept []string
	for token := range before.BotTokens() {
		_, stillExists := after.User(token.User)
		switch {
		case !stillExists: // that a removed account loses its tokens surprises nobody
		case isShutOut(token.User):
			ended = append(ended, token.User.Address())
		case isShutOut(a.IssuerOf(before, &token)) && !after.Enabled(a.IssuerOf(after, &token)): // or it is a rename
			kept = append(kept, token.User.Address())
		}
	}
	if len(ended) > 0 {
		effects = append(effects, "this revokes the bot tokens and webhook URLs of "+firstAddresses(ended)+
			"; allowing chat again does not restore them")
	}
	if len(kept) > 0 {
		effects = append(effects, "somebody who loses access has issued the tokens of these bots and webhooks, "+
			"and can still use them: "+firstAddresses(kept)+". Replace the tokens with `parley bot token`")
	}
	return effects
}

// firstAddresses lists some of the addresses in ASCII, and counts the others.
func firstAddresses(addresses []string) string {
	const maxNamed = 20
	slices.Sort(addresses)
	addresses = slices.Compact(addresses)
	var named []string
	for _, address := range addresses[:min(len(addresses), maxNamed)] {
		named = append(named, fmt.Sprintf("%+q", address))
	}
	list := strings.Join(named, ", ")
	if more := len(addresses) - len(named); more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	return list
}
