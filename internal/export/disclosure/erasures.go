package disclosure

import (
	"fmt"
	"slices"

	"parley/internal/export/verdict"
	"parley/log/event"
)

// erasedMessage is a selected message without its text.
type erasedMessage struct {
	room   event.RoomID
	offset event.Offset
	// followsErased says that the selected message before it in its room is erased too.
	followsErased bool
}

// erasedMessages collects the erased ones among the selected messages.
type erasedMessages struct {
	all          []erasedMessage
	isLastErased map[event.RoomID]bool
}

func (m *erasedMessages) follow(message *event.Envelope) {
	if message.Erased {
		m.all = append(m.all, erasedMessage{message.Room, message.Offset, m.isLastErased[message.Room]})
	}
	m.isLastErased[message.Room] = message.Erased
}

// erasedRuns says who erased the messages of a selection, which mostly lacks the removals themselves. The messages
// ascend, and erasedBy has the offsets of their removals.
func (w *writing) erasedRuns(messages []erasedMessage, erasedBy map[event.Offset]event.Offset) (
	runs []verdict.ErasedRun, err error,
) {
	lastRun := map[event.RoomID]int{} // index in runs
	for _, m := range messages {
		removal, isRemoved := erasedBy[m.offset]
		if !isRemoved { // the export withholds its text
			delete(lastRun, m.room)
			continue
		}
		if i, ok := lastRun[m.room]; ok && m.followsErased && erasedBy[runs[i].Last] == removal {
			runs[i].Last = m.offset
			continue
		}
		events, err := w.Read(removal, 1)
		if err != nil {
			return nil, fmt.Errorf("read event %d: %w", removal, err)
		}
		lastRun[m.room] = len(runs)
		runs = append(runs,
			verdict.ErasedRun{Room: m.room, First: m.offset, Last: m.offset, Erasure: verdict.ErasureBy(&events[0])})
	}
	slices.SortFunc(runs, verdict.CompareRuns)
	return runs, nil
}
