package officer

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"

	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/internal/past/recipients"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
	"parley/webfront/internal/desk"
	"parley/webfront/internal/download"
)

func (a *API) searchRoutes() []core.Route {
	size := core.Param{Name: core.ResultSize.Name, Kind: "integer", Doc: "0 to 500; default 25"}
	id := func(name, doc string) core.Param { return core.Param{Name: name, Kind: "integer", Doc: doc} }
	return []core.Route{{
		Method: "GET", Path: "/messages/page", Right: roles.MessageRead, Recorded: true,
		Out: []desk.SearchHit{}, Handle: a.SearchingHold(a.findMessages),
		Summary: "A page of the messages of all rooms that match, by the time of posting, with earlier versions; " +
			"Parley-Total counts them from here on, up to 10001",
		Params: slices.Concat([]core.Param{
			{Name: core.SearchWords.Name,
				Doc: "words and phrases in quotes; without match_clause also AND, OR, NOT, NEAR/5 and brackets, " +
					"and a list that finds any of its lines; default: any message"},
			{Name: "match_clause", Values: []string{"all", "or", "exact"}},
		}, searchScopeParams(), []core.Param{
			{Name: "oldest_first", Kind: "boolean"},
			id("after", "offset of the last hit of the page before"), size, core.AllTexts, core.SearchInHold,
			core.FileContents,
			{Name: "csv", Kind: "boolean", Doc: "answer with all hits, at most 10000, as a CSV file, " +
				"whose cells no spreadsheet takes for formulas"},
		}),
	}, a.unsearchedRoute(), {
		Method: "GET", Path: "/rooms/{room}/conversation", Right: roles.MessageRead, Recorded: true,
		Out: []desk.Said{}, Handle: a.conversation,
		Summary: "A part of a room in the order of posting, by default its end: each message with all versions, " +
			"and who removed it",
		Params: []core.Param{
			id("id", "around the message with this message_id: up to result_size before it, and as many from it on; "+
				"with 0 it alone"),
			id("before", "before the message with this message_id"), id("after", "after that one"),
			id("thread", "only the thread of the message with this message_id, from its beginning or from after"),
			{Name: "file", Doc: "in the place of id: the first message with this file"},
			{Name: "at", Kind: "date-time", Doc: "leave out what was posted or edited later"}, size,
			{Name: core.AllTexts.Name, Kind: "boolean",
				Doc: "false: only messages. By default changes of the name, topic and description are entries too"},
		},
	}}
}

// searchScopeParams returns the parameters that readSearchScope reads.
func searchScopeParams() []core.Param {
	return []core.Param{
		core.PostedBy, core.WithConversations, core.WithRooms,
		{Name: "room", Many: true, Doc: "in one of these rooms or categories; default: all"},
		{Name: "category", Many: true},
		{Name: "start_date", Kind: "date-time"}, {Name: "end_date", Kind: "date-time"},
	}
}

// readSearchScope adds the people, rooms and period of a request to a question. It returns the scope for the record,
// and what others wrote to these people.
func (a *API) readSearchScope(w http.ResponseWriter, r *http.Request, d *desk.Desk, q *desk.Question,
) (scope event.Disclosure, byOthers recipients.Received, err error) {
	v := core.QueryOf(r)
	when := v.Period("start_date", "end_date")
	q.From, q.To, q.Hold = when.Since, when.Until, core.HoldBoundsOf(r)
	v.People(d.State, core.PostedBy.Name) // it refuses names that nobody has had
	var categories []event.CategoryID
	v.Fail(objects.SetPlaces(d.State, &q.Rooms, new(v.Values["room"]), &categories, new(v.Values["category"])))
	if v.Err != nil {
		return scope, nil, v.Err
	}
	people, err := a.SelectPeople(w, r, d.State, when)
	if err != nil {
		return scope, nil, err
	}
	q.Authors = people.People
	for room := range d.State.Rooms() {
		if slices.Contains(categories, room.Info.Category) {
			q.Rooms = append(q.Rooms, room.ID)
		}
	}
	scope = core.FilterScope(d.State, q.Query, "")
	scope.Rooms = slices.Clone(q.Rooms)
	if len(categories) > 0 {
		q.Rooms = append(q.Rooms, "") // so that an empty category is not all rooms
	}
	audience := core.Audience{State: d.State, People: people, Rooms: q.Rooms, Since: q.From, After: q.After}
	byOthers, err = a.ByOthers(r, audience)
	if err != nil {
		return scope, nil, err
	}
	a.WarnOfImportedMessages(w, r, audience)
	scope.Conversations = byOthers.Rooms()
	return scope, byOthers, nil
}

