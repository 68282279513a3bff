package cli

import (
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
)

// The leader removes the node, and loses the leadership before it can say so.
func TestPoolRemoveWhileTheLeaderChanges(t *testing.T) {
	var removed atomic.Bool
	node := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		refuse := func(status int, code, detail string) {
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(status)
			fmt.Fprintf(w, `{"status":%d,"code":%q,"detail":%q}`, status, code, detail)
		}
		switch {
		case removed.Load():
			refuse(http.StatusNotFound, "not_found", "there is no node n3 in the pool")
		case r.URL.Query().Get("what_if") == "true":
			fmt.Fprint(w, `{"action":"remove","node":"n3","what_if":true}`)
		default:
			removed.Store(true)
			refuse(http.StatusServiceUnavailable, "unavailable", "this node does not lead the pool now")
		}
	}))
	t.Cleanup(node.Close)
	dir := t.TempDir()
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: node.Certificate().Raw})
	token := filepath.Join(dir, "admin.token")
	err := errors.Join(os.WriteFile(token, []byte("parley_token\n"), 0o600),
		os.WriteFile(filepath.Join(dir, "ca.pem"), ca, 0o600))
	if err != nil {
		t.Fatal(err)
	}
	for wantCode, want := range []string{"remove n3: done", "there is no node n3"} {
		var out strings.Builder
		args := []string{"pool", "remove", "n3", "--force", "--server", node.URL, "--credentials", token}
		code := newApp(&out, &out).run(t.Context(), args)
		if code != wantCode || !strings.Contains(out.String(), want) {
			t.Errorf("exit code %d and %q, want %d and %q", code, &out, wantCode, want)
		}
	}
}
