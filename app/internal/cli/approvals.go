package cli

import (
	"encoding/json"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/projections/chat"
)

// explainApprovals prints, below the table of requests, what each would do now or why it has lapsed.
func (a *app) explainApprovals(raw json.RawMessage) {
	var requests []adminapi.Approval
	a.Must(json.Unmarshal(raw, &requests))
	for _, request := range requests {
		if request.Lapsed != "" {
			a.Say("request %d has lapsed: %s", request.Approval, request.Lapsed)
			continue
		}
		if len(request.Approvers) == 0 {
			a.Say("nobody can approve request %d at present: %s", request.Approval, chat.NoApproverAdvice)
		} else {
			var names []string
			for _, approver := range request.Approvers {
				names = append(names, string(approver))
			}
			a.Say("request %d can be approved by %s", request.Approval, strings.Join(names, ", "))
		}
		if request.Reach != "" {
			a.Say("request %d reaches %s", request.Approval, request.Reach)
		}
		if request.Effect != nil {
			for _, line := range request.Effect.Summary {
				a.Say("request %d: %s", request.Approval, line)
			}
		}
	}
}
