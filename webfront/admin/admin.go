// Package admin is the HTTPS JSON API for administrators and the command line. Every change is a command, decided by
// the same rules as commands of users.
//
// Each route declares the right that it needs (package projections/chat/roles), its parameters, and the types of its
// request body and response. openapi.yaml is generated from these declarations. Errors are problem details (RFC 9457)
// that give the code of the refusal, the rule that was broken, and the principal that the refusal concerns.
//
// When an administrator reads other people's data (messages, events, an export), the log first records the read. The
// API responds to a change once all running nodes have applied it, or after a timeout. After a timeout, the response
// names the nodes that have not applied the change.
//
// This package has the routes for the pool, the directory, rooms and messages. Those for compliance officers are in
// internal/officer, and what all routes share is in internal/core.
package admin

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/projections/chat"
	"parley/webfront/admin/core"
	"parley/webfront/admin/internal/officer"
)

// ErrNotLeader says that only the leader can do this.
var ErrNotLeader = fmt.Errorf("this node does not lead: %w", chat.ErrUnavailable)

// API is the handler.
type API struct {
	core.Options
	core         *core.Server
	mux          *http.ServeMux
	table        []core.Route
	listCounting time.Duration // how long the list of requests counts their effects
	upkeep       upkeep
}

// New returns the API. It serves the paths that begin with Prefix.
func New(o core.Options) (*API, error) {
	a := &API{Options: o, mux: http.NewServeMux(), listCounting: maxListCounting}
	var err error
	if a.core, err = core.New(&a.Options); err != nil {
		return nil, err
	}
	a.table = core.Explained(a.routes())
	for _, r := range a.table {
		a.mux.Handle(r.Method+" "+adminapi.Prefix+r.Path, a.core.Handler(r))
	}
	a.mux.HandleFunc(adminapi.Prefix+"/", func(w http.ResponseWriter, r *http.Request) {
		refusal := chat.Refuse(chat.CodeNotFound, "no such resource: %s %s", r.Method, r.URL.Path)
		answer.WriteProblem(w, refusal.Because(chat.CauseUnknownRoute, ""))
	})
	return a, nil
}

// routes is the table of all routes.
func (a *API) routes() []core.Route {
	return slices.Concat(
		a.poolRoutes(), serve(a, objects.Rooms(&a.core.Env)), a.messageRoutes(), officer.Routes(a.core),
		a.reviewActionRoutes(),
		serve(a, objects.Categories()), serve(a, objects.AddIns()), a.eligibleRoutes(),
		a.botRoutes(),
		serve(a, objects.Users(&a.core.Env)), a.signInRoutes(), serve(a, objects.Groups()), serve(a, objects.Units()),
		a.directoryRoutes(), a.sourceRoutes(), serve(a, objects.Policies()), a.grantRoutes(),
		serve(a, objects.Configurations()), serve(a, objects.Compliances()), serve(a, objects.Endpoints()),
		a.adminRoutes(), a.tokenRoutes(), a.logRoutes(), a.keyRoutes(), a.dataRoutes(), a.backupRoutes(),
		a.approvalRoutes(), a.consoleRoutes(), a.factorRoutes(), a.devicePasswordRoutes(),
		a.overviewRoutes(), a.whyRoutes(), a.upgradeRoutes(),
		a.nameRoutes(), a.resumeRoutes(), a.traceRoutes(), a.fileReadingRoutes(), a.monitoringNoticeRoutes(),
	)
}

// ServeHTTP serves a request.
func (a *API) ServeHTTP(w http.ResponseWriter, r *http.Request) { a.mux.ServeHTTP(w, r) }
