package sipfront

import (
	"context"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/flow"
	"parley/sipfront/signin"
)

// How long a new device waits for the check of a dormant single sign-on. On a flow that others use too, it is rather
// told to try again, and the check goes on meanwhile.
const (
	checkWithin       = 10 * time.Second
	sharedCheckWithin = 500 * time.Millisecond
)

// admitByProvider refuses a device that has proven itself, but needs a single sign-on that its user lacks. Only a proof
// leads here, so strangers cannot keep a session at the provider alive.
func (c *client) admitByProvider(m *flow.Message, st *chat.State, user event.Principal) bool {
	f := c.front
	credential, isDevice := st.SignIn(user, c.signin.DevicePassword())
	if !isDevice {
		credential.User, credential.Door = user, event.DoorSIP
	}
	if f.cfg.CheckSignOn != nil {
		within := checkWithin
		if c.blind() {
			within = sharedCheckWithin
		}
		ctx, cancel := context.WithTimeout(context.Background(), within)
		defer cancel()
		if err := f.cfg.CheckSignOn(ctx, &credential); err != nil {
			c.tooMuch(m, "sign_on_unchecked", chat.AsRefusal(err).Text)
			return false
		}
	}
	remote, _ := c.remote(m)
	if f.backend.State().CheckSignIn(&credential, event.Time(time.Now().UnixNano())) == nil {
		f.suspensions.forget(user, remote)
		return true
	}
	f.recordRefusal(event.CauseSuspended, user, remote)
	c.deny(m, new(signin.Suspended()))
	return false
}
