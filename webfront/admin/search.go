package admin

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"parley/internal/answer"
	"parley/internal/objects"
	"parley/log/event"
	"parley/projections/chat/roles"
	"parley/webfront/internal/desk"
)

// allTexts is a parameter, because programs that were written for earlier releases take each entry for a message.
var allTexts = param{Name: "all_texts", Kind: "boolean",
	Doc: "also entries that are no messages: names, topics and descriptions of rooms, and uploads never posted"}

var postedBy = param{Name: "user_uri", Many: true,
	Doc: "posted by one of these people, by a member of group:NAME, or by a custodian of hold:NAME"}

func (a *API) searchRoutes() []route {
	size := param{Name: resultSize.Name, Kind: "integer", Doc: "0 to 500; default 25"}
	id := func(name, doc string) param { return param{Name: name, Kind: "integer", Doc: doc} }
	return []route{{
		method: "GET", path: "/messages/page", right: roles.MessageRead, recorded: true,
		out: []desk.SearchHit{}, handle: a.findMessages,
		summary: "A page of the messages of all rooms that match, by the time of posting, with earlier versions; " +
			"Parley-Total counts them from here on, up to 10001",
		params: []param{
			{Name: "filter", Doc: "words, and phrases in quotes; default: any message"},
			{Name: "match_clause", Values: []string{"all", "or", "exact"}},
			postedBy, withConversations,
			{Name: "room", Many: true, Doc: "in one of these rooms or categories; default: all"},
			{Name: "category", Many: true},
			{Name: "start_date", Kind: "date-time"}, {Name: "end_date", Kind: "date-time"},
			{Name: "oldest_first", Kind: "boolean"},
			id("after", "offset of the last hit of the page before"), size, allTexts,
		},
	}, {
		method: "GET", path: "/rooms/{room}/conversation", right: roles.MessageRead, recorded: true,
		out: []desk.Said{}, handle: a.conversation,
		summary: "A part of a room in the order of posting, by default its end: each message with all versions, " +
			"and who removed it",
		params: []param{
			id("id", "around the message with this message_id: up to result_size before it, and as many from it on; "+
				"with 0 it alone"),
			id("before", "before the message with this message_id"), id("after", "after that one"),
			{Name: "file", Doc: "in the place of id: the first message with this file"},
			{Name: "at", Kind: "date-time", Doc: "leave out what was posted or edited later"}, size,
			{Name: allTexts.Name, Kind: "boolean",
				Doc: "changes of the room's name, topic and description are entries, and not fields of the messages"},
		},
	}}
}

func (a *API) findMessages(w http.ResponseWriter, r *http.Request) error {
	d, v := a.desk(), queryOf(r)
	when, n := v.period("start_date", "end_date"), v.pageSize()
	q := desk.Question{Oldest: v.Get("oldest_first") == "true", After: v.offset("after")}
	q.Query = event.Query{Text: v.Get("filter"), Match: event.Match(objects.Lower(v.Get("match_clause"))),
		From: when.Since, To: when.Until}
	v.people(d.State, postedBy.Name) // it refuses names that nobody has had
	var categories []event.CategoryID
	v.fail(objects.SetPlaces(d.State, &q.Rooms, new(v.Values["room"]), &categories, new(v.Values["category"])))
	v.fail(checkRange(0, q.After, d.State.Offset()))
	if v.err != nil {
		return v.err
	}
	people, err := a.selectPeople(w, r, d.State, v.Values[postedBy.Name])
	if err != nil {
		return err
	}
	q.Authors = people.People
	for room := range d.State.Rooms() {
		if slices.Contains(categories, room.Info.Category) {
			q.Rooms = append(q.Rooms, room.ID)
		}
	}
	scope := filterScope(d.State, q.Query, "")
	scope.Rooms = slices.Clone(q.Rooms)
	if len(categories) > 0 {
		q.Rooms = append(q.Rooms, "") // so that an empty category is not all rooms
	}
	scope.Conversations = among(people.Conversations, q.Rooms)
	hits, err := d.FindMessages(r.Context(), q, scope.Conversations, n)
	if err != nil {
		return err
	}
	withOthers := v.Get(allTexts.Name) == "true"
	var others []desk.SearchHit
	if withOthers || q.Text != "" && q.After == 0 {
		texts, err := a.otherTexts(r.Context(), d, q.Rooms)
		if err != nil {
			return err
		}
		if others, err = d.Matching(q, scope.Conversations, texts); err != nil {
			return err
		}
	}
	scope.Details = withOthers || len(others) > 0 // their number confirms that a name or topic has the words
	if withOthers {
		hits = hits.With(q, others, n)
	}
	var shown []event.Hit
	for _, hit := range hits.Page {
		if hit.Kind == "" {
			shown = append(shown, event.Hit{Room: hit.Room, MessageID: hit.ID})
		}
	}
	if err := a.recordListed(r, scope, shown); err != nil {
		return err
	}
	if !withOthers { // counts reveal something too, so they follow the record
		warnOfOtherTexts(w, len(others))
	}
	w.Header().Set(totalHeader, strconv.Itoa(hits.Total))
	return answer.JSON(w, http.StatusOK, hits.Page)
}

