package sipfront

import (
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/signin"
)

// deviceCheckEvery is how soon a device is signed out whose password needs a single sign-on that has expired. No event
// says that.
const deviceCheckEvery = 30 * time.Second

// devicePasswordsOf returns a user's device passwords in the form of package signin.
func devicePasswordsOf(st *chat.State, user event.Principal, now time.Time) (all []signin.DevicePassword) {
	at := event.Time(now.UnixNano())
	for _, stored := range st.DevicePasswords(user) {
		all = append(all, signin.DevicePassword{
			ID:        stored.SignIn,
			Secret:    event.Secret{Realm: st.Domain(), Sealed: []byte(stored.Sealed)},
			Suspended: !st.DevicePasswordWorks(user, stored.SignIn, at) && !awaitsProvider(st, &stored, at),
		})
	}
	return all
}

// onlyDevicePasswords reports whether neither the password of a user's account nor Kerberos admits a device.
func onlyDevicePasswords(st *chat.State, user event.Principal) bool {
	return st.DevicePasswordsRequired() || !st.PasswordSuffices(user) ||
		st.CheckWithoutProvider(user, event.DoorSIP) != nil
}

// noteCredential keeps with a client's sign-in what the client has last proven itself with.
func (c *client) noteCredential() {
	if c.in != nil && c.signin.Scheme() != "" { // otherwise a front end vouches for it, or it needs no proof
		c.in.devicePassword.Store(new(c.signin.DevicePassword()))
	}
}

// lostCredential reports whether the credential of a sign-in no longer admits a device.
func (in *signIn) lostCredential(st *chat.State, now time.Time) bool {
	switch password := in.devicePassword.Load(); {
	case password == nil:
		return st.CheckSuspension(in.user, event.Time(now.UnixNano())) != nil
	case *password == "":
		return onlyDevicePasswords(st, in.user)
	default:
		return !st.DevicePasswordWorks(in.user, *password, event.Time(now.UnixNano()))
	}
}
