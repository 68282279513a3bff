package admin

import (
	"context"
	"net/http"
	"sync"
	"time"

	"parley/internal/answer"
	"parley/log/event"
	"parley/projections/chat"
)

// Machine is what a node knows about its machine and its configuration, for `parley doctor`.
type Machine struct {
	Node              event.NodeID `json:"node"`
	Error             string       `json:"error,omitempty" doc:"why the rest is not known"`
	ClockMS           int64        `json:"clock_ms" doc:"its clock, in milliseconds since 1970"`
	AskedMS           int64        `json:"asked_ms" doc:"the clock of the node that asked it, halfway between the question and the answer"`
	Certificate       int64        `json:"certificate_not_after" doc:"when its certificate ends, in seconds since 1970"`
	PublicCertificate int64        `json:"public_certificate_not_after,omitempty" doc:"the same of its certificate for browsers and SIP clients, if it has one"`
	DiskFree          uint64       `json:"disk_free" doc:"bytes that it may still write to its data disk"`
	DiskSize          uint64       `json:"disk_size" doc:"bytes; 0: not known"`
	GrowthPerDay      uint64       `json:"growth_per_day" doc:"bytes by which log and derived data grew a day in the last week, as an estimate; without shared files"`
	SpareVoters       int          `json:"spare_voters" doc:"how many more voters the pool can lose; less than 0: it has no majority"`
	Unusual           []string     `json:"unusual,omitempty" doc:"settings that are unusual, and what they mean"`

	Alike  map[string]string `json:"alike,omitempty" doc:"a summary of settings that all nodes should have in common"`
	Backup *ScheduledBackup  `json:"backup,omitempty" doc:"only of the leader, if the nodes make backups"`

	LastBackup *BackupRun `json:"last_backup,omitempty" doc:"the last backup in the log, once the node has read it"`
}

// machineWithin is how long to wait for another node.
const machineWithin = 5 * time.Second

func (a *API) getMachine(w http.ResponseWriter, r *http.Request) error {
	if a.Machine == nil {
		return chat.Refuse(chat.CodeUnavailable, "this node cannot tell its clock, disk and settings; ask another one")
	}
	m, err := a.Machine(r.Context(), Member{ID: a.Options.Node})
	if err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, m)
}

func (a *API) listMachines(w http.ResponseWriter, r *http.Request) error {
	return answer.JSON(w, http.StatusOK, a.machines(r.Context()))
}

func (a *API) machines(ctx context.Context) []Machine {
	if a.Machine == nil {
		return []Machine{}
	}
	ctx, cancel := context.WithTimeout(ctx, machineWithin)
	defer cancel()
	members := a.Pool.Members()
	out := make([]Machine, len(members))
	var wg sync.WaitGroup
	for i, m := range members {
		wg.Go(func() {
			before := time.Now()
			got, err := a.Machine(ctx, m)
			if err != nil {
				got = Machine{Error: err.Error()}
			}
			got.Node, got.AskedMS = m.ID, before.Add(time.Since(before)/2).UnixMilli()
			out[i] = got
		})
	}
	wg.Wait()
	return out
}
