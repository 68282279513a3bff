package core

import (
	"context"
	"net/http"
	"time"

	"parley/internal/admin/adminapi"
	"parley/projections/chat/roles"
)

// checkedWithin is how long a request waits for the check of copied projections. Then its client asks another node.
const checkedWithin = 2 * time.Second

// guardCopies keeps a node with unchecked copies from producing evidence and from choosing what is deleted. Its other
// privileged reads get a warning.
func (a *Server) guardCopies(rt *Route, w http.ResponseWriter, r *http.Request) error {
	if rt.needsCheckedProjections() {
		return a.awaitChecked(r.Context(), checkedWithin)
	}
	if rt.Recorded && a.awaitChecked(r.Context(), 0) != nil {
		w.Header().Add(adminapi.WarningHeader,
			"this answer relies on projections that the node has copied from another node and not checked yet")
	}
	return nil
}

func (rt *Route) needsCheckedProjections() bool {
	switch rt.Right {
	case roles.LogRead, roles.FeedProve, roles.DataExport, roles.MessageRemove, roles.MessageHide, roles.RoomRemove:
		return true
	case roles.ApprovalDecide:
		return rt.Method != http.MethodDelete // a request can always be declined
	}
	return rt.Zip // the proofs of information barriers and supervisions
}

func (a *Server) awaitChecked(ctx context.Context, patience time.Duration) error {
	if a.AwaitChecked == nil {
		return nil
	}
	return a.AwaitChecked(ctx, patience)
}
