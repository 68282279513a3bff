package event

import "parley/log/wire"

// PushSubscribed gives a sign-in of Meta.By a Web Push subscription, in place of the one that it had. The subscription
// ends with the sign-in.
type PushSubscribed struct {
	SignIn SignInID
	Undone bool   // the sign-in has no subscription any more
	Secret Secret // body: Sealed is the encrypted subscription
}

// Kind implements Event.
func (*PushSubscribed) Kind() Kind { return KindPushSubscribed }

func (e *PushSubscribed) code(c *wire.Coder) {
	wire.Str(c, 1, &e.SignIn)
	c.Bool(2, &e.Undone)
}

func (e *PushSubscribed) codeBody(c *wire.Coder) { e.Secret.Code(c) }
