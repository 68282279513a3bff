package commands

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"parley/internal/front/access/gate"
	"parley/internal/text/asread"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/match"
	"parley/projections/history"
	"parley/sipfront/blocks"
	"parley/sipfront/internal/display"
	"parley/sipfront/internal/references"
	"parley/sipfront/xccos"
	"parley/sipfront/xccos/content"
)

// PostOf returns the command for a client's message. On the wire a story is recognised by a marker; in the pool its
// title and text are separate.
func PostOf(room event.RoomID, p *xccos.Post) *chat.Post {
	text := strings.Clone(p.Text)
	c := &chat.Post{Room: room, Text: text, RTF: strings.Clone(p.RTF), Alert: p.Alert}
	for _, l := range content.Links(text) {
		if linkable(l.URI) && linkable(l.Name) { // otherwise it is plain text
			c.Links = append(c.Links, l)
		}
	}
	if title, body := content.Split(text); title != "" && body != "" {
		c.Story, c.Title, c.Text = true, title, body
	}
	return c
}

// maxLink is the maximum length of a link and of its text, in bytes. Longer ones are not written into the log.
const maxLink = 2048

func linkable(s string) bool {
	return len(s) <= maxLink && !strings.ContainsFunc(s, func(r rune) bool { return r < ' ' || r == 0x7f })
}

// searching is a search of messages: the query, and the results in each room.
type searching struct {
	user   event.Principal
	rooms  []event.RoomID
	uris   []string // URIs of the rooms, as in the query
	query  gate.Asked
	waited bool // for the index
	behind bool // the index lacks newer messages
	q      *xccos.BCQ
	limit  int
	hits   *gate.Search
	found  []foundIn
}

type foundIn struct {
	total    uint64
	more     bool
	timeOver bool
	byTime   bool // the room has imported messages
	context  *display.Context
}

// searchMessages searches messages by words and authors. The query and the shown messages are an event, and the reply
// waits for it, so that auditors see every search. A search that a client repeats is a new one with new results.
func (d *Desk) searchMessages(k *Call) {
	s := searching{user: k.user(), q: k.data().Context, hits: gate.For(d.Pool, k.Origin).Search()}
	var refusal *chat.Refusal
	if s.rooms, refusal = d.roomsOf(k); refusal == nil {
		refusal = s.read()
	}
	if refusal == nil {
		s.query, refusal = gate.Ask(d.Pool.State(), k.user(), s.query.Query, time.UTC)
	}
	if refusal != nil {
		k.fail(refusal)
		return
	}
	d.readCaughtUp(k, func(ctx context.Context) {
		st := d.Pool.State()
		budget := blocks.Budget()
		for _, room := range s.rooms {
			var f foundIn
			var err error
			if gate.Searchable(st, room, k.user()) && (len(s.query.Rooms) == 0 || slices.Contains(s.query.Rooms, room)) {
				f, err = d.find(ctx, &s, room, budget)
			}
			if err != nil {
				d.broken(k, "messages", err)
				return
			}
			s.found, s.uris = append(s.found, f), append(s.uris, d.spelling(k, room))
		}
		searched := chat.SearchMessages{Rooms: s.rooms, Query: s.query.Recorded(), HasFile: s.query.HasFile,
			Important: s.query.Important,
			Limit:     uint64(s.limit)}
		s.hits.Record(searched, func(at event.Offset, hits []gate.Hit, err error) {
			if err != nil {
				k.fail(chat.AsRefusal(err))
				return
			}
			k.Reply(at, func(st *chat.State) (*xccos.Data, *chat.Refusal) {
				for _, room := range s.rooms {
					if refusal := gate.May(st, room, k.user()); refusal != nil {
						return nil, refusal
					}
				}
				return s.data(st, hits), nil
			})
		})
	})
}

// read parses the query.
func (s *searching) read() *chat.Refusal {
	if s.q.Text != nil {
		s.query.Text, s.query.CaseSensitive, s.query.Match = strings.TrimSpace(s.q.Text.Words), s.q.Text.MatchCase, event.MatchOr
		if s.q.Text.Exact {
			s.query.Match = event.MatchExact
		}
	}
	for i := range s.q.Authors {
		p := Address(s.q.Authors[i].URI)
		if p == "" {
			return chat.Refuse(chat.CodeInvalid, "an author has no address")
		}
		s.query.Authors = append(s.query.Authors, p)
	}
	if s.query.Text == "" && len(s.query.Authors) == 0 {
		return chat.Refuse(chat.CodeInvalid, "the query has neither words nor authors")
	}
	if s.q.MsgID == nil {
		var refusal *chat.Refusal
		if s.query.From, s.query.To, refusal = timesOf(s.q.Date); refusal != nil {
			return refusal
		}
	}
	s.limit = chat.MaxHistory
	if n := s.q.Limit; n != nil && n.N > 0 {
		s.limit = min(s.limit, int(n.N))
	}
	return nil
}

