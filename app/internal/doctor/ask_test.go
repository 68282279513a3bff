package doctor

import (
	"encoding/json"
	"encoding/pem"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
)

func TestQuickQuestionsAreAskedOneByOne(t *testing.T) {
	var order []int
	var questions []func() error
	for i := range 20 {
		questions = append(questions, func() error {
			order = append(order, i)
			return nil
		})
	}
	if err := sideBySide(time.Hour, questions...); err != nil || len(order) != 20 || !slices.IsSorted(order) {
		t.Error(order, err)
	}
}

func TestSlowQuestionDelaysNoOther(t *testing.T) {
	first, secondAsked := errors.New("first"), make(chan struct{})
	err := sideBySide(time.Millisecond, func() error {
		<-secondAsked
		return first
	}, func() error {
		close(secondAsked)
		return errors.New("second")
	})
	if !errors.Is(err, first) {
		t.Error(err)
	}
}

// answering starts a node that knows some routes.
func answering(t *testing.T, routes map[string]any) *httptest.Server {
	node := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer, known := routes[strings.TrimPrefix(r.URL.Path, adminapi.Prefix+"/")]
		if !known {
			w.WriteHeader(http.StatusServiceUnavailable)
		} else if err := json.NewEncoder(w).Encode(answer); err != nil {
			t.Error(err)
		}
	}))
	t.Cleanup(node.Close)
	return node
}

// n1 cannot reach n2. Both clocks are days ahead of this machine, and that of n2 by one more hour.
func TestNodeBehindBrokenLinkIsAskedDirectly(t *testing.T) {
	clock := time.Now().Add(72 * time.Hour).UnixMilli()
	n2 := answering(t, map[string]any{
		"node":         adminapi.NodeStatus{Node: "n2", Version: "0.7.0"},
		"node/machine": adminapi.Machine{Node: "n2", ClockMS: clock + time.Hour.Milliseconds(), DiskSize: 7},
	})
	n1 := answering(t, map[string]any{
		"status": []adminapi.NodeStatus{{Node: "n1", State: adminapi.StateLeader, Version: "0.7.0"},
			{Node: "n2", State: adminapi.StateDown, API: n2.Listener.Addr().String()}},
		"machines":     []adminapi.Machine{{Node: "n1", ClockMS: clock, AskedMS: clock}, {Node: "n2", Error: "no"}},
		"node/machine": adminapi.Machine{Node: "n1", ClockMS: clock},
	})
	f, err := Ask(t.Context(), clientOfDirectory(t, n1))
	if err != nil || len(f.known()) != 2 || f.Nodes[1].State != adminapi.StateVoter {
		t.Fatalf("%+v: %v", f, err)
	}
	m := f.Machines[1]
	off := time.Duration(m.ClockMS-m.AskedMS) * time.Millisecond
	if off.Round(time.Hour) != time.Hour || m.DiskSize != 7 {
		t.Errorf("%+v is off by %v", m, off)
	}
}

// clientOfDirectory returns the client of a pool directory whose only running node is a test server.
func clientOfDirectory(t *testing.T, node *httptest.Server) *apiclient.Client {
	t.Helper()
	options := pooldir.Options{Nodes: 1, Domain: "example.com", BasePort: 20000}
	p, err := pooldir.Init(filepath.Join(t.TempDir(), "pool"), options, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(p.Nodes[0].Config)
	text = []byte(strings.ReplaceAll(string(text), "127.0.0.1:20012", node.Listener.Addr().String()))
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: node.Certificate().Raw})
	err = errors.Join(err, os.WriteFile(p.Nodes[0].Config, text, 0o600), os.WriteFile(p.CA(), ca, 0o600))
	if err != nil {
		t.Fatal(err)
	}
	c, err := apiclient.New(apiclient.Options{Dir: p.Dir})
	if err != nil {
		t.Fatal(err)
	}
	return c
}
