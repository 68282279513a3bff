package admin

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"parley/internal/auditindex"
	"parley/internal/objects"
	"parley/internal/text/rtf"
	"parley/internal/text/words"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/match"
	"parley/projections/chat/roles"
	"parley/projections/history"
	"parley/webfront/internal/desk"
)

func (a *API) messageRoutes() []route {
	selecting := []param{{Name: "filter", Doc: "words separated by blanks"}, {Name: "match_clause", Values: []string{"all", "or", "exact"}},
		{Name: "case_sensitive", Kind: "boolean"}, {Name: "start_date", Kind: "date-time"}, {Name: "end_date", Kind: "date-time"},
		postedBy, withConversations, resultSize}
	return []route{
		{method: "GET", path: "/rooms/{room}/messages", right: roles.MessageRead, recorded: true, out: Message{}, lines: true,
			summary: "Messages of a room, oldest first", handle: a.getMessages,
			params: append(slices.Clip(selecting), param{Name: "id", Kind: "integer", Doc: "only the message with this message_id"})},
		{method: "GET", path: "/messages", right: roles.MessageRead, recorded: true, out: FoundMessage{}, lines: true,
			summary: "Messages of all rooms that match a filter, room by room and oldest first", handle: a.searchMessages,
			params: append(slices.Clip(selecting), param{Name: "room", Doc: "only in this room"}, allTexts)},
		{method: "POST", path: "/rooms/{room}/messages/remove", right: roles.MessageRemove, in: RemoveMessages{}, out: MessagesRemoved{},
			summary: "Remove, replace or hide messages of a room, with all their versions and files; the log still has the events without the text", params: []param{whatIf}, handle: withBody(a, a.removeMessages)},
		{method: "POST", path: "/rooms/{room}/clear", right: roles.MessageRemove, in: ClearRoom{}, out: MessagesRemoved{},
			summary: "Remove all messages of a room up to and including a time", params: []param{whatIf}, handle: withBody(a, a.clearRoom)},
	}
}

// eventQuery converts the query for the rules, and adds warnings about it to the answer.
func eventQuery(m *MessageQuery, w http.ResponseWriter, s *chat.State) (q event.Query, err error) {
	q = event.Query{Text: m.Filter, Match: event.Match(objects.Lower(m.MatchClause)), CaseSensitive: m.CaseSensitive}
	switch q.Match {
	case "":
		q.Match = event.MatchAll
	case event.MatchAll, event.MatchOr, event.MatchExact:
	default:
		return q, chat.Refuse(chat.CodeInvalid, "match_clause=%q is not one of all, or, exact", m.MatchClause)
	}
	if q.From, err = objects.ParseTime("start_date", m.StartDate); err != nil {
		return q, err
	}
	if q.To, err = objects.ParseTime("end_date", m.EndDate); err != nil {
		return q, err
	}
	if q.To != 0 && q.From > q.To {
		w.Header().Add(WarningHeader, "the start date is after the end date, so no message matches")
	}
	if q.Authors, err = objects.Authors(s, m.UserURI); err != nil {
		return q, err
	}
	warnOfStrangers(w, s, q.Authors)
	warnOfEarlierOwners(w, s, m.UserURI)
	return q, nil
}

// warnOfStrangers names the first of some authors that has no account. That may be a misspelt name, but also a person who has left, or
// whose messages are yet to be imported.
func warnOfStrangers(w http.ResponseWriter, s *chat.State, authors []event.Principal) {
	for _, p := range authors {
		if _, ok := s.User(p); !ok && !p.Parked() && strings.HasPrefix(string(p), "sip:") {
			w.Header().Add(WarningHeader, fmt.Sprintf("%+q has no account in this pool; check the spelling", p.Address()))
			return
		}
	}
}

// selection says which messages of a room are meant.
type selection struct {
	query event.Query
	id    uint64         // 0: any
	among auditindex.IDs // nil: all messages are read

	typed []words.Pattern // in place of the text of query
}

// asUsers makes the words mean what they mean in the search of users: "C++" is not any c, as it is to a filter. Words that are
// wanted as they are written, or that have only punctuation, stay a filter.
func (sel *selection) asUsers() {
	switch q := &sel.query; {
	case q.CaseSensitive:
	case q.Match == event.MatchExact:
		sel.typed = words.Phrase(q.Text)
	default:
		sel.typed = words.Patterns(q.Text, words.Inside)
	}
	if len(sel.typed) > 0 {
		sel.query.Text = ""
	}
}

// has reports whether the texts of a message have the typed words.
func (sel *selection) has(texts []string) bool {
	return len(sel.typed) == 0 || words.Finds(sel.typed, sel.query.Match == event.MatchOr, []byte(words.Fold(strings.Join(texts, "\n"))))
}

