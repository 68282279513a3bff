package subjects

import (
	"slices"

	"parley/projections/chat"
)

// suspendedBots names the bots whose tokens an information barrier suspends. A directory sync or a single sign-on can
// cause that without an administrator who could be warned.
func suspendedBots(s *chat.State) []Problem {
	var bots []string
	for token := range s.BotTokens() {
		if s.CheckTokenIssuer(&token) != nil {
			bots = append(bots, token.User.Address())
		}
	}
	if len(bots) == 0 {
		return nil
	}
	slices.Sort(bots)
	return []Problem{{Check: "walls", Text: "suspended bot tokens: " + shortList(slices.Compact(bots)) +
		". Their issuers are on a side of an information barrier. An administrator on no side replaces each with " +
		"`parley bot token NAME`, or sets a new password for a bot that has one"}}
}
