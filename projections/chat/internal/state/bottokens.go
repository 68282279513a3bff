package state

import (
	"strings"

	"parley/log/event"
	"parley/projections/chat/internal/refusal"
)

const schemeWebhook = "webhook"

// OnlyPosts reports whether an administrator has made the token as an incoming webhook. It reads nothing, because
// those who know it may later be on the other side of an information barrier.
func (x *SignedIn) OnlyPosts() bool { return x.Scheme == schemeWebhook }

// IsOnASide reports whether an account, which may be nil, is on a side of any information barrier.
func (s *State) IsOnASide(account *User) bool {
	sides := s.SidesOf(account)
	return sides.Any()
}

// CheckBotToken refuses a bot's token while a policy forbids its account to chat, and as CheckTokenIssuer does. Other
// sign-ins pass.
func (s *State) CheckBotToken(in *SignedIn) error {
	if in.Door == event.DoorBot && !s.Enabled(in.User) {
		return refusal.Refuse(refusal.CodeForbidden,
			"the token is suspended, because a policy forbids %s to use persistent chat; ask an administrator",
			in.User.Address()).About(in.User)
	}
	return s.CheckTokenIssuer(in)
}

// TokenOutlastedBan reports whether an endpoint is that of a bot's token which the account has kept through all ends
// of its access, and may use again.
func (s *State) TokenOutlastedBan(user event.Principal, endpoint event.Endpoint) bool {
	id, isBot := strings.CutPrefix(string(endpoint), string(EndpointOf(event.DoorBot, "")))
	in, exists := s.SignIn(user, event.SignInID(id))
	return isBot && exists && in.Door == event.DoorBot && s.Enabled(user)
}

// CheckTokenIssuer refuses a bot's token for all rooms while the administrator who got it is on a side of an
// information barrier. Whoever has set a bot's password counts as the issuer of the tokens that were requested with it.
// Other sign-ins pass.
func (s *State) CheckTokenIssuer(in *SignedIn) error {
	switch {
	case s.Sides == nil || in.Door != event.DoorBot || in.OnlyPosts():
		return nil
	case in.IssuedBy == "" && s.IsDeclaredBot(in.User):
		return s.checkBotPassword(in.User)
	case in.IssuedBy == "" || !s.issuerIsOnASide(in.IssuedBy, in.Since):
		return nil
	}
	return refusal.Refuse(refusal.CodeForbidden,
		"the token is suspended, because the administrator who issued it is on a side of an information barrier; "+
			"ask an administrator who is on no side to replace it with `parley bot token`").Breaks(RuleWall, in.User)
}

// issuerIsOnASide follows renames. A removed account keeps its last sides, or its removal would revive the token.
func (s *State) issuerIsOnASide(address event.Principal, issued event.Time) bool {
	owner, hadAccount := s.PeopleTable.At(address, issued)
	if !hadAccount || s.Sides == nil {
		return false
	}
	issuer := s.PeopleTable.Name(owner.ID)
	if account := s.Dir.User(issuer); account != nil {
		return s.IsOnASide(account)
	}
	var sides []event.Principal
	for w := range s.Walls() {
		sides = append(sides, w.Info.A, w.Info.B)
	}
	return s.PeopleTable.MayHaveBeenOn(issuer, sides)
}

func (s *State) botTokenIssued(e *event.Envelope, v *event.BotTokenIssued, save Saver) error {
	account := s.Dir.User(v.User)
	if account == nil {
		return contradiction("there is no user %s", v.User)
	}
	token := event.SignedIn{
		SignIn: v.SignIn, Door: event.DoorBot, Endpoint: EndpointOf(event.DoorBot, v.SignIn),
		ForRoom: v.ForRoom, SHA256: v.SHA256,
	}
	in := &SignedIn{SignedIn: token, User: account.URI, Node: e.Node, Since: e.At, Offset: e.Offset}
	if v.ForRoom != "" {
		in.Scheme = schemeWebhook
	}
	if v.ForRoom == "" || s.Uses(event.Format08) {
		in.IssuedBy = e.By
	}
	s.signIns.Put(save, in)
	return nil
}
