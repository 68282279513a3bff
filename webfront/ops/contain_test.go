package ops

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"parley/internal/base/panics"
)

func TestCheckThatPanicsFailsOnlyIfItGuardsData(t *testing.T) {
	ctx := panics.NewContext(t.Context(), panics.NewRecorder(slog.New(slog.DiscardHandler)))
	for guardsData, want := range map[bool]int{true: http.StatusServiceUnavailable, false: http.StatusOK} {
		check := Check{Name: "faulty", GuardsData: guardsData, Run: func(context.Context) error { panic("a bug") }}
		w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(ctx, http.MethodGet, "/readyz?verbose", nil)
		health("readyz", []Check{check}).ServeHTTP(w, r)
		if w.Code != want || !strings.Contains(w.Body.String(), "a panic in") {
			t.Errorf("GuardsData %t: %d %s", guardsData, w.Code, w.Body)
		}
	}
}
