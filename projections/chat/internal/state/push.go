package state

import (
	"iter"

	"parley/log/event"
)

// PushSubscription is the Web Push subscription of a sign-in. It is stored with the sign-in, so it ends with it: by a
// sign-out, a new password, and when the account is renamed or removed.
type PushSubscription struct {
	User   event.Principal
	SignIn event.SignInID
	// Content is a secret that only the web front can read. It is encrypted, unless it was stored before format 0.4.
	Content string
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

// PushSubscriptions returns the subscriptions of a user. Their sign-ins may have expired.
func (s *State) PushSubscriptions(user event.Principal) iter.Seq[PushSubscription] {
	return func(yield func(PushSubscription) bool) {
		for in := range s.SignIns(user) {
			if in.Push != "" && !yield(PushSubscription{User: in.User, SignIn: in.SignIn, Content: in.Push}) {
				return
			}
		}
	}
}
