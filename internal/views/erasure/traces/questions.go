package traces

import (
	"cmp"
	"context"
	"index/suffixarray"
	"maps"
	"net/url"
	"slices"
	"strings"
	"sync"

	"parley/internal/text/asread"
	"parley/internal/text/compliancequery"
	"parley/internal/text/textkinds"
	"parley/internal/text/words"
	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat"
	"parley/projections/chat/match"
	"parley/projections/history"
)

// question is a search, a request of an administrator with a filter, or the terms or a mark of a legal hold.
//
//wiregen:method Code
type question struct {
	words []string `wire:"1"` // as match.FoldedWords returns them
	any   bool     `wire:"2"` // one of them is enough
	// id of the only room that it is about, or what a request calls it; empty: there is no such room
	room string `wire:"3"`
	// What was typed, if words cannot tell what it finds: it has operators, a pattern, invisible characters,
	// or no word at all.
	text  string      `wire:"4"`
	match event.Match `wire:"5"`

	inFiles bool `wire:"6"` // it searched the contents of files too
}

func newQuestion(text string, how event.Match, room event.RoomID) question {
	q := question{words: match.FoldedWords(text), any: how == event.MatchOr, room: string(room)}
	hasOnlySigns := len(q.words) == 0 && strings.TrimSpace(text) != ""
	if how == event.MatchBoolean || hasOnlySigns || words.HasInvisible(text) || compliancequery.IsPattern(text) {
		q.text, q.match = text, how
	}
	return q
}

// questionOf returns the question of an event. It is empty if there is none.
func questionOf(e *event.Envelope) question {
	q := typedQuestionOf(e)
	switch v := e.Event.(type) {
	case *event.MessageSearched:
		q.inFiles = v.Contents
	case *event.AdminRead:
		q.inFiles = v.Disclosed != nil && v.Disclosed.InFiles
	}
	return q
}

func typedQuestionOf(e *event.Envelope) question {
	switch v := e.Event.(type) {
	case *event.MessageSearched:
		if v.Everywhere {
			return newQuestion(v.Query.Text, v.Query.Match, "")
		}
		return newQuestion(v.Query.Text, v.Query.Match, e.Room)
	case *event.MessagesRemoved: // those of earlier versions have their filter
		if !e.Salted || !v.Replaced { // otherwise the replacement text is in the same body
			return newQuestion(v.Query.Text, v.Query.Match, e.Room)
		}
	case *event.AdminRead:
		if v.Disclosed == nil {
			return requested(v.Filter, v.OnlyRoom, false)
		}
		return newQuestion(v.Disclosed.Words, cmp.Or(v.Disclosed.Match, widestMatch(v.Disclosed.Words)), v.OnlyRoom)
	case *event.AdminRefused:
		return requested(v.Request, e.Room, true)
	case *event.HoldTermsSet:
		if lines := strings.Split(v.Terms, "\n"); len(lines) > 1 {
			list := compliancequery.List{Terms: lines}.Query()
			return newQuestion(list.Text, list.Match, "")
		}
		how := event.MatchAll
		if intent, _ := compliancequery.IntentOf(v.Terms); intent.Boolean { // terms with a mistake are refused
			how = event.MatchBoolean
		}
		return newQuestion(v.Terms, how, "")
	case *event.HoldMarksSet:
		return newQuestion(v.Reason, event.MatchAll, v.InRoom)
	}
	return question{}
}

// widestMatch returns how to read recorded words that do not say how they selected the messages.
func widestMatch(text string) event.Match {
	switch {
	case compliancequery.IsList(text):
		return event.MatchBoolean
	case compliancequery.IsPattern(text):
		return event.MatchAll
	}
	return event.MatchOr
}

// requested returns the question in the recorded path and query of a request about messages. room may be empty.
//
// It is for the requests whose words no handler has stated: refused ones, and reads from before format 0.4. Their words
// must be erased too. It never decides who counts as a reader. operators says whether a search may have had any.
func requested(request string, room event.RoomID, operators bool) question {
	at := strings.LastIndex(request, "?") // the name of a room may have one too
	if at < 0 || !strings.Contains(request[:at], "/messages") {
		return question{}
	}
	if cut := strings.LastIndex(request, "%"); cut > max(at, len(request)-3) { // a long request was cut short
		request = request[:cut]
	}
	query, _ := url.ParseQuery(request[at+1:]) // it returns all that it could read
	text := strings.ToValidUTF8(strings.Join(query["filter"], " "), "")
	how := event.MatchAll
	if clause := query.Get("match_clause"); strings.EqualFold(clause, "or") || strings.Contains(text, "\n") {
		how = event.MatchOr
	} else if clause == "" && operators && !strings.Contains(request[:at], "/rooms/") {
		if intent, err := words.IntentOf(text); intent.Boolean || err != nil {
			how = event.MatchBoolean
		}
	}
	q := newQuestion(text, how, room)
	if _, rest, ok := strings.Cut(request[:at], "/rooms/"); ok && room == "" {
		q.room = rest[:max(strings.LastIndex(rest, "/messages"), 0)]
	}
	return q
}

