package officer

import (
	"context"
	"net/http"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
)

// wallProver is a Prover that can prove walls.
type wallProver interface {
	// ProveWall is like Prover.Case. The pieces of each file follow each other.
	ProveWall(ctx context.Context, wall string, period event.Period, earlier int64, short bool,
		begin func() error, write func(name string, piece []byte) error) error
}

// coverParam also accepts false, which the command of 0.7 sends with --for-verifier 0.5.
var coverParam = core.Param{Name: "cover", Kind: "boolean", Doc: newestFormatDoc + "true"}

func (a *API) wallProofRoutes() []core.Route {
	return []core.Route{{Method: "GET", Path: "/walls/{wall}/proof", Right: roles.WallRead, Recorded: true, Zip: true, Handle: a.proving(a.proveWall),
		Params: []core.Param{
			{Name: "since", Kind: "date-time", Doc: "start of the period; default: since the barrier was set"},
			{Name: "until", Kind: "date-time", Doc: "its end; default: now, or the removal of the barrier"},
			{Name: "earlier", Kind: "integer", Doc: "size of an earlier checkpoint, for a consistency proof"},
			coverParam,
			{Name: "version", Values: []string{"3"}, Doc: newestFormatDoc + "3"},
			{Name: "short", Kind: "boolean", Default: true, Doc: "of the time before the period, include only " +
				"what decides who may read which room; false: all events since the pool began"}},
		Summary: "A signed report on whether an information barrier held, also a removed one, as one zip file " +
			"for parley-verify. It has no messages. If the rest cannot be written, the connection is aborted"}}
}

func (a *API) proveWall(w http.ResponseWriter, r *http.Request, p adminapi.Prover) error {
	v := core.QueryOf(r)
	period, earlier := v.Period("since", "until"), v.Size("earlier")
	prover, ok := p.(wallProver)
	if !ok {
		v.Fail(chat.Refuse(chat.CodeUnavailable, "this node cannot prove information barriers; ask another one"))
	}
	if v.Err != nil {
		return v.Err
	}
	done, err := a.AcquireReplaySlot()
	if err != nil {
		return err
	}
	defer done()
	z := a.newProofZip(w, r, a.Now().UTC().Format("wall-2006-01-02-150405.zip"))
	name, short := r.PathValue("wall"), v.Get("short") != "false"
	begin := func() error { return a.RecordRead(r, event.Disclosure{Details: true, Name: name}) }
	return a.endZip(r, z, prover.ProveWall(r.Context(), name, period, earlier, short, begin, z.Piece))
}
