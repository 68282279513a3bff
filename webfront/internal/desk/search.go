package desk

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"strings"

	"github.com/RoaringBitmap/roaring/v2/roaring64"

	"parley/internal/admin/adminapi"
	"parley/internal/front/filesearch"
	"parley/internal/text/compliancequery"
	"parley/internal/text/excerpt"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/forwards"
	"parley/projections/history"
	"parley/search"
)

// Question selects versions of messages. Package compliancequery says what its words mean.
type Question struct {
	event.Query                // without CaseSensitive
	Rooms       []event.RoomID // empty: all
	Oldest      bool           // first
	After       event.Offset   // of the last hit of the page before; 0: none

	InFiles *filesearch.Search   // also finds messages by the contents of their files; may be nil
	Hold    *adminapi.HoldBounds // may be nil

	within  func(event.RoomID, event.Offset) bool // nil: all messages
	hasFile bool                                  // only messages with a file

	further map[event.Offset]*auditindex.FurtherVersion // that Hold adds to the people, ranges and period
}

// SearchHit is a version of a message that was found, or another text.
type SearchHit struct {
	Room     event.RoomID `json:"room_id"`
	RoomName string       `json:"room_name"`
	Actor
	MessageVersion
	InThread
	Earlier  bool   `json:"earlier_version,omitempty" doc:"its author has edited or deleted it since"`
	Replaces uint64 `json:"replaces,omitempty" doc:"it is an edit of the version with this message_id"`
	First    uint64 `json:"first_version,omitempty" doc:"of an edit: the message_id of the first version"`
	Other
	RoomRemoved bool `json:"room_removed,omitempty" doc:"only of an entry that is no message"`

	Excerpts []excerpt.OfFile `json:"excerpts,omitempty" doc:"with file_contents: of its files that have the words"`

	posted    event.Time
	isFurther bool // see Question.further
}

// MaxCounted is up to where a search counts.
const MaxCounted = 10_000

// candidate is a message that may match.
type candidate struct {
	search.Hit
	at event.Time // 0 if it comes from the index
}

// asked is a Question that is ready for many messages.
type asked struct {
	Question
	words  *compliancequery.Query
	people event.Tenures
	rooms  map[event.RoomID]bool

	forwards map[event.Offset]*forwards.Link // whose originals have the words; candidates sets them
}

func (d *Desk) prepare(ctx context.Context, q Question) (*asked, error) {
	a := &asked{Question: q, people: d.State.People().Find(q.Authors...), rooms: map[event.RoomID]bool{}}
	var err error
	if a.words, err = d.Compile(ctx, q.Query); err != nil {
		return nil, err
	}
	if a.Text = strings.TrimSpace(q.Text); a.Text != "" && a.words.Size() == 0 {
		return nil, chat.Refuse(chat.CodeInvalid, "there is no word to find; add one with a letter or a digit")
	}
	for _, id := range q.Rooms {
		a.rooms[id] = true
	}
	if q.Hold != nil {
		a.within = func(room event.RoomID, offset event.Offset) bool {
			return q.Hold.Covers(room, offset) && (q.within == nil || q.within(room, offset))
		}
	}
	return a, nil
}

// selects reports whether a version is within the rooms, people, ranges and period of the question.
func (a *asked) selects(room event.RoomID, m *history.Message) bool {
	inPeriod := m.At >= a.From && (a.To == 0 || m.Place().At <= a.To)
	if len(a.rooms) > 0 && !a.rooms[room] || !a.people.Allows(m.By, m.At) || !inPeriod {
		return false
	}
	return a.within == nil || a.within(room, m.Offset)
}

// covers reports whether a message passes the filters of the question.
func (a *asked) covers(room event.RoomID, m *history.Message) bool {
	if m.Erased || m.Replaces.Withdrawn || !a.selects(room, m) && a.further[m.Offset] == nil {
		return false
	}
	return !a.hasFile || slices.ContainsFunc(m.Links, func(l event.Link) bool { return l.Kind == event.LinkFile })
}

