package sipfront

import (
	"time"

	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/flow"
	"parley/sipfront/internal/display"
	"parley/sipfront/internal/im"
	"parley/sipfront/internal/override"
	"parley/sipfront/xccos"
)

// Most clients do not show the reason of a SIP error, and some do not even show the error. So users get it in words.

// tell shows a line of the server in the window of a room.
func (s *shard) tell(d *dialog, room event.RoomID, line string) {
	if d.plain {
		s.say(d, display.Lines(line), s.reply)
		return
	}
	server := event.Principal(s.front.chatURI(s.state))
	remark := display.Remark(s.state, room, server, event.Time(time.Now().UnixNano()), line)
	s.reply(d, flow.NewPayload(contentType, xccos.AppendPost(nil, s.nextEnv(), remark)))
}

// explain tells the user why a post to a room was refused. Other XCCOS clients than pidgin-sipe are only told of
// content policies: programs would take the line for a post.
func (d *dialog) explain(room event.RoomID, err error) {
	tell := func(line string) { d.client.shard.after(0, func(s *shard) { s.tell(d, room, line) }) }
	policyLine, byPolicy := override.Explanation(err)
	why := im.NotDelivered(chat.AsRefusal(err))
	switch g := d.in.messenger.Load(); {
	case policyLine != "":
		tell(policyLine)
	case byPolicy, !d.reliesOnServer():
	case d.plain && g != nil && g.Bound():
		g.Explain(event.Principal(d.window.address), why)
	case d.in.explanations.Take(time.Now()):
		tell(display.Notice(why))
	}
}

// explainFailedRejoin tells the user of pidgin-sipe that it has not entered all its rooms again. It ignores that part
// of the reply.
func (d *dialog) explainFailedRejoin(rooms int) {
	if g := d.in.messenger.Load(); g != nil && d.sipe && rooms > 0 {
		g.ExplainByService("You could not enter " + plain.Count(rooms, "room") + " again. " +
			"A room may have been deleted or disabled, or your access may have ended.")
	}
}

// explainAfterAnswer tells the user why the present request was refused, in the window of an address.
func (c *client) explainAfterAnswer(to event.Principal, text string) {
	if device := c.device(); device != nil {
		c.conn.After(func() { device.Explain(to, text) })
	}
}

// fileAdvice says where the user can send a file to an address.
func (c *client) fileAdvice(to event.Principal) string {
	return c.front.fileAdvice(im.ConversationWith(c.front.backend.State(), c.in.user, to))
}

// fileAdvice says where users can send a file to a room.
func (f *Front) fileAdvice(room event.RoomID) string {
	return "To send a file, open " + display.WebClient(f.instant.Site, room, 0)
}

// explainRefusedUpload tells the user of an XCCOS client, which has asked for an upload token, where to send the file.
func (s *shard) explainRefusedUpload(d *dialog, room event.RoomID) {
	if d.in.explanations.Take(time.Now()) {
		s.tell(d, room, display.Notice(s.front.fileAdvice(room)))
	}
}

// explainUnlessNotice is explainAfterAnswer for a MESSAGE that may be only a notice of typing or of delivery.
func (c *client) explainUnlessNotice(m *flow.Message, to event.Principal, text string) {
	if body, err := im.ReadBody(string(m.Get(flow.ContentType)), m.Body); err != nil || body.Text != "" {
		c.explainAfterAnswer(to, text)
	}
}
