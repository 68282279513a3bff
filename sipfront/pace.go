package sipfront

import (
	"time"

	"parley/sipfront/flow"
)

// pace reports whether a request may be handled now. A request of a signed-in user who is above the rate waits in the
// user's queue. On a shared flow, every request that claims to be from that user does.
func (c *client) pace(m *flow.Message, method string) bool {
	if !c.shared() && !c.signedIn() && c.share.Empty() {
		return c.paceAnonymous(m, method) && c.signed(m)
	}
	if !c.signed(m) { // now, because signatures are numbered together with those of answers
		if !c.shared() { // it proves nobody, and has been refused
			time.Sleep(min(c.bucket.Reserve().Delay(), time.Second))
		}
		return false
	}
	if method == "ACK" || method == "CANCEL" || c.share.Open(c.backedUp()) || c.renewalPasses(m) {
		return true
	}
	c.front.metrics.slowed.Inc()
	from := &delayed{client: c, first: c.conn.App.(*client), hadKeys: c.signer() != nil}
	switch {
	case !c.blind():
		c.share.AddOrWait(from, m)
	case c.shared() && c.share.AddShared(from, m):
	case !c.shared() && c.share.Add(from, m):
	case method == "BYE": // it reduces the load
		return true
	case c.overUDP(): // the client repeats it
		c.front.report.Dropped(c.conn, m, "flow_rate")
		c.conn.Drop()
	default: // to stop reading would hold up other users
		c.tooMuch(m, "flow_rate", "Too many requests (sip.requests_per_second)")
	}
	return false
}

// backedUp reports whether a device on a shared flow has so much work waiting that it must get no more.
func (c *client) backedUp() bool { return c.work != nil && c.work.waiting() >= 2*c.front.cfg.InFlight }

// delayed is the sender of a request that waits.
type delayed struct {
	client, first *client
	hadKeys       bool // the signature of the request has been checked
}

// Busy implements pacing.Sender. Requests wait for a renewal of the keys, because a hold does not keep back answers.
func (d *delayed) Busy() bool {
	return d.client.backedUp() || d.client.signin.RenewingFor(renewalHold, time.Now())
}

// Resume implements pacing.Sender. Meanwhile the device may have got keys, or have been forgotten.
func (d *delayed) Resume(m *flow.Message) {
	c := d.first.whose(m)
	switch {
	case c == nil:
		d.client.tooMuch(m, "too_many_users", "The connection carries too many devices")
	case c == d.client && d.hadKeys || c.signed(m):
		c.dispatch(m, c.front.methodClass(m.Method))
	}
}

// paceAnonymous limits the rate of a client that has not signed in. Above the limit requests are answered with 503. Far
// above it the flow is not read for a while, so that TCP slows down the sender. Over UDP such requests are dropped
// instead. ACK and BYE are never refused.
func (c *client) paceAnonymous(m *flow.Message, method string) bool {
	now := time.Now()
	charge := c.bucket.ReserveN(now, 1)
	left := c.bucket.TokensAt(now) // negative above the limit
	if left >= 0 || method == "ACK" || method == "BYE" || method == "CANCEL" {
		return true
	}
	if over := -left - 2*float64(c.bucket.Burst()); over > 0 {
		if c.overUDP() {
			charge.CancelAt(now) // so that dropped requests do not block the sender longer than necessary
			c.conn.Drop()
			return false
		}
		// The pause is limited, because this is the flow's own goroutine and must notice when the flow is closed.
		time.Sleep(min(time.Duration(over/float64(c.bucket.Limit())*float64(time.Second)), time.Second))
	}
	c.busy(m, "flow_rate")
	return false
}

// chargeProven counts a request on a shared flow against its user's rate. The request must be proven, or anybody could
// use up the rate of others. An unproven one costs no more than its refusal would.
func (c *client) chargeProven() {
	if c.shared() {
		c.share.Charge()
	}
}

// slowed reports whether the front keeps requests of the client waiting, so that it must not count as silent.
func (c *client) slowed(now time.Time) bool { return c.share.Slowed() || c.conn.Stalled(now) }
