package backup

import (
	"context"

	"parley/log/event"
)

// WriteLog writes the log of the backup up to a moment into a new directory, and applies its events like Apply.
func (s *Set) WriteLog(ctx context.Context, dir string, at Moment, key *Key, progress func(done, total event.Offset)) (*Applied, error) {
	return s.write(ctx, dir, Restoring{At: at, Key: key}, progress)
}