// roomIn returns the id of the question's room, empty if it has none or its name is not known any more.
func (q *question) roomIn(s *chat.State) event.RoomID {
	if r, ok := s.RoomByName(q.room); ok {
		return r.ID
	}
	if _, id, err := chat.ParseRoomURI(q.room); err == nil {
		return id
	}
	_, id, _ := chat.ParseRoomURI(chat.RoomURI(s.Domain(), event.RoomID(q.room)))
	return id
}

// isRoomInDoubt reports whether the question at an offset has only a name for its room, which another room may have
// had then.
func (q *question) isRoomInDoubt(s *chat.State, asked event.Offset) bool {
	if q.room == "" {
		return false
	}
	if r, ok := s.RoomByName(q.room); ok {
		return r.Revision > asked
	}
	return q.roomIn(s) == ""
}

// Quotes finds the questions whose words must go with some messages of a room:
//
//   - those whose record lists a message or one of its files, whatever their words;
//   - those that match or quote a message within their reach (see Quotes.reachOf);
//   - all others with a word of a message that nobody types by chance (see pile.hasUniqueWord).
//
// Other questions that match or quote a message may do so by chance. They keep their words, and are listed.
//
// It needs a read of all questions for each few megabytes of text, and no more memory than that.
type Quotes struct {
	f     *Finder
	s     *chat.State
	room  event.RoomID
	pile  pile
	found map[event.Offset]bool // true: a hold or a shortest retention covers it
	hits  Search
	files map[event.FileID]bool // that were added

	held, young []event.Offset
	doubtful    map[event.Offset]bool
	notes       map[event.Offset]bool // of verdicts and reports; as in found
	occasion    textkinds.Erasure     // decides which kinds of notes go
}

// Hits returns the rooms in which a query finds a message from before an offset. It may leave out the rooms that keep
// nothing.
type Hits func(ctx context.Context, query event.Query, before event.Offset) ([]event.RoomID, error)

// Search is Hits that can also look into the contents of files.
type Search func(ctx context.Context, query event.Query, before event.Offset, withFiles bool) ([]event.RoomID, error)

// asSearch returns a Search that ignores the contents of files.
func (hits Hits) asSearch() Search {
	return func(ctx context.Context, query event.Query, before event.Offset, _ bool) ([]event.RoomID, error) {
		return hits(ctx, query, before)
	}
}

// Kept counts the searches that keep their words because of a legal hold or a minimum retention.
type Kept struct{ Held, Young int }

// pileBytes is how much text Quotes compares at once.
const pileBytes = 4 << 20

// QuotesBy begins a search for the messages of a room that are to be removed. The record of an administrator's search
// of all rooms does not say where it found something, so hits is asked.
func (f *Finder) QuotesBy(s *chat.State, room event.RoomID, hits Search) *Quotes {
	return &Quotes{f: f, s: s, room: room, hits: hits, found: map[event.Offset]bool{}, files: map[event.FileID]bool{},
		doubtful: map[event.Offset]bool{}, notes: map[event.Offset]bool{}, occasion: textkinds.WithMessage}
}

// Add adds a message, and the contents of its files.
func (q *Quotes) Add(ctx context.Context, m *history.Message) error {
	if m.ByAdmin && m.Text == chat.DefaultReplacement {
		return nil
	}
	read := m.AsRead()
	written, shown := read.Texts(asread.Written), read.Texts(asread.Shown)
	q.pile.add(piled{id: m.ID, offset: m.Offset, by: m.By, at: m.At}, written, shown...)
	if err := q.compareIfFull(ctx); err != nil {
		return err
	}
	return q.addFilesOf(ctx, m)
}

func (q *Quotes) compareIfFull(ctx context.Context) error {
	if len(q.pile.text) < pileBytes {
		return nil
	}
	return q.compare(ctx, false)
}

