package sipfront

import (
	"sync"

	"parley/internal/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
	"parley/sipfront/blocks"
	"parley/sipfront/flow"
	"parley/sipfront/xccos"
)

// run is a run of events, prepared for the shards.
type run struct {
	acts  func() []*act // the first shard makes them: that can take a pass over all rooms, and the room state must not wait for it
	last  event.Offset
	after *chat.State
}

// act is a notice for the clients of this node in the forms of the wire. The shards share it: the first one that needs a form
// makes it.
type act struct {
	notices.Notice
	before, after *chat.State
	env           uint64 // id of its envelope
	site          blocks.Site
	quoted        func() *gate.Quoted // the message that it refers to; nil: there is none
	forms         [2]form
	lines         [2]line
}

// form is an INFO for other clients (0) or for pidgin-sipe (1). For an act with a quote, 1 is for those who have heard that message.
type form struct {
	once sync.Once
	p    *flow.Payload
}

// line is the text for ordinary SIP clients.
type line struct {
	once sync.Once
	text string
}

// contentType of everything the front sends in INFO. The XML is not labelled as such (docs/reference/protocol.md,
// Around it: SIP).
const contentType = "text/plain; charset=UTF-8"

// newRun prepares the notices for a run of events.
func newRun(node event.NodeID, site blocks.Site, look lookUp, batch []event.Envelope, before, after *chat.State) *run {
	return &run{last: batch[len(batch)-1].Offset, after: after, acts: sync.OnceValue(func() (acts []*act) {
		for _, n := range notices.Of(node, batch, before, after) {
			if untold(&n, after) {
				continue
			}
			var quoted func() *gate.Quoted
			if room, id := n.Room, refersTo(&n); id != 0 {
				quoted = sync.OnceValue(func() *gate.Quoted { return new(look(room, id)) })
			}
			for n, more := fitting(n); ; n, more = fitting(*more) {
				acts = append(acts, &act{Notice: n, before: before, after: after, site: site, quoted: quoted, env: envAt(batch[0].Offset, uint64(len(acts))+1)})
				if more == nil {
					break
				}
			}
		}
		return acts
	})}
}

// removedBytes limits a notice of removed messages: it must fit an INFO.
const removedBytes = 100 << 10

// fitting returns the part of a notice that fits an INFO, and the rest; nil if there is none.
func fitting(n notices.Notice) (part notices.Notice, more *notices.Notice) {
	rest := n
	if news, ok := n.News.(*notices.MessagesRemoved); ok {
		if most := 1 + removedBytes/(400+len(news.Text)); len(news.Messages) > most {
			n.News = &notices.MessagesRemoved{Messages: news.Messages[:most], Text: news.Text}
			rest.News = &notices.MessagesRemoved{Messages: news.Messages[most:], Text: news.Text}
			return n, &rest
		}
	}
	return n, nil
}

// posted returns the message that the act is about, nil if it is about something else.
func (a *act) posted() *notices.Posted {
	p, _ := a.News.(*notices.Posted)
	return p
}

// payload returns the INFO for a dialog.
func (a *act) payload(d *dialog) *flow.Payload {
	v := 0
	if a.heardBy(d) {
		v = 1
	} else if _, expelled := a.News.(*notices.Expelled); expelled && d.sipe { // the others are the same for all
		v = 1
	}
	f := &a.forms[v]
	f.once.Do(func() {
		if p := a.message(v == 1); p != nil {
			f.p = a.post(p, nil)
			return
		}
		id, data := a.notice(v == 1)
		f.p = flow.NewPayload(contentType, xccos.AppendNotice(nil, a.env, id, data))
	})
	return f.p
}

// post returns the INFO with a message. The dialog that sent the message gets it with a reference to its command.
func (a *act) post(p *xccos.Post, origin *xccos.Ref) *flow.Payload {
	p.Origin = origin
	return flow.NewPayload(contentType, xccos.AppendPost(make([]byte, 0, 600+len(p.Text)+len(p.RTF)), a.env, p))
}

// notice returns the name and the content of a notice that is no message.
func (a *act) notice(sipe bool) (id string, data *xccos.Data) {
	switch n := a.News.(type) {
	case *notices.Expelled:
		return a.expelled(n, sipe)
	case *notices.RoomChanged, *notices.Frozen:
		return xccos.NtcChanModify, blocks.Changed(a.after, a.Room)
	case *notices.RightsChanged:
		return xccos.NtcUserModify, blocks.Came(a.after, a.Room, n.User, false)
	case *notices.MessagesRemoved:
		return xccos.NtcChatModify, blocks.Removed(a.after, a.Room, n.Messages, n.Text, a.At)
	case *notices.HistoryCleared:
		return xccos.NtcChatModify, blocks.Cleared(a.after, a.Room)
	case *notices.Invited:
		inv, _ := blocks.Invitation(a.after, n.Invitation)
		return xccos.NtcInvite, &xccos.Data{Invites: []xccos.Inv{inv}}
	}
	return "", new(xccos.Data)
}

// expelled is the last notice that a session gets of a room. pidgin-sipe does not know ntc:kick, but takes ntc:part for itself too
// and then shows that the user is not in the room.
func (a *act) expelled(n *notices.Expelled, sipe bool) (id string, data *xccos.Data) {
	r, there := a.after.Room(a.Room)
	switch {
	case sipe:
		return xccos.NtcPart, blocks.Left(a.after, a.Room, a.End.User)
	case n.Reason == event.PartDisabled && there && r.Info.Disabled:
		return xccos.NtcChanModify, blocks.Disabled(a.before, a.Room)
	}
	return xccos.NtcKick, blocks.Left(a.after, a.Room, a.End.User)
}

// text returns the line for ordinary SIP clients; they get messages, and are told when they were removed from a room, and when it is frozen.
func (a *act) text(d *dialog) (string, bool) {
	switch n := a.News.(type) {
	case *notices.Posted, *notices.Reacted, *notices.Pinned:
		l, heard := &a.lines[0], a.heardBy(d)
		if heard {
			l = &a.lines[1]
		}
		l.once.Do(func() { l.text = blocks.Line(a.message(heard)) })
		return l.text, true
	case *notices.Expelled:
		return "You are no longer in this room.", true
	case *notices.Frozen:
		if n.Is {
			return "An information barrier has frozen this room. Nobody can write here until compliance has decided.", true
		}
		return "This room is no longer frozen.", true
	}
	return "", false
}
