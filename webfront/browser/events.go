package browser

import (
	"encoding/json"
	"slices"
	"strconv"
	"time"

	"parley/internal/answer"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
	"parley/webfront/internal/hub"
	"parley/webfront/internal/presence"
)

// Told is an event of the stream. Which fields it has depends on its type.
type Told struct {
	Type string `json:"type"`
	// state: the stream begins. joined, left: somebody came or went. message: somebody posted. removed: messages were removed
	// or replaced by Text. cleared: read the history again. room: the room or one's rights there have changed. expelled: one
	// was removed from the room. invited: one is invited. last: rooms of the list have new messages.
	// mention: the first of People mentions one in a message, or replies in one's thread.
	// unmentioned: these messages no longer do. gone: rooms have left one's list.
	// aside: messages in rooms of the list are not unread, as in Room. mentions: these rooms have these unseen ones.
	// notify: the user wants to be told of a message, for a Reason. me: one's preferences have changed. end: the stream ends.
	// people: who is in the room that the tab shows. It replaces joined and left in a stream with a tab.
	// approval: the user can approve a new request in the console.
	// presence: the status of each person whom the tab has named with PUT /presence.
	Room     event.RoomID              `json:"room,omitempty"`
	Me       *Me                       `json:"me,omitempty"`
	Rooms    []Room                    `json:"rooms,omitempty"`
	Message  *Message                  `json:"message,omitempty"`
	People   []Person                  `json:"people,omitempty"`
	Messages []uint64                  `json:"messages,omitempty"`
	Text     string                    `json:"text,omitempty"`
	Spans    []spans.Span              `json:"spans,omitempty"` // of Text
	Last     map[event.RoomID]uint64   `json:"last,omitempty"`
	Mentions map[event.RoomID][]uint64 `json:"mentions,omitempty"` // with state: messages that mention one and are unread or were skipped
	Gone     []event.RoomID            `json:"gone,omitempty"`
	Aside    map[event.RoomID][]uint64 `json:"aside,omitempty"`
	Reason   string                    `json:"reason,omitempty"` // with end and expelled (docs/bots.md)

	Reactions map[uint64]*Reactions `json:"reactions,omitempty"` // with the type reactions: all that these messages have now

	// LastAt comes with state: when the newest message of each direct conversation was posted.
	LastAt map[event.RoomID]time.Time `json:"last_at,omitempty"`

	// Threads come with message and removed: summaries of those that have changed, by the id of their first message.
	Threads map[uint64]*Replies `json:"threads,omitempty"`
	// Replies come with mention, mentions and state: those of the mentions that are replies in a thread.
	Replies map[event.RoomID][]uint64 `json:"replies,omitempty"`

	// Presence has a status by address: connected, do_not_disturb, offline, or the empty text if it is not known.
	Presence map[string]string `json:"presence,omitempty"`

	// IDFloor comes with state. It changes when the pool is restored or recovered: what the client has may be gone.
	IDFloor uint64 `json:"id_floor,omitempty"`
}

// frame returns an event in the form of the stream (HTML standard, Server-sent events). Its id is the offset in the log.
func frame(at event.Offset, t *Told) []byte {
	b, err := json.Marshal(t)
	if err != nil {
		panic(err) // plain fields
	}
	return slices.Concat([]byte("id: "+strconv.FormatUint(uint64(at), 10)+"\ndata: "), b, []byte("\n\n"))
}

// page is the stream of a tab, with what it has been told. Only the request's goroutine uses it.
type page struct {
	*call
	listener *hub.Listener
	at       event.Offset              // of the last notice
	listed   map[event.RoomID]uint64   // the rooms of its list, each with the newest message when it was told of the room
	mentions map[event.RoomID][]uint64 // the messages that it was told of because they mention the user
	notified map[event.RoomID]uint64   // the newest message that the user has wanted for another reason

	observed []event.Principal // the people of the last presence event,
	statuses []presence.Status // and what it said of them
}

// events is the stream of a tab.
func (c *call) events() error {
	p, first, err := c.openPage()
	if err != nil {
		return err
	}
	defer c.hangUp(p.listener)
	if why := c.stream(p.listener, first, pageBeat, p.encode); why != "" {
		p.end(why)
	}
	return nil
}