func (a *API) findMessages(w http.ResponseWriter, r *http.Request) error {
	d, v := a.Desk(), core.QueryOf(r)
	d.Threads = a.ThreadIndex(r.Context())
	n := v.PageSize()
	asCSV := v.Get("csv") == "true"
	if asCSV {
		n = desk.MaxCounted
	}
	q := desk.Question{Oldest: v.Get("oldest_first") == "true", After: v.Offset("after")}
	q.Query = event.Query{Text: v.Get("filter"), Match: event.Match(objects.Lower(v.Get("match_clause")))}
	v.Fail(core.ReadOperators(&q.Query))
	v.Fail(core.CheckRange(0, q.After, d.State.Offset()))
	if v.Err != nil {
		return v.Err
	}
	scope, byOthers, err := a.readSearchScope(w, r, d, &q)
	if err != nil {
		return err
	}
	if q.InFiles, err = core.SearchFiles(r, d, q.Query, &scope); err != nil {
		return err
	}
	hits, err := d.FindMessages(r.Context(), q, byOthers, n)
	if err != nil {
		return err
	}
	var texts []desk.OtherText
	if core.WantsAllTexts(r) {
		texts, err = a.OtherTexts(r.Context(), d, q.Rooms)
		if err != nil {
			return err
		}
		others, err := d.Matching(r.Context(), q, byOthers, texts)
		if err != nil {
			return err
		}
		hits, scope.Details = hits.With(q, others, n), true
	}
	if asCSV && hits.Total > n {
		return chat.Refuse(chat.CodeTooLarge, "the file would have more than %d hits: choose a shorter period", n)
	}
	var shown []event.Hit
	for _, hit := range hits.Page {
		if hit.Kind == "" {
			shown = append(shown, event.Hit{Room: hit.Room, MessageID: hit.ID})
		}
	}
	excerpts, err := desk.AddExcerpts(r.Context(), hits.Page, q.InFiles)
	if err != nil {
		return err
	}
	if err := a.RecordExcerpts(r, scope, shown, excerpts); err != nil {
		return err
	}
	originals, err := d.AddOriginalsToHits(r.Context(), hits.Page)
	if err == nil {
		err = a.RecordOriginals(r, originals)
	}
	if err != nil {
		return err
	}
	if q.Text != "" && q.After == 0 {
		core.AddWarnings(w, core.ForwardWarnings(d.State))
	}
	if err := core.WarnOfUnsearchedFiles(w, r, d, q, byOthers, texts); err != nil {
		return err
	}
	w.Header().Set(core.TotalHeader, strconv.Itoa(hits.Total))
	if asCSV {
		return download.Table(w, "hits.csv", desk.HitRows(hits.Page, core.WantsFileContents(r)))
	}
	if len(hits.Page) == n && hits.Total > n {
		var last event.Offset
		if n > 0 {
			last = hits.Page[n-1].Offset
		}
		core.TellMore(w, "after", uint64(last))
	}
	return answer.JSON(w, http.StatusOK, hits.Page)
}

func (a *API) conversation(w http.ResponseWriter, r *http.Request) error {
	d, room, err := a.deskFor(r)
	v := core.QueryOf(r)
	window := desk.Window{Around: v.Message("id"), Before: v.Message("before"), After: v.Message("after"),
		Thread: v.Message("thread"), At: v.Time("at"), Size: v.PageSize()}
	v.OneOf("id", "file", "before", "after")
	v.OneOf("id", "file", "before", "thread")
	if err := cmp.Or(err, v.Err); err != nil {
		return err
	}
	d.Threads = a.ThreadIndex(r.Context())
	if v.Has("file") {
		f, _, err := a.fileIn(r, &room, askedFile(r))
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
	if err := a.RecordListed(r, core.RoomScope(room.ID), desk.Shown(room.ID, part.Messages)); err != nil {
		return err
	}
	originals, err := d.AddOriginals(r.Context(), room.ID, part.Messages)
	if err == nil {
		err = a.RecordOriginals(r, originals)
	}
	if err != nil {
		return err
	}
	tellMoreOf(w, part)
	if core.WantsAllTexts(r) {
		return answer.JSON(w, http.StatusOK, part.Entries())
	}
	return answer.JSON(w, http.StatusOK, part.Messages)
}

// tellMoreOf says where a conversation goes on beyond a part.
func tellMoreOf(w http.ResponseWriter, part desk.Part) {
	var first, last uint64
	if n := len(part.Messages); n > 0 {
		first, last = part.Messages[0].ID, part.Messages[n-1].ID
	}
	if part.Earlier {
		core.TellMore(w, "before", first)
	}
	if part.Later {
		core.TellMore(w, "after", last)
	}
}