// selectionOf converts the query for a room.
func selectionOf(m *MessageQuery, w http.ResponseWriter, s *chat.State, room chat.Room) (sel selection, err error) {
	if m.ID != nil {
		if sel.id = *m.ID; sel.id == 0 || sel.id > room.LastMessage {
			return sel, chat.Refuse(chat.CodeNotFound, "room %q has no message with the id %d", room.Info.Name, sel.id)
		}
	}
	sel.query, err = eventQuery(m, w, s)
	return sel, err
}

// queryIn returns the query in the address of a request.
func queryIn(v url.Values) (MessageQuery, error) {
	q := MessageQuery{Filter: v.Get("filter"), MatchClause: v.Get("match_clause"), CaseSensitive: v.Get("case_sensitive") == "true",
		StartDate: v.Get("start_date"), EndDate: v.Get("end_date"), UserURI: v["user_uri"]}
	if v.Has("id") {
		id, err := strconv.ParseUint(v.Get("id"), 10, 63)
		if err != nil {
			return q, chat.Refuse(chat.CodeInvalid, "id=%q is not the id of a message", v.Get("id"))
		}
		q.ID = &id
	}
	return q, nil
}

// found is a message of the history, or one that only the log has.
type found struct {
	history.Message
	unlogged bool
}

// pageIDs is the number of ids in one read of a room.
const pageIDs = 512

// messages returns the messages of a room with first <= id <= last, oldest first.
func (a *API) messages(ctx context.Context, s *chat.State, room event.RoomID, first, last uint64) iter.Seq2[found, error] {
	return func(yield func(found, error) bool) {
		r, _ := s.Room(room)
		for from, to := range r.IDPages(first, min(last, r.LastMessage), pageIDs) {
			kept, err := a.History(ctx, room, from, to)
			var unlogged []history.Message
			if err == nil && a.Traces != nil {
				unlogged, err = a.Traces.Unlogged(ctx, s, room, from, to)
			}
			if err = cmp.Or(err, ctx.Err()); err != nil {
				yield(found{}, err)
				return
			}
			for len(kept)+len(unlogged) > 0 {
				var m found
				if len(kept) == 0 || len(unlogged) > 0 && unlogged[0].ID < kept[0].ID {
					m, unlogged = found{unlogged[0], true}, unlogged[1:]
				} else {
					m, kept = found{kept[0], false}, kept[1:]
				}
				if !yield(m, nil) {
					return
				}
			}
		}
	}
}

// filter returns the selection's query for the texts of messages. All nodes of a pool select the same.
func (sel *selection) filter(s *chat.State) *match.Query {
	m := match.New(sel.query).By(s.People().Find(sel.query.Authors...))
	if s.Uses(event.Format03) {
		return m.AsSearch()
	}
	return m
}

// byID returns the candidates of a selection in the order of their ids.
func (a *API) byID(ctx context.Context, s *chat.State, room chat.Room, sel selection) iter.Seq2[found, error] {
	return func(yield func(found, error) bool) {
		for first, last := range sel.among.Ranges(&room) {
			for m, err := range a.messages(ctx, s, room.ID, cmp.Or(sel.id, first), cmp.Or(sel.id, last)) {
				if !yield(m, err) {
					return
				}
			}
		}
	}
}

// byTime returns them in the order of posting.
func (a *API) byTime(ctx context.Context, s *chat.State, room chat.Room, sel selection) iter.Seq2[found, error] {
	if room.LastImported == 0 || a.Timeline == nil || sel.id != 0 || sel.among != nil && sel.among[room.ID] == nil {
		return a.byID(ctx, s, room, sel)
	}
	if ids := sel.among[room.ID]; ids != nil && ids.GetCardinality() <= sortedAtMost {
		return sorted(a.byID(ctx, s, room, sel), ids.Contains)
	}
	return func(yield func(found, error) bool) {
		t, err := a.Timeline(ctx)
		if err != nil {
			yield(found{}, err)
			return
		}
		var unlogged []history.Message // they ascend, but for imported ones that are hidden
		trail := s.Holds().Trail(room.ID)
		nextPage, stop := iter.Pull2(room.IDPages(max(trail.First.MessageID, 1), trail.Last.MessageID, pageIDs))
		defer stop()
		before := func(p history.Place) bool {
			for {
				for len(unlogged) == 0 && a.Traces != nil {
					first, last, more := nextPage()
					if !more {
						break
					}
					if unlogged, err = a.Traces.Unlogged(ctx, s, room.ID, first, last); err != nil {
						yield(found{}, err)
						return false
					}
				}
				if len(unlogged) == 0 || unlogged[0].Place().Compare(p) > 0 {
					return true
				}
				if !yield(found{unlogged[0], true}, nil) {
					return false
				}
				unlogged = unlogged[1:]
			}
		}
		for m, err := range t.Read(ctx, a.History, room.ID, sel.query.From, sel.query.To) {
			if m.ID <= room.LastMessage && !(before(m.Place()) && yield(found{m, false}, err)) { // later ones are after the record
				return
			}
		}
		before(history.During(0, 0).Last)
	}
}

// sortedAtMost is how many candidates are sorted in memory. For more, the room's period is read in the order of posting.
const sortedAtMost = 4096

