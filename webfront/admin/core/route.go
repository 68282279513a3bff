package core

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/access/gate"
	"parley/internal/front/admission"
	"parley/internal/front/answer"
	"parley/internal/front/httpd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// Route is one row of the table of routes. Requests are checked against it, and the API description is generated from
// it.
type Route struct {
	Method, Path string
	Right        roles.Action // that the caller needs; AnyAdmin: any administrator
	PreviewRight roles.Action // that is enough with what_if; empty: only Right
	Nodes        bool         // other nodes may use it too, with their certificate
	Early        bool         // served before this node has caught up, because it is only about the node
	Upgrades     bool         // served in an outdated pool too, because its upgrade may need it
	Recorded     bool         // it reads data of others; Handle must call RecordRead before it returns anything
	Imports      bool         // like the recorded routes, it lets posts go first
	Summary      string
	Params       []Param // of the query; others are refused
	In, Out      any     // zero values of the types of body and answer; nil: none, or not JSON
	Foreseen     any     // the same of the answer to what_if, if it is not the usual one
	Lines        bool    // the answer has one JSON object per line; any type if Out is nil
	Upload       bool    // the body has one JSON object per line
	Zip          bool    // the answer is a zip file
	File         bool    // the answer is a file that a user has shared
	Status       int     // of success; 0: 200
	MaxBody      int64   // 0: maxBody
	Only         string  // who can serve it: TheLeader or ThatNode. Other nodes pass it on. "": any node
	PerNode      bool    // it is about the node that answers, or about the one in the parameter node
	Handle       Handler
}

// showsStatus reports whether a route helps to find out why the pool has no leader.
func (rt Route) showsStatus() bool {
	return rt.Early || rt.Right == roles.PoolRead || rt.Path == "/self" || rt.Path == "/openapi.json"
}

// Handler answers a request. Server.Handler turns its error into a problem.
type Handler = func(w http.ResponseWriter, r *http.Request) error

// Show returns the handler that answers with what value returns.
func Show[T any](value func() T) Handler {
	return func(w http.ResponseWriter, _ *http.Request) error { return answer.JSON(w, http.StatusOK, value()) }
}

// Nodes that alone can serve a route, for the description.
const (
	TheLeader = "the leader"
	ThatNode  = "that node"
)

// AnyAdmin is the right of all administrators.
const AnyAdmin roles.Action = ""

// Param is a query parameter.
type Param = objects.Param

// Parameters of several routes.
var (
	WhatIf     = Param{Name: "what_if", Kind: "boolean", Doc: "return what the change would write, without writing it"}
	ResultSize = Param{Name: "result_size", Kind: "integer", Doc: "maximum number of results, 0 to 2147483647; default: all"}
	Skip       = Param{Name: "skip", Kind: "integer", Doc: "leave out so many results at the start; the header Parley-Total has the number of all"}
	ListSize   = Param{Name: "list_size", Kind: "integer", Doc: "maximum number of principals in each list of an object; default or 0: all"}
	PoolParam  = Param{Name: "pool", Doc: "fail unless this is the domain of the pool"}
	AsObject   = Param{Name: "as_object", Kind: "boolean", Doc: "return principals as objects with details, not as strings"}
	Purpose    = Param{Name: "purpose", Doc: "why you read this, one line of at most 1024 bytes; the log records it with the read"}
	Reason     = Param{Name: "reason", Doc: "why you do this, one line of at most 1024 bytes; the log records it with the change"}
)

// Force is the parameter of all changes that have a preview.
var Force = Param{Name: "force", Kind: "boolean", Doc: "confirm the losses that the problem needs_force lists"}

// DownloadID is the parameter of routes that answer with a zip file.
var DownloadID = Param{Name: "download", Doc: "a new id of your choice, for GET /downloads/{download}"}

// KeepAlive is the parameter of routes that answer with answer.KeptAlive.
var KeepAlive = Param{Name: adminapi.KeepAliveParam, Kind: "boolean",
	Doc: "send an empty line every second, so that no proxy closes the request; " +
		`the last line is the answer, or {"problem": ...}`}

// nodeParam is the parameter of routes with PerNode.
var nodeParam = Param{Name: adminapi.NodeParam, Doc: "name of the node that shall answer, as behind a load balancer"}

