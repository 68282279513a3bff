package admin

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"parley/internal/admin/adminapi"
)

// A refusal leaves the count of passwords unknown.
func TestAttemptsOfANodeThatRefuses(t *testing.T) {
	for _, status := range []int{401, 403, 404, 429, 503} {
		server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(status)
		}))
		nodes := NewNodes(nil)
		nodes.clients["n2"] = server.Client()
		_, err := nodes.Attempts(t.Context(), adminapi.Member{ID: "n2", HTTPS: server.Listener.Addr().String()}, "id")
		if err == nil {
			t.Errorf("status %d counts as no attempts", status)
		}
		server.Close()
	}
}
