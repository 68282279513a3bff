package doctor

import (
	"context"
	"errors"
	"slices"

	"parley/app/internal/apiclient"
	"parley/internal/admin/adminapi"
	"parley/projections/chat"
)

// askCompliance returns an empty overview if the node that answers is of an earlier release.
func askCompliance(ctx context.Context, c *apiclient.Client) (*adminapi.ComplianceOverview, error) {
	var overview adminapi.ComplianceOverview
	err := c.Do(ctx, apiclient.Get(nil, "compliance-overview"), &overview)
	if errors.Is(err, chat.ErrNotFound) {
		return &adminapi.ComplianceOverview{}, nil
	}
	return &overview, err
}

func complianceControls(f Facts, out *findings) {
	if f.Compliance == nil {
		return
	}
	if f.Compliance.SubjectProblems == nil {
		out.unknown("subjects", "", "whether holds, policies, supervisions and barriers cover what they name, "+
			"because the node that answers runs a release before 0.6")
	}
	for _, x := range slices.Concat(f.Compliance.SubjectProblems, f.Compliance.Findings()) {
		*out = append(*out, Finding{Check: x.Check, OK: x.OK, Skipped: x.Skipped, Text: x.Text})
	}
}
