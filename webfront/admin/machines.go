package admin

import (
	"context"
	"net/http"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/panics"
	"parley/internal/front/answer"
	"parley/projections/chat"
)

// machineWithin is how long to wait for another node.
const machineWithin = 5 * time.Second

func (a *API) getMachine(w http.ResponseWriter, r *http.Request) error {
	if a.Machine == nil {
		return chat.Refuse(chat.CodeUnavailable, "this node cannot tell its clock, disk and settings; ask another one")
	}
	m, err := a.Machine(r.Context(), adminapi.Member{ID: a.Options.Node})
	if err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, m)
}

func (a *API) listMachines(w http.ResponseWriter, r *http.Request) error {
	return answer.JSON(w, http.StatusOK, a.machines(r.Context()))
}

func (a *API) machines(ctx context.Context) []adminapi.Machine {
	if a.Machine == nil {
		return []adminapi.Machine{}
	}
	ctx, cancel := context.WithTimeout(ctx, machineWithin)
	defer cancel()
	members := a.Pool.Members()
	out := make([]adminapi.Machine, len(members))
	var wg panics.WaitGroup
	for i, m := range members {
		wg.Go(func() {
			ctx, cancel := a.core.ShortenIfSilent(ctx, m.ID)
			defer cancel()
			before := time.Now()
			got, err := a.Machine(ctx, m)
			if err != nil {
				got = adminapi.Machine{Error: err.Error()}
			}
			got.Node, got.AskedMS = m.ID, before.Add(time.Since(before)/2).UnixMilli()
			out[i] = got
		})
	}
	wg.Wait()
	return out
}
