package sipfront

import (
	"time"

	"parley/internal/base/panics"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/internal/display"
)

// A device's credential is suspended while its user lacks a single sign-on or a second factor. Few clients show why a
// REGISTER is refused, so the user is told in instant messages.

// sameEndWithin is how far the end of a single sign-on may move without a new warning. A provider names the time that
// is left, so each renewal gives a slightly different end.
const sameEndWithin = 15 * time.Second

// deviceMemory remembers what each device was last told, beyond its connection.
type deviceMemory[V any] struct {
	mu   panics.Mutex
	told map[warnedDevice]V
}

// A warnedDevice has its password too, because phones behind one router can share an endpoint.
type warnedDevice struct {
	user     event.Principal
	endpoint event.Endpoint
	password event.SignInID
}

func (m *deviceMemory[V]) get(device warnedDevice) V {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.told[device]
}

func (m *deviceMemory[V]) set(device warnedDevice, told V) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.told == nil || len(m.told) >= maxSuspensions {
		m.told = map[warnedDevice]V{}
	}
	m.told[device] = told
}

func isSameEnd(a, b event.Time) bool { return time.Duration(a-b).Abs() <= sameEndWithin }

// warnOfSuspension tells a device once that its last single sign-on ends soon.
func (f *Front) warnOfSuspension(in *signIn, st *chat.State, now time.Time) {
	g := in.messenger.Load()
	if f.cfg.SignOnEnd == nil || g == nil {
		return
	}
	credential, ok := in.suspendableCredential(st)
	if !ok {
		return
	}
	ends, warnFrom := f.cfg.SignOnEnd(&credential)
	if at := event.Time(now.UnixNano()); at < warnFrom || at >= ends {
		return
	}
	device := warnedDevice{in.user, g.endpoint, credential.SignIn}
	if isSameEnd(f.signOnWarnings.get(device), ends) || isSameEnd(event.Time(in.warnedOf.Swap(int64(ends))), ends) {
		return
	}
	warning := "This device will be signed out on " + ends.UTC().Format("2006-01-02 15:04 UTC") +
		", when your single sign-on ends. To prevent that, sign in again in " + f.webClient()
	g.Warn(warning, func() { f.signOnWarnings.set(device, ends) })
}

// suspended reports whether nothing but a suspension keeps the device of a sign-in out.
func (in *signIn) suspended(st *chat.State, now time.Time) bool {
	credential, exists := in.suspendableCredential(st)
	return exists && st.DevicePasswordSuspended(&credential, event.Time(now.UnixNano())) &&
		st.Enabled(in.user) && !st.Ended(in.user, in.proven)
}

// explainSuspension sends a last line to the device of a retired sign-in, if that is suspended. Other ends get none,
// because the device may be stolen.
func (f *Front) explainSuspension(in *signIn, st *chat.State, now time.Time) {
	g := in.messenger.Load()
	if g == nil || !in.suspended(st, now) {
		return
	}
	why := "your single sign-on has ended. To use it again, sign in to "
	if credential, _ := in.suspendableCredential(st); st.CheckSignIn(&credential, event.Time(now.UnixNano())) == nil {
		why = "you need a second factor. Sign in with one, and make a new device password in "
	}
	for _, d := range in.dialogs() { // no post may follow the line, and a BYE must not come before it
		in.client.conn.CloseDest(d.dest)
	}
	g.SayLastLine("This device is signed out, because " + why + f.webClient())
}

func (f *Front) webClient() string { return display.WebClient(f.instant.Site, "", 0) }
