package apiclient

import (
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
)

// inTurn is a load balancer that gives the requests to the nodes in turn.
func inTurn(nodes ...http.Handler) http.Handler {
	var requests atomic.Int64
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		nodes[int(requests.Add(1)-1)%len(nodes)].ServeHTTP(w, r)
	})
}

func TestBalanced(t *testing.T) {
	s := newSite(t)
	node := func(id string) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, `{"node":%q}`, id) })
	}
	if s.client(s.serve(node("n1"))).Balanced(t.Context()) {
		t.Error("a node is taken for a balancer")
	}
	if !s.client(s.serve(inTurn(node("n1"), node("n1"), node("n2")))).Balanced(t.Context()) {
		t.Error("a balancer is taken for a node")
	}
}
