package doctor

import (
	"context"
	"errors"

	"parley/app/internal/apiclient"
	"parley/internal/admin/adminapi"
	"parley/projections/chat"
)

// askReviews returns an empty summary if the node that answers is of an earlier release.
func askReviews(ctx context.Context, c *apiclient.Client) (adminapi.ReviewSummary, error) {
	var overview adminapi.ComplianceOverview
	err := c.Do(ctx, apiclient.Get(nil, "compliance-overview"), &overview)
	if errors.Is(err, chat.ErrNotFound) {
		return adminapi.ReviewSummary{}, nil
	}
	return overview.ReviewSummary, err
}

func reviewQueues(f Facts, out *findings) {
	for _, x := range f.Reviews.Findings() {
		*out = append(*out, Finding{Check: x.Check, OK: x.OK, Skipped: x.Skipped, Text: x.Text})
	}
}
