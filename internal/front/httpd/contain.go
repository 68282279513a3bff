package httpd

import (
	"net/http"

	"parley/internal/base/panics"
	"parley/internal/front/answer"
)

// ContainPanics answers a request with 500 if its handler panics. If the answer has begun, it aborts the connection
// instead, so that no client takes a part for the whole. It needs a panics.Recorder in the context of the request.
func ContainPanics(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		tracked := &trackedAnswer{ResponseWriter: w}
		err := panics.From(r.Context()).Run(panics.Place{Kind: panics.Request}, func() { next.ServeHTTP(tracked, r) })
		if err != nil {
			tracked.fail(err)
		}
	})
}

// trackedAnswer knows whether its status has been set.
type trackedAnswer struct {
	http.ResponseWriter
	begun bool
}

func (a *trackedAnswer) fail(err error) {
	if a.begun {
		panic(http.ErrAbortHandler)
	}
	header := a.Header()
	clear(header) // they describe another answer, and may have a cookie
	header.Set("Cache-Control", "no-store")
	header.Set("X-Content-Type-Options", "nosniff")
	answer.WriteProblem(a.ResponseWriter, err)
}

func (a *trackedAnswer) WriteHeader(status int) {
	if status >= http.StatusOK { // not for an interim status, which a proxy sends from another goroutine
		a.begun = true
	}
	a.ResponseWriter.WriteHeader(status)
}

func (a *trackedAnswer) Write(b []byte) (int, error) {
	a.begun = true
	return a.ResponseWriter.Write(b)
}

// FlushError is for http.ResponseController.
func (a *trackedAnswer) FlushError() error {
	a.begun = true
	return http.NewResponseController(a.ResponseWriter).Flush()
}

// Unwrap is for http.ResponseController.
func (a *trackedAnswer) Unwrap() http.ResponseWriter { return a.ResponseWriter }
