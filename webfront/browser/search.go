package browser

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	_ "time/tzdata" // a machine need not have zone files

	"parley/internal/front/access/gate"
	"parley/internal/front/answer"
	"parley/internal/front/filesearch"
	"parley/internal/text/spans"
	"parley/internal/text/words"
	"parley/log/event"
	"parley/projections/chat"
	"parley/search"
	"parley/webfront/browser/view"
	"parley/webfront/internal/topicfeeds"
)

// Found is the answer to a search for messages, newest first.
type Found struct {
	Hits []view.Hit `json:"hits"`
	// Before continues the search, 0: there is nothing more.
	Before event.Offset `json:"before,omitempty"`
	// Incomplete says why hits may be missing: index_behind, or time_over, after which Before goes on.
	Incomplete string `json:"incomplete,omitempty"`
	// Hint explains a word that was searched for as text, although it is an operator elsewhere.
	Hint string `json:"hint,omitempty"`
	// Doubt explains why what looks like a query with operators was searched for as plain words.
	Doubt string `json:"doubt,omitempty"`
	// UnsearchedFiles counts the files that the filters select, and whose contents were not wholly searched. Only the
	// first page of a search for words has it.
	UnsearchedFiles int `json:"unsearched_files,omitempty"`
	// MoreUnsearched says that counting these files has ended early.
	MoreUnsearched bool `json:"more_unsearched,omitempty"`
	// Files counts the files that the filters select by the outcome of their reading, if their contents were searched.
	Files filesearch.Counts `json:"files,omitempty"`

	// Only for a topic feed.
	Seen event.Offset `json:"seen,omitempty"`  // later hits by other people are new
	AsOf event.Offset `json:"as_of,omitempty"` // the search has seen the log up to here
	// After continues a page that was asked for with after, 0: it has the newest hit.
	After event.Offset `json:"after,omitempty"`
	// NewAfter answers the parameter seen: no hit up to this offset is new.
	NewAfter event.Offset `json:"new_after,omitempty"`
	// LostRooms counts the rooms that the topic feed names, and that the user can no longer search.
	LostRooms int `json:"lost_rooms,omitempty"`
}

const (
	hitsPerPage  = 20
	searchWithin = 5 * time.Second
)

// roomScope narrows a search to some of the rooms that the user may search.
type roomScope func(event.RoomID) bool

// readable returns the rooms whose messages a user may search, up to a limit. A nil scope has all rooms.
func readable(st *chat.State, user event.Principal, limit int, scope roomScope) (rooms []event.RoomID) {
	for id := range st.Histories(user) {
		if scope != nil && !scope(id) {
			continue
		}
		if rooms = append(rooms, id); len(rooms) == limit {
			break
		}
	}
	return rooms
}

// searchMessages finds messages in one room or in all that the user may read. What was searched and what was shown is
// an event, so nobody reads by searching without a trace.
func (c *call) searchMessages() error {
	st, q := c.front.cfg.Pool.State(), c.r.URL.Query()
	if c.asksForTopicFeed() {
		return c.searchTopicFeed(st, q.Get("topic_feed"))
	}
	asked, err := c.asked(st, q)
	if err != nil {
		return err
	}
	ask := topicfeeds.QueryOf(st, c.ticket.User, &asked, c.front.reader.Names)
	if _, err := search.NewMatcher(ask); err != nil { // before the user's rooms count as a filter
		return chat.Refuse(chat.CodeInvalid, "%v", err)
	}
	out, err := c.search(st, &asked, ask, nil)
	if err != nil {
		return err
	}
	return answer.JSON(c.w, http.StatusOK, out)
}

// offsetParameter returns a parameter of the request, or 0 if that lacks it.
func (c *call) offsetParameter(name string) (event.Offset, error) {
	value := c.r.URL.Query().Get(name)
	n, err := strconv.ParseUint(cmp.Or(value, "0"), 10, 63)
	if err != nil {
		return 0, chat.Refuse(chat.CodeInvalid, "%s=%q is not a number", name, value)
	}
	return event.Offset(n), nil
}

// search returns the page that the request asks for, once it is recorded.
func (c *call) search(st *chat.State, asked *gate.Asked, ask search.MessageQuery, scope roomScope) (Found, error) {
	ctx, cancel := context.WithTimeout(c.r.Context(), searchWithin)
	defer cancel()
	ask.Limit = hitsPerPage + 1
	var err error
	if ask.Before, err = c.offsetParameter("before"); err != nil {
		return Found{}, err
	}
	isLost := func(room event.RoomID) bool { return !st.Rights(room, c.ticket.User).ReadHistory }
	searched := slices.DeleteFunc(slices.Clone(asked.Rooms), isLost) // since a topic feed was saved
	if len(asked.Rooms) == 0 {
		searched = readable(st, c.ticket.User, chat.MaxJoinRooms, scope)
	}
	if len(searched) < chat.MaxJoinRooms { // otherwise there are more, and the hits are filtered
		ask.Rooms = searched
	}
	var hits []search.Hit
	var files *filesearch.Search
	if len(searched) > 0 {
		hits, files, err = c.find(ctx, st, ask, scope)
	}
	out := Found{Hits: []view.Hit{}, Hint: words.Hint(asked.Text)}
	if asked.Doubt != nil {
		out.Doubt = asked.Doubt.Error()
	}
	if part := (*gate.Incomplete)(nil); errors.As(err, &part) {
		out.Incomplete, out.Before = part.Error(), part.Next
	} else if err != nil {
		return Found{}, err
	}
	if len(hits) > hitsPerPage {
		hits = hits[:hitsPerPage]
		out.Before = hits[hitsPerPage-1].Offset
	}
	if ask.Oldest {
		out.Before, out.After = 0, out.Before
		slices.Reverse(hits)
	}
	found := c.gate().SearchWithFiles(files)
	for _, h := range hits {
		if err := found.Add(ctx, h.Room, h.MessageID, nil); err != nil {
			return Found{}, err
		}
	}
	if len(searched) > 0 && ask.Text != "" && ask.Before == 0 && !c.asksForTopicFeed() {
		c.countFiles(ctx, st, ask, files, &out)
	}
	var shown []gate.Hit
	found.Record(chat.SearchMessages{Rooms: searched, Everywhere: len(searched) == 0 || len(searched) == chat.MaxJoinRooms,
		Query: asked.Recorded(), HasFile: asked.HasFile, Important: asked.Important, Limit: hitsPerPage},
		func(_ event.Offset, hits []gate.Hit, refused error) { shown, err = hits, refused })
	if err != nil {
		return Found{}, err
	}
	out.Hits, err = c.presentHits(shown)
	return out, err
}