// Explained adds the parameters with which administrators say why: a purpose to each recorded route, and a reason to
// the changes that can erase messages or need an approval. It also adds Force, and the parameter of PerNode.
func Explained(table []Route) []Route {
	for i := range table {
		if rt := &table[i]; rt.PerNode {
			rt.Params = append(slices.Clip(rt.Params), nodeParam)
		}
		switch rt := &table[i]; {
		case rt.Recorded:
			rt.Params = append(slices.Clip(rt.Params), Purpose)
		case rt.takesReason() && !rt.hasParam(Reason):
			rt.Params = append(slices.Clip(rt.Params), Reason)
		}
		if rt := &table[i]; rt.hasParam(WhatIf) && !rt.hasParam(Force) {
			rt.Params = append(slices.Clip(rt.Params), Force)
		}
	}
	return table
}

func (rt *Route) hasParam(wanted Param) bool {
	return slices.ContainsFunc(rt.Params, func(p Param) bool { return p.Name == wanted.Name })
}

// takesReason reports whether a route has the reason in its query, and not in its body.
func (rt *Route) takesReason() bool {
	if rt == nil || rt.Imports || !roles.Explained(rt.Right) {
		return false
	}
	body := reflect.ValueOf(rt.In)
	return body.Kind() != reflect.Struct || !body.FieldByName("Reason").IsValid()
}

// AskedKey is the context key for the caller and the query.
type AskedKey struct{}

// Asked is what the context of a request has under AskedKey.
type Asked struct {
	Caller
	Route      *Route
	inspection *gate.Inspection
	before     *chat.State // see beforePeopleMove
	start      *chat.State // before a request that can change something
}

// CallerOf returns the administrator who sent a request.
func CallerOf(r *http.Request) Caller {
	a, _ := r.Context().Value(AskedKey{}).(Asked)
	return a.Caller
}

// Handler serves a route. It checks the credential and the query, and turns errors into problems.
func (a *Server) Handler(rt Route) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-store")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'")
		if err := a.serve(rt, w, r); err != nil {
			answer.Fail(w, r, a.Logger, a.Readable(err))
		}
	})
}

// isCurrentFor reports whether the node's state is recent enough for a route, or says why the route is not served.
func (a *Server) isCurrentFor(rt *Route) (isCurrent bool, whyNot string) {
	if a.Current == nil || a.Current() {
		return true, ""
	}
	if a.FormatWaits != nil {
		if why := a.FormatWaits(); why != "" {
			return rt.Upgrades || rt.Early, why
		}
	}
	return false, "this node is starting or rebuilding its room state, and has not caught up yet: " +
		"try again, or use another node"
}

func (a *Server) serve(rt Route, w http.ResponseWriter, r *http.Request) error {
	if err := answer.FillPath(r); err != nil {
		return err
	}
	// Only nodes have certificates of the pool's own authority.
	node := rt.Nodes && r.TLS != nil && len(r.TLS.VerifiedChains) > 0
	current, whyNot := a.isCurrentFor(&rt)
	if !current && !node && !rt.Early {
		return chat.Refuse(chat.CodeUnavailable, "%s", whyNot)
	}
	c, known := a.authenticate(r, current)
	if rt.showsStatus() {
		c.unchecked = nil // the lease decides, as in an outage of the provider
	}
	if known || node { // a long request must not lose its connection to a stranger at the same address
		httpd.Attribute(r.Context(), cmp.Or(string(c.Who), "node"))
	}
	if !node {
		if err := a.slow(w, r, c, known); err != nil {
			return err
		}
	}
	if !known && !node {
		if c.barred != nil {
			return c.barred
		}
		w.Header().Set("WWW-Authenticate", `Bearer realm="parley"`)
		return chat.Refuse(adminapi.CodeUnauthenticated, "the credential is missing, unknown, expired or revoked; send Authorization: Bearer TOKEN")
	}
	if c.browser {
		if err := a.admitBrowser(rt, r, c); err != nil {
			return err
		}
	}
	if !node {
		if err := cmp.Or(c.barred, c.May(rt.rightFor(r, c))); err != nil {
			a.RecordRefused(rt, r, c, err)
			return err
		}
	}
	q, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return chat.Refuse(chat.CodeInvalid, "the query of the address is not valid: %v", err)
	}
	if err := cmp.Or(rt.check(q), rt.checkRemoval(q)); err != nil {
		return err
	}
	rt.splitLists(r, q, a.Pool.State())
	if p := q.Get(PoolParam.Name); p != "" {
		if s := a.Pool.State(); !isPool(s, p) {
			return chat.Refuse(chat.CodeNotFound, "wrong pool: this is the pool %s, not %s", s.Domain(), p)
		}
	}
	if err := a.guardCopies(&rt, w, r); err != nil {
		return err
	}
	if err := a.wait(&rt, r); err != nil {
		return err
	}
	if rt.Recorded {
		if err := a.catchUp(r.Context()); err != nil {
			return err
		}
	}
	limit := rt.MaxBody
	if limit == 0 {
		limit = maxBody
	}
	r.Body = http.MaxBytesReader(w, r.Body, limit)
	if err := rt.checkBody(w, r); err != nil {
		return err
	}
	if rt.Only != "" || rt.PerNode {
		if err := keepBody(r); err != nil {
			return err
		}
	}
	if rt.PerNode {
		rt.Handle = a.onNamedNode(rt.Handle)
	}
	if c.browser {
		w = &measuredWarnings{ResponseWriter: w}
	}
	x := a.inspection(r, rt.Right)
	if rt.Recorded {
		w = inspected{w, x}
	}
	asked := Asked{Caller: c, Route: &rt, inspection: x, before: a.beforePeopleMove(&rt)}
	if rt.Method != http.MethodGet {
		asked.start = a.Pool.State()
	}
	err = rt.Handle(w, r.WithContext(context.WithValue(r.Context(), AskedKey{}, asked)))
	if err != nil && known {
		a.RecordRefused(rt, r, c, err)
	}
	return err
}

