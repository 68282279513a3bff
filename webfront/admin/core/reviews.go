package core

import (
	"context"
	"net/http"

	"parley/internal/admin/adminapi"
	"parley/internal/views/reviews"
	"parley/projections/chat"
	"parley/webfront/internal/desk"
)

// ReviewQueue returns the review queue. It has all events of a state that was taken before the call.
func (a *Server) ReviewQueue(ctx context.Context) (*reviews.Queue, error) {
	if a.Reviews == nil {
		return nil, chat.Refuse(chat.CodeUnsupported, "this node has no review queue")
	}
	return a.Reviews(ctx)
}

// ReviewFor returns the review queue as the caller of a request may see it.
func (a *Server) ReviewFor(r *http.Request) (*desk.Review, error) {
	d, caller := a.Desk(), CallerOf(r)
	d.Threads = a.ThreadIndex(r.Context())
	queue, err := a.ReviewQueue(r.Context())
	return &desk.Review{Desk: d, Queue: queue, Reviewer: caller.Who, Roles: caller.Roles, Now: a.Now()}, err
}

// ReviewInquiry returns the caller's question about the health of the review queues.
func (a *Server) ReviewInquiry(r *http.Request, s *chat.State) *reviews.Inquiry {
	return &reviews.Inquiry{State: s, Asker: CallerOf(r).Who, Configured: a.Configured(), Now: a.Now()}
}

// ReviewSummary counts the items of all queues.
func (a *Server) ReviewSummary(r *http.Request) adminapi.ReviewSummary {
	if a.Reviews == nil {
		return adminapi.ReviewSummary{Problems: []string{}}
	}
	var health reviews.Health
	queue, err := a.Reviews(r.Context())
	if err == nil {
		health, err = queue.Health(a.ReviewInquiry(r, a.Pool.State()))
	}
	if err != nil {
		return adminapi.ReviewSummary{Unknown: err.Error(), Problems: []string{}}
	}
	return adminapi.ReviewSummary{
		Open: health.Open, Overdue: health.Overdue, Problems: append([]string{}, health.Problems...),
	}
}
