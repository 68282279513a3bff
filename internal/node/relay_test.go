package node

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"parley/internal/doors/httpd"
	"parley/webfront/admin"
)

func TestRelayFailsWithoutRedirect(t *testing.T) {
	older := httptest.NewTLSServer(http.RedirectHandler("https://n3.internal/", http.StatusTemporaryRedirect))
	defer older.Close()
	ask := func(want string) {
		w, via := httptest.NewRecorder(), adminRelay{"n2", older.Client().Transport}
		r := httptest.NewRequest("POST", "/api/v1/leader", nil)
		httpd.Relay(t.Context(), w, r, older.Listener.Addr().String(), via, slog.New(slog.DiscardHandler))
		if w.Code != http.StatusServiceUnavailable || !strings.Contains(w.Body.String(), want) {
			t.Errorf("%d %s, want %q", w.Code, w.Body, want)
		}
	}
	ask("n2 no longer leads")
	older.Close()
	ask("n2, which does not answer")
}

func TestRelayGivesUpOnlyOnNodeThatStaysDown(t *testing.T) {
	const up, down = admin.StateLeader, admin.StateDown
	for want, states := range map[bool][]string{true: {down}, false: {down, down, up}} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			looks := 0
			members := func() []admin.Member {
				looks++
				return []admin.Member{{ID: "n2", State: states[looks%len(states)]}, {ID: "n3", State: down}}
			}
			if got := staysDown(ctx, "n2", members); got != want {
				t.Errorf("%q: %t", states, got)
			}
		})
	}
}
