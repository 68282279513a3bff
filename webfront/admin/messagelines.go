package admin

import (
	"cmp"
	"context"
	"iter"
	"net/http"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/internal/past/recipients"
	"parley/internal/text/excerpt"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
	"parley/webfront/internal/custodians"
	"parley/webfront/internal/desk"
)

// listing is a request for messages that are answered as lines, room by room.
type listing struct {
	state  *chat.State
	only   []chat.Room          // the rooms that the request names
	typed  string               // the words, with a list as one query
	search bool                 // the words are those of a search, and not a filter
	hold   *adminapi.HoldBounds // may be nil

	own      core.Selection      // what the people whom the request names have written
	people   event.Tenures       // who they are
	byOthers recipients.Received // their direct conversations and what they received, if the request asks for that
	anybody  core.Selection      // what is selected there

	further map[event.RoomID][]core.StoredMessage // the further versions that the hold adds, in the order of posting
}

func (l *listing) rooms() iter.Seq[chat.Room] {
	if len(l.only) == 0 {
		return l.state.Rooms()
	}
	return slices.Values(l.only)
}

// roomIDs returns the rooms to which the request is limited; none means all.
func (l *listing) roomIDs() (ids []event.RoomID) {
	for _, room := range l.only {
		ids = append(ids, room.ID)
	}
	return ids
}

func (l *listing) selectionIn(room event.RoomID) *core.Selection {
	if l.byOthers[room] != nil {
		return &l.anybody
	}
	return &l.own
}

// prepareListing reads the selection of a request, records the read, and asks the indexes for candidates.
func (a *API) prepareListing(w http.ResponseWriter, r *http.Request, l *listing) error {
	q, err := queryIn(r.URL.Query())
	if err != nil {
		return err
	}
	q.UserURI = nil    // listedPeople resolves them
	var room chat.Room // that the ids of messages are of; a search has none
	if !l.search {
		room = l.only[0]
	}
	if l.anybody, err = selectionOf(&q, w, l.state, room); err != nil {
		return err
	}
	people, err := a.listedPeople(w, r, l)
	if err != nil {
		return err
	}
	core.WarnOfStrangers(w, l.state, people.People)
	if l.search {
		l.anybody.Query.Match = event.Match(objects.Lower(q.MatchClause)) // without the default
		err = core.ReadOperators(&l.anybody.Query)
	} else {
		err = core.CheckPlainWords(q.Filter, event.Match(objects.Lower(q.MatchClause)), filterHasNoOperators)
	}
	if err != nil {
		return err
	}
	l.typed = l.anybody.Query.Text
	audience := core.Audience{State: l.state, People: people, Rooms: l.roomIDs(), Since: l.anybody.Query.From}
	if l.byOthers, err = a.core.ByOthers(r, audience); err != nil {
		return err
	}
	a.core.WarnOfImportedMessages(w, r, audience)
	l.own, l.people = l.anybody, people.Tenures
	l.own.Query.Authors = people.People

	scope := core.FilterScope(l.state, l.own.Query, "")
	scope.Rooms, scope.MessageID, scope.Conversations = l.roomIDs(), l.own.OnlyID(), l.byOthers.Rooms()
	scope.Details = l.search && core.WantsAllTexts(r) // it shows the names and topics that match
	d := a.core.Desk()
	if l.search {
		err = l.prepareSearch(r, d, &scope)
	} else {
		err = cmp.Or(l.own.WithSearch(r.Context(), d), l.anybody.WithSearch(r.Context(), d))
	}
	if err != nil {
		return err
	}
	if err := a.core.RecordRead(r, scope); err != nil {
		return err
	}
	if err := a.findFurtherVersions(r, l); err != nil {
		return err
	}
	if len(l.byOthers) > 0 {
		if err := a.narrow(r.Context(), l.state, &l.anybody, l.typed, l.byOthers.Rooms()); err != nil {
			return err
		}
	}
	return a.narrow(r.Context(), l.state, &l.own, l.typed, l.roomIDs())
}

