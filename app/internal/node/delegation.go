package node

import (
	"context"

	"parley/app/internal/node/delegation"
	"parley/internal/admin/adminapi"
)

// listDuties tells the board which work can move from the leader to another node.
func (n *Node) listDuties() {
	probeDirectories := func(ctx context.Context) (delegation.Destination, error) {
		return delegation.Destination{}, n.directories.Probe(ctx)
	}
	n.board.Duties = map[string]delegation.Duty{
		adminapi.JobDirectorySync: {Stalled: n.directories.CannotReach, Probe: probeDirectories},
	}
	if n.backups != nil && !n.backups.Private {
		n.board.Duties[adminapi.JobBackup] = n.backupDuty()
	}
}

func (n *Node) backupDuty() delegation.Duty {
	name := "" // of a directory: its path proves nothing
	if bucket := n.cfg.Backup.S3; n.backups.Place.Bucket != nil {
		name = bucket.Endpoint + " " + bucket.Bucket
	}
	return delegation.Duty{
		Stalled: func() bool { return n.backups.Err() != nil },
		Needs: func() delegation.Destination {
			return delegation.Destination{Name: name, Offset: n.backups.NeededOffset(n.views.State().Timeline())}
		},
		Probe: func(ctx context.Context) (delegation.Destination, error) {
			offset, err := n.backups.Reached(ctx)
			return delegation.Destination{Name: name, Offset: offset}, err
		},
	}
}