// Commands returns the commands that erase or defer the words, and the number of searches that keep theirs. If
// the whole room is removed, all questions go that were about no other room.
func (q *Quotes) Commands(ctx context.Context, wholeRoom bool) (out []*chat.EraseTexts, kept Kept, err error) {
	if len(q.pile.text) > 0 || wholeRoom {
		err = q.compare(ctx, wholeRoom)
	}
	if err != nil {
		return nil, Kept{}, err
	}
	var free, deferred []event.Offset
	for _, o := range slices.Sorted(maps.Keys(q.found)) {
		if !q.found[o] {
			free = append(free, o)
		} else {
			deferred = append(deferred, o)
		}
	}
	if len(free) > 0 {
		free, err = q.f.WithSequels(ctx, q.s, free)
	}
	for _, o := range free {
		out = add(out, q.s, q.room, o)
	}
	for part := range slices.Chunk(deferred, chat.MaxRemoved) {
		out = append(out, &chat.EraseTexts{Room: q.room, Holds: q.s.KeepEpoch(), Deferred: part})
	}
	return out, Kept{Held: len(q.held), Young: len(q.young)}, err
}

// Protected returns the searches that Kept counts. Call it after Commands.
func (q *Quotes) Protected() (byHold, byRetention []event.Offset) {
	return q.held, q.young
}

// Doubtful returns the searches that keep their words because they may match only by chance, ascending. Call it after
// Commands.
func (q *Quotes) Doubtful() []event.Offset {
	return slices.Sorted(maps.Keys(q.doubtful))
}

// compare compares all questions with the pile, and empties it.
func (q *Quotes) compare(ctx context.Context, wholeRoom bool) error {
	rows, err := q.f.rows(ctx, q.s)
	if err != nil {
		return err
	}
	holds := &holdings{s: q.s, rows: rows}
	p, protectionOf := q.pile, q.f.protection(holds, q.hits)
	p.index, p.corpus.index, q.pile = suffixarray.New(p.text), suffixarray.New(p.corpus.terms), pile{}
	if slices.ContainsFunc(p.corpus.texts, compliancequery.MayMention) {
		names, err := q.f.names.UpTo(ctx, q.s, q.f.Log, q.f.Postings)
		if err != nil {
			return err
		}
		p.corpus.names = names.MentionedIn(p.corpus.texts)
	}
	if err := q.compareNotes(ctx, &p, holds, wholeRoom); err != nil {
		return err
	}
	hasReturned, err := q.searchesThatReturned(rows, &p)
	if err != nil {
		return err
	}
	from, end := span(rowQuestion, "", 0, q.s.Offset())
	return each(rows, from, end, func(k []byte, asked *question) error {
		o := event.Offset(numberOf(k))
		if _, known := q.found[o]; known || ctx.Err() != nil {
			return ctx.Err()
		}
		room := asked.roomIn(q.s)
		sure := hasReturned[o] || wholeRoom && room == q.room || asked.hasPhrase(p.hasUniqueWord)
		if !sure && !p.echoedBy(asked, anyMessage) {
			return nil
		}
		if !sure && (asked.room == "" || room == q.room) && !asked.isRoomInDoubt(q.s, o) {
			reached, err := q.reachOf(o)
			if err != nil {
				return err
			}
			sure = p.echoedBy(asked, func(m *piled) bool { return m.offset < o && reached(m) })
		}
		if !sure {
			q.doubtful[o] = true
			return nil
		}
		delete(q.doubtful, o)
		by, err := protectionOf(ctx, o, asked)
		if q.found[o] = by != nil; by != nil && by.Days > 0 {
			q.young = append(q.young, o)
		} else if by != nil {
			q.held = append(q.held, o)
		}
		return err
	})
}

// reach selects messages of a pile.
type reach func(*piled) bool

func anyMessage(*piled) bool { return true }

// reachOf returns the messages of the room that the question at an offset was about, whatever its words: the hits that
// its record lists, or without any, the messages within its limits.
func (q *Quotes) reachOf(asked event.Offset) (reach, error) {
	e, err := q.f.event(asked)
	if err != nil {
		return nil, err
	}
	var shown event.MessagesShown
	var limits event.Disclosure
	inRoom := true
	switch v := e.Event.(type) {
	case *event.MessageSearched:
		shown.Shown, shown.Excerpts, inRoom = v.Shown, v.Excerpts, slices.Contains(v.Rooms, q.room)
		limits = event.Disclosure{Since: v.Query.From, Until: v.Query.To, People: q.s.People().Find(v.Query.Authors...)}
	case *event.AdminRead:
		limits = v.Scope()
		inRoom = limits.Covers(q.room)
		if v.Listed {
			shown, err = q.f.shown(q.s, asked)
		}
	case *event.HoldMarksSet:
		for _, id := range v.Messages {
			shown.Shown = append(shown.Shown, event.Hit{Room: v.InRoom, MessageID: id})
		}
	}
	return func(m *piled) bool {
		if len(shown.Shown)+len(shown.Excerpts) > 0 {
			return slices.Contains(shown.Shown, event.Hit{Room: q.room, MessageID: m.id}) ||
				slices.ContainsFunc(shown.Excerpts, func(h event.FileHit) bool { return h.File == m.file })
		}
		inPeriod := m.at >= limits.Since && (limits.Until == 0 || m.at <= limits.Until)
		return inRoom && inPeriod && (limits.People.Allows(m.by, m.at) || slices.Contains(limits.Conversations, q.room))
	}, err
}

