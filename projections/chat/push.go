package chat

import (
	"iter"

	"parley/log/event"
)

// maxPushBytes limits a stored Web Push subscription.
const maxPushBytes = 16 << 10

// PushSubscription is the Web Push subscription of a sign-in. It is stored with the sign-in, so it ends with it: by a
// sign-out, a new password, and when the account is renamed or removed.
type PushSubscription struct {
	User   event.Principal
	SignIn event.SignInID
	// Content is a secret that only the web front can read. It is encrypted, unless it was stored before format 0.4.
	Content string
}

// SubscribePush gives a sign-in of By a Web Push subscription, or removes it if Sealed is empty. Get the command from
// State.PushCommand.
type SubscribePush struct {
	SignIn event.SignInID `wire:"1"`
	Sealed string         `wire:"2"`
}

func (d *decider) subscribePush(c *SubscribePush) (Decision, error) {
	if _, err := d.actor(); err != nil {
		return Decision{}, err
	}
	in := d.s.signIn(d.By, c.SignIn)
	switch {
	case in == nil:
		return Decision{}, Refuse(CodeNotFound, "cannot change the push subscription: the sign-in has ended")
	case len(c.Sealed) > maxPushBytes:
		return Decision{}, Refuse(CodeTooLarge, "the push subscription has more than %d bytes", maxPushBytes)
	case in.Push == c.Sealed:
		return Decision{}, nil
	case c.Sealed == "":
		return d.one("", &event.PushSubscribed{SignIn: c.SignIn, Undone: true}, Result{})
	}
	subscribed := &event.PushSubscribed{SignIn: c.SignIn, Secret: event.Secret{Sealed: []byte(c.Sealed)}}
	return d.one("", subscribed, Result{})
}

func (s *State) pushSubscribed(e *event.Envelope, v *event.PushSubscribed, save Saver) {
	s.setPush(save, PushSubscription{User: e.By, SignIn: v.SignIn, Content: string(v.Secret.Sealed)})
}

// setPush stores a subscription with its sign-in. It does nothing if the state lacks the sign-in: see foldSignIn.
func (s *State) setPush(save Saver, p PushSubscription) {
	if in, ok := s.SignIn(p.User, p.SignIn); ok {
		in.Push = p.Content
		s.signIns.Put(save, &in)
	}
}

// PushSubscriptions returns the subscriptions of a user. Their sign-ins may have expired, and before format 0.4 they
// may have ended.
func (s *State) PushSubscriptions(user event.Principal) iter.Seq[PushSubscription] {
	if !s.Uses(event.Format04) {
		return s.pushSettings(user)
	}
	return func(yield func(PushSubscription) bool) {
		for in := range s.SignIns(user) {
			if in.Push != "" && !yield(PushSubscription{User: in.User, SignIn: in.SignIn, Content: in.Push}) {
				return
			}
		}
	}
}

// PushCommand returns the command with which p.User stores a subscription, or removes it if its content is empty.
func (s *State) PushCommand(p PushSubscription) Command {
	if !s.Uses(event.Format04) {
		return s.pushSettingCommand(p)
	}
	return &SubscribePush{SignIn: p.SignIn, Sealed: p.Content}
}
