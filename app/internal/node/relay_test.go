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

func TestRelayNamesTheNodeThatDoesNotAnswer(t *testing.T) {
	gone := httptest.NewTLSServer(http.NotFoundHandler())
	gone.Close()
	w, via := httptest.NewRecorder(), adminRelay{"n2", gone.Client().Transport}
	r := httptest.NewRequest("POST", "/api/v1/leader", nil)
	httpd.Relay(t.Context(), w, r, gone.Listener.Addr().String(), via, slog.New(slog.DiscardHandler))
	if w.Code != http.StatusServiceUnavailable || !strings.Contains(w.Body.String(), "n2, which does not answer") {
		t.Errorf("%d %s", w.Code, w.Body)
	}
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
