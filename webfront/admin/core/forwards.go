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
	return []string{"forwards count only after `parley pool upgrade finish`: until then, holds do not keep their " +
		"originals, and searches and exports miss them"}
}

// WarnOfUnheldOriginals adds ForwardWarnings to the preview of a removal, while a legal hold is active.
func WarnOfUnheldOriginals(w http.ResponseWriter, r *http.Request, s *chat.State) {
	if AsksWhatIf(r) && s.Holds().AnyActive() {
		AddWarnings(w, ForwardWarnings(s))
	}
}