// listedPeople resolves the people of a listing. Only a search has the wide defaults.
func (a *API) listedPeople(w http.ResponseWriter, r *http.Request, l *listing) (custodians.Selection, error) {
	if !l.search {
		return a.core.SelectAuthors(w, r, l.state)
	}
	return a.core.SelectPeople(w, r, l.state, event.Period{Since: l.anybody.Query.From, Until: l.anybody.Query.To})
}

// prepareSearch compiles the words of a search.
func (l *listing) prepareSearch(r *http.Request, d *desk.Desk, scope *event.Disclosure) error {
	typed := l.own.Query
	if err := cmp.Or(l.own.AsSearch(r.Context(), d), l.anybody.AsSearch(r.Context(), d)); err != nil {
		return err
	}
	if query := r.URL.Query(); query.Get(core.FileContents.Name) == "true" && !objects.CanSearchFiles(query) {
		return chat.Refuse(chat.CodeInvalid, "the contents of files are searched only for words with a letter or a "+
			"digit, in any case: leave out --case-sensitive or --file-contents")
	}
	if l.own.Typed == nil {
		return nil // WarnOfUnsearchedFiles says so
	}
	files, err := core.SearchFiles(r, d, typed, scope)
	l.own.InFiles, l.anybody.InFiles = files, files
	if err != nil {
		return err
	}
	l.own.Forwards, err = d.ForwardsWith(r.Context(), desk.Question{Query: typed, InFiles: files})
	l.anybody.Forwards = l.own.Forwards
	return err
}

// matchingTexts returns the texts beside messages that a search selects, oldest first. It warns of unsearched files.
func (a *API) matchingTexts(w http.ResponseWriter, r *http.Request, l *listing) ([]desk.OtherText, error) {
	d := a.core.Desk()
	d.State = l.state
	var texts []desk.OtherText
	if core.WantsAllTexts(r) {
		var err error
		if texts, err = a.core.OtherTexts(r.Context(), d, l.roomIDs()); err != nil {
			return nil, err
		}
	}
	asked := desk.Question{Query: l.own.Query, Rooms: l.roomIDs(), InFiles: l.own.InFiles, Hold: l.hold}
	asked.Text = l.typed
	if l.search && l.typed != "" {
		core.AddWarnings(w, core.ForwardWarnings(l.state))
	}
	if err := core.WarnOfUnsearchedFiles(w, r, d, asked, l.byOthers, texts); err != nil {
		return nil, err
	}
	own, anybody := l.own.Filter(l.state), l.anybody.Filter(l.state)
	texts = slices.DeleteFunc(texts, func(t desk.OtherText) bool {
		if !l.hold.Covers(t.Room, t.Offset) {
			return true
		}
		filter := own
		if t.ReceivedIn(l.byOthers) {
			filter = anybody
		}
		return !filter.Means(t.Author, t.Written, t.Texts...) || !l.own.Has(t.Texts) && !t.FoundBy(l.own.InFiles)
	})
	for i := range texts {
		for _, file := range texts[i].Files {
			texts[i].Excerpts = l.own.InFiles.AppendExcerpt(texts[i].Excerpts, file.ID, file.Name)
		}
	}
	return texts, l.own.InFiles.Err()
}

// showMessages answers with a line for each message that a request selects. A search can add other texts.
func (a *API) showMessages(w http.ResponseWriter, r *http.Request, l *listing) error {
	limit, err := core.LimitOf(r.URL.Query())
	if err != nil {
		return err
	}
	if err := a.prepareListing(w, r, l); err != nil {
		return err
	}
	var others []desk.OtherText
	if l.search {
		if others, err = a.matchingTexts(w, r, l); err != nil {
			return err
		}
	}
	out := &recordedLines{core: a.core, request: r, files: l.own.InFiles, stream: answer.NewStream(w)}
	sent := 0
	for line, err := range a.linesOf(r.Context(), l, others) {
		if err == nil && sent == limit {
			core.AddLateWarnings(w, []string{"there are more messages: raise --result-size or leave it out"})
		}
		if err != nil || sent == limit {
			return out.end(err)
		}
		if goesOn, err := out.add(line); !goesOn {
			return err
		}
		sent++
	}
	return out.end(nil)
}

