package node

import (
	"fmt"
	"slices"
	"time"

	"parley/app/internal/backup"
	"parley/internal/admin/adminapi"
	"parley/internal/base/symptom"
	"parley/internal/front/access/gate"
	"parley/webfront/ops"
)

func (n *Node) backupSource() backup.Source {
	return backup.Source{Log: n.log, Files: n.files, Index: n.views.Files.Rows, Indexed: n.views.Files.WaitFor,
		Behind: n.archives.Feeds.Behind, History: n.backupHistory}
}

// openBackups prepares the backups that this node makes while that is its duty, if there are any.
func (n *Node) openBackups() error {
	n.backupHistory = &backup.History{Log: n.log, Index: n.views.Postings.Rows}
	n.registry.MustRegister(n.backupHistory)
	c := n.cfg.Backup
	if !c.Scheduled() {
		return nil
	}
	bucket, err := c.S3.Open()
	if err != nil {
		return fmt.Errorf("backup.s3: %w", err)
	}
	n.backups = &backup.Schedule{Config: c, Place: backup.Place{Dir: c.Dir, Bucket: bucket}, KeyFile: n.cfg.SigningKey, Source: n.backupSource(),
		Performs: n.board.Performs(adminapi.JobBackup), Who: n.agent.Request(nil).Origin, Logger: n.logger,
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
		return symptom.Tag(n.backups.Destination().Tag(err), symptom.About{Kind: symptom.Destination})
	case !n.backups.Performs():
		return ops.Unchecked("another node makes the backups")
	case n.backups.Last().IsZero():
		return ops.Unchecked("this node has not made or found a backup yet")
	}
	return n.backups.Warning()
}

// backupStatus returns nil unless this node makes backups now.
func (n *Node) backupStatus() *adminapi.ScheduledBackup {
	b := n.backups
	if b == nil || !n.backups.Performs() {
		return nil
	}
	status := &adminapi.ScheduledBackup{To: b.Place.String(), Every: int64(b.Config.Every.Seconds()),
		Last: max(0, b.Last().Unix()), Failing: b.Err() != nil}
	seen := b.Seen()
	status.Checked, status.OnDataDisk = max(0, seen.At.Unix()), seen.OnDataDisk
	status.OtherTimelines = len(seen.OtherTimelines)
	for _, timeline := range seen.OtherTimelines {
		if timeline > n.views.State().Timeline() {
			status.LaterTimeline = max(status.LaterTimeline, timeline)
		}
	}
	return status
}

// otherWriters returns the other timelines that write to the destinations of backups and feeds.
func (n *Node) otherWriters() (writers []adminapi.OtherWriter) {
	for _, place := range n.markedPlaces() {
		hasBackups := n.backups != nil && place == n.backups.Destination()
		for _, w := range n.destinations.OtherWriters(place, n.views.State().Timeline(), time.Now()) {
			// A running pool replaces its removed backups, so a timeline without any has stopped.
			// Only the node that makes the backups lists them.
			if hasBackups && (!n.backups.Performs() || !slices.Contains(n.backups.Seen().OtherTimelines, w.Timeline)) {
				continue
			}
			writers = append(writers,
				adminapi.OtherWriter{To: place.String(), Timeline: w.Timeline, Seen: w.Seen.Unix()})
		}
	}
	return writers
}
