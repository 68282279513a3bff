package chat

import (
	"errors"
	"testing"

	"parley/log/event"
	"parley/projections/chat/internal/state"
)

func TestEveryKindIsFolded(t *testing.T) {
	for _, k := range event.Kinds() {
		o := newOffice(t)
		e := event.Envelope{Offset: o.s.Offset() + 1, At: o.now, Event: event.New(k)}
		e.By, e.Room = o.ann.By, o.desk
		if err := o.s.Fold(e, nil); errors.Is(err, state.UnknownKind{}) {
			t.Errorf("%s has ChangesState: Yes, but no case in fold (fold.go)", k)
		}
	}
}
