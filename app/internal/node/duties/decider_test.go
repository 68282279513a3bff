package duties

import (
	"errors"
	"testing"
	"time"

	"parley/app/internal/node/rates"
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

// A query to the leader writes nothing and is limited, both before and after the upgrade to format 0.4.
func TestQueriesAreLimited(t *testing.T) {
	for _, format := range []string{event.Format03, event.Format04} {
		state := chat.NewState()
		formed := &event.PoolFormed{Domain: "a.test"}
		for i, e := range []event.Event{formed, &event.FormatRaised{Format: format}} {
			if err := state.Fold(event.Envelope{Offset: event.Offset(i + 1), Event: e}, nil); err != nil {
				t.Fatal(err)
			}
		}
		query := chat.Request{Origin: chat.Origin{By: "sip:ann@a.test", Node: "n1"}, Command: state.QueryCommand()}
		if _, isNew := query.Command.(*chat.QueryLeader); isNew != (format == event.Format04) {
			t.Errorf("format %s: the query is a %T", format, query.Command)
		}
		d := &decider{state: state, rates: rates.New(rates.Limits{Reads: 1})}
		d.recovery = func() (*event.PoolRecovered, error) { return nil, nil }
		query.Proven = 1
		for _, limited := range []bool{false, true} {
			events, _, err := d.Decide(query, event.Time(time.Hour))
			tooFast := err != nil && chat.AsRefusal(err).Code == chat.CodeTooFast
			if tooFast != limited || events != nil {
				t.Errorf("format %s: %v, %v; want limited=%v", format, events, err, limited)
			}
		}
	}
}
