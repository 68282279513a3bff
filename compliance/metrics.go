package compliance

import (
	"github.com/prometheus/client_golang/prometheus"
)

// Metrics has the collectors of all feeds of a node, labelled with the feed's name.
type Metrics struct {
	offset, lag, oldest, failing *prometheus.GaugeVec
	errors, refused              *prometheus.CounterVec
}

// NewMetrics makes the collectors.
func NewMetrics() *Metrics {
	gauge := func(name, help string) *prometheus.GaugeVec {
		return prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "parley_compliance_" + name, Help: help}, []string{"feed"})
	}
	return &Metrics{
		offset:  gauge("offset", "Offset of the feed's last receipt. Only on the node that owns the feed."),
		lag:     gauge("lag_events", "Events after the last receipt, 0 if none of them needs to be delivered. Only on the node that owns the feed."),
		oldest:  gauge("oldest_waiting_timestamp_seconds", "Unix time of the oldest event to be delivered, 0 if there is none. Only on the node that owns the feed."),
		failing: gauge("failing", "1 if the last attempt failed. Only on the node that owns the feed."),
		errors: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "parley_compliance_errors_total",
			Help: "Failed attempts to prepare, deliver or record a batch."}, []string{"feed"}),
		refused: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "parley_compliance_refused_total",
			Help: "Files that the target has refused for good, so that they are not in the archive."}, []string{"feed"}),
	}
}

// Collectors returns the collectors to register.
func (m *Metrics) Collectors() []prometheus.Collector {
	return []prometheus.Collector{m.offset, m.lag, m.oldest, m.failing, m.errors, m.refused}
}
