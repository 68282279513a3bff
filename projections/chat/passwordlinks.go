package chat

import (
	"crypto/sha256"

	"parley/log/event"
	"parley/log/wire"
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

func (d *decider) issuePasswordLink(c *IssuePasswordLink) (Decision, error) {
	u := d.s.dir.User(c.User)
	switch _, valid := signInNumber(c.SignIn); {
	case u == nil:
		return Decision{}, Refuse(CodeNotFound, "cannot make a link: there is no user %q", c.User).About(c.User)
	case !d.s.enabled(u):
		return Decision{}, Refuse(CodeConflict, "cannot make a link: %s may not use persistent chat; enable the account, or grant a policy that allows it", c.User).Breaks("R15", c.User)
	case !valid || len(c.SHA256) != sha256.Size || c.Expires == 0 || d.s.signIn(c.User, c.SignIn) != nil:
		return Decision{}, Refuse(CodeInvalid, "internal error: the link lacks a new id, its hash or its end")
	}
	return d.one("", new(event.PasswordLinkIssued(*c)), Result{})
}

func (s *State) foldPasswordLink(e *event.Envelope, v *event.PasswordLinkIssued, save Saver) error {
	u := s.dir.User(v.User)
	if u == nil {
		return contradiction("there is no user %s", v.User)
	}
	s.dropSignIns(save, u.URI, func(x *SignedIn) bool { return x.Door == event.DoorLink })
	s.signIns.Put(save, &SignedIn{User: u.URI, Node: e.Node, Since: e.At, Offset: e.Offset,
		SignedIn: event.SignedIn{SignIn: v.SignIn, Door: event.DoorLink, SHA256: v.SHA256, Expires: v.Expires}})
	return nil
}
