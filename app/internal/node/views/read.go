package views

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"parley/internal/front/access/gate"
	"parley/internal/views/threads"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/projections/mentions"
	"parley/search"
	"parley/sipfront/blocks"
	"parley/sipfront/commands"
)

// State returns the newest snapshot.
func (v *Views) State() *chat.State { return v.Rooms.Rows.Current() }

// History waits until the history has the messages, and reads them.
func (v *Views) History(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error) {
	// The room state already has the caller's read event, but the history may be a moment behind.
	if err := v.Messages.WaitFor(ctx, v.State().Offset()); err != nil {
		return nil, err
	}
	return v.Messages.Rows.Messages(room, first, last)
}

// AboutUnlogged returns a message that is in no history, without its text. It returns nil if there is none.
func (v *Views) AboutUnlogged(ctx context.Context, room event.RoomID, id uint64) (*history.Message, error) {
	found, err := v.Finder.Unlogged(ctx, v.State(), room, id, id)
	found = history.Unexpired(found, v.ExpiredUpTo(room))
	if err != nil || len(found) == 0 {
		return nil, err
	}
	found[0].DropBody()
	return &found[0], nil
}

// Timeline implements history.Timelines.
func (v *Views) Timeline(ctx context.Context) (history.Timeline, error) {
	return v.Messages.Rows.Timeline(), v.Messages.WaitFor(ctx, v.State().Offset())
}

// farBehind is the number of events from which on nobody waits for a projection that is being built.
const farBehind = 100_000

// Threads implements threads.Source.
func (v *Views) Threads(ctx context.Context) *threads.Index {
	if v.Replies.Lag() < farBehind {
		v.threadWaits.wait(ctx, func(ctx context.Context) error { return v.Replies.WaitFor(ctx, v.State().Offset()) })
	}
	return v.Replies.Rows
}

// ThreadsOffset implements threads.Progress.
func (v *Views) ThreadsOffset() event.Offset { return v.Replies.Offset() }

// Period returns the ids of a period in a room without imported messages. For other rooms fronts ask the Timeline.
func (v *Views) Period(ctx context.Context, room event.RoomID, from, to event.Time, _ bool, _ int) ([]history.Range, error) {
	t, err := v.Timeline(ctx)
	if err != nil {
		return nil, err
	}
	t = t.ForUsers(v)
	first, err := t.Places(room, history.During(from, to), false, 1)
	if err != nil || len(first) == 0 {
		return nil, err
	}
	last, err := t.Places(room, history.During(from, to), true, 1)
	if err != nil || len(last) == 0 {
		return nil, err
	}
	return []history.Range{{First: first[0].ID, Last: last[0].ID}}, nil
}

// FindRooms searches rooms by text. While the index is behind it scans the room state, because the published form of
// XCCOS cannot say that a list of rooms is incomplete.
func (v *Views) FindRooms(ctx context.Context, q commands.RoomQuery) ([]event.RoomID, error) {
	// A room that was just created should be found.
	current := v.catchesUp(ctx, v.Search.WaitForRooms)
	rooms, err := v.Search.Rooms(ctx, search.Query{Text: q.Text, Match: matchOf(q.Match), Descriptions: q.Descriptions, Limit: q.Limit}, q.Visible)
	if err == nil && !current { // the index has validated the query
		return scanRooms(v.State(), q), nil
	}
	return rooms, answerable(err)
}

// answerable turns an invalid query into a refusal.
func answerable(err error) error {
	if errors.Is(err, search.ErrInvalidQuery) {
		return chat.Refuse(chat.CodeInvalid, "%v", err)
	}
	return err
}

