package node

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/pki"
	"parley/internal/testutil/freeport"
	"parley/sipfront/siptest"
)

var realACME = flag.Bool("pebble", false, "get certificates from Debian's pebble")

func fatal(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// A certificate of the pool's authority opens the routes of nodes only to members.
func TestRoutesOfNodesAreForMembers(t *testing.T) {
	t.Parallel()
	x := newTrio(t)
	dir := filepath.Dir(filepath.Dir(x.cfg[0].TLS.CA))
	ca, err := pki.LoadCA(filepath.Join(dir, "ca.pem"), filepath.Join(dir, "ca.key"))
	fatal(t, err)
	for name, want := range map[string][2]int{"n2": {200, 404}, "n7": {401, 403}} {
		cert, key, err := ca.Issue(name, nil, time.Now())
		fatal(t, err)
		pair, err := tls.X509KeyPair(cert, key)
		fatal(t, err)
		c := x.nodes[0].identity.PeerClient("n1")
		c.GetClientCertificate, c.Certificates = nil, []tls.Certificate{pair}
		web := &http.Client{Transport: &http.Transport{TLSClientConfig: c, DisableKeepAlives: true}}
		for i, path := range []string{"/api/v1/node/guesses", "/files/v1/" + strings.Repeat("0", 64)} {
			resp, err := web.Get("https://" + x.nodes[0].Addresses().HTTPS + path)
			fatal(t, err)
			resp.Body.Close()
			if resp.StatusCode != want[i] {
				t.Errorf("%s gets %d for %s", name, resp.StatusCode, path)
			}
		}
	}
}

// A real authority issues and renews one certificate for three nodes, although its challenges never reach the leader. Clients stay
// connected, and neither a new leader nor a lost file causes an order.
func TestPebble(t *testing.T) {
	if !*realACME {
		t.Skip("needs -pebble")
	}
	for _, kind := range []string{"tls-alpn-01", "http-01"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			withPebble(t, kind == "http-01")
		})
	}
}

const publicName = "chat.example.test"

func withPebble(t *testing.T, plain bool) {
	balancer, err := net.Listen("tcp", "127.0.0.1:0")
	fatal(t, err)
	defer balancer.Close()
	settings, roots := startPebble(t, balancer.Addr().(*net.TCPAddr).Port)
	var mu sync.Mutex // guards x.nodes against the balancer
	var x *trio
	formed := make(chan struct{})
	go balance(balancer, func(turn int) string {
		<-formed
		mu.Lock()
		defer mu.Unlock()
		for ; ; turn++ {
			if n := x.nodes[turn%3]; n != nil && !n.raft.IsLeader() && plain {
				return n.cfg.TLS.ACME.HTTP
			} else if n != nil && !n.raft.IsLeader() {
				return n.Addresses().HTTPS
			}
		}
	})
	x = newTrio(t, func(c *config.Config) {
		if c.TLS.ACME = settings; plain {
			c.TLS.ACME.HTTP = fmt.Sprint("127.0.0.1:", freeport.Node.Ports(t, 1))
		}
		fatal(t, c.Check(time.Now()))
	})
	close(formed)
	trust := &tls.Config{RootCAs: roots, ServerName: publicName}
	// shown waits until all nodes show the same certificate on both ports, and it is not the old one.
	shown := func(old *x509.Certificate) (now *x509.Certificate) {
		until(t, "all nodes show a new certificate", func() bool {
			now = nil
			for _, n := range x.nodes {
				for _, addr := range []string{n.Addresses().HTTPS, n.Addresses().SIPS} {
					conn, err := tls.Dial("tcp", addr, trust)
					if err != nil {
						return false
					}
					c := conn.ConnectionState().PeerCertificates[0]
					conn.Close()
					if c.Equal(old) || now != nil && !c.Equal(now) {
						return false
					}
					now = c
				}
			}
			return true
		})
		return now
	}
	first := shown(nil)

	leader := slices.IndexFunc(x.nodes, func(n *Node) bool { return n.raft.IsLeader() })
	stays := x.nodes[(leader+1)%3]
	phone := siptest.Dial(siptest.Options{Addr: stays.Addresses().SIPS, TLS: trust, User: "alice@contoso.test", Password: "parley", Timeout: time.Minute}).SignIn()
	defer phone.Close()
	lobby := phone.List("Lobby")[0].URI
	phone.Join(lobby)
	page, err := tls.Dial("tcp", stays.Addresses().HTTPS, trust)
	fatal(t, err)
	defer page.Close()
	web := &http.Client{Transport: &http.Transport{DialTLSContext: func(context.Context, string, string) (net.Conn, error) { return page, nil }}} // it must not dial
	use := func(text string) {
		t.Helper()
		resp, err := web.Get("https://" + publicName + "/")
		fatal(t, err)
		_, err = io.Copy(io.Discard, resp.Body)
		resp.Body.Close()
		if status := phone.Post(lobby, text); err != nil || status != 200 || phone.Err() != nil {
			t.Fatalf("%s: %v, %d, %v", text, err, status, phone.Err())
		}
	}
	use("with the first certificate")

	mu.Lock()
	x.stop(leader)
	fatal(t, os.Remove(filepath.Join(x.cfg[leader].Data, "acme.json")))
	x.nodes[leader] = x.open(leader)
	mu.Unlock()
	x.ready(leader)
	second := shown(first)
	if gap := second.NotBefore.Sub(first.NotBefore); gap < pebbleLife/2 {
		t.Errorf("a second certificate was ordered after %v", gap)
	}
	use("with the second one")
	x.stop(slices.Index(x.nodes[:], stays)) // first, because it needs a majority to record that the phone has left
}

