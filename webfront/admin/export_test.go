package admin

import (
	"net/http"
	"time"

	"parley/internal/objects"
	"parley/projections/chat/roles"
)

// Route is a row of the table of routes, for tests.
type Route struct {
	Method, Path, Summary string
	Only                  string
	Right                 roles.Action
	Nodes, Recorded       bool
	Lines, Zip, File      bool
	In, Out, Foreseen     any
	Status                int
	Params                []objects.Param
}

// Routes returns the table of routes, with paths without Prefix.
func Routes(a *API) (out []Route) {
	for _, r := range a.table {
		x := Route{Method: r.method, Path: r.path, Summary: r.summary, Right: r.right, Nodes: r.nodes, Recorded: r.recorded, Only: r.only,
			Lines: r.lines, Zip: r.zip, File: r.file, In: r.in, Out: r.out, Foreseen: r.foreseen, Status: r.status, Params: r.params}
		if x.Status == 0 {
			x.Status = http.StatusOK
		}
		out = append(out, x)
	}
	return out
}

// SetConfirm sets how long a change waits for other nodes.
func SetConfirm(a *API, d time.Duration) { a.confirm = d }

// SetEffectBudget sets how many messages the preview of one change may read.
func SetEffectBudget(a *API, messages int) { a.effectBudget = messages }

// Rebuild takes one of the places for long reads.
func Rebuild(a *API) (done func(), err error) { return a.rebuild() }

// LeaveNoTimeForEffects lets the list of requests run out of time at once.
func LeaveNoTimeForEffects(a *API) { a.listCounting = 0 }
