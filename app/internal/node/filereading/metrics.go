package filereading

import (
	"github.com/prometheus/client_golang/prometheus"

	"parley/log/event"
	"parley/projections/files"
)

var filesByOutcome = prometheus.NewDesc("parley_files",
	"Shared files of the pool, by the outcome of reading their contents.", []string{"outcome"}, nil)

// Metrics is the collector of the files' outcomes.
type Metrics struct{ List *files.Files }

// Describe implements prometheus.Collector.
func (Metrics) Describe(out chan<- *prometheus.Desc) { out <- filesByOutcome }

// Collect implements prometheus.Collector.
func (m Metrics) Collect(out chan<- prometheus.Metric) {
	counts, err := m.List.CountByOutcome(nil)
	if err != nil { // the health check of the projections says why
		return
	}
	for _, outcome := range event.FileOutcomes() {
		count := float64(counts[outcome])
		out <- prometheus.MustNewConstMetric(filesByOutcome, prometheus.GaugeValue, count, string(outcome))
	}
}
