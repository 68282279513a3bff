package realbrowser

import (
	"bufio"
	"bytes"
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
)

var realProxies = flag.Bool("proxies", false, "run nginx and HAProxy in front of a pool")

// Ports of a proxy, above the base. The first node leaves them free.
const (
	proxyHTTPS = 15
	proxySIPS  = 16
)

func (p *place) local(port int) string { return fmt.Sprintf("127.0.0.1:%d", p.base+port) }

func TestGoProxy(t *testing.T) { behind(t, goProxy) }

func TestRealProxies(t *testing.T) {
	if !*realProxies {
		t.Skip("make peers runs it")
	}
	t.Run("nginx", func(t *testing.T) { behind(t, func(n *nodes) { nginx(n, n.recipe("nginx.conf")) }) })
	t.Run("nginx with its defaults", func(t *testing.T) {
		quicker := regexp.MustCompile(`keepalive .*|proxy_http_version .*|proxy_set_header Connection .*|proxy_connect_timeout .*| fail_timeout=2s`)
		behind(t, func(n *nodes) { nginx(n, quicker.ReplaceAllString(n.recipe("nginx.conf"), "")) })
	})
	t.Run("haproxy", func(t *testing.T) {
		n := behind(t, func(n *nodes) {
			run(t, exec.Command("haproxy", "-db", "-f", n.write("haproxy.cfg", n.recipe("haproxy.cfg"))))
		})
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
