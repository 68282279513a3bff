package state

import "parley/log/event"

func (s *State) botTokenIssued(e *event.Envelope, v *event.BotTokenIssued, save Saver) error {
	account := s.Dir.User(v.User)
	if account == nil {
		return contradiction("there is no user %s", v.User)
	}
	token := event.SignedIn{
		SignIn: v.SignIn, Door: event.DoorBot, Endpoint: EndpointOf(event.DoorBot, v.SignIn),
		ForRoom: v.ForRoom, SHA256: v.SHA256,
	}
	s.signIns.Put(save, &SignedIn{SignedIn: token, User: account.URI, Node: e.Node, Since: e.At, Offset: e.Offset})
	return nil
}