var pageBeat = []byte("event: beat\ndata: 1\n\n")

// end tells why the stream ends.
func (p *page) end(why hub.Reason) {
	_, _ = p.w.Write(frame(p.at, &Told{Type: "end", Reason: string(why)})) // the client may have gone
}

// openPage begins a stream with the present state. The browser is in the rooms that the user follows, in the room that the tab shows,
// and in those that it has entered on other nodes.
func (c *call) openPage() (p *page, first []byte, err error) {
	var rooms []event.RoomID
	for _, id := range c.r.URL.Query()["room"] {
		rooms = append(rooms, event.RoomID(id))
	}
	before := c.front.cfg.Pool.State()
	for s := range c.device.sessions(before) {
		if s.Node != c.front.cfg.Node {
			rooms = append(rooms, s.Room)
		}
	}
	rooms = slices.AppendSeq(rooms, before.Followed(c.in.User)) // last, because a join takes only so many
	l, st, err := c.listen(rooms, true)
	if err != nil {
		return nil, nil, err
	}
	c.w.Header().Set("Content-Type", "text/event-stream")
	answer.Unbuffered(c.w)
	p = &page{call: c, listener: l, at: st.Offset(), listed: map[event.RoomID]uint64{}, mentions: map[event.RoomID][]uint64{}}
	return p, frame(p.at, p.state(st)), nil
}

// encode returns the events for a notice.
func (p *page) encode(n *hub.Notice) (out []byte) {
	p.at = n.Offset
	st := p.front.cfg.Pool.State()
	var own []Told
	switch news := n.News.(type) {
	case *hub.Reactions:
		return p.reacted(n, news)
	case *notices.RoomChanged, *notices.Frozen, *notices.Pinned:
		own = p.room(st, "room", n.Room)
	case *notices.RightsChanged:
		if news.User == p.in.User {
			own = p.room(st, "room", n.Room)
		}
	case *notices.Invited:
		own = p.room(st, "invited", n.Room)
	case *notices.Expelled:
		p.listed[n.Room] = 0 // it will be gone from the list, also if the user has found it by a search
		own = []Told{{Type: "expelled", Room: n.Room, Reason: string(news.Reason)}}
	case *hub.Mentioned:
		own = p.mentioned(st, news)
	case *hub.Marked:
		own = p.marked(st, news)
	case *notices.Posted:
		out = slices.Clip(p.shared(st, n))
		own = p.wanted(st, n.Room, true, n)
	case *hub.Asked:
		own = []Told{{Type: "approval"}}
	case *hub.Preferred:
		own = []Told{{Type: "me", Me: new(meOf(st, p.in.User))}}
		if slices.Contains(p.observed, p.in.User) { // one's own do not disturb shows at once
			own = append(own, p.presenceOf(st, p.observed)...)
		}
	case *hub.PresenceDue:
		own = p.presenceOf(st, news.People)
	case *hub.Digest:
		own = p.digest(st, news)
	default:
		return p.shared(st, n)
	}
	for i := range own {
		out = append(out, frame(n.Offset, &own[i])...)
	}
	return out
}

// shared returns the encoded event for a notice, which all pages of a room share.
func (p *page) shared(st *chat.State, n *hub.Notice) []byte {
	return n.Encoded(hub.Page, func() []byte { return frame(n.Offset, p.front.withThreads(told(st, n))) })
}

// told returns the event for a notice that is the same for everybody in a room.
func told(st *chat.State, n *hub.Notice) *Told {
	t := &Told{Room: n.Room}
	switch news := n.News.(type) {
	case *notices.Posted:
		m := posted(st, news.Event, news.Message)
		t.Type, t.Message = "message", &m
	case *notices.Joined:
		t.Type, t.People = "joined", []Person{personOf(st, news.User)}
	case *notices.Left:
		t.Type, t.People = "left", personsOf(st, news.Users)
	case *hub.Roster:
		t.Type, t.People = "people", personsOf(st, news.Users)
	case *notices.MessagesRemoved:
		t.Type, t.Text, t.Spans = "removed", news.Text, spans.Parse(news.Text, nil)
		for _, m := range news.Messages {
			t.Messages = append(t.Messages, m.MessageID)
		}
	case *notices.HistoryCleared:
		t.Type = "cleared"
	}
	return t
}
