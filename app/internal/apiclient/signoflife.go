package apiclient

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"
)

// A request fails after silentRounds rounds without a sign of life. In all but the first, the node is probed.
const silentRounds = 10

// silence is the error of a node that has given no sign of life for this time.
type silence time.Duration

func (s silence) Error() string {
	return fmt.Sprintf("it has given no sign of life for %v, so it hangs or is cut off", time.Duration(s))
}

// watchful is a transport without a time limit, which ends a request only if its node gives no sign of life.
type watchful struct {
	*http.Transport
	limit time.Duration
}

// RoundTrip implements http.RoundTripper. Its error, and that of reading the body, can be a silence.
func (t *watchful) RoundTrip(r *http.Request) (*http.Response, error) {
	ctx, abort := context.WithCancelCause(r.Context())
	w := &watch{transport: t, probeURL: r.URL.Scheme + "://" + r.URL.Host + "/readyz", ctx: ctx, abort: abort}
	arrived := w.begin()
	resp, err := t.Transport.RoundTrip(r.WithContext(ctx))
	arrived()
	if hang, ok := errors.AsType[silence](context.Cause(ctx)); ok {
		if err == nil { // the node has answered the closing of the connection
			resp.Body.Close()
		}
		return nil, hang
	}
	if err != nil {
		abort(nil)
		return nil, err
	}
	resp.Body = watchedBody{resp.Body, w}
	return resp, nil
}

// watch looks after one request.
type watch struct {
	transport *watchful
	probeURL  string
	ctx       context.Context
	abort     context.CancelCauseFunc // the transport returns the cause
}

// begin watches the node until arrived is called.
func (w *watch) begin() (arrived func()) {
	ctx, cancel := context.WithCancel(w.ctx)
	round := w.transport.limit / silentRounds
	timer := time.AfterFunc(round, func() {
		// It counts rounds instead of reading the clock, because this process may have been suspended too.
		for silent := 1; ctx.Err() == nil; {
			if silent == silentRounds {
				w.abort(silence(w.transport.limit))
				return
			}
			silent++
			if w.probe(ctx, round) {
				silent = 1
			}
		}
	})
	return func() {
		timer.Stop()
		cancel()
	}
}

// probe takes one round, and reports whether the node has answered. Any status counts, so a release that lacks the
// route will do. The request has no credential and writes no event. It gets another connection, as this is HTTP/1.1.
func (w *watch) probe(ctx context.Context, round time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, round)
	defer cancel()
	defer func() { <-ctx.Done() }()
	r, err := http.NewRequestWithContext(ctx, http.MethodHead, w.probeURL, nil)
	if err != nil {
		return false
	}
	resp, err := w.transport.Transport.RoundTrip(r)
	if err != nil {
		return false
	}
	resp.Body.Close()
	return true
}

// watchedBody watches the node only during a read: a slow consumer says nothing about the node.
type watchedBody struct {
	io.ReadCloser
	watch *watch
}

func (b watchedBody) Read(p []byte) (int, error) {
	defer b.watch.begin()()
	n, err := b.ReadCloser.Read(p)
	// A node that sees the connection closing may still end its answer in an orderly way.
	if hang, ok := errors.AsType[silence](context.Cause(b.watch.ctx)); ok && err != nil {
		return n, hang
	}
	return n, err
}

func (b watchedBody) Close() error {
	defer b.watch.abort(nil)
	return b.ReadCloser.Close()
}
