package apiclient

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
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

func redirectTo(addr string) http.Handler {
	return http.RedirectHandler("https://"+addr+"/", http.StatusTemporaryRedirect)
}

func TestBalancerIsAskedAgainAfterRedirect(t *testing.T) {
	s, foreign := newSite(t), newSite(t)
	for _, target := range []string{foreign.serve(foreign.api), closed(t)} {
		balancer := s.serve(inTurn(redirectTo(target), redirectTo(target), s.api))
		if err := s.client(balancer).Do(t.Context(), getPool, nil); err != nil {
			t.Errorf("redirect to %s: %v", target, err)
		}
	}
}

func TestRequestThatArrivedIsNotSentAgain(t *testing.T) {
	s := newSite(t)
	dying := s.serve(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	err := s.client(s.serve(inTurn(redirectTo(dying), s.api))).Do(t.Context(), getPool, nil)
	if !errors.Is(err, ErrUnavailable) {
		t.Errorf("got %v, want ErrUnavailable", err)
	}
}

func TestUntrustedTargetIsNamed(t *testing.T) {
	s, foreign := newSite(t), newSite(t)
	target := foreign.serve(foreign.api)
	c := s.client(s.serve(redirectTo(target)))
	c.askAgainWithin = askAgainEvery
	err := c.Do(t.Context(), getPool, nil)
	if !errors.Is(err, ErrUntrusted) || !strings.Contains(err.Error(), target+": certificate not trusted") {
		t.Error(err)
	}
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
