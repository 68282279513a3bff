package admin

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/text/rtf"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
	"parley/webfront/internal/desk"
)

func (a *API) messageRoutes() []core.Route {
	selecting := []core.Param{{Name: "filter", Doc: "words separated by blanks"}, {Name: "match_clause", Values: []string{"all", "or", "exact"}},
		{Name: "case_sensitive", Kind: "boolean"}, {Name: "start_date", Kind: "date-time"}, {Name: "end_date", Kind: "date-time"},
		core.PostedBy, core.WithConversations, core.ResultSize}
	withRoomsOnRequest := core.Param{Name: core.WithRooms.Name, Kind: "boolean",
		Doc: "for the people named, also what they received or read"}
	return []core.Route{
		{Method: "GET", Path: "/rooms/{room}/messages", Right: roles.MessageRead, Recorded: true,
			Out: adminapi.Message{}, Lines: true,
			Summary: "Messages of a room, oldest first", Handle: a.getMessages,
			Params: append(slices.Clip(selecting), withRoomsOnRequest,
				core.Param{Name: "id", Kind: "integer", Many: true, Doc: "only the messages with these message_ids"})},
		{Method: "GET", Path: "/messages", Right: roles.MessageRead, Recorded: true, Out: adminapi.FoundMessage{},
			Lines:   true,
			Summary: "Messages of all rooms that match a filter, room by room and oldest first",
			Handle:  a.core.SearchingHold(a.searchMessages),
			Params: slices.Concat([]core.Param{core.SearchWords}, selecting[1:],
				[]core.Param{core.WithRooms, core.Rooms("only in these rooms"), core.AllTexts, core.SearchInHold,
					core.FileContents})},
		{Method: "POST", Path: "/rooms/{room}/messages/remove", Right: roles.MessageRemove,
			In: adminapi.RemoveMessages{}, Out: adminapi.MessagesRemoved{},
			Summary: "Remove, replace or hide messages of a room, with all their versions and files; " +
				"the log still has the events without the text",
			Params: []core.Param{core.WhatIf}, Handle: core.WithBody(a.core, a.removeMessages)},
		{Method: "POST", Path: "/rooms/{room}/clear", Right: roles.MessageRemove, In: adminapi.ClearRoom{},
			Out:     adminapi.MessagesRemoved{},
			Summary: "Remove all messages of a room up to and including a time", Params: []core.Param{core.WhatIf},
			Handle: core.WithBody(a.core, a.clearRoom)},
		{Method: "POST", Path: "/searches/erase", Right: roles.MessageRemove,
			In: adminapi.EraseSearches{}, Out: adminapi.SearchesErased{}, Params: []core.Param{core.WhatIf},
			Summary: "Erase the words of searches from the audit log", Handle: core.WithBody(a.core, a.eraseSearches)},
	}
}

const filterHasNoOperators = "a filter has only words; to select messages with any of them, add --match-clause or"

// eventQuery converts the query for the rules, and adds warnings about it to the answer.
func eventQuery(m *adminapi.MessageQuery, w http.ResponseWriter, s *chat.State) (q event.Query, err error) {
	q = event.Query{Text: m.Filter, Match: event.Match(objects.Lower(m.MatchClause)), CaseSensitive: m.CaseSensitive}
	switch q.Match {
	case "":
		q.Match = event.MatchAll
	case event.MatchAll, event.MatchOr, event.MatchExact:
	default:
		return q, chat.Refuse(chat.CodeInvalid, "match_clause=%q is not one of all, or, exact", m.MatchClause).
			InField("match_clause")
	}
	if q.From, err = objects.ParseTime("start_date", m.StartDate); err != nil {
		return q, err
	}
	if q.To, err = objects.ParseTime("end_date", m.EndDate); err != nil {
		return q, err
	}
	if q.To != 0 && q.From > q.To {
		return q, chat.Refuse(chat.CodeInvalid, "the start date is after the end date; correct one of them").
			InField("start_date")
	}
	if q.Authors, err = objects.Authors(s, m.UserURI); err != nil {
		return q, err
	}
	core.WarnOfStrangers(w, s, q.Authors)
	core.WarnOfEarlierOwners(w, s, m.UserURI)
	return q, nil
}

