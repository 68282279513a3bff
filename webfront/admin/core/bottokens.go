package core

import (
	"fmt"

	"parley/internal/front/access/issuers"
	"parley/projections/chat"
)

// botTokenEffects says which bot tokens end or are suspended when a change shuts their accounts out.
func botTokenEffects(before, after *chat.State) (effects []string) {
	var revoked, suspended []string
	for token := range before.BotTokens() {
		_, stillExists := after.User(token.User) // that a removed account loses its tokens surprises nobody
		if !stillExists || after.Enabled(token.User) {
			continue
		}
		account := fmt.Sprintf("%+q", token.User.Address())
		if _, stays := after.SignIn(token.User, token.SignIn); !stays {
			revoked = append(revoked, account)
		} else if before.Enabled(token.User) {
			suspended = append(suspended, account)
		}
	}
	if len(revoked) > 0 {
		effects = append(effects, "this revokes the bot tokens and webhook URLs of "+issuers.List(revoked)+
			"; allowing chat again does not restore them")
	}
	if len(suspended) > 0 {
		effects = append(effects, "this suspends the bot tokens and webhook URLs of "+issuers.List(suspended)+
			" until chat is allowed again")
	}
	return effects
}
