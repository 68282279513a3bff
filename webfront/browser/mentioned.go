package browser

import (
	"cmp"
	"context"
	"math"
	"net/http"
	"slices"

	"parley/internal/front/access/gate"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/history"
	"parley/projections/mentions"
	"parley/webfront/browser/view"
	"parley/webfront/internal/userlists"
)

// The list of mentions has the unseen ones, and is filled up with others.
const (
	maxUnseenMentions = view.MaxUnseen
	maxMentioned      = 50
)

// mention is a message that mentions the user.
type mention struct {
	room event.RoomID
	*history.Message
}

// version returns the id of the newest version of the message.
func (m mention) version() uint64 { return cmp.Or(m.Newest, m.ID) }

func newestFirst(a, b mention) int { return cmp.Compare(b.Offset, a.Offset) }

// listMentions answers with messages that mention the user, the newest first. Unseen ones get their places before the
// others, and personal ones before calls to everybody. It is recorded as a search.
func (c *call) listMentions() error {
	ctx, cancel := context.WithTimeout(c.r.Context(), searchWithin)
	defer cancel()
	st, user := c.front.cfg.Pool.State(), c.ticket.User
	unseen := func(id event.RoomID) mentions.Window {
		room, _ := st.Room(id)
		return mentions.UnseenWindow(st, &room, c.in.User)
	}
	all := func(event.RoomID) mentions.Window { return mentions.Window{Last: math.MaxUint64} }
	listed, err := c.fillMentions(ctx, st, nil, maxUnseenMentions, unseen)
	if err == nil && len(listed) < maxMentioned {
		listed, err = c.fillMentions(ctx, st, listed, maxMentioned, all)
	}
	if err != nil {
		return err
	}
	slices.SortFunc(listed, newestFirst)
	found := c.gate().Search()
	for _, m := range listed {
		if err := found.Add(ctx, m.room, m.version(), nil); err != nil {
			return err
		}
	}
	var shown []gate.Hit
	found.Record(chat.SearchMessages{Everywhere: true, Query: userlists.Mentions(user), Limit: maxUnseenMentions},
		func(_ event.Offset, hits []gate.Hit, refused error) { shown, err = hits, refused })
	out := Found{}
	if err == nil {
		out.Hits, err = c.hits(st, shown)
	}
	if err != nil {
		return err
	}
	return answer.JSON(c.w, http.StatusOK, out)
}

// fillMentions fills the free places of a list from the windows of all rooms, with personal mentions first.
func (c *call) fillMentions(ctx context.Context, st *chat.State, listed []mention, limit int,
	window func(event.RoomID) mentions.Window) ([]mention, error) {
	query := mentions.Query{PerRoom: maxMentioned, Window: window, Personal: true}
	listed, err := c.fillWithNewest(ctx, st, listed, limit, query)
	if err != nil || len(listed) >= limit {
		return listed, err
	}
	query.Personal = false
	return c.fillWithNewest(ctx, st, listed, limit, query)
}

// fillWithNewest fills the free places of a list with the newest mentions that a query finds.
func (c *call) fillWithNewest(ctx context.Context, st *chat.State, listed []mention, limit int,
	query mentions.Query) ([]mention, error) {
	candidates, complete := c.front.reader.FindMentions(c.in.User, query)
	if !complete {
		return nil, errMentionsNotReady()
	}
	// The newest of each room that is not taken yet. So a room costs one look, however many it has.
	var heads []mention
	advance := func(room event.RoomID) error {
		for len(candidates[room]) > 0 {
			id, err := c.takeNewestMention(candidates, room, query)
			if err != nil {
				return err
			}
			m, err := c.gate().About(ctx, room, id)
			if err != nil {
				return err
			}
			if m != nil && !st.Wrote(c.ticket.User, m.By, m.At) {
				head := mention{room, m}
				i, _ := slices.BinarySearchFunc(heads, head, newestFirst)
				heads = slices.Insert(heads, i, head)
				break
			}
		}
		return nil
	}
	for room := range candidates {
		if !gate.Searchable(st, room, c.ticket.User) {
			continue
		}
		if err := advance(room); err != nil {
			return nil, err
		}
	}
	for len(listed) < limit && len(heads) > 0 {
		newest := heads[0]
		heads = heads[1:]
		isSame := func(m mention) bool { return m.room == newest.room && m.version() == newest.version() }
		if !slices.ContainsFunc(listed, isSame) {
			listed = append(listed, newest)
		}
		if err := advance(newest.room); err != nil {
			return nil, err
		}
	}
	return listed, nil
}

func errMentionsNotReady() error {
	return chat.Refuse(chat.CodeUnavailable, "the list of mentions is not ready: try again")
}

// takeNewestMention removes the newest mention of a room from a list. If it was the last one there, it loads the
// mentions of the query before it.
func (c *call) takeNewestMention(list mentions.Found, room event.RoomID, query mentions.Query) (uint64, error) {
	ids := list[room]
	newest := ids[len(ids)-1]
	list[room] = ids[:len(ids)-1]
	if len(ids) > 1 {
		return newest, nil
	}
	window := query.Window(room)
	window.Last = newest - 1
	query.Rooms, query.Window = []event.RoomID{room}, func(event.RoomID) mentions.Window { return window }
	earlier, complete := c.front.reader.FindMentions(c.in.User, query)
	if !complete {
		return 0, errMentionsNotReady()
	}
	list[room] = earlier[room]
	return newest, nil
}

// hits returns what a recorded search shows.
func (c *call) hits(st *chat.State, shown []gate.Hit) ([]view.Hit, error) {
	all := []view.Hit{}
	for i := range shown {
		h := &shown[i]
		m, err := c.found(h.Room, &h.Message)
		if err != nil {
			return nil, err
		}
		view.SetMyGroups(st, &m, c.in.User)
		r, _ := st.Room(h.Room)
		all = append(all, view.Hit{Room: h.Room, Name: gate.RoomName(st, &r, c.ticket.User),
			Message: m, Offset: h.Offset,
			Excerpts: h.Excerpts})
	}
	return all, c.addRoots(all)
}

// addRoots says of each reply among some hits which message begins its thread.
func (c *call) addRoots(hits []view.Hit) error {
	for i := range hits {
		m := &hits[i].Message
		if m.ReplyTo == 0 {
			continue
		}
		one := []view.Message{*m}
		if err := c.addThreads(hits[i].Room, one, []uint64{m.ID}); err != nil {
			return err
		}
		*m = one[0]
	}
	return nil
}
