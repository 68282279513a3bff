package sipfront

import (
	"context"
	"net"
	"time"

	"parley/internal/front/siptrace"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/internal/refusals"
	"parley/sipfront/internal/trace"
	"parley/sipfront/xccos"
)

func (f *Front) newReporter() *refusals.Reporter {
	isAccount := func(user event.Principal) bool {
		_, ok := f.backend.State().User(user)
		return ok
	}
	return &refusals.Reporter{Log: refusals.New(f.log, time.Now()), IsAccount: isAccount,
		Tracer: &trace.Tracer{Node: f.cfg.Node, UserOf: principalOf}}
}

// Trace gives emit the redacted messages of a user or an address, until the time is over, ctx ends or the front stops.
// The caller must have recorded the trace in the audit log.
func (f *Front) Trace(ctx context.Context, r siptrace.NodeRequest, emit func(siptrace.Record) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(f.ctx, func() { cancel(chat.Refuse(chat.CodeUnavailable, "it has stopped serving SIP")) })()
	return f.report.Tracer.Run(ctx, r, emit)
}

// RefusedPeer makes the handler a flow.Explainer.
func (h *handler) RefusedPeer(peer net.Addr, transport, reason string, err error) {
	h.report.Peer(peer, transport, reason, err)
}

// reportErrors logs the error answers among messages to the client. All answers pass here, wherever they are made.
func (c *client) reportErrors(messages []byte, logMessage, cause string) {
	for _, answer := range refusals.Errors(messages, cause) {
		if k := c.link(); k != nil {
			answer.PassedBy(k.Servers)
		}
		peer, _ := c.remote(answer)
		c.front.report.Answer(c.conn, answer, peer, logMessage, cause)
	}
}

// refusal logs that the command is refused, and returns the code and text of its reply.
func (k *call) refusal(r *chat.Refusal) (code int, text string) {
	code, text = xccos.Resp(r)
	k.d.client.front.report.Command(k.d.client.conn, k.d.user, k.it.ID, code, text)
	return code, text
}
