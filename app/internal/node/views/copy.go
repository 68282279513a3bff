package views

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/search"
)

// CopyFrom is how many events a projection or an index must lack for a copy to pay.
const CopyFrom = 100_000

// copySilence is how long a copy may stand still. Erasures on both nodes wait for its end.
const copySilence = time.Minute

// Copier gets derived data from other nodes, which saves this node reading the log for it.
type Copier struct {
	Views  *Views // not needed for the index
	Search *search.Search
	Log    projections.Source
	State  func() *chat.State
	Client func(event.NodeID) *http.Client
	Ahead  event.Offset // the other node's data must be further by more than this
	Logger *slog.Logger

	refused map[event.NodeID]bool // a copy of their projections has failed
	logged  map[string]bool       // reasons why a node offers nothing
}

// CopyIndex copies the index of messages from the first of some nodes that can give it. If none can, the index is as
// it was.
func (c *Copier) CopyIndex(ctx context.Context, others []adminapi.Member) {
	for _, m := range others {
		want, began := c.Search.Wanted(), time.Now()
		if want.After += c.Ahead; want.After >= c.Log.Head().Offset {
			return
		}
		path := fmt.Sprintf("%s?version=%d&after=%d", IndexPath, want.Version, want.After)
		switch err := c.fetch(ctx, m, path, func(body io.Reader) error { return c.receiveIndex(ctx, body) }); {
		case err == nil:
			c.Logger.Info("the search index was copied from another node", "from", m.ID, "seconds", time.Since(began).Seconds())
			return
		case ctx.Err() != nil:
			return
		case !errors.Is(err, errNotOffered):
			c.Logger.Warn("the search index could not be copied from another node; if no other has it, this node makes its own", "from", m.ID, "error", err)
		}
	}
}

func (c *Copier) receiveIndex(ctx context.Context, body io.Reader) error {
	if c.Views != nil {
		name := c.Search.Runners()[1].Name()
		defer c.Views.steps.end(name)
		body = c.Views.steps.counting(name, body, 0)
	}
	return c.Search.Receive(ctx, body)
}

// errNotOffered says that a node does not have what it was asked for.
var errNotOffered = errors.New("it offers no such copy")

// answerError is the answer of a node that gives no copy.
type answerError struct{ text string }

func (e answerError) Error() string { return e.text }

// fetch passes the answer of another node to receive.
func (c *Copier) fetch(ctx context.Context, m adminapi.Member, path string, receive func(io.Reader) error) error {
	transfer, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	silence := time.AfterFunc(copySilence, func() { cancel(fmt.Errorf("it has sent nothing for %v", copySilence)) })
	defer silence.Stop()
	req, err := http.NewRequestWithContext(transfer, http.MethodGet, "https://"+m.HTTPS+path, nil)
	if err != nil {
		return err
	}
	resp, err := c.Client(m.ID).Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close() //nolint:errcheck // read only
	switch resp.StatusCode {
	case http.StatusOK:
		return receive(watched{resp.Body, silence})
	case http.StatusNotFound:
		return errNotOffered
	}
	reason, _ := io.ReadAll(io.LimitReader(resp.Body, 500)) // the status is enough
	return answerError{fmt.Sprintf("it answers %s: %s", resp.Status, strings.TrimSpace(string(reason)))}
}

// watched puts a timer off with each read.
type watched struct {
	io.Reader
	silence *time.Timer
}

func (w watched) Read(b []byte) (int, error) {
	w.silence.Reset(copySilence)
	return w.Reader.Read(b)
}
