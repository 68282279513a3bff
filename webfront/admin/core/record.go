package core

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"parley/internal/admin/adminapi"
	"parley/internal/front/access/gate"
	"parley/internal/text/words"
	"parley/internal/views/erasure/traces"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// inspection returns the gate for a request.
func (a *Server) inspection(r *http.Request, right roles.Action) *gate.Inspection {
	var allowed *chat.State // a long answer asks for each line
	var until event.Time    // tokens expire without an event
	return &gate.Inspection{Submit: a.Pool.Submit, Events: a.Log.Read, May: func() error {
		s, now := a.Pool.State(), a.Now()
		if s == allowed && now < until {
			return nil
		}
		c, known := a.authenticate(r, true) // the node was current when the request began
		if !known {
			return chat.Refuse(adminapi.CodeUnauthenticated, "the credential has expired or was revoked since the request began")
		}
		if err := c.May(right); err != nil {
			return err
		}
		allowed, until = s, now+event.Time(AskAgain)
		return nil
	}}
}

// InspectionOf returns the gate through which a request reads.
func InspectionOf(r *http.Request) *gate.Inspection {
	a, _ := r.Context().Value(AskedKey{}).(Asked)
	return a.inspection
}

// inspected is the answer of a recorded route. It has no content before the record, and a stream ends when the right does.
type inspected struct {
	http.ResponseWriter
	*gate.Inspection
}

// Unwrap is for http.ResponseController.
func (w inspected) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// Write implements http.ResponseWriter.
func (w inspected) Write(b []byte) (int, error) {
	if w.Offset() == 0 {
		panic("admin: a recorded route answers before it has called record") // a test visits all routes
	}
	return w.ResponseWriter.Write(b)
}

// RecordRead records that the caller reads data of others, and what the answer can contain. If that fails, for example
// without a leader, nothing is read. The log of a stopped node can be read on its machine. A handler that cannot tell
// what its answer has passes event.Everything.
//
// The answer must not have messages that are later than the record, unless the gate is asked (Show, ShowUpTo).
func (a *Server) RecordRead(r *http.Request, scope event.Disclosure) error {
	return a.SubmitRead(r, PendingRead{Scope: scope})
}

// RecordListed is RecordRead for an answer that is ready, and has no messages but those in shown.
func (a *Server) RecordListed(r *http.Request, scope event.Disclosure, shown []event.Hit) error {
	return a.RecordExcerpts(r, scope, shown, nil)
}

// RecordExcerpts is RecordListed for an answer that also has excerpts of some files.
func (a *Server) RecordExcerpts(r *http.Request, scope event.Disclosure, shown []event.Hit, of []event.FileHit) error {
	scope.Messages = len(shown) > 0
	return a.SubmitRead(r, PendingRead{Scope: scope, Shown: &shown, Excerpts: of})
}

// RecordFurtherExcerpts adds to the record of a search whose answer is a stream the files of which the next lines have
// excerpts. It does not repeat the words, but is erased with them.
func (a *Server) RecordFurtherExcerpts(r *http.Request, of []event.FileHit) error {
	return a.submitSequel(r, PendingRead{Shown: new([]event.Hit), Excerpts: of})
}

// submitSequel writes a further record of a request. If the request is a search, the record names it.
func (a *Server) submitSequel(r *http.Request, x PendingRead) error {
	search, err := InspectionOf(r).Search()
	if err != nil {
		return err
	}
	x.Question, x.sequel = r.URL.Path, true
	if search != 0 {
		x.Question = traces.SequelFilter(r.URL.Path, search)
	}
	return a.SubmitRead(r, x)
}

// RecordOriginals adds to the record of a read the forwards and originals that its scope may not cover.
func (a *Server) RecordOriginals(r *http.Request, shown []event.Hit) error {
	if len(shown) == 0 {
		return nil
	}
	slices.SortFunc(shown, func(a, b event.Hit) int {
		return cmp.Or(cmp.Compare(a.Room, b.Room), cmp.Compare(a.MessageID, b.MessageID))
	})
	for part := range slices.Chunk(slices.Compact(shown), maxScopeList) {
		scope := event.Disclosure{Messages: true, Details: true}
		for _, hit := range part {
			scope.Rooms = append(scope.Rooms, hit.Room)
		}
		if err := a.submitSequel(r, PendingRead{Scope: scope, Shown: &part}); err != nil {
			return err
		}
	}
	return nil
}

// RecordPolled is RecordRead for requests that monitoring repeats. If the answer has no texts, the same request about
// the same rooms and people is recorded once an hour.
func (a *Server) RecordPolled(r *http.Request, scope event.Disclosure) error {
	return a.SubmitRead(r, PendingRead{Scope: scope, hourly: !scope.HasTexts()})
}

// PendingRead is a privileged read that is about to be recorded.
type PendingRead struct {
	Scope    event.Disclosure
	Question string       // the request, for people who read the audit log; empty: its path and query
	Shown    *[]event.Hit // all messages of the answer; nil: there is no list
	hourly   bool         // it shares the record of the same request in this hour
	sequel   bool         // an earlier record of the request has its words

	Items *[]event.ReviewItem // the review items that the answer displays

	Excerpts []event.FileHit // the files of which the answer has excerpts
}

