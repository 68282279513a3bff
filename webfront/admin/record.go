package admin

import (
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"strings"

	"parley/internal/doors/gate"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/dump"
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

// record records that the caller reads data of others: the whole question, each time. If that fails, for example without a leader,
// nothing is read. The log of a stopped node can be read on its machine.
//
// The answer must not have messages that are later than the record, unless the gate is asked (Show, ShowUpTo).
func (a *API) record(r *http.Request) error {
	ask, ok := r.Context().Value(askedKey{}).(asked)
	if !ok || !ask.route.recorded {
		panic("admin: a route that is not declared to be recorded is") // a test visits all routes
	}
	return a.recordAs(r, questionOf(r), "")
}

// recordAs is record for a question that is not only in the address, or that is about the messages of one room. room may be empty.
func (a *API) recordAs(r *http.Request, question string, room event.RoomID) error {
	return a.recordShown(r, question, room, nil)
}

// recordShown is recordAs for an answer that is ready, and has no messages but those listed. shown is nil if there is no list.
func (a *API) recordShown(r *http.Request, question string, room event.RoomID, shown *[]event.Hit) error {
	ask, _ := r.Context().Value(askedKey{}).(asked)
	why := strings.TrimSpace(r.URL.Query().Get(purpose.Name))
	o := a.originOf(ask.caller, "read", question, why, a.hour())
	if !dump.Monitors(question) {
		o.ID = event.CommandID{}
	}
	cmd := &chat.RecordRead{What: string(ask.route.right), Filter: question}
	if a.Pool.State().Uses(event.Format03) {
		cmd.OnlyRoom, cmd.Purpose, cmd.Shown = room, why, shown
	} else if why != "" { // the older event has no field for it
		cmd.Filter += map[bool]string{false: "?", true: "&"}[strings.Contains(question, "?")] + url.Values{purpose.Name: {why}}.Encode()
	}
	return ask.inspection.Record(r.Context(), o, cmd)
}

// questionOf returns path and query of a request. The path is escaped if a name in it could be taken for something else.
func questionOf(r *http.Request) string {
	q := r.URL.Path
	if escaped := r.URL.EscapedPath(); strings.Contains(q, "?") || strings.Count(q, "/") != strings.Count(escaped, "/") {
		q = escaped
	}
	q = strings.TrimPrefix(q, Prefix)
	query := r.URL.Query()
	query.Del(purpose.Name)
	if e := query.Encode(); e != "" {
		q += "?" + e
	}
	return q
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
