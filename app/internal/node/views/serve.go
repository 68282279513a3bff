package views

import (
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/klauspost/compress/s2"

	"parley/internal/version"
	"parley/log/event"
	"parley/search"
)

// IndexPath is where a node gives its index of messages to others.
const IndexPath = "/search/v1/messages"

// Where a node gives its projections and snapshots to others.
const (
	OfferPath     = "/views/v1/offer"
	rowsPath      = "/views/v1/rows/"      // and the name of a projection
	snapshotsPath = "/views/v1/snapshots/" // and an offset
)

// offer says what a node can give to another one.
type offer struct {
	Release     string                 `json:"release"`
	Head        event.Offset           `json:"head"` // of its log
	Projections map[string]offeredRows `json:"projections"`
	Snapshots   []event.Offset         `json:"snapshots"`
}

type offeredRows struct {
	Offset event.Offset `json:"offset"`
	Bytes  uint64       `json:"bytes"` // roughly, after compression
}

// ServeCopies adds the routes at which other nodes get copies. While objection returns an error, they get no
// projections and no snapshots.
func (v *Views) ServeCopies(mux *http.ServeMux, objection func() error) {
	mux.HandleFunc("GET "+IndexPath, forNodes(v.serveIndex))
	for path, serve := range map[string]http.HandlerFunc{
		OfferPath: v.serveOffer, rowsPath + "{name}": v.serveRows, snapshotsPath + "{offset}": v.serveSnapshot,
	} {
		mux.HandleFunc("GET "+path, forNodes(func(w http.ResponseWriter, r *http.Request) {
			if err := cmp.Or(objection(), v.copyObjection()); err != nil {
				http.Error(w, err.Error(), http.StatusConflict)
				return
			}
			serve(w, r)
		}))
	}
}

// forNodes admits only other nodes. Nobody else has a certificate of the pool's authority.
func forNodes(serve http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.TLS == nil || len(r.TLS.VerifiedChains) == 0 {
			http.Error(w, "only nodes of the pool may do this", http.StatusForbidden)
			return
		}
		serve(w, r)
	}
}

func (v *Views) serveIndex(w http.ResponseWriter, r *http.Request) {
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

func (v *Views) serveOffer(w http.ResponseWriter, _ *http.Request) {
	o := offer{Release: version.Number, Head: v.log.Head().Offset, Snapshots: v.Snapshots.Offsets(),
		Projections: map[string]offeredRows{}}
	for _, r := range v.with(copyable) {
		if r.Err() == nil {
			o.Projections[r.Name()] = offeredRows{Offset: r.Offset(), Bytes: r.DiskUsage()}
		}
	}
	_ = json.NewEncoder(w).Encode(o) // it fails if the connection is gone
}

func (v *Views) serveRows(w http.ResponseWriter, r *http.Request) {
	for _, runner := range v.with(copyable) {
		if runner.Name() == r.PathValue("name") {
			v.sendCompressed(w, r, runner.Send)
			return
		}
	}
	http.NotFound(w, r)
}

func (v *Views) serveSnapshot(w http.ResponseWriter, r *http.Request) {
	at, err := strconv.ParseUint(r.PathValue("offset"), 10, 64)
	if err != nil || !slices.Contains(v.Snapshots.Offsets(), event.Offset(at)) {
		http.NotFound(w, r)
		return
	}
	v.sendCompressed(w, r, func(w io.Writer) error { return v.Snapshots.Send(w, event.Offset(at)) })
}

func (v *Views) sendCompressed(w http.ResponseWriter, r *http.Request, send func(io.Writer) error) {
	compressed := s2.NewWriter(impatient{w}, s2.WriterConcurrency(1))
	err := send(compressed)
	if err == nil {
		err = compressed.Close()
	}
	if err != nil { // the other node notices that the copy is incomplete
		v.logger.Warn("a copy could not be sent to another node", "path", r.URL.Path, "error", err)
	}
}

// impatient gives up on a node that does not read.
type impatient struct{ w http.ResponseWriter }

func (i impatient) Write(b []byte) (int, error) {
	// This fails if the connection is gone, and then the write fails too.
	_ = http.NewResponseController(i.w).SetWriteDeadline(time.Now().Add(copySilence))
	return i.w.Write(b)
}
