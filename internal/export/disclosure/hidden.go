package disclosure

import (
	"context"
	"fmt"

	"parley/internal/views/auditindex"
	"parley/log/event"
)

// findHidden returns the messages that were hidden by events which a case does not select. A case of some people
// selects no such event, because they are by administrators and may name the messages of others. A case of rooms lacks
// those of imports after its period.
func (w *writing) findHidden(ctx context.Context) (map[event.Offset]bool, error) {
	hidden := map[event.Offset]bool{}
	until := w.Asked().Until
	hasLaterImports := w.ByPosting && until != 0
	if len(w.People) == 0 && !hasLaterImports {
		return hidden, nil
	}
	last, err := w.endOfLastImport()
	if err != nil {
		return nil, fmt.Errorf("find the hidden messages: %w", err)
	}
	hidings := w.index.Find(w.Asked().First, last, auditindex.All{auditindex.Kinds(event.KindMessagesHidden)})
	err = hidings.Skim(ctx, w.Log, func(e *event.Envelope) error {
		if hiding, ok := e.Event.(*event.MessagesHidden); ok && (len(w.People) > 0 || e.At > until) {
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

// endOfLastImport returns the last event of the case, or of the import in which the case ends. An import hides messages
// with an event that follows them, and has the same time.
func (w *writing) endOfLastImport() (event.Offset, error) {
	if !w.ByPosting {
		return w.Last, nil
	}
	const step = 256
	var importedAt event.Time
	for next := w.Last; next <= event.Offset(w.Size); {
		events, err := w.Log.Read(next, step)
		if err != nil || len(events) == 0 {
			return next - 1, err
		}
		for _, e := range events {
			if e.Offset > w.Last && e.At != importedAt {
				return next - 1, nil
			}
			importedAt, next = e.At, e.Offset+1
		}
	}
	return event.Offset(w.Size), nil
}
