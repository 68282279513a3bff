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

// Dater is a Decider that dates the entries itself. Without it, an entry has the time of the clock, or one nanosecond
// more than the entry before.
type Dater interface {
	// Date dates the next entry. The clock has run for steady without a leap. It does not change the state.
	Date(now event.Time, steady time.Duration) Dating
}

// Dating has the times of an entry, and the events with which it begins.
type Dating struct {
	At      event.Time // of its events
	LogTime event.Time // later than that of the entry before, and not before At
	Events  []event.Draft
}

// clock watches the wall clock for leaps. It outlasts a term, so a change of the leader is no gap in the watch.
type clock struct {
	wall   event.Time // at the last reading
	mono   time.Time  // of that reading
	steady time.Time  // since then there was no leap
}

func newClock() clock {
	now := time.Now()
	return clock{wall: event.Time(now.UnixNano()), mono: now, steady: now}
}

// read returns by how much the wall clock has leapt since the last reading, 0 if by less than leapAlarm.
func (c *clock) read(now event.Time) (leap time.Duration) {
	mono := time.Now()
	leap = time.Duration(now-c.wall) - mono.Sub(c.mono)
	c.wall, c.mono = now, mono
	if leap.Abs() <= leapAlarm {
		return 0
	}
	c.steady = mono
	return leap
}

// date dates the next entry, and raises an alarm for leaps and lags.
func (p *packer[C, R]) date() Dating {
	s, now := p.seq, p.seq.cfg.Now()
	leap := s.clock.read(now)
	at := max(now, p.head.At+1)
	d := Dating{At: at, LogTime: at}
	if dater, ok := p.decider.(Dater); ok {
		d = dater.Date(now, s.clock.mono.Sub(s.clock.steady))
	}
	switch lag := time.Duration(d.At - 1 - now); {
	case leap != 0:
		s.clockAlarm("leap", leap, "the clock of the pool has leapt; check the time synchronisation of the nodes")
	case lag > leapAlarm:
		s.clockAlarm("lag", lag, "the audit log is ahead of the clock, so the time of new events stands still: "+
			"the clock is behind now, or it was ahead before; `parley doctor` says more")
	}
	return d
}

func (s *Sequencer[C, R]) clockAlarm(what string, by time.Duration, message string) {
	s.cfg.Metrics.clockAlarms.WithLabelValues(what).Inc()
	s.clockWarnings.Do(func() { s.cfg.Logger.Warn(message, "what", what, keyLag, by) })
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
			Help: "Log entries written while the clock had jumped or was behind, by over a second."}, []string{"what"}),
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
