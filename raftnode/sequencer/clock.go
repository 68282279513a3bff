package sequencer

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/log/event"
)

// leapAlarm is the limit for two alarms: the wall clock has moved by more than this against the monotonic clock
// between two entries (a leap), or it is behind the time of the log by more than this (a lag). The gradual
// corrections of NTP are far smaller.
const leapAlarm = time.Second

// warnEvery is the minimum time between two log messages about a wrong clock.
const warnEvery = 10 * time.Second

// clock gives each entry its time. Log time always increases, whatever the wall clock does. While the wall clock is
// behind the log, each entry gets one nanosecond more than the last. If the wall clock leaps ahead, the log's time
// stays ahead for good; that is why a leap is an alarm.
type clock struct {
	wall event.Time
	mono time.Time
}

func (c *clock) start(now event.Time) { c.wall, c.mono = now, time.Now() }

// next returns max(now, last+1) and raises an alarm for leaps and lags.
func (c *clock) next(now, last event.Time, s interface{ clockAlarm(string, time.Duration) }) event.Time {
	mono := time.Now()
	leap := time.Duration(now-c.wall) - mono.Sub(c.mono)
	c.wall, c.mono = now, mono
	switch {
	case leap > leapAlarm || leap < -leapAlarm:
		s.clockAlarm("leap", leap)
	case now <= last && time.Duration(last-now) > leapAlarm:
		s.clockAlarm("lag", time.Duration(last-now))
	}
	return max(now, last+1)
}

func (s *Sequencer[C, R]) clockAlarm(what string, by time.Duration) {
	s.cfg.Metrics.clockAlarms.WithLabelValues(what).Inc()
	s.clockWarnings.Do(func() {
		s.cfg.Logger.Warn("the clock of this node is wrong; check its time synchronisation", "what", what, keyLag, by)
	})
}

// Metrics are the metrics of a sequencer.
type Metrics struct {
	decided, refused, unknown, busy, restarts, panics prometheus.Counter
	clockAlarms                                       *prometheus.CounterVec
	entryCommands, entryBytes                         prometheus.Histogram
}

// NewMetrics creates the metrics.
func NewMetrics() *Metrics {
	counter := func(name, help string) prometheus.Counter {
		return prometheus.NewCounter(prometheus.CounterOpts{Name: "parley_sequencer_" + name, Help: help})
	}
	m := &Metrics{
		decided:  counter("commands_total", "Commands that took effect, or needed none."),
		refused:  counter("refused_total", "Commands that the rules refused."),
		unknown:  counter("unknown_outcome_total", "Commands whose outcome was unknown because the leadership or an entry was lost."),
		busy:     counter("busy_total", "Commands refused because the queue was full."),
		restarts: counter("restarts_total", "Scratch states dropped while this node continued to lead. Should stay 0."),
		panics:   counter("panics_total", "Commands whose decision panicked. A bug if not 0."),
		clockAlarms: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "parley_sequencer_clock_alarms_total",
			Help: "Entries stamped while the wall clock had leapt by, or lagged behind the log by, more than a second."}, []string{"what"}),
		entryCommands: prometheus.NewHistogram(prometheus.HistogramOpts{Name: "parley_sequencer_entry_commands",
			Help: "Commands packed into one entry.", Buckets: []float64{1, 2, 4, 8, 16, 32, 64, 128, 256}}),
		entryBytes: prometheus.NewHistogram(prometheus.HistogramOpts{Name: "parley_sequencer_entry_bytes",
			Help: "Bytes of one sealed entry.", Buckets: prometheus.ExponentialBuckets(256, 4, 9)}),
	}
	for _, what := range []string{"leap", "lag"} { // a counter that appears with its first alarm has no increase
		m.clockAlarms.WithLabelValues(what)
	}
	return m
}

// Collectors returns the metrics, to be registered by the caller.
func (m *Metrics) Collectors() []prometheus.Collector {
	return []prometheus.Collector{m.decided, m.refused, m.unknown, m.busy, m.restarts, m.panics, m.clockAlarms, m.entryCommands, m.entryBytes}
}
