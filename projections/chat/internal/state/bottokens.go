package state

import "parley/log/event"

const schemeWebhook = "webhook"

// OnlyPosts reports whether an administrator has made the token as an incoming webhook. It reads nothing, because
// those who know it may later be on the other side of an information barrier.
func (x *SignedIn) OnlyPosts() bool { return x.Scheme == schemeWebhook }

func (s *State) botTokenIssued(e *event.Envelope, v *event.BotTokenIssued, save Saver) error {
	account := s.Dir.User(v.User)
	if account == nil {
		return contradiction("there is no user %s", v.User)
	}
	token := event.SignedIn{
		SignIn: v.SignIn, Door: event.DoorBot, Endpoint: EndpointOf(event.DoorBot, v.SignIn),
		ForRoom: v.ForRoom, SHA256: v.SHA256,
	}
	if v.ForRoom != "" {
		token.Scheme = schemeWebhook
	}
	s.signIns.Put(save, &SignedIn{SignedIn: token, User: account.URI, Node: e.Node, Since: e.At, Offset: e.Offset})
	return nil
}
