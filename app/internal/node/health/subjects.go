package health

import (
	"errors"

	"parley/internal/views/subjects"
	"parley/projections/chat"
)

// Subjects warns while a compliance control names something that was removed. Operators read it, so it names neither.
func Subjects(s *chat.State) error {
	if !subjects.AnyRemoved(s) {
		return nil
	}
	return errors.New("a content policy, supervision or information barrier names something that was " +
		"removed. `parley doctor` shows a compliance officer which one, and how to mend it")
}
