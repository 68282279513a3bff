// Package pagestream turns the notices of package hub into the server-sent events of one tab of the web client. It
// remembers what the tab has been told, and writes nothing itself.
package pagestream

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"

	"context"
	"log/slog"

	"parley/internal/front/access/apart"
	"parley/internal/front/presence"
	"parley/internal/text/spans"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/notices"
	"parley/webfront/browser/internal/commands"
	"parley/webfront/browser/view"
	"parley/webfront/internal/hub"
	"parley/webfront/internal/topicfeeds"
)

// Told is an event of the stream. Which fields it has depends on its type.
type Told struct {
	Type string `json:"type"`
	// state: the stream begins. joined, left: somebody came or went. message: somebody posted. removed: messages were removed
	// or replaced by Text. cleared: read the history again. room: the room or one's rights there have changed. expelled: one
	// was removed from the room. invited: one is invited. last: rooms of the list have new messages.
	// mention: the first of People mentions one in a message. followed: what some threads are to one has changed.
	// unmentioned: these messages no longer do. gone: rooms have left one's list.
	// aside: messages in rooms of the list are not unread, as in Room. mentions: these rooms have these unseen ones.
	// notify: the user wants to be told of a message, for a Reason. me: one's preferences have changed. end: the stream ends.
	// people: who is in the room that the tab shows. It replaces joined and left in a stream with a tab.
	// access: the user may have lost rooms that are not in the list, as when a wall crossing ends.
	// approval: the user can approve or, as a compliance officer, see a new request in the console.
	// reports: the user, a compliance officer, can review a new report in the console.
	// picture: the first of People has another profile picture, or none any more.
	// presence: the status of each person whom the tab has named with PUT /presence.
	// expired: the messages up to Until are past their maximum retention.
	// revised: these messages have changed in a room where a search has found some. Without messages, any may be gone.
	// topic_matches: messages have arrived in topic feeds. topic_counts: the new matches of all topic feeds.
	// topic_stale: topic feeds may have other matches than the tab was told.
	Room     event.RoomID              `json:"room,omitempty"`
	Me       *view.Me                  `json:"me,omitempty"`
	Rooms    []view.Room               `json:"rooms,omitempty"`
	Message  *view.Message             `json:"message,omitempty"`
	People   []view.Person             `json:"people,omitempty"`
	Messages []uint64                  `json:"messages,omitempty"`
	Text     string                    `json:"text,omitempty"`
	Spans    []spans.Span              `json:"spans,omitempty"` // of Text
	Last     map[event.RoomID]uint64   `json:"last,omitempty"`
	Mentions map[event.RoomID][]uint64 `json:"mentions,omitempty"` // with state: messages that mention one and are unread or were skipped
	Gone     []event.RoomID            `json:"gone,omitempty"`
	Aside    map[event.RoomID][]uint64 `json:"aside,omitempty"`
	Reason   string                    `json:"reason,omitempty"` // with end and expelled (docs/administer/bots.md)

	Reactions map[uint64]*view.Reactions `json:"reactions,omitempty"` // with the type reactions: all that these messages have now

	// Personal comes with state, mention and mentions: those of the mentions that are more than calls to everybody.
	Personal map[event.RoomID][]uint64 `json:"personal,omitempty"`

	// LastAt comes with state: when the newest message of each direct conversation was posted.
	LastAt map[event.RoomID]time.Time `json:"last_at,omitempty"`

	// Threads come with message and removed: summaries of those that have changed, by the id of their first message.
	Threads map[uint64]*view.Replies `json:"threads,omitempty"`
	// Followed comes with followed, and with state for the threads that have unread replies.
	Followed []view.FollowedThread `json:"followed,omitempty"`
	// Folded comes with last: those of the new messages that are shown only in their threads.
	Folded map[event.RoomID][]uint64 `json:"folded,omitempty"`

	// Presence has a status by address: connected, away, busy, do_not_disturb, offline, or the empty text if it is
	// not known.
	Presence map[string]string `json:"presence,omitempty"`

	// IDFloor comes with state. It changes when the pool is restored or recovered: what the client has may be gone.
	IDFloor uint64 `json:"id_floor,omitempty"`

	// ReportsWait comes with state: reported messages wait for the user in the console.
	ReportsWait bool `json:"reports_wait,omitempty"`

	Until time.Time `json:"until,omitzero"` // with expired

	// Versions comes with revised: the id of the new version of each of the Messages. The tab may have that version
	// already, because a digest also contains the edits that were made shortly before the tab's search.
	Versions map[uint64]uint64 `json:"versions,omitempty"`

	Matches   []Match        `json:"matches,omitempty"`
	Counts    map[string]int `json:"counts,omitzero"`      // by topic feed, up to 100
	TopicFeed string         `json:"topic_feed,omitempty"` // with notify
	Urgent    bool           `json:"urgent,omitempty"`     // with notify: no later notification may replace this one

	// New comes with topic_counts, for the topic feeds whose new matches or position have changed.
	New map[string]NewMatches `json:"new,omitempty"`
	// Counting comes with topic_counts while the matches from before the stream are still missing.
	Counting bool `json:"counting,omitempty"`
}

