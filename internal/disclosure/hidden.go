package disclosure

import (
	"context"
	"fmt"

	"parley/internal/auditindex"
	"parley/internal/rsmf"
	"parley/log/event"
)

// findHidden returns the messages that were hidden during a case of some people. Such a case does not select the events
// that hid them, which are by administrators and may name the messages of others.
func (w *writing) findHidden(ctx context.Context) (map[event.Offset]bool, error) {
	hidden := map[event.Offset]bool{}
	if len(w.People) == 0 || !w.Knows05 && w.Settings.Adapter != rsmf.Name {
		return hidden, nil
	}
	hidings := w.index.Find(w.Asked().First, w.Last, auditindex.All{auditindex.Kinds(event.KindMessagesHidden)})
	err := hidings.Skim(ctx, w.Log, func(e *event.Envelope) error {
		if hiding, ok := e.Event.(*event.MessagesHidden); ok {
			for _, message := range hiding.Messages {
				hidden[message.Offset] = true
			}
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("find the hidden messages: %w", err)
	}
	return hidden, nil
}
