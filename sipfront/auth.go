package sipfront

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/internal/front/access/signins"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/flow"
	"parley/sipfront/internal/refusals"
	"parley/sipfront/signin"
)

// maxFailures is how many wrong passwords are accepted on a flow before it is closed.
const maxFailures = 5

// asked converts a request into the form of package signin.
func (c *client) asked(m *flow.Message, st *chat.State, user event.Principal) *signin.Request {
	u, _ := st.User(user)
	now := time.Now()
	if st.CheckCredential(user, chat.CredentialOwnPassword, event.DoorSIP, event.Time(now.UnixNano())) != nil {
		u.Secret = event.Secret{} // so the answer is that to an unknown user
	}
	return &signin.Request{
		Message: m, User: user, Secret: &u.Secret, Origin: u.Info.Origin, Now: now, Tag: newTag,
		Domain: st.Domain(), Realm: quoteText(c.front.realm(st)), HasDirectory: hasDirectory(st),
		DevicePasswords: devicePasswordsOf(st, user, now), OnlyDevicePasswords: st.NeedsDevicePassword(user),
		PoolNeedsDevicePasswords: st.NeedsDevicePassword(""),
		HasSingleSignOn:          st.HasBindings() && st.Uses(event.Format08),
	}
}

func hasDirectory(st *chat.State) bool {
	for range st.Sources() {
		return true
	}
	return false
}

// authenticate checks the credentials of a request. If they are missing, wrong, or one step of several, it answers
// the request itself.
func (c *client) authenticate(m *flow.Message, st *chat.State, user event.Principal) bool {
	r := c.asked(m, st, user)
	if c.in != nil && c.signin.Associated(r) { // keys prove no more than the sign-in that they came with
		return true
	}
	remote, behind := c.remote(m)
	vouched, ignored := c.asserted(m)
	switch {
	case vouched == user:
		return true
	case vouched != "":
		c.front.cfg.SignIns.Refused(event.DoorSIP, event.CauseWrong, user, remote)
		c.refuse(m, 403, "From Is Not the Asserted User", "wrong_from", c.front.diagnostics(4015, "P-Asserted-Identity names another user than From"))
		return false
	}
	c.placeGuesses(remote, behind)
	c.holdForRenewal(r)
	a := c.front.signin.Authenticate(&c.signin, r)
	if a.Proven() {
		c.failures = 0
		c.useNewKeys()
		c.noteCredential()
		return true
	}
	if cause := a.Refusal(); cause != "" {
		c.front.recordRefusal(cause, user, remote)
	}
	if a.Refusal() == event.CausePaused && c.crowd.Load() != nil && !c.signin.Crowded && !behind {
		c.front.warnAboutPeer(&c.front.warnings.unlistedProxy, "wrong passwords pause all devices of a connection",
			remote, "if this is a proxy, list it in sip.proxies")
	}
	if ignored != "" {
		what := "P-Asserted-Identity is ignored"
		if !m.Has(flow.PAssertedIdentity) {
			what = "From is not trusted"
		}
		c.front.warnAboutPeer(&c.front.warnings.assertion, what, c.conn.Remote().String(), ignored)
		if a.Code == 0 {
			a.Code, a.Text = 4015, what+": "+ignored
		}
	}
	c.deny(m, &a)
	return false
}

// placeGuesses says to which source wrong passwords count, so that those behind a proxy do not slow everybody down. A
// front end names the device. Behind another proxy each account is a source. Anybody can write a second Via, so only
// the configuration says what is a proxy.
func (c *client) placeGuesses(remote string, behind bool) {
	w := c.crowd.Load()
	c.signin.Source, c.signin.Loopback = hostOf(remote), c.front.cfg.Limits.Exempts(c.conn.Remote()) && !behind
	c.signin.Crowded = !behind && (w != nil && w.link != nil || c.front.isProxy(c.signin.Source))
}

func (f *Front) isProxy(host string) bool {
	address, _ := netip.ParseAddr(host) // no network contains an invalid one
	return slices.ContainsFunc(f.cfg.SIPProxies, func(network netip.Prefix) bool {
		return network.Contains(address.Unmap())
	})
}

// scheme returns for the log how the sender of a request has been proven.
func (c *client) scheme(m *flow.Message) string {
	scheme := cmp.Or(c.signin.Scheme(), "none")
	if c.signin.DevicePassword() != "" {
		scheme = "device:" + scheme
	}
	if user, _ := c.asserted(m); user != "" {
		scheme = "asserted:" + c.link().Name
	}
	return signins.Client(scheme + "/" + strings.ToLower(c.conn.Transport()))
}

// signed checks the signature of a message if the client signs. It answers a request with a wrong signature.
func (c *client) signed(m *flow.Message) bool {
	if c.signin.Signed(m) {
		return true
	}
	c.front.metrics.rejected.WithLabelValues("bad_signature").Inc()
	c.front.report.Dropped(c.conn, m, "bad_signature")
	if m.Request() && !m.Is("ACK") && !m.Is("CANCEL") { // [MS-SIPAE] section 3.3.5.1
		a := c.front.signin.Challenge(&c.signin, c.asked(m, c.front.backend.State(), ""), false)
		c.deny(m, &a)
	}
	return false
}

