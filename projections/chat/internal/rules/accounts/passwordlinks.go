package accounts

import (
	"crypto/sha256"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

// IssuePasswordLink lets whoever has a secret set the password of a user, once. The link is kept among the user's sign-ins, so a new
// password ends it, as does all else that ends them.
type IssuePasswordLink event.PasswordLinkIssued

func (m *IssuePasswordLink) Code(c *wire.Coder) {
	wire.Str(c, 1, &m.User)
	wire.Str(c, 2, &m.SignIn)
	c.Bytes(3, &m.SHA256)
	wire.Int(c, 4, &m.Expires)
}

func (d Decider) IssuePasswordLink(c *IssuePasswordLink) (rules.Decision, error) {
	u := d.State.Dir.User(c.User)
	switch _, valid := signInNumber(c.SignIn); {
	case u == nil:
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "cannot make a link: there is no user %q", c.User).About(c.User)
	case !d.State.IsEnabled(u):
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "cannot make a link: %s may not use persistent chat; enable the account, or grant a policy that allows it", c.User).Breaks("R15", c.User)
	case !valid || len(c.SHA256) != sha256.Size || c.Expires == 0 || d.State.FindSignIn(c.User, c.SignIn) != nil:
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "internal error: the link lacks a new id, its hash or its end")
	}
	return d.One("", new(event.PasswordLinkIssued(*c)), rules.Result{})
}
