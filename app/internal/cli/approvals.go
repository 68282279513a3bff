package cli

import (
	"encoding/json"

	"parley/internal/adminapi"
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