func (a *asked) means(room event.RoomID, m *history.Message) bool {
	if !a.covers(room, m) {
		return false
	}
	return a.words.Size() == 0 || a.forwards[m.Offset] != nil || a.words.FindsMessage(m.AsRead()) ||
		a.InFiles.FindsAny(m.Links)
}

// order compares two messages as the hits are ordered.
func (q *Question) order(x, y candidate) int {
	if !q.Oldest {
		x, y = y, x
	}
	return cmp.Or(cmp.Compare(x.at, y.at), cmp.Compare(x.Offset, y.Offset))
}

// candidates returns the first hits of the search index, up to most, and all that the index lacks: messages that it has not reached, and the
// texts of administrators. Both lists are in order, and no message is in both.
func (d *Desk) candidates(ctx context.Context, a *asked, most int) (indexed []search.Hit, others []candidate, err error) {
	var upTo event.Offset
	if d.Search != nil && !a.words.NeedsOriginals() {
		q := search.MessageQuery{Text: a.Text, Rooms: a.Rooms, From: a.From, Oldest: a.Oldest,
			Before: a.After, After: a.After, HasFile: a.hasFile}
		q.SetCompliance(a.words)
		if a.InFiles != nil {
			q.AsOf = d.State.Offset()
			q.SetFiles(a.InFiles.Finds)
		}
		if q.By, q.During = a.people.Split(); a.To != 0 {
			q.To = a.To + 1
		}
		indexed, upTo, err = d.Search.AuditWithin(ctx, q, most, a.within)
		if invalid, ok := errors.AsType[*search.QueryError](err); ok {
			return nil, nil, chat.Refuse(chat.CodeInvalid, "%s", invalid.Reason)
		} else if err != nil {
			return nil, nil, err
		}
	}
	passed, err := d.passed(a)
	if err != nil {
		return nil, nil, err
	}
	has := map[event.Offset]bool{}
	add := func(room event.RoomID, m *history.Message) {
		c := candidate{search.Hit{Offset: m.Offset, Room: room, MessageID: m.ID}, d.hitTime(m)}
		if !has[m.Offset] && a.means(room, m) && (a.After == 0 || a.order(passed, c) < 0) {
			others, has[m.Offset] = append(others, c), true
		}
	}
	if err := d.eachForward(ctx, a, add); err != nil {
		return nil, nil, err
	}
	for _, version := range a.further {
		m, err := d.storedAt(ctx, version.Room, version.MessageRef)
		if err != nil {
			return nil, nil, err
		}
		if m != nil {
			add(version.Room, m)
		}
	}
	events := d.Index.Find(upTo+1, d.State.Offset(), auditindex.All{auditindex.Kinds(event.KindPosted, event.KindMessageImported)})
	events.Add(d.Index.Find(1, d.State.Offset(), auditindex.All{auditindex.Kinds(event.KindMessagesRemoved)}))
	if a.To != 0 { // the search index has them only under their own times
		misdated, err := d.Index.Misdated(d.Log, d.State.Offset(), auditindex.All{auditindex.Kinds(event.KindPosted)})
		if err != nil {
			return nil, nil, err
		}
		events.Add(misdated)
	}
	err = events.Skim(ctx, d.Log, func(e *event.Envelope) error {
		if _, ok := event.MessageOf(e); ok {
			if m := d.messageOf(e); e.Offset > upTo || m.Redated != 0 {
				add(e.Room, &m)
			}
		}
		v, ok := e.Event.(*event.MessagesRemoved)
		byAnybody := asked{Question: Question{hasFile: a.hasFile}, words: a.words, rooms: a.rooms}
		if !ok || !v.Replaced || len(v.Messages) == 0 || !byAnybody.means(e.Room, &history.Message{Text: v.Text}) {
			return nil
		}
		for _, ref := range v.Messages {
			kept, err := d.History(ctx, e.Room, ref.MessageID, ref.MessageID)
			if err != nil {
				return err
			}
			for i := range kept {
				add(e.Room, &kept[i])
			}
		}
		return nil
	})
	slices.SortFunc(others, a.order)
	full := len(indexed) == most
	indexed = slices.DeleteFunc(indexed, func(h search.Hit) bool { return has[h.Offset] || h.Offset > d.State.Offset() })
	if full { // so that the caller can tell
		indexed = append(indexed, make([]search.Hit, most-len(indexed))...)
	}
	return indexed, others, cmp.Or(err, a.InFiles.Err())
}

