// Package httpd has what all HTTP ports of a node have in common: the limits of requests, the handshakes of TLS, and the relay to
// another node.
package httpd

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"time"

	"parley/internal/front/answer"
	"parley/projections/chat"
)

// New returns a server with the limits of all ports. Its requests end with ctx.
func New(ctx context.Context, h http.Handler, logger *slog.Logger) *http.Server {
	return &http.Server{
		Handler:           bounded(h),
		MaxHeaderBytes:    maxHead,
		ReadHeaderTimeout: 10 * time.Second,
		IdleTimeout:       2 * time.Minute,
		// Its lines are mostly about port scans and failed handshakes.
		ErrorLog:    slog.NewLogLogger(logger.Handler(), slog.LevelDebug),
		BaseContext: func(net.Listener) context.Context { return ctx },
		// Most connections are idle tabs, in which a table of sent headers would take 3 KiB. Zero means the default.
		HTTP2: &http.HTTP2Config{MaxEncoderHeaderTableSize: 1},
	}
}

// Relay lets the node at addr answer a request, for as long as ctx lasts. via must have the certificate of this node, so that
// the other one believes the address of the client. If via fails, the answer is its refusal, or else 503.
func Relay(ctx context.Context, w http.ResponseWriter, r *http.Request, addr string, via http.RoundTripper, logger *slog.Logger) {
	both, cancel := context.WithCancel(r.Context())
	defer cancel()
	defer context.AfterFunc(ctx, cancel)()
	proxy := httputil.ReverseProxy{Transport: via,
		ErrorLog: slog.NewLogLogger(logger.Handler(), slog.LevelDebug), // browsers that are gone
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) {
			logger.Debug("a request could not be passed on", "to", addr, "error", err)
			if !errors.As(err, new(*chat.Refusal)) { // the cause is not for everybody
				err = chat.Refuse(chat.CodeUnavailable, "the server for this request does not answer: try again")
			}
			answer.WriteProblem(w, err)
		},
		Rewrite: func(p *httputil.ProxyRequest) {
			p.SetURL(&url.URL{Scheme: "https", Host: addr})
			p.Out.Host = p.In.Host // of which the page and its cookie are
			p.SetXForwarded()
		}}
	proxy.ServeHTTP(w, r.WithContext(both))
}
