package backup

import (
	"context"
	"errors"

	"parley/log"
	"parley/log/event"
)

// WriteLog writes the log of the backup up to a moment into a new directory, and applies its events like Apply.
func (s *Set) WriteLog(ctx context.Context, dir string, at Moment, key *Key, progress func(done, total event.Offset)) (*Applied, error) {
	l, err := log.Open(dir, log.Options{EntryBytes: decodedBytes})
	if err != nil {
		return nil, err
	}
	r := newApplied()
	err = s.write(ctx, &logWriter{log: l}, r, advancing{at: at, key: key, progress: progress})
	return r, errors.Join(err, l.Close())
}
