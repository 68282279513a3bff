package health

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/internal/base/panics"
)

// panicWarningLasts is long enough for a daily look at the health of the pool.
const panicWarningLasts = 24 * time.Hour

// Panics shows the contained panics of a node as a health check and as a metric.
type Panics struct{ Recorder *panics.Recorder }

// Problem names the places that have had a panic in the last 24 hours.
func (p Panics) Problem() error {
	var places []string
	for place, r := range p.Recorder.Records() {
		if time.Since(r.Last) < panicWarningLasts {
			at := r.Last.UTC().Format(time.RFC3339)
			places = append(places, fmt.Sprintf("%s (count %d, last at %s in %s)", place, r.Count, at, r.Function))
		}
	}
	if len(places) == 0 {
		return nil
	}
	slices.Sort(places)
	return fmt.Errorf("a bug in parley has stopped %s. The node goes on. Report the bug with the stack from the "+
		"server log of this node: search it for %q. This warning ends 24 hours after the last panic, or with a restart",
		strings.Join(places, ", "), "a panic was contained")
}

var panicsTotal = prometheus.NewDesc("parley_panics_total",
	"Panics that the node has contained, by the kind of work that has failed. A bug if not 0.", []string{"place"}, nil)

// Describe implements prometheus.Collector.
func (Panics) Describe(out chan<- *prometheus.Desc) { out <- panicsTotal }

// Collect implements prometheus.Collector.
func (p Panics) Collect(out chan<- prometheus.Metric) {
	counts := map[panics.Kind]uint64{}
	for place, r := range p.Recorder.Records() {
		counts[place.Kind] += r.Count
	}
	for _, kind := range panics.Kinds {
		out <- prometheus.MustNewConstMetric(panicsTotal, prometheus.CounterValue, float64(counts[kind]), string(kind))
	}
}
