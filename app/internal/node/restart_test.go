package node

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/datadir"
	"parley/app/internal/pooldir"
)

// A restart is refused for what `config check` accepts and a start would not.
func TestNextFollows(t *testing.T) {
	pool, err := pooldir.Init(t.TempDir(), pooldir.Options{Nodes: 1, Domain: "contoso.test", BasePort: 15000}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	now, err := pool.Nodes[0].Load(nil)
	if err != nil {
		t.Fatal(err)
	}
	taken := func() string {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { l.Close() })
		return l.Addr().String()
	}
	now.Listen = config.Listen{Peer: taken()}
	foreign, file := t.TempDir(), filepath.Join(t.TempDir(), "file")
	if _, err := datadir.Claim(foreign, datadir.Owner{Node: "n7", Authorities: []string{"x"}}); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		change func(*Next)
		want   string
	}{
		{func(*Next) {}, "<nil>"},
		{func(n *Next) { n.Version, n.Config = "0.4.0", nil }, "<nil>"},
		{func(n *Next) { n.Config.Listen = config.Listen{HTTPS: now.Listen.Peer} }, "<nil>"},
		{func(n *Next) { n.Version = "0.2.0" }, "the pool's data need 0.3"},
		{func(n *Next) { n.Config.Node = "n2" }, "now calls it n2"},
		{func(n *Next) { n.Config.Data = foreign }, "it belongs to node n7"},
		{func(n *Next) { n.Config.Data = file }, "data directory " + file},
		{func(n *Next) { n.Config.Listen.HTTPS = taken() }, "(listen.https)"},
	} {
		next := Next{Version: "0.3.0", Config: new(now)}
		c.change(&next)
		if got := fmt.Sprint(next.follows(&now, "0.3")); !strings.Contains(got, c.want) {
			t.Errorf("%s, want %s", got, c.want)
		}
	}
}
