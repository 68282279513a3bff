package pooldir

import (
	"strings"
	"testing"
	"time"
)

// A letter is a node and its site; capitals are the voters of the new pool.
func TestVotersOfSites(t *testing.T) {
	for _, want := range []string{"A", "AB", "AAB", "AABb", "AAAabbbb", "aaBBB", "AbAbAb", "AAAAAb", "ABC", "AABBC", "AaaBC", "AAaBBbCc", "ABCd"} {
		got := []byte(strings.ToLower(want))
		for _, i := range voters(strings.Split(string(got), "")) {
			got[i] -= 'a' - 'A'
		}
		if string(got) != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestSitesAreWritten(t *testing.T) {
	o := Options{Nodes: 4, Domain: "contoso.test", BasePort: 15000, Sites: map[string]string{"n1": "west", "n2": "1", "n3": "1"}}
	for site, want := range map[string]string{"": "n4 has no site", "a\"\nb": "is not the name of a site"} {
		if o.Sites["n4"] = site; o.Check() == nil || !strings.Contains(o.Check().Error(), want) {
			t.Errorf("site %q: %v", site, o.Check())
		}
	}
	o.Sites["n4"] = "1"
	p, err := Init(t.TempDir(), o, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	if c, err := p.Nodes[1].Load(nil); err != nil || c.Site != "1" || !c.Peers[0].Standby || c.Peers[3].Standby {
		t.Errorf("n2 has the site %q and the peers %v: %v", c.Site, c.Peers, err)
	}
	if _, _, err := p.AddNode("n5", "", "", time.Now()); err == nil || !strings.Contains(err.Error(), "--site") {
		t.Errorf("a node without a site: %v", err)
	}
	n, _, err := p.AddNode("n5", "", "west", time.Now())
	if err != nil {
		t.Fatal(err)
	}
	if c, err := n.Load(nil); err != nil || c.Site != "west" {
		t.Errorf("n5 has the site %q: %v", c.Site, err)
	}
}
