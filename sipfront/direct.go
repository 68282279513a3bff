package sipfront

import (
	"crypto/sha256"
	"errors"
	"strconv"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/commands"
	"parley/sipfront/flow"
	"parley/sipfront/internal/bodies"
	"parley/sipfront/internal/im"
	"parley/sipfront/xccos"
)

// postDirect posts the text of a request to a person, and then answers it: with accepted, or else with a plain 200.
func (c *client) postDirect(m *flow.Message, to event.Principal, text string, accepted func()) {
	g, sipe, echo := c.messengerOf(m), isSipe(m), m.AppendEcho(nil, newTag())
	seq := strconv.FormatUint(uint64(m.Seq), 10)
	if m.Is("INVITE") { // a session has one first text, and a retry after a challenge has another CSeq
		seq = ""
	}
	id := commands.Identity(sha256.Sum256([]byte(text)), string(c.in.user), string(to), string(m.Get(flow.CallID)),
		string(flow.Param(m.Get(flow.From), "tag")), seq)
	c.after(func() {
		var err error
		if text != "" {
			post := c.front.postOf("", c.in.user, &xccos.Post{Text: text})
			c.stall(func() { err = g.Post(to, post, id) })
			g.leave()
		}
		if err == nil && accepted != nil {
			accepted()
			return
		}
		answer := c.front.finalAnswer(echo, err)
		if err == nil {
			c.send(answer)
			return
		}
		if sipe { // for most other statuses it says that the person is offline
			answer = asDecline(answer)
		}
		refusal := chat.AsRefusal(err)
		c.sendBecause("post_"+string(refusal.Code), answer) // its text can name people and barriers
		g.Explain(to, im.NotDelivered(refusal))
	})
}

// inviteDirect answers an INVITE that is not for the chat service. It opens an instant messaging session.
func (c *client) inviteDirect(m *flow.Message, st *chat.State, user event.Principal) {
	to := principalOf(m.Get(flow.To))
	text, err := im.FirstText(m)
	_, offered := media(m.Body)
	switch busy := c.front.closedTo(st); {
	case busy != "" && busy != "not_active": // a device that is signed in here must go on writing
		c.busy(m, busy)
		c.explainAfterAnswer(to, im.Busy)
	case text == "" && !im.Exists(st, user, to):
		c.refuse(m, 404, "Not Found", "no_such_uri", c.front.diagnostics(1003, "No such chat service or person"))
	case offered < 0 || !isType(m.Get(flow.ContentType), "application/sdp"):
		c.refuseDirect(m, 488, "Only Text Is Supported", "media", im.NoCalls+" "+c.fileAdvice(to))
	case im.Multiparty(m):
		c.refuseDirect(m, 403, "No Multiparty Sessions", "multiparty", im.NoMultiparty)
	case errors.Is(err, bodies.ErrType):
		c.refuseDirect(m, 415, "Unsupported Media Type", "media_type",
			"Not delivered: "+err.Error()+". "+c.fileAdvice(to))
	case err != nil:
		c.refuseDirect(m, 415, "Unsupported Media Type", "media_type", "Not delivered: "+err.Error())
	default:
		tag := im.NewSessionTag()
		answer := m.AppendRecordRoute(m.AppendEcho(flow.AppendStatus(nil, 200, "OK"), tag))
		if answer = append(answer, c.ownContact(m)+allow...); text != "" {
			answer = append(answer, "Supported: ms-text-format\r\n"...) // the client need not send the text again
		}
		answer = flow.AppendBody(answer, "application/sdp", c.sdp(string(flow.Addr(m.Get(flow.To))), m.Body))
		established := c.messengerOf(m).Invited(m, to, tag)
		c.postDirect(m, to, text, func() {
			c.send(answer)
			established()
		})
	}
}

// refuseDirect refuses a request to a person, and tells the user why.
func (c *client) refuseDirect(m *flow.Message, status int, reason, cause, text string) {
	c.refuse(m, status, reason, cause, c.front.diagnostics(20001, text))
	c.explainAfterAnswer(principalOf(m.Get(flow.To)), text)
}

// refer refuses REFER, with which clients add people to a session.
func (c *client) refer(m *flow.Message) {
	if !im.InSession(m) {
		c.refuse(m, 405, "Method Not Allowed", "method", allow)
		return
	}
	c.refuse(m, 403, "No Multiparty Sessions", "multiparty", c.front.diagnostics(20001, im.NoMultiparty))
}

// inSession answers INVITE, UPDATE, INFO and BYE in an instant messaging session. None of them posts or reveals
// anything, so none needs a proof.
func (c *client) inSession(m *flow.Message) {
	all, offered := media(m.Body)
	switch {
	case m.Is("INVITE") && (offered < 0 || len(all) > 1):
		c.refuse(m, 488, "Only Text Is Supported", "media", c.front.diagnostics(20001, im.NoCalls))
		if to := principalOf(m.Get(flow.To)); c.device() != nil { // the link goes only to the signed-in device
			c.explainAfterAnswer(to, im.NoCalls+" "+c.fileAdvice(to))
		}
	case m.Is("INVITE"):
		answer := c.sdp(string(flow.Addr(m.Get(flow.To))), m.Body)
		c.respondBody(m, 200, "OK", "application/sdp", answer, c.ownContact(m))
	case m.Is("BYE"):
		c.device().EndSession(string(m.Get(flow.CallID)))
		c.respond(m, 200, "OK")
	default: // UPDATE, or INFO with a typing notice
		c.respond(m, 200, "OK")
	}
}
