package node

import (
	"crypto/sha256"
	"encoding/hex"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"testing"
	"time"

	"parley/app/internal/pooldir"
	"parley/internal/testutil/freeport"
)

// A monitoring system reads the metrics over TLS with its token, and trusts the node because of the pool's authority.
func TestMetricsFromOutside(t *testing.T) {
	p, err := pooldir.Init(t.TempDir(), pooldir.Options{Nodes: 1, Domain: "contoso.test", BasePort: freeport.Node.Ports(t, 10) - 10}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	c, err := p.Nodes[0].Load(nil)
	if err != nil {
		t.Fatal(err)
	}
	sum := sha256.Sum256([]byte("secret"))
	c.Listen.Metrics, c.Metrics.TokenSHA256 = "127.0.0.1:0", hex.EncodeToString(sum[:])
	x := &trio{t: t, nodes: make([]*Node, 1), log: slog.New(slog.DiscardHandler)}
	x.cfg = append(x.cfg, c)
	x.nodes[0] = x.open(0)
	defer x.stop(0)
	x.ready(0)
	web := &http.Client{Transport: &http.Transport{TLSClientConfig: x.nodes[0].identity.PeerClient(c.Node)}}
	for _, auth := range []string{"", "Bearer secret"} {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "https://"+x.nodes[0].Addresses().Metrics+"/metrics", nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Authorization", auth)
		resp, err := web.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		b, err := io.ReadAll(resp.Body)
		resp.Body.Close()
		if told := strings.Contains(string(b), "\nparley_raft_members 1\n"); err != nil || told != (auth != "") {
			t.Errorf("%q: %d, %v\n%.200s", auth, resp.StatusCode, err, b)
		}
	}
}
