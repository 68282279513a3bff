package health

import (
	"github.com/prometheus/client_golang/prometheus"

	"parley/internal/base/panics"
)

// Registry is a registry of metrics whose collectors run below a panics.Recorder. Prometheus would recover their panics
// without counting them, and put the value of the panic into an error. The function of a GaugeFunc runs later, as
// part of the request.
type Registry struct {
	*prometheus.Registry
	recorder *panics.Recorder
}

// NewRegistry returns an empty registry.
func NewRegistry(recorder *panics.Recorder) Registry {
	return Registry{prometheus.NewRegistry(), recorder}
}

// Register implements prometheus.Registerer.
func (r Registry) Register(c prometheus.Collector) error {
	return r.Registry.Register(containedCollector{c, r.recorder})
}

// MustRegister implements prometheus.Registerer.
func (r Registry) MustRegister(all ...prometheus.Collector) {
	for _, c := range all {
		r.Registry.MustRegister(containedCollector{c, r.recorder})
	}
}

type containedCollector struct {
	prometheus.Collector
	recorder *panics.Recorder
}

func (c containedCollector) Collect(to chan<- prometheus.Metric) {
	place := panics.Place{Kind: panics.Job, Name: "metrics"}
	_ = c.recorder.Run(place, func() { c.Collector.Collect(to) }) // the other metrics are still served
}
