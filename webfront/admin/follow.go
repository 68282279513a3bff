package admin

import (
	"context"
	"net/http"

	"parley/log/event"
	"parley/webfront/admin/core"
)

// followed is the log for a client that follows it. It ends when the client's token expires or is revoked, or when its
// role is removed; the client gets no event after that.
type followed struct {
	core.Log
	api *API
	r   *http.Request // the request with the token
}

// Read returns events that the client may see as of the last of them, because the state may be behind the log.
func (f followed) Read(from event.Offset, most int) ([]event.Envelope, error) {
	run, err := f.Log.Read(from, most)
	if err == nil && len(run) > 0 {
		err = f.api.Pool.Await(f.r.Context(), run[len(run)-1].Offset)
	}
	if err == nil {
		err = core.InspectionOf(f.r).May()
	}
	if err != nil {
		return nil, err
	}
	return run, nil
}

// WaitFor waits for an event while the client has the right to see it.
func (f followed) WaitFor(ctx context.Context, at event.Offset) error {
	for {
		short, cancel := context.WithTimeout(ctx, core.AskAgain)
		err := f.Log.WaitFor(short, at)
		over := short.Err() != nil && ctx.Err() == nil
		cancel()
		if err == nil || !over {
			return err
		}
		if err := core.InspectionOf(f.r).May(); err != nil {
			return err
		}
	}
}
