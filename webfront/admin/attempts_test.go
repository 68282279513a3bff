package admin

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"parley/internal/admin/adminapi"
)

// Only a node that lacks the route may count as having sent no passwords. Any other refusal leaves the count unknown.
func TestAttemptsOfANodeThatRefuses(t *testing.T) {
	for status, wantError := range map[int]bool{404: false, 401: true, 403: true, 429: true, 503: true} {
		server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(status)
		}))
		nodes := NewNodes(nil)
		nodes.clients["n2"] = server.Client()
		_, err := nodes.Attempts(t.Context(), adminapi.Member{ID: "n2", HTTPS: server.Listener.Addr().String()}, "id")
		if (err != nil) != wantError {
			t.Errorf("status %d: error %v, want an error: %t", status, err, wantError)
		}
		server.Close()
	}
}