// among returns those of some conversations that are among the rooms of a query. No rooms means all.
func among(conversations, rooms []event.RoomID) []event.RoomID {
	return slices.DeleteFunc(slices.Clone(conversations), func(room event.RoomID) bool {
		return len(rooms) > 0 && !slices.Contains(rooms, room)
	})
}

// otherTexts returns what people wrote beside messages in some rooms, or in all, oldest first.
func (a *API) otherTexts(ctx context.Context, d *desk.Desk, rooms []event.RoomID) ([]desk.OtherText, error) {
	texts, err := d.RoomTexts(ctx, rooms)
	if err != nil {
		return nil, err
	}
	uploads, err := a.unposted(ctx, d.State)
	for _, f := range uploads {
		if len(rooms) == 0 || slices.Contains(rooms, f.Room) {
			file := desk.SharedFile{ID: f.ID, Name: f.ID.Name(f.Extension), Size: f.Size}
			texts = append(texts, d.Upload(f.Room, f.By, f.At, f.Offset, file))
		}
	}
	slices.SortFunc(texts, func(x, y desk.OtherText) int { return cmp.Compare(x.Offset, y.Offset) })
	return texts, err
}

func warnOfOtherTexts(w http.ResponseWriter, matching int) {
	if matching > 0 {
		w.Header().Add(WarningHeader, fmt.Sprintf("left out: matches that are no messages, such as topics and names "+
			"of rooms (%d). To include them, add --all-texts, or all_texts=true in the API", matching))
	}
}

func (a *API) conversation(w http.ResponseWriter, r *http.Request) error {
	d, room, err := a.deskFor(r)
	v := queryOf(r)
	window := desk.Window{Around: v.message("id"), Before: v.message("before"), After: v.message("after"),
		At: v.time("at"), Size: v.pageSize()}
	v.oneOf("id", "file", "before", "after")
	if err := cmp.Or(err, v.err); err != nil {
		return err
	}
	if v.Has("file") {
		f, _, err := a.fileIn(r, &room)
		if err == nil {
			window.Around, err = d.Sharing(r.Context(), room.ID, f.ID, f.Offset)
		}
		if err != nil {
			return err
		}
	}
	part, err := d.Conversation(r.Context(), room, window)
	if err != nil {
		return err
	}
	if err := a.recordListed(r, roomScope(room.ID), desk.Shown(room.ID, part.Messages)); err != nil {
		return err
	}
	if v.Get(allTexts.Name) == "true" {
		return answer.JSON(w, http.StatusOK, part.Entries())
	}
	if len(part.Messages) == 0 {
		warnOfOtherTexts(w, len(part.Entries()))
	}
	return answer.JSON(w, http.StatusOK, part.Messages)
}
