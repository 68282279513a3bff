package backup

import (
	"log/slog"
	"testing"
	"time"

	"parley/internal/storage/s3/s3test"
)

// The alert on the age of backups must not fire because their bucket cannot be listed for a moment.
func TestBucketThatIsDownHasLostNoFile(t *testing.T) {
	s, server := newSharing(t), s3test.New(t)
	schedule := &Schedule{Place: Place{Dir: "chat", Bucket: server.Open(t)}, History: &History{Log: s.pool.Log},
		Logger: slog.New(slog.DiscardHandler), last: time.Now()}
	server.Down(true)
	if err := schedule.lookAtFiles(t.Context()); err == nil || schedule.Err() == nil {
		t.Error("the outage is not reported")
	}
	if schedule.Last().IsZero() {
		t.Error("the node has forgotten its last backup")
	}
}
