package realbrowser

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"

	"parley/internal/testutil/suite"
)

// The page says that a node has no memory for its user, and gets in by itself when a node with room answers.
func TestFullNode(t *testing.T) {
	suite.Long(t)
	p, secret := start(t), filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte(clientSecret), 0o600); err != nil {
		t.Fatal(err)
	}
	provider := httptest.NewServer(http.NotFoundHandler())
	defer provider.Close()
	pool := p.startPool(t, "oidc:", "  name: Contoso", "  issuer: "+provider.URL, "  client_id: parley",
		"  client_secret_file: "+secret)
	awaitNode := func(node int) {
		pool.until("a node", func() bool { return pool.status(p.page(node)+"chat/v1/session") == http.StatusOK })
	}
	awaitNode(1)
	awaitNode(3)
	pool.kill(2)
	pool.cmd[2] = exec.Command(p.parley, "serve", "--config", pool.config(2))
	pool.cmd[2].Env = append(os.Environ(), "GOMEMLIMIT=4MiB")
	if err := pool.cmd[2].Start(); err != nil {
		t.Fatal(err)
	}
	awaitNode(3)

	var toFullNode atomic.Value // the last elements of paths
	toFullNode.Store([]string{"provider"})
	balancer := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		node := 1
		if slices.Contains(toFullNode.Load().([]string), path.Base(r.In.URL.Path)) {
			node = 3
		}
		target, _ := url.Parse(p.page(node)) // the test has made it
		r.Out.URL.Scheme, r.Out.URL.Host = target.Scheme, target.Host
	}})
	t.Cleanup(balancer.Close)

	const busy = `[starts-with(., "The server is busy. Trying again in")]`
	b := open(t, p.driver, balancer.URL, "en")
	b.quiet = true // the console shows each 503
	b.click(providerButton)
	b.find(`//p` + busy)
	toFullNode.Store([]string{"session"})
	b.enter(address, "bob") // the second attempt has led back to the form, because the provider is broken
	b.enter(password, "parley"+enterKey)
	b.find(`//p[@role="alert"]` + busy)
	toFullNode.Store([]string{"events", "me"})
	b.find(`//*[@role="status"]` + busy)
	toFullNode.Store([]string{})
	b.click(lobby)
}