// rightFor returns the right by which a request is admitted or refused.
func (rt *Route) rightFor(r *http.Request, c Caller) roles.Action {
	if rt.PreviewRight != "" && AsksWhatIf(r) && c.Roles.May(rt.PreviewRight) {
		return rt.PreviewRight
	}
	return rt.Right
}

// wait returns when the turn of a request has come, or refuses it. Changes do not wait: they may be what ends an overload.
func (a *Server) wait(rt *Route, r *http.Request) error {
	switch {
	case rt.Imports:
		return a.Admission.Wait(r.Context(), admission.Import, 1, admission.Briefly)
	case rt.Recorded:
		return a.Admission.Wait(r.Context(), admission.Search, 1, admission.Briefly)
	}
	return nil
}

// catchUp waits until this node has all that the pool has committed, so that a read misses nothing that came through
// another node.
func (a *Server) catchUp(ctx context.Context) error {
	self := chat.Origin{By: event.NodePrincipal(a.Node)}.AsPool()
	out, err := a.Pool.Submit(ctx, chat.Request{Origin: self, Command: &chat.QueryLeader{}})
	if err == nil {
		return nil
	}
	if out.Offset != 0 { // a refusal by the leader also has the end of the log
		return a.Pool.Await(ctx, out.Offset)
	}
	refusal := *chat.AsRefusal(err)
	refusal.Text = "nothing was read, because this request could not be recorded in the log: " + refusal.Text
	return &refusal
}

// check refuses unknown parameters and invalid values, so that a misspelt parameter is not ignored.
func (rt *Route) check(q url.Values) error {
	for name, values := range q {
		i := slices.IndexFunc(rt.Params, func(p Param) bool { return p.Name == name })
		if i < 0 && name == Purpose.Name && rt.Method == http.MethodGet { // a command sends it with all its requests
			continue
		}
		if i < 0 {
			return chat.Refuse(chat.CodeInvalid, "%s %s has no parameter %q", rt.Method, rt.Path, name).
				Because(chat.CauseUnknownParameter, name)
		}
		p := rt.Params[i]
		if len(values) > 1 && !p.Many {
			return chat.Refuse(chat.CodeInvalid, "parameter %s is given %d times", name, len(values)).InField(name)
		}
		for _, v := range values {
			if p.Kind == "boolean" && v != "true" && v != "false" {
				return chat.Refuse(chat.CodeInvalid, "%s=%q is neither true nor false", name, v).InField(name)
			}
			if p.Values != nil && v != "" && !slices.Contains(p.Values, objects.Lower(v)) {
				return chat.Refuse(chat.CodeInvalid, "%s=%q is not one of %v", name, v, p.Values).InField(name)
			}
		}
	}
	return nil
}

// hour is a part of the identity of records that are written once an hour.
func (a *Server) hour() string { return (a.Now() / event.Time(3600e9)).String() }

// maxFilter is the maximum length of a refused request in its record, in bytes.
const maxFilter = 1024

// isPool reports whether a name is one of this pool: its domain, or the host of its address.
func isPool(s *chat.State, name string) bool {
	_, host, _ := strings.Cut(strings.TrimPrefix(s.PoolURI(), "sip:"), "@")
	return strings.EqualFold(name, s.Domain()) || strings.EqualFold(name, host)
}
