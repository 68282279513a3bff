package desk

import (
	"context"
	"slices"

	"parley/internal/past/logreplay"
	"parley/internal/views/auditindex"
	"parley/log/event"
)

// approverOf returns the second administrator who has approved the change of an event, or nil if it had none.
func (t *teller) approverOf(ctx context.Context, e *event.Envelope) (*Actor, error) {
	if t.approvals == nil {
		t.approvals = map[event.Principal][]event.Offset{}
		err := t.each(ctx, 1, t.State.Offset(), func(e *event.Envelope) error {
			if given, ok := e.Event.(*event.ApprovalGiven); ok {
				t.approvals[given.Applicant] = append(t.approvals[given.Applicant], e.Offset)
			}
			return nil
		}, auditindex.All{auditindex.Kinds(event.KindApprovalGiven)})
		if err != nil {
			return nil, err
		}
	}
	earlier, _ := slices.BinarySearch(t.approvals[e.By], e.Offset)
	if earlier == 0 {
		return nil, nil
	}
	approval, err := t.event(t.approvals[e.By][earlier-1])
	if err != nil {
		return nil, err
	}
	change, err := t.event(e.Offset) // with its Index
	if err != nil || !logreplay.SameCommand(approval, change) {
		return nil, err
	}
	return new(t.actor(approval.By, approval.At)), nil
}
