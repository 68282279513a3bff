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

// supervisionProver is a Prover that can write the report of a supervision.
type supervisionProver interface {
	// ProveSupervision is like Prover.Case. The pieces of each file follow each other.
	ProveSupervision(ctx context.Context, name string, period event.Period, earlier int64,
		begin func() error, write func(name string, piece []byte) error) error
}

func (a *API) supervisionProofRoutes() []core.Route {
	return []core.Route{{
		Method: "GET", Path: "/supervisions/{supervision}/proof", Right: roles.SupervisionRead,
		Recorded: true, Zip: true, Handle: a.proving(a.proveSupervision),
		Params: []core.Param{
			{Name: "since", Kind: "date-time", Doc: "begin with the period that was open then; default: the first"},
			{Name: "until", Kind: "date-time", Doc: "end with the period that was open then; default: the latest"},
			{Name: "earlier", Kind: "integer", Doc: "size of an earlier checkpoint, for a consistency proof"},
			coverParam,
		},
		Summary: "A signed report of a supervision, also a removed one, as one zip file for parley-verify. " +
			"It has no texts. If the rest cannot be written, the connection is aborted",
	}}
}

func (a *API) proveSupervision(w http.ResponseWriter, r *http.Request, p adminapi.Prover) error {
	query := core.QueryOf(r)
	period, earlier := query.Period("since", "until"), query.Size("earlier")
	if query.Err != nil {
		return query.Err
	}
	prover, ok := p.(supervisionProver)
	if !ok {
		return chat.Refuse(chat.CodeUnavailable, "this node cannot prove supervisions; ask another one")
	}
	done, err := a.AcquireReplaySlot()
	if err != nil {
		return err
	}
	defer done()
	name := r.PathValue("supervision")
	zip := a.newProofZip(w, r, a.Now().UTC().Format("supervision-2006-01-02-150405.zip"))
	begin := func() error { return a.RecordRead(r, event.Disclosure{Name: name}) }
	return a.endZip(r, zip, prover.ProveSupervision(r.Context(), name, period, earlier, begin, zip.Piece))
}
