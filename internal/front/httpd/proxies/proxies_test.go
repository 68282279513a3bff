package proxies

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"

	"github.com/pires/go-proxyproto"
)

func trusting(said io.Writer, networks ...string) *Trust {
	var all []netip.Prefix
	for _, n := range networks {
		all = append(all, netip.MustParsePrefix(n))
	}
	return New(Settings{TrustedProxies: all}, slog.New(slog.NewTextHandler(said, nil)), nil)
}

// seen returns the address that a handler sees. A peer "node" has a certificate of the pool.
func seen(trust *Trust, peer string, header http.Header) (host string) {
	r := httptest.NewRequest("GET", "/", nil)
	if r.RemoteAddr, r.Header = peer+":4000", header; peer == "node" {
		r.RemoteAddr, r.TLS = "172.16.0.1:4000", &tls.ConnectionState{VerifiedChains: [][]*x509.Certificate{{{}}}}
	}
	trust.Handler(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { host, _, _ = net.SplitHostPort(r.RemoteAddr) })).ServeHTTP(nil, r)
	return host
}

func TestHeaders(t *testing.T) {
	for _, c := range []struct{ peer, plain, standard, want, said string }{
		{"10.0.0.1", "", "", "10.0.0.1", ""},
		{"10.0.0.1", "192.0.2.1", "", "192.0.2.1", ""},
		{"[::ffff:10.0.0.1]", "::ffff:192.0.2.1", "", "192.0.2.1", ""},
		{"10.0.0.1", "192.0.2.66, 192.0.2.1:5000 ,, 10.0.0.2", "", "192.0.2.1", ""},
		{"10.0.0.1", "192.0.2.66\n[2001:DB8::1]:5000", "", "2001:db8::1", ""},
		{"10.0.0.1", "[2001:db8::5]", "", "2001:db8::5", ""},
		{"10.0.0.1", "10.0.0.3, 10.0.0.2", "", "10.0.0.3", ""},
		{"10.0.0.1", "192.0.2.66, unknown", "", "10.0.0.1", ""},
		{"10.0.0.1", "", "for=192.0.2.66, For=192.0.2.1;proto=https;by=10.0.0.1", "192.0.2.1", ""},
		{"10.0.0.1", "", `for="[2001:db8::1]:4711", for="10.0.0.2:_port"`, "2001:db8::1", ""},
		{"10.0.0.1", "", `for=192.0.2.1;host="a\",for=192.0.2.66;for=192.0.2.66;b\\"`, "192.0.2.1", ""},
		{"10.0.0.1", "", "for=192.0.2.66, for=_hidden, for=10.0.0.2", "10.0.0.2", ""},
		{"10.0.0.1", "", "for=192.0.2.66, proto=https", "10.0.0.1", ""},
		{"10.0.0.1", "192.0.2.1", "for=192.0.2.1", "192.0.2.1", ""},
		{"10.0.0.1", "192.0.2.1", "for=192.0.2.66", "192.0.2.1", ""},
		{"192.0.2.1", "192.0.2.66", "", "192.0.2.1", "not in trusted_proxies"},
		{"127.0.0.1", "", "for=192.0.2.66", "127.0.0.1", "not in trusted_proxies"},
		{"node", "192.0.2.1", "", "192.0.2.1", ""},
	} {
		h := http.Header{}
		for name, lines := range map[string]string{"X-Forwarded-For": c.plain, "Forwarded": c.standard} {
			if lines != "" {
				h[name] = strings.Split(lines, "\n")
			}
		}
		var said bytes.Buffer
		trust := trusting(&said, "10.0.0.0/28")
		trust.settings.ForwardedHeader = "X-Forwarded-For"
		if c.plain == "" {
			trust.settings.ForwardedHeader = "Forwarded"
		}
		seen(trust, c.peer, h)
		got := seen(trust, c.peer, h)
		if lines := min(len(c.said), 1); got != c.want || !strings.Contains(said.String(), c.said) || strings.Count(said.String(), "\n") != lines {
			t.Errorf("%+v: got %s and the log %q", c, got, &said)
		}
	}
}