// SubmitRead writes the record of a read. Most handlers call RecordRead.
func (a *Server) SubmitRead(r *http.Request, x PendingRead) error {
	ask, ok := r.Context().Value(AskedKey{}).(Asked)
	if !ok {
		panic("admin: a read is recorded outside a route")
	}
	question := cmp.Or(x.Question, questionOf(r))
	why := strings.TrimSpace(r.URL.Query().Get(Purpose.Name))
	if !x.sequel {
		x.Scope.Words = cmp.Or(x.Scope.Words, r.URL.Query().Get("filter")) // so that a removal finds them
	}
	scope := a.storable(x.Scope)
	scope.Route = ask.Route.Path
	origin := a.OriginOf(ask.Caller, "read", question, why, fmt.Sprint(scope.Rooms, scope.People), a.hour(),
		fmt.Sprint(ask.Credential), clientAddress(r))
	if !x.hourly {
		origin.ID = event.CommandID{}
	}
	cmd := &chat.RecordRead{What: string(ask.Route.Right), Filter: question, Items: x.Items, Purpose: why,
		Shown: x.Shown, Disclosed: &scope, Credential: ask.Credential, Address: clientAddress(r)}
	if len(x.Excerpts) > 0 {
		cmd.Excerpts = &x.Excerpts
	}
	if len(scope.Rooms) == 1 {
		cmd.OnlyRoom = scope.Rooms[0]
	}
	return ask.inspection.Record(r.Context(), origin, cmd)
}

// maxScopeList is the maximum length of a list in a recorded scope.
const maxScopeList = 5000

// storable returns a scope that the log can store, and that covers the given one: a list that is too long is left out.
func (a *Server) storable(scope event.Disclosure) event.Disclosure {
	if scope.InFiles && !a.Pool.State().Uses(event.Format08) && isUnreadableFor07(&scope) {
		scope.InFiles, scope.Match = false, ""
	}
	scope.Rooms = slices.Compact(slices.Sorted(slices.Values(scope.Rooms)))
	if len(scope.Rooms) > maxScopeList {
		scope.Rooms = nil
	}
	if len(scope.People) > maxScopeList || len(scope.Conversations) > maxScopeList {
		scope.People, scope.Conversations = nil, nil
	}
	scope.Words = strings.ToValidUTF8(scope.Words, " ")
	scope.Name = oneLine(scope.Name)
	return scope
}

// isUnreadableFor07 reports whether the words of a scope are a list that is not also one valid query. Release 0.7
// repeats a recorded search in files to find the readers of a message, and would fail.
func isUnreadableFor07(scope *event.Disclosure) bool {
	if len(scope.Words) > words.MaxQueryBytes || len(words.Split(scope.Words)) > words.MaxQueryTerms {
		return true
	}
	_, err := words.ParseWithNear(scope.Words, words.Inside) // a pattern can have an unpaired quotation mark
	return scope.Match == event.MatchBoolean && err != nil
}

// questionOf returns path and query of a request, as one line. The path is escaped if a name in it could be taken for
// something else.
func questionOf(r *http.Request) string {
	path, escaped := r.URL.Path, r.URL.EscapedPath()
	ambiguous := strings.Contains(path, "?") || strings.Count(path, "/") != strings.Count(escaped, "/")
	if ambiguous || !utf8.ValidString(path) || strings.ContainsFunc(path, unicode.IsControl) {
		path = escaped
	}
	path = strings.TrimPrefix(path, adminapi.Prefix)
	query := r.URL.Query()
	query.Del(Purpose.Name)
	query.Del(DownloadID.Name)
	if len(query) == 0 {
		return path
	}
	return path + "?" + query.Encode()
}

// QuestionWith returns the question of a request that has a query, and a body of texts, switches, numbers and lists of these.
func QuestionWith(r *http.Request, body any) string {
	q := url.Values{}
	for v, i := reflect.ValueOf(body), 0; i < v.NumField(); i++ {
		name, _, _ := strings.Cut(v.Type().Field(i).Tag.Get("json"), ",")
		switch f := v.Field(i); {
		case f.Kind() == reflect.Slice:
			for _, one := range f.Seq2() {
				q.Add(name, fmt.Sprint(one))
			}
		case !f.IsZero():
			q.Add(name, fmt.Sprint(reflect.Indirect(f)))
		}
	}
	return strings.TrimSuffix(questionOf(r)+"&"+q.Encode(), "&")
}

// AskAgain is how often the rights of a client that follows the log are checked while there are no events.
const AskAgain = time.Second

// RoomScope is the scope of an answer with the settings and people of one room, and no messages.
func RoomScope(room event.RoomID) event.Disclosure {
	return event.Disclosure{Details: true, Rooms: []event.RoomID{room}}
}

// FilterScope is the scope of the messages that a query selects in a room, or in all rooms if room is empty.
func FilterScope(s *chat.State, q event.Query, room event.RoomID) event.Disclosure {
	scope := event.Disclosure{Messages: true, Since: q.From, Until: q.To, People: s.People().Find(q.Authors...),
		Words: q.Text, Match: cmp.Or(q.Match, event.MatchAll), CaseSensitive: q.CaseSensitive}
	if room != "" {
		scope.Rooms = []event.RoomID{room}
	}
	return scope
}
