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

	"parley/internal/front/httpd"
	"parley/raftnode"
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

func TestRelayGivesUpOnlyOnNodeThatStaysSilent(t *testing.T) {
	for want, answers := range map[bool][]bool{true: {false}, false: {false, false, true}} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			looks := 0
			presence := func() ([]raftnode.Presence, bool) {
				looks++
				return []raftnode.Presence{{ID: "n2", Answers: answers[looks%len(answers)]}, {ID: "n3"}}, true
			}
			if got := staysSilent(ctx, "n2", presence); got != want {
				t.Errorf("%v: %t", answers, got)
			}
		})
	}
}
