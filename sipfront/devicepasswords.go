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
			Suspended: st.DevicePasswordSuspended(&stored, at),
		})
	}
	return all
}

// noteCredential keeps with a client's sign-in what the client has last proven itself with.
func (c *client) noteCredential() {
	if c.in != nil && c.signin.Scheme() != "" { // otherwise a front end vouches for it, or it needs no proof
		c.in.byTicket.Store(c.signin.Scheme() == signin.Kerberos)
		c.in.devicePassword.Store(new(c.signin.DevicePassword()))
	}
}

// lostCredential reports whether the credential of a sign-in no longer admits a device.
func (in *signIn) lostCredential(st *chat.State, now time.Time) bool {
	at := event.Time(now.UnixNano())
	switch password := in.devicePassword.Load(); {
	case password == nil:
		return st.CheckCredential(in.user, chat.CredentialToken, event.DoorSIP, at) != nil
	case *password == "":
		kind := chat.CredentialOwnPassword
		if in.byTicket.Load() {
			kind = chat.CredentialOfDirectory
		}
		return st.NeedsDevicePassword(in.user) || st.CheckCredential(in.user, kind, event.DoorSIP, at) != nil
	default:
		stored, _ := st.SignIn(in.user, *password)
		return !st.DevicePasswordWorks(in.user, *password, at) || st.DevicePasswordSuspended(&stored, at)
	}
}

// suspendableCredential returns the credential of a sign-in, unless that is the account's password or is revoked.
func (in *signIn) suspendableCredential(st *chat.State) (credential chat.SignedIn, ok bool) {
	switch password := in.devicePassword.Load(); {
	case password == nil || in.byTicket.Load():
		credential.User, credential.Door = in.user, event.DoorSIP
		return credential, true
	case *password == "":
		return credential, false
	default:
		return st.SignIn(in.user, *password)
	}
}

// checkCredentials ends the sign-ins whose credential has stopped working, and warns those whose credential soon will.
// The same round shows a new notice of monitoring.
func (f *Front) checkCredentials(now time.Time) {
	all := f.signIns.where(func(*signIn) bool { return true })
	st := f.backend.State() // afterwards, so that it has the credential of each
	for _, in := range all {
		if in.lostCredential(st, now) {
			f.revokeForCredential(in, st, now)
		} else {
			f.showMonitoringNotice(in, st)
			f.warnOfSuspension(in, st, now)
		}
	}
}

// revokeForCredential ends a sign-in whose credential has stopped working.
func (f *Front) revokeForCredential(in *signIn, st *chat.State, now time.Time) {
	if f.retire(in) {
		f.explainSuspension(in, st, now)
		f.turnAway(in, closedSignedOut, true)
	}
}