// FindMessages searches messages. It finds all earlier posts, or says that it may not.
func (v *Views) FindMessages(ctx context.Context, q commands.MessageQuery) (ids []uint64, total uint64, err error) {
	m := search.MessageQuery{Text: q.Query.Text, Match: matchOf(q.Query.Match), Rooms: []event.RoomID{q.Room}, By: q.Query.Authors,
		From: q.Query.From, Oldest: !q.Newest, Limit: q.Limit, HasFile: q.HasFile, Important: q.Important, Count: true}
	m.ExpiredUpTo = v.ExpiredUpTo
	if until := v.ExpiredUpTo(q.Room); until != history.NoExpiry {
		m.From = max(m.From, until+1) // for the total
	}
	if q.Searcher != "" {
		m.SetSynonyms(func(name string) []string { return v.nameWords.Mentions(v.State(), q.Searcher, name) })
	}
	if st := v.State(); q.ForwardsFor != "" {
		m.SetForwards(st.Forwards(), gate.SearchableBy(st, q.ForwardsFor))
	}
	if !q.Now {
		m.AsOf = v.State().Offset()
	}
	if q.Query.To != 0 {
		m.To = q.Query.To + 1 // the index excludes the end
	}
	if q.From > 0 {
		passed, err := v.passed(q.Room, q.From, q.Newest)
		if err != nil {
			return nil, 0, err
		}
		m.After, m.Before = passed.Offset, passed.Offset
	}
	res, err := v.find(ctx, m, nil)
	for _, h := range res.Hits {
		ids = append(ids, h.MessageID)
	}
	return ids, res.Total, err
}

// find asks the search index. The error of an answer that may lack hits is a *gate.Incomplete.
func (v *Views) find(ctx context.Context, q search.MessageQuery, visible func(event.RoomID) bool) (search.Result, error) {
	q.By, q.During = v.State().People().Find(q.By...).Split()
	res, err := v.Search.Find(ctx, q, visible)
	if err == nil && (res.Behind || res.TimeOver) {
		return res, &gate.Incomplete{Behind: res.Behind, Next: res.Next}
	}
	return res, answerable(err)
}

// passed returns the message next to the one at which a search begins, which need not exist any more. Its offset is 0 if there is none.
func (v *Views) passed(room event.RoomID, from uint64, back bool) (history.Message, error) {
	switch {
	case from > blocks.Past:
		from -= blocks.Past
	case back:
		from++
	default:
		from--
	}
	if back {
		return v.Messages.Rows.From(room, from)
	}
	return v.Messages.Rows.UpTo(room, from)
}

// matchOf returns the search index's name for a way to match.
func matchOf(m event.Match) search.Match {
	switch m {
	case event.MatchExact:
		return search.Phrase
	case event.MatchOr:
		return search.AnyWord
	}
	return search.AllWords
}

// catchesUp gives an index a moment to reach the room state, and reports whether it has.
func (v *Views) catchesUp(ctx context.Context, waitFor func(context.Context, event.Offset) error) bool {
	ctx, cancel := context.WithTimeout(ctx, briefWait)
	defer cancel()
	return waitFor(ctx, v.State().Offset()) == nil
}

// Hits asks the search index; it finds what was posted before, or says that it may not.
func (v *Views) Hits(ctx context.Context, q search.MessageQuery, visible func(event.RoomID) bool) ([]search.Hit, error) {
	if q.AsOf == 0 {
		q.AsOf = v.State().Offset()
	}
	res, err := v.find(ctx, q, visible)
	return res.Hits, err
}

// Settle waits until everything that is committed on this node is also in its room state.
func (v *Views) Settle(ctx context.Context) error { return v.Rooms.WaitFor(ctx, v.log.Head().Offset) }

// Hashes returns the hashes of the Merkle tree, once it has size events.
func (v *Views) Hashes(ctx context.Context, size int64) (tlog.HashReader, error) {
	if err := v.Tree.WaitFor(ctx, event.Offset(size)); err != nil {
		return nil, fmt.Errorf("wait for the Merkle tree: %w", err)
	}
	return v.Tree.Rows.Hashes(ctx, v.log)
}

// NewestMentions returns messages that mention a user, up to the room state. While the list is rebuilt, it returns
// what there is, and an error.
func (v *Views) NewestMentions(user event.Principal, q mentions.Query) (mentions.Found, error) {
	at, patience := v.State().Offset(), 5*time.Second
	if at > v.Mentions.Offset()+farBehind {
		patience = 0
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	behind := v.Mentions.WaitFor(ctx, at)
	q.ExpiredUpTo = v.ExpiredUpTo
	found, err := v.Mentions.Rows.Newest(v.State(), user, q)
	return found, errors.Join(behind, err)
}
