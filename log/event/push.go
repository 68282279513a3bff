package event

// PushSubscribed gives a sign-in of Meta.By a Web Push subscription, in place of the one that it had. The subscription
// ends with the sign-in.
type PushSubscribed struct {
	SignIn SignInID `wire:"1"`
	Undone bool     `wire:"2"`          // the sign-in has no subscription any more
	Secret Secret   `wirebody:"inline"` // body: Sealed is the encrypted subscription
}

// Kind implements Event.
func (*PushSubscribed) Kind() Kind { return KindPushSubscribed }
