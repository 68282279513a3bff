package browser

import (
	"github.com/prometheus/client_golang/prometheus"

	"parley/log/event"
)

// Metrics measures the fronts of a node, which follow each other when it is drained and taken back.
type Metrics struct {
	streams *prometheus.GaugeVec
	ended   *prometheus.CounterVec
	deliver prometheus.Histogram
}

// NewMetrics returns metrics at zero.
func NewMetrics() *Metrics {
	m := &Metrics{
		streams: prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "parley_browser_streams",
			Help: "Open streams of events now, by client: tabs of the web client, and bots."}, []string{"client"}),
		ended: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "parley_browser_streams_ended_total",
			Help: "Streams of events that the node has ended, by the reason that it told their clients."},
			[]string{"reason"}),
		deliver: prometheus.NewHistogram(prometheus.HistogramOpts{Name: "parley_browser_deliver_seconds",
			Help:    "Time from a post until it is sent to a browser or bot. In a batch, the oldest post counts.",
			Buckets: []float64{.001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 30, 60}}),
	}
	m.streamsOf(event.DoorPage)
	m.streamsOf(event.DoorBot)
	return m
}

// Collectors returns the metrics, to be registered.
func (m *Metrics) Collectors() []prometheus.Collector {
	return []prometheus.Collector{m.streams, m.ended, m.deliver}
}

func (m *Metrics) streamsOf(door event.Door) prometheus.Gauge {
	if door != event.DoorBot {
		door = event.DoorPage
	}
	return m.streams.WithLabelValues(string(door))
}
