package views

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"parley/internal/adminapi"
	"parley/log/event"
	"parley/projections"
	"parley/projections/chat"
	"parley/search"
)

// IndexPath is where a node gives its index of messages to others.
const IndexPath = "/search/v1/messages"

// CopyFrom is how many events an index must lack for a copy to pay.
const CopyFrom = 100_000

// copySilence is how long a copy may stand still. Erasures on the node that receives it wait for its end.
const copySilence = time.Minute

// ServeIndex serves other nodes. Nobody else has a certificate of the pool's authority.
func (v *Views) ServeIndex(w http.ResponseWriter, r *http.Request) {
	if r.TLS == nil || len(r.TLS.VerifiedChains) == 0 {
		http.Error(w, "only nodes of the pool may do this", http.StatusForbidden)
		return
	}
	version, err := strconv.Atoi(r.URL.Query().Get("version"))
	after, also := strconv.ParseUint(r.URL.Query().Get("after"), 10, 64)
	if err != nil || also != nil {
		http.Error(w, "version and after must be numbers", http.StatusBadRequest)
		return
	}
	err = v.Search.Send(impatient{w}, search.Wanted{Version: version, After: event.Offset(after)})
	if errors.Is(err, search.ErrNoCopy) {
		http.Error(w, err.Error(), http.StatusNotFound)
	} else if err != nil { // the other node notices that the copy is incomplete
		v.logger.Warn("the search index could not be sent to another node", "error", err)
	}
}

// impatient gives up on a node that does not read.
type impatient struct{ w http.ResponseWriter }

func (i impatient) Write(b []byte) (int, error) {
	_ = http.NewResponseController(i.w).SetWriteDeadline(time.Now().Add(copySilence)) // it fails if the connection is gone
	return i.w.Write(b)
}

// Copier gets the index of messages from another node.
type Copier struct {
	Search *search.Search
	Log    projections.Source
	State  func() *chat.State
	Client func(event.NodeID) *http.Client
	Ahead  event.Offset // the other index must be further by more than this
	Logger *slog.Logger
}

// Run copies from the first of some nodes that can give it. If none can, the index is as it was.
func (c *Copier) Run(ctx context.Context, others []adminapi.Member) {
	for _, m := range others {
		want, began := c.Search.Wanted(), time.Now()
		if want.After += c.Ahead; want.After >= c.Log.Head().Offset || !c.State().Uses(event.Format03) {
			return
		}
		switch err := c.from(ctx, m, want); {
		case err == nil:
			c.Logger.Info("the search index was copied from another node", "from", m.ID, "seconds", time.Since(began).Seconds())
			return
		case ctx.Err() != nil:
			return
		case !errors.Is(err, search.ErrNoCopy):
			c.Logger.Warn("the search index could not be copied from another node; if no other has it, this node makes its own", "from", m.ID, "error", err)
		}
	}
}

func (c *Copier) from(ctx context.Context, m adminapi.Member, want search.Wanted) error {
	transfer, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	silence := time.AfterFunc(copySilence, func() { cancel(fmt.Errorf("it has sent nothing for %v", copySilence)) })
	defer silence.Stop()
	u := url.URL{Scheme: "https", Host: m.HTTPS, Path: IndexPath, RawQuery: fmt.Sprintf("version=%d&after=%d", want.Version, want.After)}
	req, err := http.NewRequestWithContext(transfer, http.MethodGet, u.String(), nil)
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
		return c.Search.Receive(ctx, watched{resp.Body, silence})
	case http.StatusNotFound:
		return search.ErrNoCopy
	}
	return fmt.Errorf("it answers %s", resp.Status)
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
