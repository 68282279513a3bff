// Package trialbanner makes every page of a trial copy say that it is a copy. It adds a banner to the finished HTML,
// so the web client, the console and the manual need no code for it, and production loads none.
package trialbanner

import (
	"bytes"
	"embed"
	"fmt"
	"net/http"
	"strings"
)

//go:embed trial-copy.css trial-copy.js
var assets embed.FS

const (
	sheet  = `<link rel="stylesheet" href="/trial-copy.css">`
	script = `<script type="module" src="/trial-copy.js"></script>`
	banner = `<aside id="trial-copy" lang="en" aria-label="Trial copy">This is a trial copy. %s</aside>`

	forUsers = "Nothing here is archived or reaches production."
	// A browser shows no warning that comes with a download.
	forOfficers = "Do not hand out its exports and proofs: they may carry production's signature."
)

// Handler adds the banner to the pages that next serves.
func Handler(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch path := r.URL.Path; {
		case path == "/trial-copy.css" || path == "/trial-copy.js":
			http.ServeFileFS(w, r, assets, path)
		case path == "/" || path == "/rooms":
			serveWithBanner(w, r, next, sheet+script, forUsers)
		case path == "/admin":
			serveWithBanner(w, r, next, sheet+script, forOfficers)
		case strings.HasPrefix(path+"/", "/help/"): // the manual runs no scripts
			serveWithBanner(w, r, next, sheet, forUsers)
		default:
			next.ServeHTTP(w, r)
		}
	})
}

func serveWithBanner(w http.ResponseWriter, r *http.Request, next http.Handler, head, advice string) {
	r = r.Clone(r.Context())
	for _, name := range []string{"Accept-Encoding", "If-None-Match", "Range"} { // the whole page is needed, as text
		r.Header.Del(name)
	}
	page := &heldResponse{ResponseWriter: w, status: http.StatusOK}
	next.ServeHTTP(page, r)
	body := page.body.Bytes()
	if strings.HasPrefix(w.Header().Get("Content-Type"), "text/html") {
		// Modules run in their order, and this one must find the banner before the page removes it.
		body = bytes.Replace(body, []byte("</title>"), []byte("</title>"+head), 1)
		body = bytes.Replace(body, []byte("</body>"), fmt.Appendf(nil, banner+"</body>", advice), 1)
		w.Header().Del("Content-Length")
		w.Header().Del("ETag")
	}
	w.WriteHeader(page.status)
	_, _ = w.Write(body) // an error means that the browser has gone
}

// heldResponse keeps a response back, apart from its headers.
type heldResponse struct {
	http.ResponseWriter
	status int
	body   bytes.Buffer
}

func (h *heldResponse) WriteHeader(status int) { h.status = status }

func (h *heldResponse) Write(b []byte) (int, error) { return h.body.Write(b) }
