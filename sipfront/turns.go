package sipfront

import (
	"fmt"
	"time"

	"parley/internal/base/panics"
	"parley/internal/front/admission"
	"parley/projections/chat"
	"parley/sipfront/flow"
	"parley/sipfront/xccos"
)

// signInWithin is how long a request of a client that has not signed in may be held. pidgin-sipe shows a 503 as an error, and
// a flow must have a user within 30 s.
const signInWithin = 20 * time.Second

// HandshakeAfter holds a TLS handshake until its turn has come. The time that the client has waited to be accepted
// counts. Otherwise, an overloaded node would serve only clients that have given up, and would never recover.
func (h *handler) HandshakeAfter(waited time.Duration) bool {
	return h.cfg.Admission.Wait(h.ctx, admission.ConnectSIP, 1, admission.Connecting-waited) == nil
}

// maySignIn holds a request that may begin a sign-in until its turn has come, or refuses it. What follows the sign-in counts,
// but is not refused: after a 503 to its INVITE, pidgin-sipe turns group chat off without a word (seen of pidgin-sipe).
func (c *client) maySignIn(m *flow.Message, method string) bool {
	var err error
	switch q := c.front.cfg.Admission; {
	case method != "REGISTER" && method != "INVITE" && method != "SUBSCRIBE" && method != "SERVICE" &&
		method != "MESSAGE" && method != "PUBLISH":
	case c.in != nil:
		if method != "MESSAGE" {
			_ = q.Hurry(admission.SignIn)
		}
	case c.conn.Surplus() || q.MemoryFull():
		c.refuseNewcomer(m)
		return false
	case c.shared() || c.overUDP(): // the posts of others need this goroutine
		err = q.Hurry(admission.SignIn)
	default:
		err = q.Wait(c.front.ctx, admission.SignIn, 1, signInWithin)
	}
	if err != nil {
		c.busy(m, "overload")
	}
	return err == nil
}

// refuseNewcomer refuses a sign-in for which the node has no room, and closes the connection unless others use it.
func (c *client) refuseNewcomer(m *flow.Message) {
	const cause = "full"
	status, reason := 503, "Service Unavailable"
	if c.shared() && !c.conn.Surplus() { // see tooMuch
		status, reason = sipStatus(chat.CodeTooFast)
	}
	refusal := c.front.cfg.Admission.RefuseNewcomer()
	pause := fmt.Sprintf("Retry-After: %d\r\n", refusal.RetryAfter)
	c.refuse(m, status, reason, cause, pause, c.front.diagnostics(20000, refusal.Text))
	if !c.blind() {
		c.conn.After(func() { c.conn.Finish(cause) })
	}
}

// job is a command or a post of a client.
type job struct {
	kind    admission.Kind
	n       int  // pieces of work of that kind; 0: it needs no turn
	patient bool // the client would not repeat it after a refusal
	post    bool // it may pass the jobs that wait
	barrier bool // no post may pass it
	do      func(refusal error)
}

// costly has the commands that need a turn.
var costly = map[string]admission.Kind{
	xccos.CmdJoin: admission.Join, xccos.CmdBJoin: admission.Join,
	xccos.CmdBCContext: admission.Read, xccos.CmdBCByMsg: admission.Read, xccos.CmdBCByDate: admission.Read, xccos.CmdGetPL: admission.Read,
	xccos.CmdBCSearch: admission.Search, xccos.CmdChanSrch: admission.Search, xccos.CmdUsrSrch: admission.Search,
	xccos.CmdQeulMem: admission.Search, xccos.CmdQeulMgr: admission.Search, xccos.CmdQeulVoiced: admission.Search,
}

// jobOf returns the job for a command.
func jobOf(d *dialog, it *xccos.Item, do func(refusal error)) job {
	j := job{patient: d.sipe, barrier: it.ID == xccos.CmdPart, do: do}
	if kind, ok := costly[it.ID]; ok && it.Err == nil {
		if j.kind, j.n = kind, 1; kind == admission.Join {
			j.n = len(it.Data.Rooms)
		}
	}
	return j
}

// backlog has the jobs of a client that wait. They do not wait on the reader goroutine, because that must go on reading posts.
type backlog struct {
	mu       panics.Mutex
	jobs     []job // the first one stays while it is done
	barriers int
}

// inTurn does a job when its turn has come, and after the client's earlier ones. Calls for one client must not overlap.
func (c *client) inTurn(j job) {
	b := &c.backlog
	b.mu.Lock()
	if j.post && b.barriers == 0 || len(b.jobs) == 0 && (j.n == 0 || c.front.cfg.Admission.Try(j.kind, j.n)) {
		b.mu.Unlock()
		j.do(nil)
		return
	}
	defer b.mu.Unlock()
	if j.barrier {
		b.barriers++
	}
	if b.jobs = append(b.jobs, j); len(b.jobs) == 1 {
		c.front.backlogs.Go(func() { c.workOff(j) })
	}
}

// workOff does the jobs of the backlog, of which j is the first.
func (c *client) workOff(j job) {
	for b, more := &c.backlog, true; more; {
		var refusal error
		if j.n > 0 {
			patience := admission.Briefly
			if j.patient {
				patience = admission.Forever
			}
			refusal = c.front.cfg.Admission.Wait(c.front.ctx, j.kind, j.n, patience)
		}
		c.conn.Contain(func() { j.do(refusal) })
		b.mu.Lock()
		if j.barrier {
			b.barriers--
		}
		if more = len(b.jobs) > 1; more {
			b.jobs, j = b.jobs[1:], b.jobs[1]
		} else {
			b.jobs = nil
		}
		b.mu.Unlock()
	}
}