// linesOf returns the lines of the answer. The other texts of a room are between its messages, by time. Those of
// removed rooms come last.
func (a *API) linesOf(ctx context.Context, l *listing, others []desk.OtherText) iter.Seq2[any, error] {
	pending := map[event.RoomID][]desk.OtherText{}
	for _, text := range others {
		pending[text.Room] = append(pending[text.Room], text)
	}
	return func(yield func(any, error) bool) {
		// flush yields the other texts of a room that are older than a message; nil: all.
		flush := func(room event.RoomID, m *core.StoredMessage) bool {
			for len(pending[room]) > 0 && (m == nil || pending[room][0].Written <= m.At) {
				if !yield(showOtherText(l.state, &pending[room][0]), nil) {
					return false
				}
				pending[room] = pending[room][1:]
			}
			return true
		}
		for room := range l.rooms() {
			for m, err := range mergeByTime(a.selectedIn(ctx, l, room), l.further[room.ID]) {
				if err != nil {
					yield(nil, err)
					return
				}
				if !flush(room.ID, &m) || !yield(a.messageLine(ctx, l, &room, &m)) {
					return
				}
			}
			if !flush(room.ID, nil) {
				return
			}
		}
		for _, text := range others {
			if !flush(text.Room, nil) {
				return
			}
		}
	}
}

// selectedIn returns the selected messages of a room, in the order of posting.
func (a *API) selectedIn(ctx context.Context, l *listing, room chat.Room) iter.Seq2[core.StoredMessage, error] {
	sel := l.selectionIn(room.ID)
	if sel.Among != nil && sel.Among[room.ID] == nil {
		return func(func(core.StoredMessage, error) bool) {}
	}
	return sel.Of(l.state, func(yield func(core.StoredMessage, error) bool) {
		for m, err := range a.core.ByTime(ctx, l.state, room, *sel) {
			theirs := sel == &l.own || l.byOthers.Has(room.ID, m.Offset) || l.people.Has(m.By, m.At)
			if (err != nil || theirs && l.hold.Covers(room.ID, m.Offset)) && !yield(m, err) {
				return
			}
		}
	})
}

func (a *API) messageLine(ctx context.Context, l *listing, room *chat.Room, m *core.StoredMessage) (any, error) {
	shown := showMessage(chat.RoomURI(l.state.Domain(), room.ID), m)
	err := a.annotate(ctx, l.state, room.ID, &shown)
	if !l.search {
		return shown, err
	}
	found := adminapi.FoundMessage{Message: shown, RoomName: room.Info.Name, Author: shown.By, Text: shown.Body}
	if err == nil && len(l.state.Forwards().LinksOf(room.ID, m.ID)) > 0 {
		d := a.core.Desk()
		d.State = l.state
		var originals []adminapi.Original
		originals, err = d.OriginalsOf(ctx, room.ID, m.ID)
		if len(originals) > 0 {
			found.Originals = &originals
		}
	}
	return withExcerpts(found, l.own.InFiles.Excerpts(ctx, m.Links)), cmp.Or(err, l.own.InFiles.Err())
}

func withExcerpts(m adminapi.FoundMessage, excerpts []excerpt.OfFile) adminapi.FoundMessage {
	if len(excerpts) > 0 {
		m.Excerpts = &excerpts
	}
	return m
}

func showOtherText(s *chat.State, t *desk.OtherText) adminapi.FoundMessage {
	message := adminapi.Message{Room: chat.RoomURI(s.Domain(), t.Room), Offset: t.Offset, At: t.At,
		By: t.Author, Body: t.Text}
	found := adminapi.FoundMessage{Message: message, RoomName: t.RoomName, Author: t.Author, Text: t.Text, Kind: t.Kind}
	return withExcerpts(found, t.Excerpts)
}