// frame returns an event in the form of the stream (HTML standard, Server-sent events). Its id is the offset in the log.
func frame(at event.Offset, t *Told) []byte {
	b, err := json.Marshal(t)
	if err != nil {
		panic(err) // plain fields
	}
	return slices.Concat([]byte("id: "+strconv.FormatUint(uint64(at), 10)+"\ndata: "), b, []byte("\n\n"))
}

// Stream is the stream of a tab, with what it has been told. One goroutine at a time uses it.
type Stream struct {
	ctx      context.Context // of the request
	reader   *view.Reader
	user     event.Principal
	listener *hub.Listener
	at       event.Offset              // of the last notice
	listed   map[event.RoomID]uint64   // the rooms of its list, each with the newest message when it was told of the room
	mentions map[event.RoomID][]uint64 // the messages that it was told of because they mention the user
	notified map[event.RoomID]notifiedUpTo

	searched map[event.RoomID]bool // rooms in which the browser's searches or topic feeds have found messages

	notifying   []*topicfeeds.Feed
	hasCompiled bool       // notifying is filled
	live        *liveFeeds // nil: the tab shows no topic feeds

	historyBehind  bool         // the last wait for the history has failed
	mentionsBehind event.Offset // the list of mentions has failed to answer for the state at this offset; 0: it has not
	nextReload     time.Time    // of the mentions, at the earliest

	unreadThreads []view.FollowedThread // that it was told of

	observed []event.Principal // the people of the last presence event,
	statuses []presence.Status // and what it said of them
}

// Beat is the event that shows a quiet stream to be alive.
var Beat = []byte("event: beat\ndata: 1\n\n")

// Open begins the stream of a listener that has begun in the state st. first is the event with that state.
func Open(
	ctx context.Context, reader *view.Reader, user event.Principal, listener *hub.Listener, st *chat.State,
) (p *Stream, first []byte) {
	p = &Stream{
		ctx: ctx, reader: reader, user: user, listener: listener, at: st.Offset(),
		listed: map[event.RoomID]uint64{}, mentions: map[event.RoomID][]uint64{}, searched: map[event.RoomID]bool{},
	}
	return p, frame(p.at, p.state(st))
}

// Listener returns the listener whose notices Encode takes.
func (p *Stream) Listener() *hub.Listener { return p.listener }

// End returns the event that tells why the stream ends.
func (p *Stream) End(why hub.Reason) []byte {
	return frame(p.at, &Told{Type: "end", Reason: string(why)})
}

// Encode returns the events for a notice.
func (p *Stream) Encode(n *hub.Notice) (out []byte) {
	p.at = n.Offset
	st := p.reader.Pool.State()
	var own []Told
	switch news := n.News.(type) {
	case *hub.Reactions:
		return p.reacted(n, news)
	case *notices.RoomChanged, *notices.Frozen, *notices.Pinned:
		own = p.room(st, "room", n.Room)
	case *notices.RightsChanged:
		if news.User == p.user {
			own = p.room(st, "room", n.Room)
		}
	case *notices.Invited:
		own = p.room(st, "invited", n.Room)
	case *notices.Expelled:
		p.listed[n.Room] = 0 // it will be gone from the list, also if the user has found it by a search
		own = []Told{{Type: "expelled", Room: n.Room, Reason: string(news.Reason)}}
	case *hub.Mentioned:
		own = p.mentioned(st, news)
	case *hub.Replied:
		own = p.replied(st, n, news)
	case *hub.ThreadMarked:
		own = p.threadChanged(st, n.Room, news.Root)
	case *hub.ThreadsMoved:
		own = p.threadsMoved(st)
	case *hub.Marked:
		own = append(p.marked(st, news), p.countMarked(st, news)...)
	case *notices.Posted:
		out = slices.Clip(p.posted(st, n, news))
		for _, counts := range p.countHeard(st, n, news) {
			out = append(frame(n.Offset, &counts), out...)
		}
		own = append(p.listAfterPost(st, n.Room), p.wanted(st, n.Room, true, n)...)
	case *hub.Searched:
		for _, hit := range news.Hits {
			p.searched[hit.Room] = true
		}
	case *hub.Asked:
		own = []Told{{Type: "approval"}}
	case *hub.Reported:
		own = []Told{{Type: "reports"}}
	case *hub.Preferred:
		own = []Told{{Type: "me", Me: new(view.MeOf(st, p.user))}}
		if p.compileFeeds(st) {
			own = append(own, Told{Type: "topic_stale"})
		} else if p.live != nil && len(p.live.feeds) > 0 { // others may be urgent now
			own = append(own, p.changedCounts(st)...)
		}
		if slices.Contains(p.observed, p.user) { // one's own do not disturb shows at once
			own = append(own, p.presenceOf(st, p.observed)...)
		}
	case *hub.PictureChanged:
		if apart.Nameable(st, p.user)(news.User) {
			own = []Told{{Type: "picture", People: []view.Person{view.PersonOf(st, news.User)}}}
		}
	case *hub.PresenceDue:
		own = p.presenceOf(st, news.People)
	case *hub.Digest:
		rooms := p.digest(st, news)
		counts, matches := p.topicFeeds(st, news)
		own = slices.Concat(counts, rooms, matches)
	default:
		return p.shared(st, n)
	}
	for i := range own {
		out = append(out, frame(n.Offset, &own[i])...)
	}
	return out
}

