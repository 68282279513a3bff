package files

import (
	"context"

	"parley/log/event"
)

// CountAllByOutcome counts the files of all rooms by the outcome of reading their contents.
func (s *Service) CountAllByOutcome(ctx context.Context) (map[event.FileOutcome]int, error) {
	if err := s.cfg.Settled(ctx); err != nil {
		return nil, err
	}
	return s.cfg.Index.CountByOutcome(nil)
}
