package ops

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
)

// A failure is in the log once, however often it is found, and at once in the metric and among the problems.
func TestMonitor(t *testing.T) {
	var log bytes.Buffer
	m := NewMonitor([]Check{{Name: "leader"}, {Name: "disk"}, {Name: "vote", Warn: true, Logged: true}}, slog.New(slog.NewTextHandler(&log, nil)))
	r := prometheus.NewRegistry()
	r.MustRegister(m)
	down, low, voteless := errors.New("nobody\nleads"), Warning(errors.New("nearly full")), errors.New("no vote")
	steps := []struct {
		errs     []error
		problems string
		metric   string // of disk, leader and vote
		lines    int    // in the log so far
	}{
		{[]error{nil, nil, nil}, "", "0 0 0", 0},
		{[]error{down, nil, nil}, "leader: nobody leads", "0 2 0", 0}, // an election
		{[]error{nil, nil, nil}, "", "0 0 0", 0},
		{[]error{down, low, voteless}, "leader: nobody leads; disk: nearly full; vote: no vote", "1 2 1", 0},
		{[]error{down, low, voteless}, "leader: nobody leads; disk: nearly full; vote: no vote", "1 2 1", 2},
		{[]error{down, low, voteless}, "leader: nobody leads; disk: nearly full; vote: no vote", "1 2 1", 2},
		{[]error{nil, low, nil}, "disk: nearly full", "1 0 0", 3},
		{[]error{nil, Unchecked("no answer"), nil}, "", "0 0", 3}, // neither passed nor mended
		{[]error{nil, nil, nil}, "", "0 0 0", 4},
	}
	for i, s := range steps {
		m.note(s.errs, true)
		if got := strings.Join(m.Problems(), "; "); got != s.problems {
			t.Errorf("step %d: problems %q, want %q", i, got, s.problems)
		}
		if got := values(t, r); got != s.metric {
			t.Errorf("step %d: metric %s, want %s", i, got, s.metric)
		}
		if got := strings.Count(log.String(), "\n"); got != s.lines {
			t.Errorf("step %d: %d lines in the log, want %d:\n%s", i, got, s.lines, log.String())
		}
	}
}

// Nothing counts as passed before the first run, or when the last one is long ago because a check hangs.
func TestNoResultsWithoutARun(t *testing.T) {
	m := NewMonitor([]Check{{Name: "disk"}}, slog.New(slog.DiscardHandler))
	r := prometheus.NewRegistry()
	r.MustRegister(m)
	if all, err := r.Gather(); err != nil || len(all) != 0 || len(m.Unchecked()) != 1 || len(m.Problems()) != 0 {
		t.Errorf("before the first run: %v, %v, %v, %v", all, err, m.Unchecked(), m.Problems())
	}
	m.note([]error{nil}, true)
	m.ran = m.ran.Add(-staleAfter)
	if got := m.Problems(); len(got) != 1 || !strings.HasPrefix(got[0], "checks: ") || values(t, r) != "2" {
		t.Errorf("long after the last run: %v, metric %s", got, values(t, r))
	}
}

// Who asks for the problems gets those of now, also between two runs.
func TestLook(t *testing.T) {
	var now atomic.Pointer[error]
	m := NewMonitor([]Check{{Name: "disk", Run: func(context.Context) error { return *now.Load() }}}, slog.New(slog.DiscardHandler))
	for _, err := range []error{errors.New("full"), nil, errors.New("gone")} {
		now.Store(&err)
		m.Look(t.Context())
		if got := m.Problems(); (len(got) == 0) != (err == nil) || err != nil && got[0] != "disk: "+err.Error() {
			t.Errorf("%v, want %v", got, err)
		}
	}
}

// values returns the values of the only metric, in the order of the labels.
func values(t *testing.T, r *prometheus.Registry) string {
	t.Helper()
	all, err := r.Gather()
	if err != nil || len(all) != 1 || all[0].GetName() != "parley_health_check" {
		t.Fatalf("metrics: %v, %v", all, err)
	}
	var out []any
	for _, m := range all[0].GetMetric() {
		out = append(out, m.GetGauge().GetValue())
	}
	return strings.Trim(fmt.Sprint(out), "[]")
}
