package admin

import (
	"cmp"
	"net/http"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/base/jobs"
	"parley/internal/front/answer"
)

func (a *API) listJobs(w http.ResponseWriter, r *http.Request) error {
	allNodes := r.URL.Query().Get("all_nodes") == "true"
	return answer.JSON(w, http.StatusOK, jobRows(a.machines(r.Context()), allNodes))
}

// performerOf returns the leader, or the node to which it has delegated a job.
func (a *API) performerOf(job string) adminapi.Member {
	members := a.Pool.Members()
	if a.Performer != nil {
		performer := a.Performer(job)
		if i := slices.IndexFunc(members, func(m adminapi.Member) bool { return m.ID == performer }); i >= 0 {
			return members[i]
		}
	}
	return leaderOf(members)
}

// jobRows lists the jobs of all nodes, beginning with those that need attention.
func jobRows(machines []adminapi.Machine, allNodes bool) []adminapi.JobStatus {
	rows := []adminapi.JobStatus{}
	for _, m := range machines {
		if len(m.Jobs) == 0 {
			why := cmp.Or(m.Error, "its version does not report jobs")
			rows = append(rows, adminapi.JobStatus{Node: m.Node, State: adminapi.JobUnknown, LastError: why})
		}
		rows = append(rows, m.Jobs...)
	}
	if !allNodes {
		rows = oneRowForEachJob(rows)
	}
	slices.SortFunc(rows, func(a, b adminapi.JobStatus) int {
		return cmp.Or(trueFirst(needsAttention(&a), needsAttention(&b)), byJob(&a, &b), cmp.Compare(a.Node, b.Node))
	})
	return rows
}

// oneRowForEachJob keeps all rows that need attention. For each other job it keeps the row of a node that runs the job,
// and prefers the node with the newest error.
func oneRowForEachJob(rows []adminapi.JobStatus) (kept []adminapi.JobStatus) {
	const idle = string(jobs.NotLeader)
	slices.SortStableFunc(rows, func(a, b adminapi.JobStatus) int {
		return cmp.Or(byJob(&a, &b), trueFirst(needsAttention(&a), needsAttention(&b)),
			trueFirst(a.State != idle, b.State != idle), b.LastFailure.Compare(a.LastFailure),
			trueFirst(!a.LastSuccess.IsZero(), !b.LastSuccess.IsZero()))
	})
	kept = make([]adminapi.JobStatus, 0, len(rows))
	for i, row := range rows {
		if i == 0 || byJob(&rows[i-1], &row) != 0 || needsAttention(&row) {
			kept = append(kept, row)
		}
	}
	return kept
}

func needsAttention(row *adminapi.JobStatus) bool {
	return row.State == string(jobs.Failing) || row.State == adminapi.JobUnknown
}

func byJob(a, b *adminapi.JobStatus) int {
	return cmp.Or(cmp.Compare(a.Job, b.Job), cmp.Compare(a.Subject, b.Subject))
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}
