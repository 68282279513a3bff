package node

import (
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/app/internal/apiclient"
	"parley/app/internal/config"
	"parley/app/internal/pki"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/siptest"
	"parley/webfront/ops"
)

// says waits until /readyz of a node has a status and a text.
func (x *trio) says(i, status int, text string) {
	x.t.Helper()
	until(x.t, "/readyz has "+text, func() bool {
		w := httptest.NewRecorder()
		ops.Handler(x.nodes[i].registry, x.nodes[i].checks()).ServeHTTP(w, httptest.NewRequest("GET", "/readyz?verbose", nil))
		return w.Code == status && strings.Contains(w.Body.String(), text)
	})
}

// previewDrain asks n1 for the preview of a node's drain.
func (x *trio) previewDrain(node string) (warning string, err error) {
	client, err := apiclient.New(apiclient.Options{
		Dir:    filepath.Join(filepath.Dir(x.cfg[0].TLS.CA), ".."),
		Server: "n1",
		Warn:   func(text string) { warning += text },
	})
	if err != nil {
		return "", err
	}
	preview := apiclient.Request{
		Method: http.MethodPost, Path: []string{"members", node, "drain"}, Query: url.Values{"what_if": {"true"}},
	}
	err = client.Do(x.t.Context(), preview, nil)
	return warning, err
}

// awaitDrainWarning waits until the preview of a node's drain succeeds with that warning.
func (x *trio) awaitDrainWarning(node, want string) {
	x.t.Helper()
	until(x.t, "the preview of a drain warns: "+want, func() bool {
		warning, err := x.previewDrain(node)
		return err == nil && warning == want
	})
}

// Health is not green while new clients are shut out.
func TestAdmissionChecks(t *testing.T) {
	t.Parallel()
	x := newTrio(t)
	x.awaitDrainWarning("n1", "")
	until(t, "n1 is the only active server", func() bool {
		_, err := x.nodes[1].Do(t.Context(), chat.Request{Origin: chat.Origin{By: "admin:test", Trusted: true}, Command: &chat.SetActiveServers{Nodes: []event.NodeID{"n1"}}})
		return err == nil && x.nodes[1].admin().Node().Idle
	})
	x.says(1, 200, "[+]active-servers ok")
	until(t, "the preview refuses to drain the only active server", func() bool {
		_, err := x.previewDrain("n1")
		return err != nil && strings.Contains(err.Error(), "no other active server accepts clients")
	})
	x.stop(0)
	x.says(1, 503, "[-]active-servers failed: no SIP client can sign in: only the active servers accept new clients, and n1 is down")

	x.cfg[0].SIP.MaxConnections = 10
	key, _, err := pki.NewSigningKey("contoso.test")
	if err := errors.Join(err, os.WriteFile(x.cfg[0].SigningKey, []byte(key), 0o600)); err != nil {
		t.Fatal(err)
	}
	x.nodes[0] = x.open(0)
	x.ready(0)
	x.says(1, 200, "[+]active-servers ok")
	x.says(1, 200, "[+]passwords ok")
	x.says(0, 200, "[!]passwords warning")

	dial := func() *siptest.Client {
		c := siptest.Dial(siptest.Options{Addr: x.nodes[0].Addresses().SIP, User: "alice@contoso.test"})
		t.Cleanup(c.Close)
		return c
	}
	for range 9 {
		dial()
	}
	x.says(0, 200, "[!]connections warning")
	last := dial()
	x.says(0, 503, "[-]connections failed")
	last.Close()
	x.says(0, 200, "[!]connections warning")
}

// The nodes of a cluster know which of them have SIP.
func TestClusterWithAndWithoutSIP(t *testing.T) {
	t.Parallel()
	x := newPool(t, 3, slog.New(slog.DiscardHandler), func(c *config.Config) {
		if c.Node != "n3" {
			c.Listen.SIP, c.Listen.SIPS = "", ""
		}
	})
	x.awaitDrainWarning("n3", "no SIP client can sign in while n3 is drained, because no other node accepts SIP")
	x.awaitDrainWarning("n2", "")
	onlyN1 := chat.Request{Origin: chat.Origin{By: "admin:test", Trusted: true},
		Command: &chat.SetActiveServers{Nodes: []event.NodeID{"n1"}}}
	until(t, "n1 is the only active server", func() bool {
		_, err := x.nodes[2].Do(t.Context(), onlyN1)
		return err == nil
	})
	x.says(2, 503, "no SIP client can sign in: only the active servers accept new clients, and n1 is down, drained or "+
		"without SIP. `parley pool servers set --active-servers-add NODE`")
	if x.nodes[0].members.AllLackSIP() {
		t.Error("n1 would hide the device passwords, although n3 has SIP")
	}

	x.stop(2)
	x.cfg[2].Listen.SIP, x.cfg[2].Listen.SIPS = "", ""
	x.nodes[2] = x.open(2)
	until(t, "n1 knows that no node has SIP", x.nodes[0].members.AllLackSIP)
}
