package gate

import (
	"io"
	"maps"
	"net/http"
	"strings"
	"time"

	"parley/projections/chat"
	"parley/projections/files"
)

// Download answers a request for a file, or for a small version of it, with content and the headers that describe it. Package http
// works out what the request's ranges and conditions come to, and the download is recorded if that is an answer with content. It ends
// when the user loses the right. After an error nothing was sent.
func (g Gate) Download(w http.ResponseWriter, r *http.Request, f *files.File, content io.ReadSeeker, describe http.Header) error {
	return g.View(nil, w, r, f, content, describe)
}

// View is Download for a player or another viewer, which fetches a file in parts. The parts that continue one of the
// recent viewings need no record of their own. Without recent, each part is recorded.
func (g Gate) View(recent *Viewings, w http.ResponseWriter, r *http.Request, f *files.File, content io.ReadSeeker,
	describe http.Header,
) error {
	d := &download{gate: g, recent: recent, to: w, r: r, file: f, header: w.Header().Clone()}
	if err := d.may(); err != nil {
		return err
	}
	maps.Copy(d.header, describe)
	http.ServeContent(d, r, "", time.Time{}, content)
	return d.refused
}

// download holds an answer back until it is recorded.
type download struct {
	gate    Gate
	recent  *Viewings // may be nil
	to      http.ResponseWriter
	r       *http.Request
	file    *files.File
	header  http.Header
	begun   bool
	refused error
}

func (d *download) may() error { return d.gate.pool.State().MayDownload(d.file.Room, d.gate.who.By) }

func (d *download) Header() http.Header { return d.header }

func (d *download) WriteHeader(status int) {
	d.begun = true
	if status < http.StatusMultipleChoices && d.r.Method != http.MethodHead {
		d.refused = d.record()
	}
	if d.refused == nil {
		maps.Copy(d.to.Header(), d.header)
		d.to.WriteHeader(status)
	}
}

func (d *download) record() error {
	which := viewing{d.gate.who.By, d.gate.who.Endpoint, d.file.ID}
	part := d.header.Get("Content-Range")
	isLaterPart := part != "" && !strings.HasPrefix(part, "bytes 0-")
	if d.recent != nil && isLaterPart && d.recent.has(which) {
		return nil
	}
	command := &chat.DownloadFile{Room: d.file.Room, File: d.file.ID, Extension: d.file.Extension}
	_, err := d.gate.record(d.r.Context(), command)
	if d.recent != nil && err == nil {
		d.recent.add(which)
	}
	return err
}

func (d *download) Write(b []byte) (int, error) {
	if !d.begun {
		d.WriteHeader(http.StatusOK)
	}
	if d.refused != nil {
		return 0, d.refused
	}
	if err := d.may(); err != nil {
		return 0, err // the client sees that it has less than Content-Length
	}
	return d.to.Write(b)
}