// posted returns the encoded event for a message. Users who are in the same mentioned groups share it.
func (p *Stream) posted(st *chat.State, n *hub.Notice, news *notices.Posted) []byte {
	groups := n.Encoded(hub.Groups, func() (list []byte) {
		text, e := news.Message.Text, news.Event
		all := apart.SpansInRoom(st, n.Room, text, e.By, e.Offset, e.At, st.Spans(text, e.By, e.Offset))
		for _, group := range spans.Groups(all) {
			list = append(list, group+" "...)
		}
		return list
	})
	var mine []event.Principal
	for group := range bytes.FieldsSeq(groups) {
		if view.IsGroupOf(st, event.Principal(group), p.user) {
			mine = append(mine, event.Principal(group))
		}
	}
	if len(mine) == 0 {
		return p.shared(st, n)
	}
	return n.Variant(fmt.Sprint(mine), func() []byte {
		t := p.withThreads(told(st, n))
		t.Message.MyGroups = mine
		return frame(n.Offset, t)
	})
}

// shared returns the encoded event for a notice, which all pages of a room share.
func (p *Stream) shared(st *chat.State, n *hub.Notice) []byte {
	return n.Encoded(hub.Page, func() []byte { return frame(n.Offset, p.withThreads(told(st, n))) })
}

// told returns the event for a notice that is the same for everybody in a room.
func told(st *chat.State, n *hub.Notice) *Told {
	t := &Told{Room: n.Room}
	switch news := n.News.(type) {
	case *notices.Posted:
		m := view.Posted(st, news.Event, news.Message)
		t.Type, t.Message = "message", &m
	case *notices.Joined:
		t.Type, t.People = "joined", []view.Person{view.PersonOf(st, news.User)}
	case *notices.Left:
		t.Type, t.People = "left", view.PersonsOf(st, news.Users)
	case *hub.Roster:
		t.Type, t.People = "people", view.PersonsOf(st, news.Users)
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

// withThreads adds to an event of the stream what a reply, a deletion or a removal has changed about threads.
func (p *Stream) withThreads(t *Told) *Told {
	var ids []uint64
	switch m := t.Message; {
	case t.Type == "removed":
		ids = t.Messages
	case m != nil && m.Withdrawn:
		ids = []uint64{m.Replaces}
	case m != nil && m.ReplyTo != 0 && m.Replaces == 0:
		ids = []uint64{m.ID}
	default:
		return t
	}
	roots, sums, err := p.reader.ThreadsOf(context.Background(), t.Room, ids)
	if err != nil {
		p.reader.Logger.Warn("a thread cannot be read, so open pages lack a change of it",
			slog.String("error", err.Error()))
	}
	t.Threads = sums
	if t.Message != nil {
		t.Message.Thread = roots[t.Message.ID]
	}
	return t
}

// reacted returns the event of a page for reactions. It has all that these messages have now, so it does not matter what the page
// has missed or seen twice.
func (p *Stream) reacted(n *hub.Notice, news *hub.Reactions) []byte {
	return n.Encoded(hub.Page, func() []byte {
		// Other pages get the same bytes, so the end of this request must not cancel the read.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(p.ctx), commands.AnswerWithin)
		defer cancel()
		var user event.Principal
		if news.Own {
			user = p.user
		}
		all, err := p.reader.ReactionsTo(ctx, n.Room, news.Messages, user)
		if err != nil {
			p.reader.Logger.Warn("reactions cannot be read, so pages load the history again", "error", err)
			return frame(n.Offset, &Told{Type: "cleared", Room: n.Room})
		}
		return frame(n.Offset, &Told{Type: "reactions", Room: n.Room, Reactions: all})
	})
}

// presenceOf returns the event with the presence of people, unless the stream has already said the same. So the time of
// an event reveals nothing about a person behind an information barrier.
func (p *Stream) presenceOf(st *chat.State, people []event.Principal) []Told {
	statuses := presence.SeenBy(st, p.user, people, p.reader.Now())
	same := slices.Equal(people, p.observed) && slices.Equal(statuses, p.statuses)
	p.observed, p.statuses = people, statuses
	if same || len(people) == 0 {
		return nil
	}
	byAddress := make(map[string]string, len(people))
	for i, person := range people {
		byAddress[person.Address()] = string(statuses[i])
	}
	return []Told{{Type: "presence", Presence: byAddress}}
}