// balance passes each connection on to an address.
func balance(ln net.Listener, pick func(turn int) string) {
	for turn := 0; ; turn++ {
		in, err := ln.Accept()
		if err != nil {
			return
		}
		go func() {
			defer in.Close()
			if out, err := net.Dial("tcp", pick(turn)); err == nil {
				go func() { _, _ = io.Copy(out, in); out.Close() }()
				_, _ = io.Copy(in, out)
			}
		}()
	}
}

const pebbleLife = 45 * time.Second

// startPebble starts an authority that requires a binding and sends its challenges to a port of this machine. It returns the
// settings for it, and its root.
func startPebble(t *testing.T, port int) (config.ACME, *x509.CertPool) {
	dir, base := t.TempDir(), freeport.Node.Ports(t, 4)
	at := func(i int) string { return fmt.Sprint("127.0.0.1:", base+i) }
	put := func(name string, b []byte) string {
		fatal(t, os.WriteFile(filepath.Join(dir, name), b, 0o600))
		return filepath.Join(dir, name)
	}
	ca, err := pki.NewCA("pebble.test", time.Now())
	fatal(t, err)
	cert, key, err := ca.Issue("pebble", nil, time.Now())
	fatal(t, err)
	mac := strings.Repeat("a-b_", 16)
	conf, err := json.Marshal(map[string]any{"pebble": map[string]any{"listenAddress": at(0), "managementListenAddress": at(1),
		"certificate": put("cert.pem", cert), "privateKey": put("key.pem", key), "httpPort": port, "tlsPort": port, "certificateValidityPeriod": pebbleLife / time.Second,
		"externalAccountBindingRequired": true, "externalAccountMACKeys": map[string]string{"pool": mac}}})
	fatal(t, err)
	for _, args := range [][]string{
		{"pebble-challtestsrv", "-dns01", at(2), "-management", at(3), "-http01", "", "-https01", "", "-tlsalpn01", "", "-defaultIPv6", ""},
		{"pebble", "-config", put("pebble.json", conf), "-dnsserver", at(2)},
	} {
		cmd := exec.Command(args[0], args[1:]...)
		cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), "PEBBLE_VA_NOSLEEP=1", "PEBBLE_AUTHZREUSE=0"), t.Output(), t.Output()
		fatal(t, cmd.Start())
		t.Cleanup(func() { _, _ = cmd.Process.Kill(), cmd.Wait() })
	}
	a := config.ACME{Directory: "https://" + at(0) + "/dir", Names: []string{publicName, "sip.example.test"}, Email: "it@example.test",
		CAFile: put("ca.pem", ca.CertPEM()), KeyID: "pool", HMACKeyFile: put("mac", []byte(mac+"\r\n"))}
	transport, err := config.Trusting(a.CAFile)
	fatal(t, err)
	roots := x509.NewCertPool()
	until(t, "pebble has a root", func() bool {
		resp, err := (&http.Client{Transport: transport}).Get("https://" + at(1) + "/roots/0")
		if err != nil {
			return false
		}
		defer resp.Body.Close()
		b, _ := io.ReadAll(resp.Body)
		return roots.AppendCertsFromPEM(b)
	})
	return a, roots
}
