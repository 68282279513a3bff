package ops

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/internal/base/panics"
	"parley/internal/base/wait"
)

const (
	// lookEvery is how often a Monitor runs the checks.
	lookEvery = 2 * time.Second
	// sayAfter is how many times in a row a check fails before it is logged. An election takes less.
	sayAfter = 2
)

// Monitor runs checks regularly. It logs when one fails and when it passes again, and has the results as a metric.
type Monitor struct {
	checks []Check
	logger *slog.Logger
	desc   *prometheus.Desc

	mu    panics.Mutex
	state []state   // of each check
	ran   time.Time // the end of the last run
}

type state struct {
	err   error // of the last run
	times int   // in a row that it failed
	said  bool
}

// NewMonitor returns a monitor. Run starts it.
func NewMonitor(checks []Check, logger *slog.Logger) *Monitor {
	return &Monitor{checks: checks, logger: logger, state: slices.Repeat([]state{{err: Unchecked("the node has just started")}}, len(checks)),
		desc: prometheus.NewDesc("parley_health_check",
			"Checks of /readyz: 0 passed, 1 warning, 2 failed. A check that could not run is omitted.",
			[]string{"check"}, nil)}
}

// Run runs the checks until ctx ends.
func (m *Monitor) Run(ctx context.Context) {
	for range wait.NowAndTicks(ctx, lookEvery) {
		errs := runAll(ctx, m.checks, nil)
		if ctx.Err() != nil {
			return
		}
		m.note(errs, true)
	}
}

// lookWithin is how long Look waits: a check may hang, and who asks for the status waits only a little longer.
const lookWithin = time.Second

// Look runs the checks at once, so that Problems is as new as the question. If a check hangs, it returns earlier, and
// Problems has the results of the last run.
func (m *Monitor) Look(ctx context.Context) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		m.note(runAll(context.WithoutCancel(ctx), m.checks, nil), false)
	}()
	select {
	case <-done:
	case <-time.After(lookWithin):
	case <-ctx.Done():
	}
}

// note keeps the results of a run and logs what is new. Only regular runs say how long a check has failed.
func (m *Monitor) note(errs []error, regular bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.ran = time.Now()
	for i, c := range m.checks {
		s := &m.state[i]
		if s.err = errs[i]; unchecked(s.err) {
			s.times = 0
			continue
		}
		if s.err == nil {
			if s.said {
				m.logger.Info("health check passes again", "check", c.Name)
			}
			*s = state{}
			continue
		}
		if !regular {
			continue
		}
		if s.times++; s.times >= sayAfter && !s.said && !c.Logged {
			s.said = true
			m.logger.Warn("health check fails", "check", c.Name, "error", flat(s.err), "only_warns", c.warns(s.err))
		}
	}
}

// results yields each check with its last result. Results that are too old to tell anything are replaced by one failure.
func (m *Monitor) results(yield func(Check, error) bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if age := time.Since(m.ran); !m.ran.IsZero() && age >= staleAfter {
		yield(Check{Name: "checks"}, fmt.Errorf("the health checks have not ended for %v: look at the disks of this node", age.Round(time.Second)))
		return
	}
	for i, c := range m.checks {
		if !yield(c, m.state[i].err) {
			return
		}
	}
}

// Problems returns the checks that failed in the last run, each with its reason.
func (m *Monitor) Problems() []string { return m.list(failed) }

// Errors yields the name and the error of each check in Problems.
func (m *Monitor) Errors(yield func(check string, err error) bool) {
	for c, err := range m.results {
		if failed(err) && !yield(c.Name, err) {
			return
		}
	}
}

// Unchecked returns the checks that could not look in the last run, each with its reason.
func (m *Monitor) Unchecked() []string { return m.list(unchecked) }

func (m *Monitor) list(which func(error) bool) (out []string) {
	for c, err := range m.results {
		if which(err) {
			out = append(out, c.Name+": "+flat(err))
		}
	}
	return out
}

// Failing returns the names of the checks that kept the node from being ready in the last run.
func (m *Monitor) Failing() (names []string) {
	for c, err := range m.results {
		if c.fails(err) {
			names = append(names, c.Name)
		}
	}
	return names
}

// IsReady reports whether /readyz passed in the last run.
func (m *Monitor) IsReady() bool { return m.ready(time.Now()) }

// ready reports whether no check failed in the last run, and whether there was one lately.
func (m *Monitor) ready(now time.Time, without ...string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	for i, c := range m.checks {
		if c.fails(m.state[i].err) && !slices.Contains(without, c.Name) {
			return false
		}
	}
	return now.Sub(m.ran) < staleAfter
}

// alive runs the checks of /livez, which are quick.
func (m *Monitor) alive(ctx context.Context) bool {
	live := living(m.checks)
	for i, err := range runAll(ctx, live, nil) {
		if live[i].fails(err) {
			return false
		}
	}
	return true
}

// Describe implements prometheus.Collector.
func (m *Monitor) Describe(ch chan<- *prometheus.Desc) { ch <- m.desc }

// Collect implements prometheus.Collector.
func (m *Monitor) Collect(ch chan<- prometheus.Metric) {
	for c, err := range m.results {
		v := 0.0
		switch {
		case err == nil:
		case unchecked(err):
			continue
		case c.warns(err):
			v = 1
		default:
			v = 2
		}
		ch <- prometheus.MustNewConstMetric(m.desc, prometheus.GaugeValue, v, c.Name)
	}
}
