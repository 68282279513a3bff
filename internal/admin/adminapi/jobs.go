package adminapi

import (
	"time"

	"parley/log/event"
)

// JobUnknown is the state in the one row of a node that has not reported its jobs.
const JobUnknown = "unknown"

// The jobs that the leader can delegate to another node.
const (
	JobBackup        = "backup"
	JobDirectorySync = "directory-sync"
)

// JobStatus is what a node knows of one of its background jobs since its start.
type JobStatus struct {
	Job     string       `json:"job" doc:"empty in the row of a node that has not reported its jobs"`
	Subject string       `json:"subject,omitempty" doc:"the feed or directory, if the job runs separately for each"`
	Node    event.NodeID `json:"node"`
	Does    string       `json:"does" doc:"what the job is for"`
	State   string       `json:"state" doc:"running, waiting, failing, not-leader, paused, off-in-trial or unknown"`

	LastSuccess time.Time `json:"last_success,omitzero"`
	LastFailure time.Time `json:"last_failure,omitzero"`
	LastError   string    `json:"last_error,omitempty" doc:"it stays after a later success"`

	EverySeconds float64 `json:"every_seconds" doc:"how often the job looks for work; 0: it runs all the time"`
	LeaderOnly   bool    `json:"leader_only"`
	Deletes      bool    `json:"deletes"`
	Outside      bool    `json:"outside" doc:"whether it writes or sends to something outside the pool"`
}