// sorted returns those of some messages whose ids are wanted, in the order of posting.
func sorted(all iter.Seq2[found, error], wanted func(id uint64) bool) iter.Seq2[found, error] {
	return func(yield func(found, error) bool) {
		var list []found
		for m, err := range all {
			if err != nil {
				yield(m, err)
				return
			}
			if wanted(m.ID) {
				list = append(list, m)
			}
		}
		slices.SortFunc(list, func(a, b found) int { return a.Place().Compare(b.Place()) })
		for _, m := range list {
			if !yield(m, nil) {
				return
			}
		}
	}
}

// find returns the messages of a room that are selected, in the order of their ids.
func (a *API) find(ctx context.Context, s *chat.State, room chat.Room, sel selection) iter.Seq2[found, error] {
	return sel.of(s, a.byID(ctx, s, room, sel))
}

// of returns the candidates that are selected.
func (sel *selection) of(s *chat.State, candidates iter.Seq2[found, error]) iter.Seq2[found, error] {
	means := sel.filter(s)
	return func(yield func(found, error) bool) {
		for m, err := range candidates {
			var texts []string
			if sel.query.Text != "" || len(sel.typed) > 0 {
				texts = match.Texts(m.Title, m.Text, m.RTF, m.Links)
			}
			if (err != nil || means.Means(m.By, m.At, texts...) && sel.has(texts)) && !yield(m, err) {
				return
			}
		}
	}
}

func (a *API) getMessages(w http.ResponseWriter, r *http.Request) error {
	s := a.Pool.State()
	room, err := objects.FindRoom(s, r.PathValue("room"))
	if err != nil {
		return err
	}
	return a.showMessages(w, r, &listing{state: s, only: room})
}

func (a *API) searchMessages(w http.ResponseWriter, r *http.Request) (err error) {
	s, v := a.Pool.State(), r.URL.Query()
	if strings.TrimSpace(v.Get("filter")) == "" {
		return chat.Refuse(chat.CodeInvalid, "there is no word to find")
	}
	var only chat.Room
	if v.Has("room") {
		if only, err = objects.FindRoom(s, v.Get("room")); err != nil {
			return err
		}
	}
	return a.showMessages(w, r, &listing{state: s, only: only, search: true})
}

// narrow asks the indexes for the candidates of a selection. typed are its words as they were given. No rooms means all.
func (a *API) narrow(ctx context.Context, s *chat.State, sel *selection, typed string, in []event.RoomID) (err error) {
	if len(sel.typed) > 0 && a.Search != nil {
		d, asked := a.desk(), desk.Question{Query: sel.query, Rooms: in}
		d.State, asked.Text = s, typed
		if sel.among, err = d.Among(ctx, asked); err != nil && chat.AsRefusal(err).Code != chat.CodeInvalid { // more words than the index takes
			return a.here(err)
		}
	}
	if sel.id == 0 && sel.among == nil {
		if sel.among, err = a.Index.Messages(ctx, a.Log, s, in, sel.query); err != nil {
			return a.here(err)
		}
	}
	return nil
}

func showMessage(room string, m *found) Message {
	out := Message{Room: room, ID: m.ID, Offset: m.Offset, At: m.At.String(), By: m.By, Alert: m.Alert, Title: m.Title, Body: m.Text, Erased: m.Erased, ImportedBy: m.Importer,
		ByAdmin: m.ByAdmin, Replaces: m.Replaces.MessageID, Withdrawn: m.Replaces.Withdrawn, Newest: m.Newest, Unlogged: m.unlogged && !m.Hidden, Hidden: m.Hidden, Traits: m.Traits}
	var links []MessageLink
	for _, l := range m.Links {
		links, out.Links = append(links, MessageLink{Kind: l.Kind, Name: l.Name, URI: l.URI}), &links
	}
	if said, other := rtf.Other(m.RTF, m.Text); other {
		out.RTFWords = said
	}
	return out
}

func (a *API) removeMessages(w http.ResponseWriter, r *http.Request, o chat.Origin, c *RemoveMessages) error {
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
	if asksWhatIf(r) { // the answer, and a refusal too, tells which messages have some words
		scope := filterScope(s, sel.query, room.ID)
		scope.Messages, scope.MessageID = false, sel.id
		if err := a.submitRead(r, read{scope: scope, question: questionWith(r, c.MessageQuery)}); err != nil {
			return err
		}
	}
	x := a.newRemoval(s, room, o)
	if c.Hide {
		return a.hideMessages(w, r, x, sel)
	}
	x.template.Replace, x.template.Query = !c.Remove, sel.query
	x.template.Query.Text = "" // the words may be the secret that is to go
	objects.Set(&x.template.Text, c.ReplaceMessage)
	return x.run(w, r, sel, func() error { return x.answer(w) })
}

func (a *API) clearRoom(w http.ResponseWriter, r *http.Request, o chat.Origin, c *ClearRoom) error {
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
	return x.run(w, r, selection{query: event.Query{To: until}}, func() error { return x.answer(w) })
}