// protection returns a function that says what covers the question at an offset, or returns nil.
func (f *Finder) protection(holds *holdings, search Search,
) func(context.Context, event.Offset, *question) (*event.Keep, error) {
	protectedRooms := sync.OnceValues(holds.protectedRooms)
	return func(ctx context.Context, o event.Offset, asked *question) (*event.Keep, error) {
		e, err := f.event(o)
		if err != nil {
			return nil, err
		}
		rooms, unlisted, err := f.recordedRooms(holds.s, e, asked)
		if err != nil {
			return nil, err
		}
		if unlisted {
			more, err := search(ctx, asked.query(), o, asked.inFiles)
			if err != nil {
				return nil, err
			}
			rooms = append(rooms, more...)
		}
		if asked.isRoomInDoubt(holds.s, o) {
			protected, err := protectedRooms()
			if err != nil {
				return nil, err
			}
			rooms = append(rooms, protected...)
		}
		return holds.coverInAny(rooms, e)
	}
}

// CheckErasableBy refuses unless each of some events is a question that still has its words, and that nothing covers,
// or a sequel of one of these. The events must ascend.
func (f *Finder) CheckErasableBy(ctx context.Context, s *chat.State, events []event.Offset, hits Search) error {
	rows, err := f.rows(ctx, s)
	if err != nil {
		return err
	}
	sequels, err := sequelsOf(rows, events)
	if err != nil {
		return err
	}
	protectionOf := f.protection(&holdings{s: s, rows: rows}, hits)
	for _, o := range events {
		if _, isSequel := slices.BinarySearch(sequels, o); isSequel {
			continue
		}
		row, ok, err := rows.Get(key(rowQuestion, "", o))
		if err != nil {
			return err
		}
		if !ok || o > s.Offset() {
			return chat.Refuse(chat.CodeNotFound, "event %d is not a search, or its words are already erased", o)
		}
		var asked question
		if err := wire.Unmarshal(row, &asked); err != nil {
			return err
		}
		const covered = "cannot erase the search words: %s covers event %d"
		keep, err := protectionOf(ctx, o, &asked)
		switch {
		case err != nil:
			return err
		case keep != nil && keep.Days > 0:
			return chat.Refuse(chat.CodeConflict, covered, "a minimum retention", o).Breaks(chat.RuleShortest, "")
		case keep != nil:
			return chat.Refuse(chat.CodeConflict, covered, "a legal hold", o).Breaks(chat.RuleHold, "")
		}
	}
	return nil
}

// recordedRooms returns the rooms that the record of a question names. unlisted says that it is an administrator's
// search of all rooms, whose hits are not recorded.
func (f *Finder) recordedRooms(
	s *chat.State, e *event.Envelope, asked *question,
) (rooms []event.RoomID, unlisted bool, err error) {
	rooms = []event.RoomID{asked.roomIn(s)}
	switch v := e.Event.(type) {
	case *event.MessageSearched:
		rooms = append(rooms, v.Rooms...)
	case *event.AdminRead:
		if !v.Listed {
			return rooms, asked.room == "", nil
		}
		shown, err := f.shown(s, e.Offset)
		if err != nil {
			return nil, false, err
		}
		for _, hit := range shown.Shown {
			rooms = append(rooms, hit.Room)
		}
		for _, hit := range shown.Excerpts {
			rooms = append(rooms, hit.Room)
		}
	}
	return rooms, false, nil
}

// shown returns the messages and files that a recorded read has listed.
func (f *Finder) shown(s *chat.State, read event.Offset) (none event.MessagesShown, _ error) {
	if read == s.Offset() {
		return none, nil
	}
	e, err := f.event(read + 1)
	if err != nil {
		return none, err
	}
	if v, ok := e.Event.(*event.MessagesShown); ok {
		return *v, nil
	}
	return none, nil
}

// query finds at least what the question has found.
func (q *question) query() event.Query {
	if q.text != "" {
		return event.Query{Text: q.text, Match: q.match}
	}
	out := event.Query{Text: strings.Join(q.words, " ")}
	if q.any {
		out.Match = event.MatchOr
	}
	return out
}