// presentHits is hits without what has gone while the record was written. Streams tell only of later changes.
func (c *call) presentHits(recorded []gate.Hit) ([]view.Hit, error) {
	st := c.front.cfg.Pool.State()
	var shown []gate.Hit
	for i := range recorded {
		hit := &recorded[i]
		now, err := c.gate().About(c.r.Context(), hit.Room, hit.ID)
		if err != nil {
			return nil, err
		}
		if gate.Findable(now) && gate.Searchable(st, hit.Room, c.ticket.User) {
			shown = append(shown, *hit)
		}
	}
	return c.hits(st, shown)
}

// withAccountNames returns a search text with its mentions as they are stored, so that "@Tom Baker" finds them. Quoted
// texts and names of several people stay as they are.
func (c *call) withAccountNames(st *chat.State, text string) string {
	if !strings.ContainsAny(text, spans.AtSigns) || strings.Contains(text, `"`) {
		return text
	}
	resolved, err := c.front.people.At(st).WriterIn(st, "", c.ticket.User).Resolve(text)
	if err != nil {
		return text
	}
	return resolved
}

// asked returns what a request searches for.
func (c *call) asked(st *chat.State, q url.Values) (gate.Asked, error) {
	zone, err := zoneOfDays(q.Get("time_zone"), q.Get("utc_offset"))
	if err != nil {
		return gate.Asked{}, err
	}
	query := event.Query{Text: c.withAccountNames(st, q.Get("text")), Match: event.MatchBoolean}
	asked, refusal := gate.Ask(st, c.ticket.User, query, zone)
	if refusal != nil {
		return asked, refusal
	}
	if id := event.RoomID(q.Get("room")); id != "" {
		if !st.Rights(id, c.ticket.User).ReadHistory || len(asked.Rooms) > 0 && !slices.Contains(asked.Rooms, id) {
			return asked, chat.Refuse(chat.CodeNotFound, "there is no such room")
		}
		asked.Rooms = []event.RoomID{id}
	}
	return asked, nil
}

// zoneOfDays returns the time zone with a name. An offset in minutes serves without a name, and for a zone that is
// newer than this node's table.
func zoneOfDays(name, offset string) (*time.Location, error) {
	if name != "" {
		zone, err := time.LoadLocation(name)
		if err == nil && zone != time.Local {
			return zone, nil
		}
		if offset == "" {
			return nil, chat.Refuse(chat.CodeInvalid, "time_zone=%q is not a time zone such as Europe/Berlin", name)
		}
	}
	const day = 24 * 60
	minutes, err := strconv.Atoi(cmp.Or(offset, "0"))
	if err != nil || minutes <= -day || minutes >= day {
		return nil, chat.Refuse(chat.CodeInvalid, "utc_offset=%q is not a number of minutes within a day", offset)
	}
	return time.FixedZone("", minutes*60), nil
}

// find looks for words that begin with the given ones. If all of those do not fill a page, it looks inside of words too.
// A topic feed never does, because whether a message matches must not depend on how many others do.
func (c *call) find(ctx context.Context, st *chat.State, ask search.MessageQuery, scope roomScope,
) ([]search.Hit, *filesearch.Search, error) {
	searchable := gate.SearchableBy(st, c.ticket.User)
	visible := func(room event.RoomID) bool { return searchable(room) && (scope == nil || scope(room)) }
	if !c.asksForTopicFeed() { // its count of new messages looks at one message at a time
		ask.SetForwards(st.Forwards(), visible)
	}
	files, err := c.searchFiles(ctx, st, &ask)
	if err != nil {
		return nil, nil, err
	}
	hits, err := c.front.cfg.Pool.FindMessages(ctx, ask, visible)
	if err != nil || len(hits) == ask.Limit || c.asksForTopicFeed() {
		return hits, files, err
	}
	if first := ask; ask.Before != 0 { // all pages of a search are of one kind, or the last would suggest that the others lack nothing
		first.Before = 0
		if all, err := c.front.cfg.Pool.FindMessages(ctx, first, visible); err == nil && len(all) == ask.Limit {
			return hits, files, nil
		}
	}
	ask.Parts = search.AnyPart
	if files, err = c.searchFiles(ctx, st, &ask); err != nil {
		return nil, nil, err
	}
	hits, err = c.front.cfg.Pool.FindMessages(ctx, ask, visible)
	return hits, files, err
}
