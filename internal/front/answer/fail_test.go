package answer

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

func TestFailLogsWhatNobodyExpected(t *testing.T) {
	disk := errors.New("read views: input/output error")
	gone, cancel := context.WithCancel(t.Context())
	cancel()
	for _, c := range []struct {
		ctx    context.Context
		err    error
		status int
		logged bool
	}{
		{t.Context(), disk, 503, true},
		{t.Context(), fmt.Errorf("event 7: %w", event.ErrCorrupt), 500, true},
		{t.Context(), chat.Refuse(chat.CodeUnavailable, "no leader"), 503, false},
		{t.Context(), chat.Refuse(chat.CodeNotFound, "no room"), 404, false},
		{t.Context(), &http.MaxBytesError{Limit: 1}, 413, false},
		{gone, context.Canceled, 503, false},
	} {
		var lines strings.Builder
		w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(c.ctx, "GET", "/rooms/secret", nil)
		r.Pattern = "GET /rooms/{room}"
		Fail(w, r, slog.New(slog.NewTextHandler(&lines, nil)), c.err)
		logged := strings.Contains(lines.String(), c.err.Error()) && strings.Contains(lines.String(), r.Pattern)
		if w.Code != c.status || logged != c.logged {
			t.Errorf("%v: status %d, log %q", c.err, w.Code, lines.String())
		}
	}
}
