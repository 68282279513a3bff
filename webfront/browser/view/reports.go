package view

import (
	"context"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// reviewQueueWait is how long a review queue that is behind may delay an officer's web client.
const reviewQueueWait = 3 * time.Second

// ReportsWait reports whether reported messages are known to wait for a user.
func (v *Reader) ReportsWait(ctx context.Context, st *chat.State, user event.Principal) bool {
	if v.Reviews == nil || !st.AdminRoles(user).Has(roles.ComplianceOfficer) {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, reviewQueueWait)
	defer cancel()
	queue, err := v.Reviews(ctx)
	if err != nil {
		return false
	}
	waiting, err := queue.WaitingReports(st, user)
	return err == nil && len(waiting) > 0
}
