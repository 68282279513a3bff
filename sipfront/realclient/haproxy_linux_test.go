package realclient

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// balancedPool is a pool of three nodes behind HAProxy, set up as docs/operate/reverse-proxy.md says.
type balancedPool struct {
	*pool
	front       node
	certificate string // HAProxy's file for HTTPS. SIP clients get a certificate of the pool's CA
}

func startBehindHAProxy(t *testing.T) *balancedPool {
	dir := t.TempDir()
	selfSigned(t, dir)
	certificate := filepath.Join(dir, "front.pem")
	check(t, os.Rename(filepath.Join(dir, "front-key.pem"), certificate+".key")) // where HAProxy looks
	freeAddress := func() string { return fmt.Sprint("127.0.0.1:", freePort(t)) }
	front := node{SIP: freeAddress(), SIPS: freeAddress(), HTTPS: "https://" + freeAddress()}
	t.Setenv("PARLEY_PUBLIC_URL", front.HTTPS)
	avoidElections(t)
	const proxy = "trusted_proxies: [127.0.0.1]\nforwarded_header: X-Forwarded-For\nproxy_protocol: [sip, sips]\n"
	p := &balancedPool{foundedWith(t, 3, "", filepath.Join(dir, "pool"), proxy, nil), front, certificate}
	p.ready(t)
	launch(t, map[string]string{"haproxy.cfg": p.haproxyConfig(t)}, "haproxy", "-db", "-f", "haproxy.cfg")
	return p
}

// activate sets the nodes that take SIP clients, and waits until HAProxy's round robin leads to no other node.
func (p *balancedPool) activate(t *testing.T, nodes string) {
	p.admin(t, "pool", "servers", "set", "--active-servers-set", nodes)
	await(t, "HAProxy uses only "+nodes, func() bool {
		for range p.nodes {
			if status, err := ask(p.front, "OPTIONS"); err != nil || status != 200 {
				return false
			}
		}
		return true
	})
}

// haproxyConfig returns the sample with this pool's addresses and files. Twinkle has no TLS, so the section for SIP
// over TLS gets a twin for TCP.
func (p *balancedPool) haproxyConfig(t *testing.T) string {
	sample, err := os.ReadFile("../../cmd/packaging/haproxy.cfg")
	check(t, err)
	overTLS := regexp.MustCompile(`\nlisten sips\n( .*\n)+`).Find(sample)
	overTCP := strings.NewReplacer("sips", "twinkle", ":5061", ":5060", "1 track", "0 track").Replace(string(overTLS))
	changes := []string{
		":443", strings.TrimPrefix(p.front.HTTPS, "https://"),
		":5060", p.front.SIP,
		":5061", p.front.SIPS,
		"/etc/ssl/chat/cert-and-key.pem", p.certificate,
		"/etc/ssl/chat/pool-ca.pem", filepath.Join(p.dir, "ca.pem"),
	}
	for i, n := range p.nodes {
		for service, address := range []string{n.SIP, n.SIPS, strings.TrimPrefix(n.HTTPS, "https://")} {
			changes = append(changes, fmt.Sprintf("%s.contoso.test:150%d%d", n.Node, i+1, service), address)
		}
	}
	return strings.NewReplacer(changes...).Replace(string(sample) + overTCP)
}
