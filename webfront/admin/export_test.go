package admin

import (
	"net/http"
	"time"

	"parley/internal/admin/objects"
	"parley/projections/chat/roles"
)

// Route is a row of the table of routes, for tests.
type Route struct {
	Method, Path, Summary string
	Only                  string
	Right                 roles.Action
	Nodes, Recorded       bool
	Lines, Zip, File      bool
	Upload                bool
	In, Out, Foreseen     any
	Status                int
	Params                []objects.Param
}

// Routes returns the table of routes, with paths without Prefix.
func Routes(a *API) (out []Route) {
	for _, r := range a.table {
		x := Route{Method: r.Method, Path: r.Path, Summary: r.Summary, Right: r.Right, Nodes: r.Nodes, Recorded: r.Recorded, Only: r.Only,
			Lines: r.Lines, Zip: r.Zip, File: r.File, Upload: r.Upload, In: r.In, Out: r.Out, Foreseen: r.Foreseen,
			Status: r.Status, Params: r.Params}
		if x.Status == 0 {
			x.Status = http.StatusOK
		}
		out = append(out, x)
	}
	return out
}

// SetConfirm sets how long a change waits for other nodes.
func SetConfirm(a *API, d time.Duration) { a.core.ConfirmWithin = d }

// SetEffectBudget sets how many messages the preview of one change may read.
func SetEffectBudget(a *API, messages int) { a.core.EffectBudget = messages }

// Rebuild takes one of the places for long reads.
func Rebuild(a *API) (done func(), err error) { return a.core.AcquireReplaySlot() }

// LeaveNoTimeForEffects lets the list of requests run out of time at once.
func LeaveNoTimeForEffects(a *API) { a.listCounting = 0 }

// SetQuickEvents sets how many events a search reads to find received messages without a place for a replay.
func SetQuickEvents(a *API, events int64) { a.core.Received.QuickEvents = events }
