package realbrowser

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"flag"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"parley/internal/testutil/suite"
)

var realProxies = flag.Bool("proxies", false, "run nginx, HAProxy and Apache in front of a pool")

// Ports of a proxy, above the base. The first node leaves them free.
const (
	proxyHTTPS = 15
	proxySIPS  = 16
)

func (p *place) local(port int) string { return fmt.Sprintf("127.0.0.1:%d", p.base+port) }

func TestGoProxy(t *testing.T) {
	suite.Long(t)
	t.Parallel()
	behind(t, recipe{"Go", "none", goProxy})
}

func needProxies(t *testing.T) {
	t.Helper()
	if !*realProxies {
		t.Skip("make peers runs it")
	}
}

// recipe is a real proxy with its configuration.
type recipe struct {
	name          string
	proxyProtocol string // the setting of the nodes
	start         func(*nodes)
}

var (
	nginxRecipe   = recipe{"nginx", "none", func(n *nodes) { nginx(n, n.recipe("nginx.conf")) }}
	haproxyRecipe = recipe{"haproxy", "[sips]", func(n *nodes) {
		file := n.write("haproxy.cfg", n.recipe("haproxy.cfg"))
		run(n.t, exec.CommandContext(noCancel(n.t), "haproxy", "-db", "-f", file))
	}}
)

// noCancel is the context of a program that run ends by itself.
func noCancel(t *testing.T) context.Context {
	t.Helper()
	return context.WithoutCancel(t.Context())
}

// forEachRecipe runs a test with each recipe of the manual.
func forEachRecipe(t *testing.T, test func(*testing.T, recipe)) {
	t.Helper()
	needProxies(t)
	for _, r := range []recipe{nginxRecipe, haproxyRecipe} {
		t.Run(r.name, func(t *testing.T) { test(t, r) })
	}
}

// startPool starts three nodes with the settings that the recipe names, and then the proxy.
func (r recipe) startPool(t *testing.T) *nodes {
	t.Helper()
	p := start(t)
	n := p.startPool(t, "public_url: "+p.proxyURL(), "trusted_proxies: [127.0.0.1]",
		"forwarded_header: X-Forwarded-For", "proxy_protocol: "+r.proxyProtocol)
	r.start(n)
	n.until("the proxy", func() bool { return n.status(n.proxyURL()+"/readyz") == http.StatusOK })
	return n
}

func (p *place) proxyURL() string { return "https://" + p.local(proxyHTTPS) }

// client returns an HTTP client at another address than the proxy's.
func (n *nodes) client() *http.Client {
	return &http.Client{Transport: &http.Transport{TLSClientConfig: n.trust(), DialContext: outside.DialContext}}
}

// status returns the status of the answer to a GET, or 0 if there is none.
func (n *nodes) status(address string) int {
	r, err := http.NewRequestWithContext(n.t.Context(), http.MethodGet, address, nil)
	if err != nil {
		n.t.Fatal(err)
	}
	r.Close = true
	resp, err := n.client().Do(r)
	if err != nil || resp.Body.Close() != nil {
		return 0
	}
	return resp.StatusCode
}

func (n *nodes) allReady() {
	n.t.Helper()
	for i := range n.cmd {
		check := "https://" + n.https(i) + "/readyz"
		n.until(check, func() bool { return n.status(check) == http.StatusOK })
	}
}

// inLobby returns a browser in which a user has signed in through the proxy, and sees the Lobby.
func (n *nodes) inLobby(user string) *browser {
	b := open(n.t, n.driver, n.proxyURL(), "en")
	b.quiet = true // the browser reports each lost connection
	b.enter(address, user)
	b.enter(password, "parley"+enterKey)
	b.click(lobby)
	b.find(`//h1[.="Lobby"]`)
	return b
}

func TestRealProxies(t *testing.T) {
	needProxies(t)
	t.Run("nginx", func(t *testing.T) { behind(t, nginxRecipe) })
	t.Run("nginx with its defaults", func(t *testing.T) {
		tuning := regexp.MustCompile(`keepalive.*|proxy_http_version .*|proxy_set_header (Connection|Parley).*|` +
			`proxy_\w+_timeout .*| fail_timeout=\w+`)
		start := func(n *nodes) { nginx(n, tuning.ReplaceAllString(n.recipe("nginx.conf"), "")) }
		behind(t, recipe{"nginx", "none", start})
	})
	t.Run("haproxy", func(t *testing.T) {
		n := behind(t, haproxyRecipe)
		var c net.Conn
		n.until("a connection for SIP", func() bool {
			secure, err := tls.DialWithDialer(outside, "tcp", n.local(proxySIPS), n.trust())
			c = secure
			return err == nil
		})
		defer c.Close()
		fmt.Fprint(c, "REGISTER sip:contoso.test SIP/2.0\r\nVia: SIP/2.0/TLS 10.0.0.4:5000;branch=z9hG4bK1\r\nFrom: <sip:dave@contoso.test>;tag=1\r\n"+
			"To: <sip:dave@contoso.test>\r\nCall-ID: 1\r\nCSeq: 1 REGISTER\r\nContact: <sip:dave@10.0.0.4:5000>\r\nContent-Length: 0\r\n\r\n")
		n.signedInFromOutside("dave")
	})
}

