package state

import (
	"time"

	"parley/log/event"
)

// How long after a sign-in these rules are met.
const (
	ConsoleSession = 12 * time.Hour
	FreshSignIn    = 5 * time.Minute
)

// SchemeFresh marks a single sign-on for which the service has just authenticated the user. Others may come from a
// session that the user has long had with the service.
const SchemeFresh = "fresh"

// InBrowser reports whether the sign-in is a cookie of the web client and the console.
func (x *SignedIn) InBrowser() bool { return x.Door == event.DoorPage || x.Door == event.DoorProvider }

// SchemeFreshUnconfirmed marks a single sign-on for which the provider was asked to authenticate the user, and does
// not say that it has. The sign-in is fresh once the user has shown a second factor of the pool.
const SchemeFreshUnconfirmed = "asked"

// Fresh reports whether the user has shown credentials within FreshSignIn.
func (x *SignedIn) Fresh(now event.Time) bool {
	shown := x.Door == event.DoorPage || x.Scheme == SchemeFresh || x.Scheme == SchemeFreshUnconfirmed && x.SecondFactor
	return shown && time.Duration(now-x.Since) <= FreshSignIn
}

// FreshButForFactor reports whether the sign-in would be fresh with a second factor. Its user has none.
func (x *SignedIn) FreshButForFactor(now event.Time) bool {
	return x.Scheme == SchemeFreshUnconfirmed && !x.SecondFactor && time.Duration(now-x.Since) <= FreshSignIn
}