// selectionOf converts the query for a room.
func selectionOf(m *adminapi.MessageQuery, w http.ResponseWriter, s *chat.State, room chat.Room,
) (sel core.Selection, err error) {
	ids := slices.Clone(m.IDs)
	if m.ID != nil {
		ids = append(ids, *m.ID)
	}
	slices.Sort(ids)
	sel.IDs = slices.Compact(ids)
	for _, id := range sel.IDs {
		if id == 0 || id > room.LastMessage {
			return sel, chat.Refuse(chat.CodeNotFound, "room %q has no message with the id %d", room.Info.Name, id)
		}
	}
	sel.Query, err = eventQuery(m, w, s)
	return sel, err
}

// queryIn returns the query in the address of a request.
func queryIn(v url.Values) (adminapi.MessageQuery, error) {
	q := adminapi.MessageQuery{Filter: v.Get("filter"), MatchClause: v.Get("match_clause"),
		CaseSensitive: v.Get("case_sensitive") == "true",
		StartDate:     v.Get("start_date"), EndDate: v.Get("end_date"), UserURI: v["user_uri"]}
	for _, text := range v["id"] {
		id, err := strconv.ParseUint(text, 10, 63)
		if err != nil {
			return q, chat.Refuse(chat.CodeInvalid, "id=%q is not the id of a message", text).InField("id")
		}
		q.IDs = append(q.IDs, id)
	}
	return q, nil
}

func (a *API) getMessages(w http.ResponseWriter, r *http.Request) error {
	s := a.Pool.State()
	room, err := objects.FindRoom(s, r.PathValue("room"))
	if err != nil {
		return err
	}
	return a.showMessages(w, r, &listing{state: s, only: []chat.Room{room}})
}

func (a *API) searchMessages(w http.ResponseWriter, r *http.Request) error {
	s, v := a.Pool.State(), r.URL.Query()
	if strings.TrimSpace(v.Get("filter")) == "" {
		return chat.Refuse(chat.CodeInvalid, "there is no word to find")
	}
	l := &listing{state: s, search: true, hold: core.HoldBoundsOf(r)}
	for _, name := range v["room"] {
		room, err := objects.FindRoom(s, name)
		if err != nil {
			return err
		}
		if !slices.Contains(l.roomIDs(), room.ID) {
			l.only = append(l.only, room)
		}
	}
	return a.showMessages(w, r, l)
}

// narrow asks the indexes for the candidates of a selection. typed are its words as they were given. No rooms means all.
func (a *API) narrow(ctx context.Context, s *chat.State, sel *core.Selection, typed string, in []event.RoomID) (err error) {
	if sel.Typed != nil && a.Search != nil {
		d, asked := a.core.Desk(), desk.Question{Query: sel.Query, Rooms: in, InFiles: sel.InFiles}
		d.State, asked.Text = s, typed
		if sel.Among, err = d.Among(ctx, asked); err != nil && chat.AsRefusal(err).Code != chat.CodeInvalid { // more words than the index takes
			return a.core.NameNodeIn(err)
		}
	}
	if len(sel.IDs) == 0 && sel.Among == nil {
		if sel.Among, err = a.Index.Messages(ctx, a.Log, s, in, sel.Query); err != nil {
			return a.core.NameNodeIn(err)
		}
	}
	return nil
}

func showMessage(room string, m *core.StoredMessage) adminapi.Message {
	out := adminapi.Message{Room: room, ID: m.ID, Offset: m.Offset, At: m.At.String(), By: m.By, Alert: m.Alert,
		Title: m.Title, Body: m.Text, Erased: m.Erased, ImportedBy: m.Importer,
		Bot:     m.Bot,
		ByAdmin: m.ByAdmin, Replaces: m.Replaces.MessageID, Withdrawn: m.Replaces.Withdrawn, Newest: m.Newest, Unlogged: m.Unlogged && !m.Hidden, Hidden: m.Hidden, Traits: m.Traits}
	var links []adminapi.MessageLink
	for _, l := range m.Links {
		links, out.Links = append(links, adminapi.MessageLink{Kind: l.Kind, Name: l.Name, URI: l.URI}), &links
	}
	if said, other := rtf.Other(m.RTF, m.Text); other {
		out.RTFWords = said
	}
	return out
}

