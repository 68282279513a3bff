package pooldir

import (
	"crypto/x509"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

func TestLimitIsForMembersNotNames(t *testing.T) {
	dir, now := t.TempDir(), time.Now()
	p, err := Init(dir, Options{Nodes: MaxNodes, Domain: "a.test", BasePort: 64000}, now)
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := p.AddNode("n9", "", "", now); err == nil || p.Has("n9") {
		t.Fatalf("a ninth member: %v", err)
	}
	for _, c := range []struct {
		id, peer string
		newCAFor []string
	}{
		{"n9", "127.0.0.1:64093", nil},
		{"n100", "127.0.0.1:65003", []string{"n100"}},
		{"n153", "127.0.0.1:65533", nil},
	} {
		if err := p.MarkRemoved(p.Nodes[0].ID); err != nil {
			t.Fatal(err)
		}
		if p, err = Open(dir); err != nil {
			t.Fatal(err)
		}
		_, peer, err := p.AddNode(c.id, "", "", now)
		if err != nil || peer != c.peer || !slices.Equal(p.Permitted, c.newCAFor) {
			t.Fatalf("%s: at %s, a new ca.pem for %v: %v", c.id, peer, p.Permitted, err)
		}
		browser := x509.VerifyOptions{Roots: x509.NewCertPool()} // unlike a node, it enforces name constraints
		browser.Roots.AddCert(certificate(t, p.CA()))
		if _, err := certificate(t, filepath.Join(dir, c.id, "cert.pem")).Verify(browser); err != nil {
			t.Errorf("%s: %v", c.id, err)
		}
	}
	if peer, err := p.PeerAddr("n154", ""); err == nil {
		t.Errorf("a node gets the address %s", peer)
	}
}
