package sipfront

import (
	"bytes"
	"cmp"
	"time"

	"golang.org/x/time/rate"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/flow"
	"parley/sipfront/internal/provisioning"
	"parley/sipfront/signin"
)

// allowEvents lists the event packages. pidgin-sipe cannot read it with spaces.
const allowEvents = "Allow-Events: " + eventProvisioning + "," + eventContacts + "," + eventSelf + ",presence\r\n"

// serverLine returns the Server header for the answers of a sign-in. Microsoft's clients sign in only to server
// versions that they know, so they get that of Lync Server 2013.
func serverLine(m *flow.Message) string {
	if bytes.HasPrefix(m.Get(flow.UserAgent), []byte("UCCAPI/")) {
		return "Server: RTC/5.0\r\n"
	}
	return "Server: parley\r\n"
}

// provision returns the document for the body of a request for in-band provisioning.
func (c *client) provision(st *chat.State, user event.Principal, request []byte) []byte {
	settings := provisioning.Chat{Enabled: st.Enabled(user), PoolURI: st.PoolURI(),
		RoomPages: cmp.Or(st.Limits().RoomManagementURL, c.front.cfg.RoomPages)}
	if c.link() != nil { // only a front end can route to another pool; a node answers 404
		settings.OtherPools = c.front.cfg.OtherPools
	}
	return provisioning.Document(request, settings)
}

// renewalHold is how long messages wait for a renewal of the keys. It leaves the client time to answer them.
const renewalHold = 10 * time.Second

// holdForRenewal keeps back all messages to a client that begins to renew its keys. pidgin-sipe first has no keys, and
// then disconnects at a message with the previous ones (seen of pidgin-sipe).
func (c *client) holdForRenewal(r *signin.Request) {
	if c.in != nil && c.signin.BeginRenewal(r) {
		c.conn.Hold(c.signer(), renewalHold)
	}
}

// renewalPasses reports whether a request is a step of a renewal of the keys that may pass the waiting requests.
// pidgin-sipe has dropped its keys already, so its answers count only once the renewal has begun. A step proves nobody,
// so these have a rate of their own.
func (c *client) renewalPasses(m *flow.Message) bool {
	if c.in == nil || !c.signin.Renews(m) {
		return false
	}
	if c.renewals == nil {
		c.renewals = rate.NewLimiter(1, 8) // a renewal has up to three steps
	}
	return c.renewals.Allow()
}

// useNewKeys signs with the keys of the last proof. What was kept back follows the answer to the current request.
func (c *client) useNewKeys() {
	held, signer := c.signer(), c.signin.Signer()
	c.keys.Store(&signer)
	if held != nil {
		c.conn.After(func() { c.conn.Release(held) })
	}
}
