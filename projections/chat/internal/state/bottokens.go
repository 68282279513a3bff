package state

import (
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

// CheckTokenIssuer refuses a bot's token for all rooms while the administrator who got it is on a side of an
// information barrier. Other sign-ins pass.
func (s *State) CheckTokenIssuer(in *SignedIn) error {
	if in.IssuedBy == "" || s.Sides == nil || !s.issuerIsOnASide(in) {
		return nil
	}
	return refusal.Refuse(refusal.CodeForbidden,
		"the token is suspended, because the administrator who issued it is on a side of an information barrier; "+
			"ask an administrator who is on no side to replace it with `parley bot token`").Breaks(RuleWall, in.User)
}

// issuerIsOnASide follows renames. A removed account keeps its last sides, or its removal would revive the token.
func (s *State) issuerIsOnASide(in *SignedIn) bool {
	owner, hadAccount := s.PeopleTable.At(in.IssuedBy, in.Since)
	if !hadAccount {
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
	} else {
		in.IssuedBy = e.By
	}
	s.signIns.Put(save, in)
	return nil
}
