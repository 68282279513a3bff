package admission

import "github.com/prometheus/client_golang/prometheus"

type metrics struct {
	waiting           [kinds]prometheus.Gauge
	admitted, refused [kinds]prometheus.Counter
	rounds            prometheus.Histogram
	all               []prometheus.Collector
}

func newMetrics() (m metrics) {
	by := []string{"kind"}
	waiting := prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "parley_admission_waiting",
		Help: "Requests that overload protection is holding back."}, by)
	admitted := prometheus.NewCounterVec(prometheus.CounterOpts{Name: "parley_admission_admitted_total",
		Help: "Requests that overload protection has let through."}, by)
	refused := prometheus.NewCounterVec(prometheus.CounterOpts{Name: "parley_admission_refused_total",
		Help: "Requests that overload protection has refused."}, by)
	for k, a := range about {
		m.waiting[k], m.admitted[k], m.refused[k] = waiting.WithLabelValues(a.label), admitted.WithLabelValues(a.label), refused.WithLabelValues(a.label)
	}
	m.rounds = prometheus.NewHistogram(prometheus.HistogramOpts{Name: "parley_admission_round_seconds",
		Help: "From admitting work until the node has caught up: about what a post waits meanwhile.", Buckets: []float64{.025, .05, .1, .25, .5, 1, 2.5}})
	m.all = []prometheus.Collector{waiting, admitted, refused, m.rounds}
	return m
}

// Collectors returns the metrics, to be registered by the caller.
func (q *Queue) Collectors() []prometheus.Collector { return q.metrics.all }