// find searches one room. The index ignores case, so its results are checked again if case matters. The text comes
// from the history, so messages that were just removed are not shown.
func (d *Desk) find(ctx context.Context, s *searching, room event.RoomID, budget *int) (f foundIn, err error) {
	means := match.New(event.Query{Text: s.cased(), Match: s.query.Match, CaseSensitive: true})
	ask := MessageQuery{Room: room, Query: s.query.Query, HasFile: s.query.HasFile, Newest: s.q.NewestFirst, Limit: s.limit + 1}
	ask.Important = s.query.Important
	if !s.query.CaseSensitive { // a mention lacks the letters of the name, so their case cannot match
		ask.Searcher = s.user
	}
	if !s.behind { // the index may still have an original that is hidden or deleted
		ask.ForwardsFor = ask.Searcher
	}
	if s.q.MsgID != nil {
		ask.From = max(s.q.MsgID.ID, 1)
	}
	ask.Now, s.waited = s.waited, true
	f.byTime, f.context = d.ordersByTime(room), d.newContext()
	var failed error
	shown := 0
	keep := func(m *history.Message) bool {
		const compared = asread.Written &^ asread.RichText
		if s.query.CaseSensitive && s.query.Text != "" && !means.Means(m.By, m.At, m.AsRead().Texts(compared)...) {
			return false
		}
		if failed = references.Stored(ctx, d.Pool, nil, room, m, f.context.References); failed != nil {
			return false
		}
		post := f.context.Post(d.Pool.State(), room, m)
		f.more = shown == s.limit || !blocks.PostFits(&post, budget)
		if !f.more {
			shown++
		}
		return !f.more
	}
	for {
		ids, total, err := d.Pool.FindMessages(ctx, ask)
		if part := (*gate.Incomplete)(nil); errors.As(err, &part) {
			s.behind, f.timeOver = s.behind || part.Behind, f.timeOver || !part.Behind
			if s.behind {
				ask.ForwardsFor = ""
			}
		} else if err != nil {
			return f, err
		}
		if ask.Now = true; f.total == 0 {
			f.total = total
		}
		for _, id := range ids {
			if err := s.hits.Add(ctx, room, id, keep); err != nil || failed != nil || f.more {
				return f, cmp.Or(err, failed)
			}
		}
		if len(ids) < ask.Limit {
			if s.query.CaseSensitive {
				f.total = uint64(shown) // all matches are known now
			}
			return f, nil
		}
		if ask.From = f.next(ids[len(ids)-1], ask.Newest); ask.From == 0 {
			return f, nil
		}
	}
}

// next returns where a search goes on after a hit, 0 if there can be no more.
func (f *foundIn) next(id uint64, back bool) uint64 {
	switch {
	case f.byTime:
		return blocks.Past + id
	case back:
		return id - 1
	}
	return id + 1
}

// cased returns the words whose case is checked. Quotes around phrases are not in the messages.
func (s *searching) cased() string {
	if s.query.Match == event.MatchExact {
		return s.query.Text
	}
	return strings.ReplaceAll(s.query.Text, `"`, " ")
}

// data returns the reply: the rooms in the order of the query, each with its hits.
func (s *searching) data(st *chat.State, hits []gate.Hit) *xccos.Data {
	var rooms []xccos.ChanIB
	var next uint64
	for i, uri := range s.uris {
		b := xccos.ChanIB{URI: uri}
		if st.ShowsHistory(s.rooms[i]) {
			f := s.found[i]
			if b.Total, b.Exceeded = f.total, f.more; s.behind || f.timeOver {
				b.Incomplete = (&gate.Incomplete{Behind: s.behind}).Error()
			}
		}
		for ; len(hits) > 0 && hits[0].Room == s.rooms[i]; hits = hits[1:] {
			post := s.found[i].context.Post(st, s.rooms[i], &hits[0].Message)
			post.ChanURI = uri
			b.Posts = append(b.Posts, post)
		}
		if n := len(b.Posts); b.Exceeded && n > 0 {
			next = s.found[i].next(b.Posts[n-1].ChatID, s.q.NewestFirst)
		}
		if s.q.ReturnNewest != s.q.NewestFirst {
			slices.Reverse(b.Posts)
		}
		rooms = append(rooms, b)
	}
	return blocks.Pages(rooms, next)
}
