package realbrowser

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path"
	"slices"
	"sync/atomic"
	"testing"

	"parley/internal/testutil/suite"
)

// The page says that a node is full, and gets in by itself when a node with room answers. A proxy plays the full node.
func TestFullNode(t *testing.T) {
	suite.Long(t)
	p := start(t)
	p.sandboxWith(t, "--nodes", "1", "--no-chatter")
	target, err := url.Parse(p.page(1))
	if err != nil {
		t.Fatal(err)
	}
	node := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.Out.URL.Scheme, r.Out.URL.Host = target.Scheme, target.Host
	}}
	var toFullNode atomic.Value // methods, each with the last element of a path
	toFullNode.Store([]string{"POST session"})
	balancer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !slices.Contains(toFullNode.Load().([]string), r.Method+" "+path.Base(r.URL.Path)) {
			node.ServeHTTP(w, r)
			return
		}
		w.WriteHeader(http.StatusServiceUnavailable)
		_, _ = io.WriteString(w, `{"code": "unavailable", "retry_after": 1}`) // the browser may have gone
	}))
	t.Cleanup(balancer.Close)

	const busy = `[starts-with(., "The server is busy. Trying again in")]`
	b := open(t, p.driver, balancer.URL, "en")
	b.quiet = true // the console shows each 503
	b.enter(address, "bob")
	b.enter(password, "parley"+enterKey)
	b.find(`//p[@role="alert"]` + busy)
	toFullNode.Store([]string{"GET events", "GET me"})
	b.find(`//*[@role="status"]` + busy)
	toFullNode.Store([]string{})
	b.click(lobby)
}
