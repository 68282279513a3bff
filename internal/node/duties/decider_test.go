package duties

import (
	"errors"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

// A post that is waiting when the node takes the lead must not get the id of a message that the recovery has lost.
func TestMessagesWaitForRecovery(t *testing.T) {
	pending := new(event.PoolRecovered)
	d := &decider{recovery: func() (*event.PoolRecovered, error) { return pending, nil }}
	for _, message := range []event.Event{new(event.Posted), new(event.MessageImported)} {
		if err := d.awaitRecovery([]event.Draft{{Event: message}}); !errors.Is(err, chat.ErrUnavailable) {
			t.Errorf("%T before the recovery is recorded: %v", message, err)
		}
	}
	if err := d.awaitRecovery([]event.Draft{{Event: pending}}); err != nil {
		t.Errorf("the recovery itself: %v", err)
	}
	pending = nil
	if err := d.awaitRecovery([]event.Draft{{Event: new(event.Posted)}}); err != nil {
		t.Errorf("a post after the recovery: %v", err)
	}
}
