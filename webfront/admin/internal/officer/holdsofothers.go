package officer

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/holds"
)

// warnOfHoldsOfOthers names the holds that do not name some people, and may still keep what they wrote, because a
// custodian received it. listed are the holds that name them.
func (a *API) warnOfHoldsOfOthers(ctx context.Context, w http.ResponseWriter, s *chat.State, people []event.Principal,
	listed []holds.Hold,
) error {
	var others []holds.Hold
	for hold := range s.Holds().All() {
		isListed := slices.ContainsFunc(listed, func(h holds.Hold) bool { return h.Name == hold.Name })
		if !isListed && !hold.Released && hold.Info.KeepsConversations() {
			others = append(others, hold)
		}
	}
	if len(others) == 0 {
		return nil
	}
	conversations, err := a.Recipients().Conversations(ctx, s, s.People().Find(people...))
	if err != nil {
		return err
	}
	keepsOne := map[string]bool{}
	for _, room := range conversations {
		for _, keep := range s.LastingKeeps(room) {
			keepsOne[keep.Hold] = keepsOne[keep.Hold] || len(keep.Authors) == 0
		}
	}
	var names []string
	for _, hold := range others {
		if hold.Info.WithRooms || keepsOne[hold.Name] {
			names = append(names, hold.Name)
		}
	}
	if len(names) > 0 {
		const maxNamed = 10
		w.Header().Add(adminapi.WarningHeader, fmt.Sprintf("left out: legal holds on others that may keep what these "+
			"people wrote to their custodians (%d): %+q", len(names), names[:min(len(names), maxNamed)]))
	}
	return nil
}
