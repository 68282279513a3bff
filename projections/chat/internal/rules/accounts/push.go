package accounts

import (
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
)

// MaxPushBytes limits a stored Web Push subscription.
const MaxPushBytes = 16 << 10

// SubscribePush gives a sign-in of By a Web Push subscription, or removes it if Sealed is empty.
type SubscribePush struct {
	SignIn event.SignInID `wire:"1"`
	Sealed string         `wire:"2"`
}

func (d Decider) SubscribePush(c *SubscribePush) (rules.Decision, error) {
	if _, err := d.Actor(); err != nil {
		return rules.Decision{}, err
	}
	in := d.State.FindSignIn(d.By, c.SignIn)
	switch {
	case in == nil:
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound,
			"cannot change the push subscription: the sign-in has ended")
	case len(c.Sealed) > MaxPushBytes:
		return rules.Decision{}, refusal.Refuse(refusal.CodeTooLarge,
			"the push subscription has more than %d bytes", MaxPushBytes)
	case in.Push == c.Sealed:
		return rules.Decision{}, nil
	case c.Sealed == "":
		return d.One("", &event.PushSubscribed{SignIn: c.SignIn, Undone: true}, rules.Result{})
	}
	subscribed := &event.PushSubscribed{SignIn: c.SignIn, Secret: event.Secret{Sealed: []byte(c.Sealed)}}
	return d.One("", subscribed, rules.Result{})
}
