package compliance_test

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/compliance"
	"parley/compliance/adaptertest"
)

func TestFeedThatFailsBeforeReadingHasABacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, _ := adaptertest.Scene()
		object := func() error { return errors.New("not now") }
		metrics, registry := compliance.NewMetrics(), prometheus.NewRegistry()
		registry.MustRegister(metrics.Collectors()...)
		config := compliance.FeedConfig{Name: "f", Adapter: &script{}, Objection: object, Metrics: metrics}
		feed := compliance.NewFeed(config, w.Node("n1"), w, nil)
		start(t, feed)
		time.Sleep(time.Minute)
		if got := feed.Status(); got.State != compliance.StateFailing || got.Backlog != uint64(w.Head()) {
			t.Errorf("with %d events in the log, the status is %+v", w.Head(), got)
		}
		families, err := registry.Gather()
		gauges := map[string]float64{}
		for _, family := range families {
			gauges[family.GetName()] = family.GetMetric()[0].GetGauge().GetValue()
		}
		if err != nil || gauges["parley_compliance_lag_events"] != float64(w.Head()) ||
			gauges["parley_compliance_oldest_waiting_timestamp_seconds"] == 0 {
			t.Errorf("the gauges are %v, %v", gauges, err)
		}
	})
}

func TestBacklogGrowsWhileAFeedFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, _ := adaptertest.Scene()
		var hasTried atomic.Bool
		adapter := &script{do: func(int) error {
			hasTried.Store(true)
			return errors.New("the target is away")
		}}
		object := func() error {
			if hasTried.Load() {
				return errors.New("not now")
			}
			return nil
		}
		config := compliance.FeedConfig{Name: "f", Adapter: adapter, Objection: object}
		feed := compliance.NewFeed(config, w.Node("n1"), w, nil)
		start(t, feed)
		time.Sleep(time.Hour)
		head := post(w, "posted meanwhile")
		time.Sleep(time.Hour)
		if got := feed.Status(); !hasTried.Load() || got.Backlog != uint64(head) {
			t.Errorf("with %d events in the log, the status is %+v", head, got)
		}
	})
}
