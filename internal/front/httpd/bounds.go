package httpd

import (
	"errors"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	"parley/internal/base/panics"
	"parley/internal/front/answer"
	"parley/projections/chat"
)

// Limits of requests on all HTTP ports. The size of a body is limited by its route.
const (
	maxAddress = 256 << 10 // bytes of path and query, which can have a list of terms
	maxHeaders = 64 << 10
	maxHead    = 384 << 10 // of both: up to here a request is read, so that its refusal can name the limit

	bodySilence = 30 * time.Second // how long a body may stand still, and how far it may fall behind bodyPace
	bodyPace    = 1024             // bytes a second
)

// bounded refuses requests with too large a head, and bodies that are compressed or too slow.
func bounded(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ContentLength != 0 {
			body := &pacedBody{ReadCloser: r.Body, control: http.NewResponseController(w), credit: bodySilence}
			body.allow() // the server itself reads what a handler has left
			defer body.end()
			r = r.WithContext(r.Context()) // a copy: the server knows its own body by its type
			r.Body = body
		}
		if err := checkHead(r); err != nil {
			answer.WriteProblem(w, err)
			return
		}
		next.ServeHTTP(w, r)
	})
}

func checkHead(r *http.Request) error {
	size := len(r.Host)
	for name, values := range r.Header {
		for _, v := range values {
			size += len(name) + len(v) + len(": \r\n")
		}
	}
	switch {
	case len(r.RequestURI) > maxAddress:
		return chat.Refuse(answer.CodeLongAddress, "path and query have %d bytes; the maximum is %d", len(r.RequestURI), maxAddress)
	case size > maxHeaders:
		return chat.Refuse(answer.CodeLargeHeaders, "the headers have %d bytes; the maximum is %d", size, maxHeaders)
	}
	// Other values are ignored: some systems name their character set here.
	for coding := range strings.SplitSeq(strings.ToLower(strings.Join(r.Header.Values("Content-Encoding"), ",")), ",") {
		switch coding = strings.TrimSpace(coding); coding {
		case "gzip", "x-gzip", "deflate", "br", "zstd", "compress":
			if r.ContentLength != 0 {
				return chat.Refuse(answer.CodeCompressed, "the body is compressed with %s; send it without Content-Encoding", coding)
			}
		}
	}
	return nil
}

// pacedBody is a body that must keep coming. Only the time that is spent waiting for it counts.
type pacedBody struct {
	io.ReadCloser
	credit time.Duration // how long the next read may wait

	mu      panics.Mutex             // a proxy may read after its handler has returned
	control *http.ResponseController // nil after the end: a deadline would then end a long answer, or another request
}

func (b *pacedBody) Read(p []byte) (int, error) {
	b.allow()
	began := time.Now()
	n, err := b.ReadCloser.Read(p)
	b.credit = min(b.credit-time.Since(began)+time.Duration(n)*time.Second/bodyPace, bodySilence)
	if err != nil {
		b.end()
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		err = chat.Refuse(answer.CodeTooSlow, "the body of the request came too slowly; the minimum is %d bytes a second, and it may pause for %v", bodyPace, bodySilence)
	}
	return n, err
}

func (b *pacedBody) allow() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.control != nil {
		_ = b.control.SetReadDeadline(time.Now().Add(b.credit)) // it fails if the connection is gone
	}
}

func (b *pacedBody) end() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.control = nil
}
