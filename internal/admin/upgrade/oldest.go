package upgrade

import (
	"strings"

	"parley/log/event"
	"parley/projections/chat"
)

// Log is a log that knows which releases it refuses, such as *log.Log.
type Log interface {
	OldestRelease(upTo event.Index) (string, error)
	LastIndex() event.Index
}

// OldestRelease returns the oldest release that can start on a node's data, such as 0.3. That is the pool's format,
// unless the log requires more.
func OldestRelease(s *chat.State, log Log) (string, error) {
	release, err := log.OldestRelease(log.LastIndex())
	if release == "" || s.Uses(release) {
		return s.Format(), err
	}
	return strings.TrimPrefix(release, "v"), err
}
