package admin_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/webfront/admin"
	"parley/webfront/admin/core"
)

// A change is answered when all running nodes have applied it.
func TestChangesAreConfirmed(t *testing.T) {
	var mu sync.Mutex
	var asked []event.Offset
	release := make(chan struct{})
	f := newFixture(t, func(o *core.Options) {
		o.Remote = func(_ context.Context, m adminapi.Member, at event.Offset) (adminapi.NodeStatus, error) {
			mu.Lock()
			asked = append(asked, at)
			mu.Unlock()
			<-release
			return adminapi.NodeStatus{Node: m.ID, Applied: at}, nil
		}
	})
	f.pool.Nodes = append(f.pool.Nodes, adminapi.Member{ID: "n2", State: adminapi.StateVoter, HTTPS: "x:2"},
		adminapi.Member{ID: "n3", State: adminapi.StateStandby, HTTPS: "x:3"})
	done := make(chan string, 1)
	go func() {
		w := f.do("POST", "/categories", `{"name":"A"}`)
		done <- w.Header().Get(adminapi.UnconfirmedHeader)
	}()
	for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(time.Millisecond) {
		mu.Lock()
		n := len(asked)
		mu.Unlock()
		if n == 2 {
			break
		}
		if time.Now().After(deadline) {
			t.Fatal("the other nodes were not asked")
		}
	}
	select {
	case <-done:
		t.Fatal("it was answered before the others had it")
	default:
	}
	close(release)
	if h := <-done; h != "" {
		t.Errorf("all have it, but the answer says: %s", h)
	}
	if head := f.head(); asked[0] != head || asked[1] != head {
		t.Errorf("asked for %v, the change is event %d", asked, head)
	}
}

// Nodes that do not answer are named, and delay the answer only up to the limit.
func TestUnconfirmedChanges(t *testing.T) {
	f := newFixture(t, func(o *core.Options) {
		o.Remote = func(ctx context.Context, m adminapi.Member, at event.Offset) (adminapi.NodeStatus, error) {
			switch m.ID {
			case "n2":
				return adminapi.NodeStatus{}, errors.New("connection refused")
			case "n3":
				<-ctx.Done()
				return adminapi.NodeStatus{}, ctx.Err()
			}
			return adminapi.NodeStatus{Applied: at - 1}, nil
		}
	})
	admin.SetConfirm(f.api, 10*time.Millisecond)
	f.pool.Nodes = append(f.pool.Nodes, adminapi.Member{ID: "n2", State: adminapi.StateVoter, HTTPS: "x:2"},
		adminapi.Member{ID: "n3", State: adminapi.StateVoter, HTTPS: "x:3"},
		adminapi.Member{ID: "n4", State: adminapi.StateDown, HTTPS: "x:4"},
		adminapi.Member{ID: "n5", State: adminapi.StateVoter, HTTPS: "x:5"},
		adminapi.Member{ID: "n6", State: adminapi.StateStandby})
	w := f.do("POST", "/categories", `{"name":"A"}`)
	h := w.Header().Get(adminapi.UnconfirmedHeader)
	if w.Code != 201 {
		t.Fatalf("%d %s", w.Code, w.Body)
	}
	for _, s := range []string{"n2 (", "n3 (not within 10ms)", "n4 (down)", "n5 (", "n6 (n1 does not know its address)"} {
		if !strings.Contains(h, s) {
			t.Errorf("%q does not say %q", h, s)
		}
	}
	if w := f.do("POST", "/categories?what_if=true", `{"name":"B"}`); w.Header().Get(adminapi.UnconfirmedHeader) != "" {
		t.Error("what was only asked about cannot be confirmed")
	}
}
