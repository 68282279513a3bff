package cli

import (
	"encoding/json"
	"fmt"
	"slices"

	"parley/app/internal/cli/show"
	"parley/internal/admin/adminapi"
	"parley/internal/base/jobs"
)

// jobsPath is the route of `pool jobs`.
const jobsPath = "/jobs"

// importantJobs do the work that an operator answers for. All other jobs are housekeeping.
var importantJobs = []string{
	"acme", "backup", "bucket-holds", "directory-sync", "erasure", "feeds", "log-scrub", "mail", "node-comparison",
	"retention", "sign-on-renewal", "virus-scanner", "web-push",
}

// foldJobs orders the rows of `pool jobs` for a terminal: failing jobs, important jobs, and housekeeping. Unless all is
// set, it returns a line in place of the housekeeping.
func foldJobs(rows []map[string]json.RawMessage, all bool) (shown []map[string]json.RawMessage, folded string) {
	var failing, important, housekeeping []map[string]json.RawMessage
	for _, row := range rows {
		switch state := show.Plain(row["state"]); {
		case state == string(jobs.Failing) || state == adminapi.JobUnknown:
			failing = append(failing, row)
		case slices.Contains(importantJobs, show.Plain(row["job"])):
			important = append(important, row)
		default:
			housekeeping = append(housekeeping, row)
		}
	}
	if all || len(housekeeping) < 2 {
		return slices.Concat(failing, important, housekeeping), ""
	}
	folded = fmt.Sprintf("and %d housekeeping jobs, none of them failing; --all lists them", len(housekeeping))
	return slices.Concat(failing, important), folded
}
