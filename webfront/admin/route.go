package admin

import (
	"context"
	"net/http"
	"net/url"
	"reflect"
	"slices"

	"parley/internal/access/gate"
	"parley/internal/admission"
	"parley/internal/answer"
	"parley/internal/objects"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// route is one row of the table of routes. Requests are checked against it, and the API description is generated from
// it.
type route struct {
	method, path string
	right        roles.Action // that the caller needs; anyAdmin: any administrator
	nodes        bool         // other nodes may use it too, with their certificate
	early        bool         // served before this node has caught up, because it is only about the node
	recorded     bool         // it reads data of others; handle must call record before it returns anything
	imports      bool         // like the recorded routes, it lets posts go first
	summary      string
	params       []param // of the query; others are refused
	in, out      any     // zero values of the types of body and answer; nil: none, or not JSON
	foreseen     any     // the same of the answer to what_if, if it is not the usual one
	lines        bool    // the answer has one JSON object per line; any type if out is nil
	zip          bool    // the answer is a zip file
	file         bool    // the answer is a file that a user has shared
	status       int     // of success; 0: 200
	maxBody      int64   // 0: maxBody
	only         string  // who can serve it: theLeader or thatNode. Other nodes pass it on. "": any node
	handle       handler
}

// handler answers a request. guard turns its error into a problem.
type handler = func(w http.ResponseWriter, r *http.Request) error

// show returns the handler that answers with what value returns.
func show[T any](value func() T) handler {
	return func(w http.ResponseWriter, _ *http.Request) error { return answer.JSON(w, http.StatusOK, value()) }
}

// Nodes that alone can serve a route, for the description.
const (
	theLeader = "the leader"
	thatNode  = "that node"
)

// anyAdmin is the right of all administrators.
const anyAdmin roles.Action = ""

// param is a query parameter.
type param = objects.Param

// Parameters of several routes.
var (
	whatIf     = param{Name: "what_if", Kind: "boolean", Doc: "return what the change would write, without writing it"}
	resultSize = param{Name: "result_size", Kind: "integer", Doc: "maximum number of results, 0 to 2147483647; default: all"}
	skip       = param{Name: "skip", Kind: "integer", Doc: "leave out so many results at the start; the header Parley-Total has the number of all"}
	listSize   = param{Name: "list_size", Kind: "integer", Doc: "maximum number of principals in each list of an object; default or 0: all"}
	poolParam  = param{Name: "pool", Doc: "fail unless this is the domain of the pool"}
	asObject   = param{Name: "as_object", Kind: "boolean", Doc: "return principals as objects with details, not as strings"}
	purpose    = param{Name: "purpose", Doc: "why you read this, one line of at most 1024 bytes; the log records it with the read"}
	reason     = param{Name: "reason", Doc: "why you do this, one line of at most 1024 bytes; the log records it with the change"}
)

// explained adds the parameters with which administrators say why: a purpose to each recorded route, and a reason to the changes that can
// erase messages or need an approval.
func explained(table []route) []route {
	for i := range table {
		switch rt := &table[i]; {
		case rt.recorded:
			rt.params = append(slices.Clip(rt.params), purpose)
		case rt.takesReason() && !slices.ContainsFunc(rt.params, func(p param) bool { return p.Name == reason.Name }):
			rt.params = append(slices.Clip(rt.params), reason)
		}
	}
	return table
}

// takesReason reports whether a route has the reason in its query, and not in its body.
func (rt *route) takesReason() bool {
	if rt == nil || rt.imports || !roles.Explained(rt.right) {
		return false
	}
	body := reflect.ValueOf(rt.in)
	return body.Kind() != reflect.Struct || !body.FieldByName("Reason").IsValid()
}

// askedKey is the context key for the caller and the query.
type askedKey struct{}

type asked struct {
	caller
	route      *route
	inspection *gate.Inspection
	before     *chat.State // see beforePeopleMove
}

func callerOf(r *http.Request) caller {
	a, _ := r.Context().Value(askedKey{}).(asked)
	return a.caller
}

// guard checks the credential and the query, and turns errors into problems.
func (a *API) guard(rt route) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-store")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'")
		if err := a.serve(rt, w, r); err != nil {
			answer.Fail(w, r, a.Logger, a.readable(err))
		}
	})
}

