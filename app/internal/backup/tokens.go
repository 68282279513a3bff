package backup

import (
	"fmt"

	"parley/log/event"
	accounts "parley/projections/chat/directory"
)

// revokeTokens returns the events that revoke the admin tokens of people, and notes the tokens that stay valid. Those
// of administrators without an account stay. So do those of approvers who cannot sign in, because a new token or
// password would need an approval itself.
func (r *Restored) revokeTokens(now event.Time) (revoked []event.Event) {
	s := r.State
	_, needsApprovers := s.ApprovalRule()
	for token := range s.AdminTokens() {
		account, hasAccount := s.User(token.Admin)
		_, isBound := s.Binding(token.Admin)
		hasPassword := !accounts.NoSecret(&account.Secret) && len(r.Unsafe) == 0
		canSignIn := hasPassword || isBound || account.Info.Origin.Directory != ""
		switch {
		case hasAccount && !account.Info.Bot && (canSignIn || !needsApprovers):
			revoked = append(revoked, &event.TokenRevoked{Token: token.ID})
		case token.Expires == 0 || now < token.Expires:
			r.ValidTokens = append(r.ValidTokens, fmt.Sprintf("admin token %s of %s", token.ID, token.Admin))
		}
	}
	for in := range s.SignInsAt(event.DoorBot) {
		if account, _ := s.User(in.User); account.Info.Bot && !in.Expired(now) {
			r.ValidTokens = append(r.ValidTokens, fmt.Sprintf("token %s of the bot %s", in.SignIn, in.User.Address()))
		}
	}
	return revoked
}
