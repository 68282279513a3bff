package backup

import (
	"log/slog"
	"testing"
	"time"

	"parley/internal/storage/destination"
	"parley/internal/storage/s3/s3test"
)

// The alert on the age of backups must not fire because their bucket cannot be listed for a moment.
func TestBucketThatIsDownHasLostNoFile(t *testing.T) {
	s, server := newSharing(t), s3test.New(t)
	schedule := &Schedule{Place: Place{Dir: "chat", Bucket: server.Open(t)}, History: &History{Log: s.pool.Log},
		Logger: slog.New(slog.DiscardHandler), last: time.Now()}
	server.Down(true)
	if _, err := schedule.lookAtFiles(t.Context(), nil); err == nil || schedule.Err() == nil {
		t.Error("the outage is not reported")
	}
	if schedule.Last().IsZero() {
		t.Error("the node has forgotten its last backup")
	}
}

// If backups take longer than their interval, the next one is always overdue.
func TestFilesAreLookedAtBeforeAnOverdueBackup(t *testing.T) {
	s := newSharing(t)
	made := s.mustByHand(s.dir, Creating{})
	schedule := &Schedule{Place: Place{Dir: s.dir}, Guard: new(destination.Guard), History: &History{Log: s.pool.Log},
		Logger: slog.New(slog.DiscardHandler), last: made.end()}
	schedule.watchFiles(t.Context(), -time.Second)
	if schedule.Seen().At.IsZero() {
		t.Errorf("the node has not looked at the files; its error is %v", schedule.Err())
	}
}
