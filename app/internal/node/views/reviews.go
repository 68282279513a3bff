package views

import (
	"context"
	"math"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"parley/internal/views/reviews"
	"parley/log/event"
	"parley/projections/chat"
)

// reviewQueueWait is how long a request waits for a review queue that is behind.
const reviewQueueWait = 10 * time.Second

// ReviewQueue is a reviews.Source.
func (v *Views) ReviewQueue(ctx context.Context) (*reviews.Queue, error) {
	ctx, cancel := context.WithTimeout(ctx, reviewQueueWait)
	defer cancel()
	if v.Reviews.Lag() >= farBehind || v.Reviews.WaitFor(ctx, v.State().Offset()) != nil {
		return nil, chat.Refuse(chat.CodeUnavailable, "the review queue of this node has not caught up: try again")
	}
	return v.Reviews.Rows, nil
}

// ReviewMetrics counts the items of all review queues. The values are NaN while the projection is far behind, because
// items that were closed long ago would then look overdue.
func (v *Views) ReviewMetrics(now func() event.Time) []prometheus.Collector {
	gauge := func(name, help string, pick func(reviews.Counts) uint64) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, func() float64 {
			if v.Reviews.Lag() >= farBehind {
				return math.NaN()
			}
			counts, err := v.Reviews.Rows.CountAll(v.State(), now())
			if err != nil {
				return math.NaN()
			}
			return float64(pick(counts))
		})
	}
	return []prometheus.Collector{
		gauge("parley_review_items_open", "Items of the review queue that are not closed.",
			func(c reviews.Counts) uint64 { return c.Open }),
		gauge("parley_review_items_overdue", "Open items of the review queue that are past their due time.",
			func(c reviews.Counts) uint64 { return c.Overdue }),
	}
}
