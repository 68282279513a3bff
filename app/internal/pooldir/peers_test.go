package pooldir

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// If all nodes have moved, each gets the addresses of all, also one that was added later. Other lines stay as they are. If one node
// has moved, the others find it, and nothing is written.
func TestRenewAfterAMove(t *testing.T) {
	now := time.Now()
	p, err := Init(filepath.Join(t.TempDir(), "pool"), Options{Nodes: 3, Domain: "a.test", BasePort: 20000, Hosts: []string{"192.0.2.1", "192.0.2.2", "192.0.2.3"}}, now)
	if err != nil {
		t.Fatal(err)
	}
	if _, _, err := p.AddNode("n4", "192.0.2.4", "", now); err != nil {
		t.Fatal(err)
	}
	if p, err = Open(p.Dir); err != nil {
		t.Fatal(err)
	}
	move := func(n Node) {
		b, err := os.ReadFile(n.Config)
		if err != nil {
			t.Fatal(err)
		}
		text := strings.Replace(string(b), `host: "192.0.2.`, `host: "198.51.100.`, 1)
		text = strings.Replace(text, "\nsip:", "\n# ours\nsip:", 1)
		if err := os.WriteFile(n.Config, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	warns := func() bool {
		found, err := p.Check(now)
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range found {
			if strings.HasPrefix(f.Warning, "peers:") {
				return true
			}
		}
		return false
	}
	files := func() (n int) {
		all, err := p.Renew(now)
		if err != nil {
			t.Fatal(err)
		}
		return len(slices.DeleteFunc(all[0].Files, func(f string) bool { return filepath.Base(f) == CAFile })) // it permits the new addresses
	}
	move(p.Nodes[0])
	if warns() || files() != 2 {
		t.Error("one node has moved, and the configurations are changed")
	}
	for _, n := range p.Nodes[1:] {
		move(n)
	}
	if !warns() || files() != 3 || warns() || files() != 2 {
		t.Error("the new addresses are not written once")
	}
	for _, n := range p.Nodes {
		c, err := n.Load(nil)
		if err != nil || len(c.Peers) != 4 || c.Peers[2].Addr != "198.51.100.3:20033" {
			t.Errorf("%s: %+v %v", n.ID, c.Peers, err)
		}
		if b, err := os.ReadFile(n.Config); err != nil || !strings.Contains(string(b), "\n# ours\nsip:") {
			t.Errorf("%s: %v\n%s", n.ID, err, b)
		}
	}
}
