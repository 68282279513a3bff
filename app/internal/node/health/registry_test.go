package health

import (
	"log/slog"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"parley/internal/base/panics"
)

type faultyCollector struct{ prometheus.Collector }

func (faultyCollector) Collect(chan<- prometheus.Metric) { panic("a user's text") }

func TestPanicOfACollectorIsCounted(t *testing.T) {
	recorder := panics.NewRecorder(slog.New(slog.DiscardHandler))
	registry := NewRegistry(recorder)
	faulty := faultyCollector{prometheus.NewGauge(prometheus.GaugeOpts{Name: "faulty"})}
	registry.MustRegister(faulty, prometheus.NewGauge(prometheus.GaugeOpts{Name: "sound"}))
	metrics, err := registry.Gather()
	if err != nil || len(metrics) != 1 || len(recorder.Records()) != 1 {
		t.Errorf("the metrics are %v (%v), and the panics %v", metrics, err, recorder.Records())
	}
	if !registry.Unregister(faulty) {
		t.Error("the collector cannot be unregistered")
	}
}
