package core

import (
	"bytes"
	"io"
	"net/http"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/front/answer"
	"parley/log/event"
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

// onNamedNode returns a handler that passes a request on if its parameter node names another node.
func (a *Server) onNamedNode(handle Handler) Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		query := r.URL.Query()
		id := event.NodeID(objects.Lower(query.Get(nodeParam.Name)))
		if id == "" || id == a.Node {
			return handle(w, r)
		}
		return a.PassToNode(w, r, id)
	}
}

// PassToNode is PassOn for a node that the request names.
func (a *Server) PassToNode(w http.ResponseWriter, r *http.Request, id event.NodeID) error {
	for _, m := range a.Pool.Members() {
		switch {
		case m.ID != id:
			continue
		case m.State == adminapi.StateDown:
			return chat.Refuse(chat.CodeConflict, "node %s is down; start it first", id)
		case m.HTTPS == "":
			return chat.Refuse(chat.CodeUnavailable, "%s has not contacted %s yet; send the request to %[1]s itself",
				id, a.Node)
		}
		a.PassOn(w, r, m)
		return nil
	}
	return chat.Refuse(chat.CodeNotFound, "there is no node %q in the pool", id)
}

// PassOn lets the node that alone can serve a request answer it. That node checks the caller's credential itself.
// A request is passed on only once.
func (a *Server) PassOn(w http.ResponseWriter, r *http.Request, to adminapi.Member) {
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
