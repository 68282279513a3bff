package backup

import (
	"context"
	"errors"
	"io"

	"parley/internal/admin/adminapi"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat"
	projected "parley/projections/files"
	"parley/webfront/files"
)

// Source gives backups of a running node. It implements adminapi.Backups.
type Source struct {
	Log     *log.Log
	Files   *files.Service
	Index   *projected.Files
	Indexed func(context.Context, event.Offset) error // waits until Index has an event
	Behind  func(event.Offset) []string               // returns the feeds that have not delivered an event
	History *History
}

// Last implements adminapi.BackupHistory.
func (s Source) Last(ctx context.Context, place string) (adminapi.BackupRun, error) {
	run, err := s.History.Last(ctx, place)
	if err != nil {
		return run, err
	}
	run.Pool, err = s.History.Pool(ctx)
	return run, err
}

// Continues refuses a backup that is not of this log.
func (s Source) Continues(after string) error {
	m, err := ParseMark(after)
	if err != nil {
		return chat.Refuse(chat.CodeInvalid, "parameter after: %v", err)
	}
	err = Continues(s.Log, m)
	if errors.Is(err, ErrHistory) {
		return chat.Refuse(chat.CodeConflict, "%v", err)
	}
	return err
}

// asErrHistory turns the refusal of Source.Continues back into ErrHistory.
func asErrHistory(err error) error {
	if errors.Is(err, chat.ErrConflict) {
		return ErrHistory
	}
	return err
}

// Copy writes the log after a mark, and the shared files after an event.
func (s Source) Copy(ctx context.Context, after string, shared *event.Offset, w io.Writer) error {
	m, err := ParseMark(after)
	if err != nil {
		return err
	}
	if shared != nil {
		// The files of removed messages are left out once the log has their removal. A backup with them is better than none.
		if err := s.Files.Removed(ctx); err != nil && !errors.Is(err, chat.ErrUnavailable) {
			return err
		}
	}
	until, err := Copy(ctx, s.Log, m, s.Behind, w)
	if err != nil || shared == nil {
		return err
	}
	if err := s.Indexed(ctx, until); err != nil {
		return err
	}
	return CopyShared(ctx, s.Index, *shared, until, s.Files.Checked, w)
}

// hasShared reports whether a file that was uploaded after an event exists at the event until.
func (s Source) hasShared(ctx context.Context, after, until event.Offset) (bool, error) {
	if err := s.Indexed(ctx, until); err != nil {
		return false, err
	}
	for {
		found, last, err := s.Index.Between(after, until, listed)
		if err != nil || len(found) > 0 || last == after {
			return len(found) > 0, err
		}
		after = last
	}
}