// hit returns a message as it is now, nil if it does not match any more.
func (d *Desk) hit(ctx context.Context, a *asked, h search.Hit) (*SearchHit, event.Time, error) {
	room, ok := d.State.Room(h.Room)
	if !ok {
		return nil, 0, nil
	}
	list, err := d.History(ctx, h.Room, h.MessageID, h.MessageID)
	unlogged := len(list) == 0
	if unlogged && err == nil && d.Traces != nil {
		list, err = d.Traces.Unlogged(ctx, d.State, h.Room, h.MessageID, h.MessageID)
	}
	if err != nil || len(list) == 0 || list[0].Offset != h.Offset {
		return nil, 0, err
	}
	m := &list[0]
	m.Redated = d.placed(m.Offset, m.At) // also for a message that is not in the history
	if !a.means(h.Room, m) {
		return nil, 0, a.InFiles.Err()
	}
	thread, err := d.inThread(h.Room, cmp.Or(m.Replaces.Original(), m.ID))
	if err != nil {
		return nil, 0, err
	}
	at := d.hitTime(m)
	return &SearchHit{Room: h.Room, RoomName: room.Info.Name, Actor: d.actor(m.By, m.At),
		MessageVersion: d.readVersionOf(m, unlogged), InThread: thread, Earlier: m.Newest != 0,
		Replaces: m.Replaces.MessageID, First: m.Replaces.Original(), posted: at,
		isFurther: a.further[m.Offset] != nil}, at, nil
}

// Find returns the first n hits by the time of posting, and how many there are from the first on; more than MaxCounted stands for any such number.
// It misses nothing if the search index is behind, but then takes longer.
func (d *Desk) Find(ctx context.Context, q Question, n int) (page []SearchHit, total int, err error) {
	a, err := d.prepare(ctx, q)
	if err != nil {
		return nil, 0, err
	}
	indexed, others, err := d.candidates(ctx, a, MaxCounted+1)
	full := len(indexed) > MaxCounted
	page = []SearchHit{}
	var next *SearchHit // of indexed
	var at event.Time
	for err == nil && len(page) < n {
		switch {
		case next == nil && len(indexed) > 0:
			next, at, err = d.hit(ctx, a, indexed[0])
			indexed = indexed[1:]
		case next == nil && full:
			return nil, 0, chat.Refuse(chat.CodeUnavailable, "the search index has yet to learn of a large change: try again in a minute")
		case len(others) > 0 && (next == nil || a.order(others[0], candidate{search.Hit{Offset: next.Offset}, at}) < 0):
			var h *SearchHit
			if h, _, err = d.hit(ctx, a, others[0].Hit); h != nil {
				page = append(page, *h)
			}
			others = others[1:]
		case next != nil:
			page, next = append(page, *next), nil
		default:
			return page, len(page), nil
		}
	}
	if total = len(page) + len(indexed) + len(others); next != nil {
		total++
	}
	if full {
		total = MaxCounted + 1
	}
	return page, min(total, MaxCounted+1), err
}

// Among returns all messages that may match.
func (d *Desk) Among(ctx context.Context, q Question) (auditindex.IDs, error) {
	a, err := d.prepare(ctx, q)
	if err != nil {
		return nil, err
	}
	hits, others, err := d.candidates(ctx, a, math.MaxInt)
	for _, c := range others {
		hits = append(hits, c.Hit)
	}
	out := auditindex.IDs{}
	for _, h := range hits {
		if out[h.Room] == nil {
			out[h.Room] = roaring64.New()
		}
		out[h.Room].Add(h.MessageID)
	}
	return out, err
}
