package sipfront

import (
	"sync"

	"parley/internal/base/panics"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
	"parley/sipfront/blocks"
	"parley/sipfront/flow"
	"parley/sipfront/internal/display"
	"parley/sipfront/internal/references"
	"parley/sipfront/xccos"
)

// run is a run of events, prepared for the shards.
type run struct {
	// The first shard makes the steps: that can take a pass over all rooms, and the room state must not wait for it.
	steps func() []step
	last  event.Offset
	after *chat.State
}

// step is a notice of a run: either a change of a roster or an act.
type step struct {
	offset event.Offset
	change *rosterChange
	act    *act
}

// act is a notice for the clients of this node in the forms of the wire. The shards share it: the first one that needs a form
// makes it.
type act struct {
	notices.Notice
	before, after *chat.State
	env           uint64 // id of its first envelope; it may have two
	front         *Front
	refers        *references.Live
	whole         *notices.Notice // in the first part of a notice: all of it
	forms         [2][2]form      // for other clients and for pidgin-sipe; each without and with a quote
	lines         [2]line         // without and with a quote
	removals      removalLines
}

// form is an act for XCCOS clients.
type form struct {
	once         panics.Once
	announcement *flow.Payload // the server's words about it; nil: there are none
	p            *flow.Payload
}

// line is the text for ordinary SIP clients.
type line struct {
	once panics.Once
	text string
}

// contentType of everything the front sends in INFO. The XML is not labelled as such (docs/spec/protocol.md,
// Around it: SIP).
const contentType = "text/plain; charset=UTF-8"

// newRun prepares the notices for a run of events.
func (f *Front) newRun(batch []event.Envelope, before, after *chat.State) *run {
	return &run{last: batch[len(batch)-1].Offset, after: after, steps: sync.OnceValue(func() []step {
		finder := references.NewFinder(f.backend)
		all := notices.Of(f.cfg.Node, batch, before, after)
		steps := make([]step, 0, len(all))
		for i := range all {
			whole := &all[i]
			if whole.Presence() {
				steps = append(steps, step{offset: whole.Offset, change: rosterChangeOf(whole, after)})
				continue
			}
			if display.Omitted(after, whole) {
				continue
			}
			for rest := whole; rest != nil; whole = nil {
				a := &act{before: before, after: after, front: f, refers: finder.Of(rest), whole: whole,
					env: envAt(batch[0].Offset, 2*uint64(len(steps))+1)}
				a.Notice, rest = fitting(*rest)
				steps = append(steps, step{offset: a.Offset, act: a})
			}
		}
		return steps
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

// heardBy reports whether a dialog has got the message that the act refers to, and so may get its words again.
func (a *act) heardBy(d *dialog) bool {
	return a.refers.HeardBy(a.after, a.Room, notices.Session{User: d.user, Endpoint: d.endpoint}, a.front.cfg.Node)
}

func (a *act) context(heard bool) *display.Context {
	return &display.Context{Site: string(blocks.SiteOf(a.front.cfg.RoomPages)), References: a.refers.For(heard)}
}

// message returns the act as a message, nil if clients get it as a notice. heard is the result of heardBy.
func (a *act) message(heard, sipe bool) *xccos.Post {
	p := a.context(heard).Live(a.after, &a.Notice)
	if p != nil && sipe {
		display.SpellOut(p)
	}
	return p
}

// announcement returns what the server says about the act to everybody, if anything.
func (a *act) announcement() string { return display.Announcement(a.before, a.after, &a.Notice) }

// remark returns the INFO with a line of the server.
func (a *act) remark(text string) *flow.Payload {
	server := event.Principal(a.front.chatURI(a.after))
	return a.post(display.Remark(a.after, a.Room, server, a.At, text), nil)
}

func index(second bool) int {
	if second {
		return 1
	}
	return 0
}

// send passes the INFOs of the act for a dialog to post. pidgin-sipe ignores most notices, so it gets them in words
// too. So do all clients that may show a removed message, because the content of ntc:chatmodify is our guess.
func (a *act) send(d *dialog, post func(*dialog, *flow.Payload)) {
	heard := a.heardBy(d)
	f := &a.forms[index(d.sipe)][index(heard)]
	f.once.Do(func() {
		if p := a.message(heard, d.sipe); p != nil {
			f.p = a.post(p, nil)
			return
		}
		id, data := a.notice(d.sipe)
		f.p = flow.NewPayload(contentType, xccos.AppendNotice(nil, a.env+1, id, data))
		if text := a.announcement(); text != "" && d.sipe {
			f.announcement = a.remark(text)
		}
	})
	if line := a.removalLine(d); line.info != nil {
		post(d, line.info)
	}
	if f.announcement != nil {
		post(d, f.announcement)
	}
	post(d, f.p)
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

// text returns the act for ordinary SIP clients; "" if they are not told.
func (a *act) text(d *dialog) string {
	if a.Removal() {
		return a.removalLine(d).text
	}
	heard := a.heardBy(d)
	l := &a.lines[index(heard)]
	l.once.Do(func() {
		if p := a.message(heard, false); p != nil {
			l.text = display.Line(p)
		} else {
			l.text = display.Lines(a.announcement())
		}
	})
	return l.text
}