func (a *API) removeMessages(w http.ResponseWriter, r *http.Request, o chat.Origin, c *adminapi.RemoveMessages) error {
	if c.Remove && c.ReplaceMessage != nil {
		return chat.Refuse(chat.CodeInvalid, "messages are either removed or replaced by a text, not both")
	}
	if c.Hide && (c.Remove || c.ReplaceMessage != nil) {
		return chat.Refuse(chat.CodeInvalid, "messages are either hidden, or removed or replaced, not both")
	}
	if len(c.Filter) > chat.MaxQueryBytes {
		return chat.Refuse(chat.CodeTooLarge, "cannot remove the messages: the words to find have %d bytes; the maximum is %d", len(c.Filter), chat.MaxQueryBytes)
	}
	s := a.Pool.State()
	room, err := objects.FindRoom(s, r.PathValue("room"))
	if err != nil {
		return err
	}
	sel, err := selectionOf(&c.MessageQuery, w, s, room)
	if err != nil {
		return err
	}
	asked := event.Match(objects.Lower(c.MatchClause))
	if err := core.CheckPlainWords(c.Filter, asked, filterHasNoOperators); err != nil {
		return err
	}
	if c.EndDate != "" && sel.Query.To == 0 { // what a time that is not set becomes in many programs
		return chat.Refuse(chat.CodeInvalid, "end_date=%q is the time 0, which would mean no limit; give a later time",
			c.EndDate)
	}
	if err := checkSelectors(c); err != nil {
		return err
	}
	if core.AsksWhatIf(r) { // the answer, and a refusal too, tells which messages have some words
		scope := core.FilterScope(s, sel.Query, room.ID)
		scope.Messages, scope.MessageID = false, sel.OnlyID()
		pending := core.PendingRead{Scope: scope, Question: core.QuestionWith(r, c.MessageQuery)}
		if err := a.core.SubmitRead(r, pending); err != nil {
			return err
		}
	}
	x := a.newRemoval(s, room, o)
	if c.Hide {
		return a.hideMessages(w, r, x, sel)
	}
	x.template.Replace, x.template.Query = !c.Remove, sel.Query
	x.template.Query.Text = "" // the words may be the secret that is to go
	objects.Set(&x.template.Text, c.ReplaceMessage)
	return x.run(w, r, sel, func() error { return x.answer(r.Context(), w) })
}

// checkSelectors refuses a removal that would take a whole room without saying so.
func checkSelectors(c *adminapi.RemoveMessages) error {
	selects := c.Filter != "" || c.StartDate != "" || c.EndDate != "" || len(c.UserURI)+len(c.IDs) > 0 || c.ID != nil
	switch {
	case selects && c.All:
		return chat.Refuse(chat.CodeInvalid, "all cannot be used together with words, authors, dates or ids").
			InField("all")
	case !selects && !c.All:
		return chat.Refuse(chat.CodeInvalid, "all is needed to take every message of the room, so nothing was "+
			"changed. Otherwise select messages by words, authors, dates or ids").InField("all")
	}
	return nil
}

func (a *API) clearRoom(w http.ResponseWriter, r *http.Request, o chat.Origin, c *adminapi.ClearRoom) error {
	if c.EndDate == nil || *c.EndDate == "" {
		return chat.Refuse(chat.CodeInvalid, "end_date is required")
	}
	until, err := objects.ParseTime("end_date", *c.EndDate)
	if err != nil {
		return err
	}
	s := a.Pool.State()
	room, err := objects.FindRoom(s, r.PathValue("room"))
	if err != nil {
		return err
	}
	x := a.newRemoval(s, room, o)
	x.whole, x.until = &chat.ClearRoom{Room: room.ID, Until: until}, until
	return x.run(w, r, core.Selection{Query: event.Query{To: until}}, func() error { return x.answer(r.Context(), w) })
}
