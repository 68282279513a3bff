package core

import (
	"net/http"

	"parley/log/event"
	"parley/projections/chat"
)

// ForwardWarnings returns the warning for a hold, a search by terms or an export, if the pool records no forwards yet.
func ForwardWarnings(s *chat.State) []string {
	if s.Uses(event.Format08) {
		return nil
	}
	return []string{"forwards count only after `parley pool upgrade finish`: until then, searches and exports miss " +
		"them, and each legal hold keeps all messages"}
}

// WarnOfWideHolds says during an upgrade why an erasure or a purge has to wait.
func WarnOfWideHolds(w http.ResponseWriter, s *chat.State) {
	if notice := s.HoldNotice(); notice != "" {
		AddWarning(w, notice)
	}
}
