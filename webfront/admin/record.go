package admin

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"parley/internal/access/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// inspection returns the gate for a request.
func (a *API) inspection(r *http.Request, right roles.Action) *gate.Inspection {
	var allowed *chat.State // a long answer asks for each line
	var until event.Time    // tokens expire without an event
	return &gate.Inspection{Submit: a.Pool.Submit, Events: a.Log.Read, May: func() error {
		s, now := a.Pool.State(), a.Now()
		if s == allowed && now < until {
			return nil
		}
		c, known := a.authenticate(r, true) // the node was current when the request began
		if !known {
			return chat.Refuse(CodeUnauthenticated, "the credential has expired or was revoked since the request began")
		}
		if err := c.may(right); err != nil {
			return err
		}
		allowed, until = s, now+event.Time(askAgain)
		return nil
	}}
}

func inspectionOf(r *http.Request) *gate.Inspection {
	a, _ := r.Context().Value(askedKey{}).(asked)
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

// recordRead records that the caller reads data of others, and what the answer can contain. If that fails, for example
// without a leader, nothing is read. The log of a stopped node can be read on its machine. A handler that cannot tell
// what its answer has passes event.Everything.
//
// The answer must not have messages that are later than the record, unless the gate is asked (Show, ShowUpTo).
func (a *API) recordRead(r *http.Request, scope event.Disclosure) error {
	return a.submitRead(r, read{scope: scope})
}

// recordListed is recordRead for an answer that is ready, and has no messages but those in shown.
func (a *API) recordListed(r *http.Request, scope event.Disclosure, shown []event.Hit) error {
	scope.Messages = len(shown) > 0
	return a.submitRead(r, read{scope: scope, shown: &shown})
}

// recordPolled is recordRead for requests that monitoring repeats. If the answer has no texts, the same request about
// the same rooms and people is recorded once an hour.
func (a *API) recordPolled(r *http.Request, scope event.Disclosure) error {
	return a.submitRead(r, read{scope: scope, hourly: !scope.HasTexts()})
}

// read is a privileged read that is about to be recorded.
type read struct {
	scope    event.Disclosure
	question string       // the request, for people who read the audit log; empty: its path and query
	shown    *[]event.Hit // all messages of the answer; nil: there is no list
	hourly   bool         // it shares the record of the same request in this hour
}

func (a *API) submitRead(r *http.Request, x read) error {
	ask, ok := r.Context().Value(askedKey{}).(asked)
	if !ok {
		panic("admin: a read is recorded outside a route")
	}
	question := cmp.Or(x.question, questionOf(r))
	why := strings.TrimSpace(r.URL.Query().Get(purpose.Name))
	x.scope.Words = cmp.Or(x.scope.Words, r.URL.Query().Get("filter")) // so that a removal finds them
	scope := storable(x.scope)
	scope.Route = ask.route.path
	origin := a.originOf(ask.caller, "read", question, why, fmt.Sprint(scope.Rooms, scope.People), a.hour())
	if !x.hourly {
		origin.ID = event.CommandID{}
	}
	cmd := &chat.RecordRead{What: string(ask.route.right), Filter: question}
	state := a.Pool.State()
	if state.Uses(event.Format03) {
		cmd.Purpose, cmd.Shown = why, x.shown
		if len(scope.Rooms) == 1 {
			cmd.OnlyRoom = scope.Rooms[0]
		}
	} else if why != "" { // the older event has no field for it
		cmd.Filter = withParameter(question, purpose.Name, why)
	}
	if state.Uses(event.Format04) {
		cmd.Disclosed = &scope
	} else if state.Uses(event.Format03) && cmd.Shown == nil && !scope.Messages && !scope.Files {
		cmd.Shown = new([]event.Hit) // the only way in which that format says "no messages"
	}
	return ask.inspection.Record(r.Context(), origin, cmd)
}

// maxScopeList is the maximum length of a list in a recorded scope.
const maxScopeList = 5000

// storable returns a scope that the log can store, and that covers the given one: a list that is too long is left out.
func storable(scope event.Disclosure) event.Disclosure {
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

func withParameter(question, name, value string) string {
	separator := "?"
	if strings.Contains(question, "?") {
		separator = "&"
	}
	return question + separator + url.Values{name: {value}}.Encode()
}

// questionOf returns path and query of a request, as one line. The path is escaped if a name in it could be taken for
// something else.
func questionOf(r *http.Request) string {
	path, escaped := r.URL.Path, r.URL.EscapedPath()
	ambiguous := strings.Contains(path, "?") || strings.Count(path, "/") != strings.Count(escaped, "/")
	if ambiguous || !utf8.ValidString(path) || strings.ContainsFunc(path, unicode.IsControl) {
		path = escaped
	}
	path = strings.TrimPrefix(path, Prefix)
	query := r.URL.Query()
	query.Del(purpose.Name)
	if len(query) == 0 {
		return path
	}
	return path + "?" + query.Encode()
}

// questionWith returns the question of a request that has a query, and a body of texts, switches, numbers and lists of these.
func questionWith(r *http.Request, body any) string {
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