// recipe returns a file of the manual with the addresses and certificates of this pool.
func (n *nodes) recipe(name string) string {
	pool := func(file string) string { return filepath.Join(n.dir, file) }
	both := n.write("both.pem", n.read(pool("n1/cert.pem"))+n.read(pool("n1/key.pem")))
	ours := []string{"listen 443", "listen " + n.local(proxyHTTPS), "bind :443", "bind " + n.local(proxyHTTPS), "bind :5061", "bind " + n.local(proxySIPS),
		"/etc/ssl/chat/cert.pem", pool("n1/cert.pem"), "/etc/ssl/chat/key.pem", pool("n1/key.pem"), "/etc/ssl/chat/cert-and-key.pem", both, "/etc/ssl/chat/pool-ca.pem", pool("ca.pem")}
	for _, port := range []int{11, 12, 21, 22, 31, 32} {
		ours = append(ours, fmt.Sprintf("n%d.contoso.test:%d", port/10, 15000+port), n.local(port))
	}
	return strings.NewReplacer(ours...).Replace(n.read("../../cmd/packaging/" + name))
}

func nginx(n *nodes, site string) {
	main := "daemon off; master_process off; pid nginx.pid; events {} http { access_log off; include " + n.write("site.conf", site) + ";"
	for _, kind := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
		main += kind + "_temp_path " + kind + ";"
	}
	run(n.t, exec.Command("nginx", "-p", n.dir, "-e", "stderr", "-c", n.write("nginx.conf", main+"}")))
}

func (n *nodes) read(file string) string {
	b, err := os.ReadFile(file)
	if err != nil {
		n.t.Fatal(err)
	}
	return string(b)
}

// write makes a file beside the pool, and returns its path.
func (n *nodes) write(name, content string) string {
	file := filepath.Join(filepath.Dir(n.dir), name)
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		n.t.Fatal(err)
	}
	return file
}

// trust is for clients of the pool.
func (n *nodes) trust() *tls.Config {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(n.read(filepath.Join(n.dir, "ca.pem"))))
	return &tls.Config{RootCAs: roots}
}

// goProxy does what nginx does by default: it takes the nodes in turn, accepts bodies of 1 MiB, speaks HTTP/1.0 to the nodes with a
// Host of its own, and holds answers back. It also appends the client to X-Forwarded-For.
func goProxy(n *nodes) {
	var turn atomic.Uint32
	trust := n.trust()
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, 1<<20))
		if err != nil {
			n.t.Logf("%s: %v", r.URL.Path, err)
			w.WriteHeader(http.StatusRequestEntityTooLarge)
			return
		}
		var node net.Conn
		for range n.cmd {
			if node, err = (&tls.Dialer{Config: trust}).DialContext(r.Context(), "tcp", n.https(int(turn.Add(1))%len(n.cmd))); err == nil {
				break
			}
		}
		if err != nil {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		go func() {
			<-r.Context().Done()
			node.Close()
		}()
		client, _, _ := net.SplitHostPort(r.RemoteAddr)
		header := r.Header.Clone()
		header.Add("X-Forwarded-For", client)
		header.Set("Content-Length", fmt.Sprint(len(body)))
		head := bytes.NewBufferString(r.Method + " " + r.URL.RequestURI() + " HTTP/1.0\r\nHost: nodes\r\n")
		_ = header.Write(head) // into memory
		var resp *http.Response
		if _, err = fmt.Fprintf(node, "%s\r\n%s", head, body); err == nil {
			resp, err = http.ReadResponse(bufio.NewReader(node), r)
		}
		if err != nil {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		maps.Copy(w.Header(), resp.Header)
		w.WriteHeader(resp.StatusCode)
		for part := make([]byte, 32<<10); err == nil; {
			var size int
			size, err = resp.Body.Read(part)
			_, _ = w.Write(part[:size]) // if the client has gone, the next read fails
			if resp.Header.Get("X-Accel-Buffering") == "no" {
				w.(http.Flusher).Flush()
			}
		}
	}))
	pair, err := tls.LoadX509KeyPair(filepath.Join(n.dir, "n1", "cert.pem"), filepath.Join(n.dir, "n1", "key.pem"))
	if err != nil {
		n.t.Fatal(err)
	}
	s.Listener.Close()
	if s.Listener, err = net.Listen("tcp", n.local(proxyHTTPS)); err != nil {
		n.t.Fatal(err)
	}
	s.TLS, s.EnableHTTP2 = &tls.Config{Certificates: []tls.Certificate{pair}}, true
	s.StartTLS()
	n.t.Cleanup(func() { _ = s.Config.Close() })
}
