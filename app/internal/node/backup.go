package node

import (
	"context"
	"fmt"

	"parley/app/internal/backup"
	"parley/internal/admin/adminapi"
	"parley/internal/front/access/gate"
	"parley/webfront/ops"
)

func (n *Node) backupSource() backup.Source {
	return backup.Source{Log: n.log, Files: n.files, Index: n.views.Files.Rows, Indexed: n.views.Files.WaitFor,
		Behind: n.archives.Feeds.Behind, History: n.backupHistory}
}

// openBackups prepares the backups that this node makes while it leads, if there are any.
func (n *Node) openBackups() error {
	n.backupHistory = &backup.History{Log: n.log, Index: n.views.Postings.Rows}
	n.registry.MustRegister(n.backupHistory)
	n.background(func(ctx context.Context) {
		select {
		case <-n.ready: // before that, the node may lack the events of the last backup
			n.backupHistory.Run(ctx)
		case <-ctx.Done():
		}
	})
	c := n.cfg.Backup
	if !c.Scheduled() {
		return nil
	}
	bucket, err := c.S3.Open()
	if err != nil {
		return fmt.Errorf("backup.s3: %w", err)
	}
	n.backups = &backup.Schedule{Config: c, Place: backup.Place{Dir: c.Dir, Bucket: bucket}, KeyFile: n.cfg.SigningKey, Source: n.backupSource(),
		Leads: n.agent.IsLeader, Who: n.agent.Request(nil).Origin, Logger: n.logger,
		Guard: n.destinations, History: n.backupHistory, Private: bucket == nil && n.cfg.Private(c.Dir),
		MayPrune: n.deletion.Check, Data: n.cfg.Data,
		Inspection: func() *gate.Inspection {
			return &gate.Inspection{Submit: n.Do, Events: n.log.Read, May: func() error { return nil }}
		}}
	return nil
}

// backupProblem is the health of scheduled backups.
func (n *Node) backupProblem() error {
	switch err := n.backups.Err(); {
	case err != nil:
		return err
	case !n.agent.IsLeader():
		return ops.Unchecked("the leader makes the backups")
	case n.backups.Last().IsZero():
		return ops.Unchecked("this leader has not made or found a backup yet")
	}
	return n.backups.Warning()
}

// backupStatus returns nil unless this node makes backups now.
func (n *Node) backupStatus() *adminapi.ScheduledBackup {
	b := n.backups
	if b == nil || !n.agent.IsLeader() {
		return nil
	}
	status := &adminapi.ScheduledBackup{To: b.Place.String(), Every: int64(b.Config.Every.Seconds()),
		Last: max(0, b.Last().Unix()), Failing: b.Err() != nil}
	seen := b.Seen()
	status.Checked, status.OnDataDisk = max(0, seen.At.Unix()), seen.OnDataDisk
	status.OtherTimelines = seen.OtherTimelines
	return status
}