func TestOnlyTheNamedHeaderCounts(t *testing.T) {
	both := http.Header{"X-Forwarded-For": {"192.0.2.1"}, "Forwarded": {"for=192.0.2.2"}}
	for _, c := range []struct {
		setting, peer string
		header        http.Header
		want          string
	}{
		{"x-forwarded-for", "10.0.0.1", both, "192.0.2.1"},
		{"X-Forwarded-For", "10.0.0.1", http.Header{"Forwarded": {"for=192.0.2.2"}}, "10.0.0.1"},
		{"X-Forwarded-For", "192.0.2.9", both, "192.0.2.9"},
		{"Forwarded", "10.0.0.1", both, "192.0.2.2"},
		{"Forwarded", "10.0.0.1", http.Header{"X-Forwarded-For": {"192.0.2.1"}}, "10.0.0.1"},
		{"none", "10.0.0.1", both, "10.0.0.1"},
		{"", "10.0.0.1", http.Header{"X-Forwarded-For": {"192.0.2.1"}}, "10.0.0.1"},
		{"none", "node", both, "192.0.2.1"},
	} {
		trust := trusting(io.Discard, "10.0.0.0/28")
		trust.settings.ForwardedHeader = c.setting
		if got := seen(trust, c.peer, c.header); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

// FuzzForged: whatever a client sends, the address that a proxy appends counts.
func FuzzForged(f *testing.F) {
	rng := rand.New(rand.NewPCG(1, 1))
	parts := []string{`"`, `\`, ",", ";", "=", " ", "for=", "[", "]", ":", "192.0.2.66", "10.0.0.2", "::1"}
	for range 200 {
		var forged string
		for range rng.IntN(12) {
			forged += parts[rng.IntN(len(parts))]
		}
		f.Add(forged)
	}
	trust := trusting(io.Discard, "10.0.0.0/28")
	f.Fuzz(func(t *testing.T, forged string) {
		host := strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(forged)
		for name, own := range map[string]string{"X-Forwarded-For": "192.0.2.1", "Forwarded": `for=192.0.2.1;host="` + host + `"`} {
			trust.settings.ForwardedHeader = name
			seen(trust, "10.0.0.1", http.Header{name: {forged}})
			if got := seen(trust, "10.0.0.1", http.Header{name: {forged + ", " + own}}); got != "192.0.2.1" {
				t.Errorf("%s after %q: %s", name, forged, got)
			}
		}
	})
}

func TestProtocol(t *testing.T) {
	const line = "PROXY TCP4 192.0.2.1 10.0.0.1 5000 443\r\n"
	client, to := &net.TCPAddr{IP: net.ParseIP("2001:db8::1"), Port: 5000}, &net.TCPAddr{IP: net.ParseIP("2001:db8::2"), Port: 443}
	binary, err := proxyproto.HeaderProxyFromAddrs(2, client, to).Format()
	if err != nil {
		t.Fatal(err)
	}
	body := strings.Repeat("PUBLISH ", 100) // more than is read with the header
	for _, c := range []struct{ setting, trusted, header, from, said string }{
		{"", "127.0.0.1/32", line, "", "not in proxy_protocol"},
		{"", "127.0.0.1/32", "", "127.0.0.1", ""},
		{"", "10.0.0.0/28", string(binary), "", "not in trusted_proxies"},
		{"sips", "127.0.0.1/32", string(binary), "2001:db8::1", ""},
		{"sips", "127.0.0.1/32", "PROXY UNKNOWN\r\n", "127.0.0.1", ""},
		{"sips", "127.0.0.1/32", "PROXY TCP4 somebody\r\n", "", "not valid"},
		{"sips", "127.0.0.1/32", line, "192.0.2.1", ""},
		{"sips", "127.0.0.1/32", "", "", "proxy_protocol requires"},
		{"sips", "10.0.0.0/28", "", "127.0.0.1", ""},
		{"sips", "10.0.0.0/28", line, "", "not in trusted_proxies"},
		{"https", "127.0.0.1/32", "", "127.0.0.1", ""},
		{"https", "127.0.0.1/32", line, "", "not in proxy_protocol"},
		{"none", "127.0.0.1/32", string(binary), "", "not in proxy_protocol"},
	} {
		socket, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		said := make(lines, 10)
		trust := trusting(said, c.trusted)
		if c.setting != "" {
			trust.settings.ProxyProtocol = []string{c.setting}
		}
		ln := trust.Port("sips").Listener(socket)
		go func() { // it answers with the address and all that it has read
			for conn, err := ln.Accept(); err == nil; conn, err = ln.Accept() {
				go func() {
					defer conn.Close()
					if all, err := io.ReadAll(conn); err == nil {
						fmt.Fprintf(conn, "%s %s", hostOf(conn.RemoteAddr().String()), all)
					}
				}()
			}
		}()
		dial := func() *net.TCPConn {
			conn, err := net.DialTCP("tcp", nil, socket.Addr().(*net.TCPAddr))
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { conn.Close() })
			return conn
		}
		echo := func(text string) string {
			conn := dial()
			_, _ = io.WriteString(conn, text) // a refusal may come at any time
			_ = conn.CloseWrite()
			got, _ := io.ReadAll(conn)
			return string(got)
		}
		dial() // says nothing
		want := c.from + " " + body
		if c.said != "" {
			want = ""
		}
		if got := echo(c.header + body); got != want {
			t.Errorf("%+v: got %.40q", c, got)
		}
		if c.said != "" && (len(said) != 1 || !strings.Contains(<-said, c.said)) || len(said) > 0 {
			t.Errorf("%+v: the log does not name the cause in one line", c)
		}
		next := "next"
		if c.setting == "sips" && c.trusted == "127.0.0.1/32" {
			next = "PROXY UNKNOWN\r\nnext"
		}
		if got := echo(next); got != "127.0.0.1 next" {
			t.Errorf("%+v: the next client got %q", c, got)
		}
		ln.Close()
	}
}

// lines is a log that several goroutines may use.
type lines chan string

func (l lines) Write(b []byte) (int, error) {
	l <- string(b)
	return len(b), nil
}
