package core

import (
	"bytes"
	"cmp"
	"io"
	"net/http"
	"net/url"

	"parley/internal/admin/adminapi"
	"parley/internal/front/answer"
	"parley/projections/chat"
)

// Some requests can only be served by the leader, or by the node that they name. Any node takes them and passes them
// on, because a client behind a load balancer cannot reach a node by its own name.

// keepBody reads the body of a request into memory, so that PassOn has it after a handler has read it.
func keepBody(r *http.Request) error {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return err
	}
	r.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(body)), nil }
	r.Body = io.NopCloser(bytes.NewReader(body))
	return nil
}

// PassOn lets the node that alone can serve a request answer it. That node checks the caller's credential itself.
// A request is passed on only once.
func (a *Server) PassOn(w http.ResponseWriter, r *http.Request, to adminapi.Member) {
	if a.Relay == nil && !CallerOf(r).browser {
		there := url.URL{Scheme: "https", Host: cmp.Or(to.Admin, to.HTTPS),
			Path: r.URL.Path, RawPath: r.URL.RawPath, RawQuery: r.URL.RawQuery}
		w.Header().Set("Location", there.String())
		w.WriteHeader(http.StatusTemporaryRedirect)
		return
	}
	fromNode := r.TLS != nil && len(r.TLS.VerifiedChains) > 0
	if a.Relay == nil || r.GetBody == nil || fromNode {
		answer.WriteProblem(w, chat.Refuse(chat.CodeUnavailable, "only %s can do this now: try again", to.ID))
		return
	}
	body, err := r.GetBody()
	if err != nil {
		answer.WriteProblem(w, err)
		return
	}
	r.Body = body
	clear(w.Header()) // the other node's answer has the same ones
	a.Relay(w, r, to)
}