func (a *API) serve(rt route, w http.ResponseWriter, r *http.Request) error {
	if err := answer.FillPath(r); err != nil {
		return err
	}
	// Only nodes have certificates of the pool's own authority.
	node := rt.nodes && r.TLS != nil && len(r.TLS.VerifiedChains) > 0
	current := a.Current == nil || a.Current()
	if !current && !node && !rt.early {
		return chat.Refuse(chat.CodeUnavailable, "this node has just started and has not caught up yet: try again, or use another node")
	}
	c, known := a.authenticate(r, current)
	if !node {
		if err := a.slow(w, r, c, known); err != nil {
			return err
		}
	}
	if !known && !node {
		w.Header().Set("WWW-Authenticate", `Bearer realm="parley"`)
		return chat.Refuse(CodeUnauthenticated, "the credential is missing, unknown, expired or revoked; send Authorization: Bearer TOKEN")
	}
	if c.browser {
		if err := a.admitBrowser(rt, r, c); err != nil {
			return err
		}
	}
	if !node {
		if err := c.may(rt.right); err != nil {
			a.recordRefused(rt, r, c, err)
			return err
		}
	}
	q, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return chat.Refuse(chat.CodeInvalid, "the query of the address is not valid: %v", err)
	}
	if err := rt.check(q); err != nil {
		return err
	}
	if p := q.Get(poolParam.Name); p != "" {
		if s := a.Pool.State(); !isPool(s, p) {
			return chat.Refuse(chat.CodeNotFound, "wrong pool: this is the pool %s, not %s", s.Domain(), p)
		}
	}
	if err := a.wait(&rt, r); err != nil {
		return err
	}
	limit := rt.maxBody
	if limit == 0 {
		limit = maxBody
	}
	r.Body = http.MaxBytesReader(w, r.Body, limit)
	if rt.only != "" {
		if err := keepBody(r); err != nil {
			return err
		}
	}
	x := a.inspection(r, rt.right)
	if rt.recorded {
		w = inspected{w, x}
	}
	err = rt.handle(w, r.WithContext(context.WithValue(r.Context(), askedKey{}, asked{c, &rt, x, a.beforePeopleMove(&rt)})))
	if err != nil && known {
		a.recordRefused(rt, r, c, err)
	}
	return err
}

// wait returns when the turn of a request has come, or refuses it. Changes do not wait: they may be what ends an overload.
func (a *API) wait(rt *route, r *http.Request) error {
	switch {
	case rt.imports:
		return a.Admission.Wait(r.Context(), admission.Import, 1, admission.Briefly)
	case rt.recorded:
		return a.Admission.Wait(r.Context(), admission.Search, 1, admission.Briefly)
	}
	return nil
}

// check refuses unknown parameters and invalid values, so that a misspelt parameter is not ignored.
func (rt *route) check(q url.Values) error {
	for name, values := range q {
		i := slices.IndexFunc(rt.params, func(p param) bool { return p.Name == name })
		if i < 0 && name == purpose.Name && rt.method == http.MethodGet { // a command sends it with all its requests
			continue
		}
		if i < 0 {
			return chat.Refuse(chat.CodeInvalid, "%s %s has no parameter %q", rt.method, rt.path, name)
		}
		p := rt.params[i]
		if len(values) > 1 && !p.Many {
			return chat.Refuse(chat.CodeInvalid, "parameter %s is given %d times", name, len(values))
		}
		for _, v := range values {
			if p.Kind == "boolean" && v != "true" && v != "false" {
				return chat.Refuse(chat.CodeInvalid, "%s=%q is neither true nor false", name, v)
			}
			if p.Values != nil && v != "" && !slices.Contains(p.Values, objects.Lower(v)) {
				return chat.Refuse(chat.CodeInvalid, "%s=%q is not one of %v", name, v, p.Values)
			}
		}
	}
	return nil
}

// hour is a part of the identity of records that are written once an hour.
func (a *API) hour() string { return (a.Now() / event.Time(3600e9)).String() }

// maxFilter is the maximum length of a refused request in its record, in bytes.
const maxFilter = 1024