// deny answers a request whose sender is not authenticated.
func (c *client) deny(m *flow.Message, a *signin.Answer) {
	f := c.front
	if a.Busy {
		c.busy(m, a.Cause)
		return
	}
	if a.Status == 401 {
		f.metrics.challenges.Inc()
	}
	if a.Cause != "" {
		f.metrics.rejected.WithLabelValues(a.Cause).Inc()
	}
	headers := a.Headers + serverLine(m)
	if a.Code != 0 {
		headers += f.diagnostics(a.Code, a.Text)
	}
	switch { // see tooMuch
	case a.Status != 503 || !c.shared():
	case isSipe(m): // it shows the text of 403 and 503 only (seen of pidgin-sipe)
		a.Status, a.Reason = sipStatus(chat.CodeForbidden)
	default:
		a.Status, a.Reason = sipStatus(chat.CodeTooFast)
	}
	answer := response(m, a.Status, a.Reason, "", nil, headers)
	if a.Refusal() == event.CauseWrong { // here Linphone should ask for another password
		c.answerUnadapted(refusals.SignInFailed, a.Cause, answer)
	} else {
		c.answerBecause(refusals.SignInFailed, a.Cause, answer)
	}
	if !a.Wrong {
		return
	}
	f.metrics.authFailures.Inc()
	if c.failures++; c.failures >= maxFailures && !c.shared() {
		c.conn.After(func() { c.conn.Finish("auth_failures") })
	}
}

// admit finds the user who sent a request outside a dialog. If the request is not accepted, it answers it and returns "".
//
// Each request needs a proof of its own: a signature, Digest credentials or the word of a front end. The connection is
// no proof, because a relay that adds no Via may bring several clients on it.
func (c *client) admit(m *flow.Message, st *chat.State) event.Principal {
	from := c.claimed(m)
	if from == "" {
		c.refuse(m, 400, "From Is Not a SIP Address", "bad_from")
		return ""
	}
	if len(from) > chat.MaxPrincipalBytes {
		c.refuse(m, 400, "From Is Longer Than "+strconv.Itoa(chat.MaxPrincipalBytes)+" Bytes", "bad_from")
		return ""
	}
	if len(flow.Param(m.Get(flow.From), "epid")) > chat.MaxPrincipalBytes {
		c.refuse(m, 400, "epid Is Longer Than "+strconv.Itoa(chat.MaxPrincipalBytes)+" Bytes", "malformed")
		return ""
	}
	switch now := time.Now().Add(time.Duration(c.front.clockAhead.Load())); {
	case c.in == nil:
	case st.Ended(from, c.in.proven):
		c.front.revoke(c.in, closedSignedOut)
	case c.in.suspended(st, now): // after a refusal the client might hang up before its last line
		c.front.revokeForCredential(c.in, st, now)
	case c.in.over(now):
		c.front.expire(c.in)
	}
	if c.signedIn() {
		c.front.record(c.in)
	}
	if !c.unchallenged() && !c.authenticate(m, st, from) {
		return ""
	}
	if !c.enabled(m, st, from) {
		return ""
	}
	c.chargeProven()
	if c.in == nil {
		if !c.admitByProvider(m, st, from) {
			return ""
		}
		if _, err := st.Displaced(from, event.DoorSIP, st.At()); err != nil {
			c.refuse(m, 403, "Too Many Devices", "too_many_devices", c.front.diagnostics(4014, chat.AsRefusal(err).Text))
			return ""
		}
	}
	if m.Is("REGISTER") {
		return from
	}
	until := time.Now().Add(c.front.cfg.RegisterExpires)
	if c.in == nil {
		c.signOn(m, st, from, until)
	}
	if len(c.contacts) == 0 {
		c.keep(until, false)
	}
	return from
}

// unchallenged reports whether the client needs no password. One that a load balancer has passed on from another machine does.
func (c *client) unchallenged() bool { return c.listener.AllowUnchallenged && c.conn.Loopback() }

// admitTo checks the sender of a request in a dialog. A signature was checked before. Without one the tags are the proof,
// because only the client has got them, if the request has come the same way as the dialog's last proven one. Over UDP the
// next owner of the client's address gets them too.
func (c *client) admitTo(d *dialog, m *flow.Message) bool {
	if c.unchallenged() || c.signer() != nil {
		return true
	}
	way := m.Way()
	if (way != d.way || c.byDatagrams(m)) && !c.authenticate(m, c.front.backend.State(), d.user) {
		return false
	}
	d.way = way
	return true
}

// enabled refuses users without an account, or whose policy does not allow persistent chat (docs/reference/rules.md,
// R15). pidgin-sipe shows the reason header to the user (seen of pidgin-sipe). A closed pool refuses temporarily.
func (c *client) enabled(m *flow.Message, st *chat.State, user event.Principal) bool {
	_, ok := st.User(user)
	switch {
	case !ok:
		c.refuse(m, 403, "Forbidden", "unknown_user", c.front.diagnostics(4005, "User is unknown"))
	case !st.Enabled(user) || st.IsGuest(user):
		c.refuse(m, 403, "Forbidden", "not_enabled", c.front.diagnostics(4006, "User is not enabled for persistent chat"))
	default:
		closed := st.CheckOpen(user)
		if closed == nil && c.front.cfg.CheckLeaver != nil {
			closed = c.front.cfg.CheckLeaver(st, user)
		}
		if closed != nil {
			c.tooMuch(m, "closed", chat.AsRefusal(closed).Text)
		}
		return closed == nil
	}
	remote, _ := c.remote(m)
	c.front.cfg.SignIns.Refused(event.DoorSIP, event.CauseNotEnabled, user, remote)
	return false
}
