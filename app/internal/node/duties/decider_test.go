package duties

import (
	"errors"
	"reflect"
	"testing"
	"time"

	"parley/app/internal/node/rates"
	"parley/internal/rules/chatcmd"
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

// A query to the leader writes nothing and is limited.
func TestQueriesAreLimited(t *testing.T) {
	state := chat.NewState()
	formed := &event.PoolFormed{Domain: "a.test", Format: event.NewestFormat}
	if err := state.Fold(event.Envelope{Offset: 1, Event: formed}, nil); err != nil {
		t.Fatal(err)
	}
	query := chat.Request{Origin: chat.Origin{By: "sip:ann@a.test", Node: "n1"}, Command: &chat.QueryLeader{}}
	d := &decider{state: state, rates: rates.New(rates.Limits{Reads: 1})}
	d.recovery = func() (*event.PoolRecovered, error) { return nil, nil }
	query.Proven = 1
	for _, limited := range []bool{false, true} {
		events, _, err := d.Decide(query, event.Time(time.Hour))
		tooFast := err != nil && chat.AsRefusal(err).Code == chat.CodeTooFast
		if tooFast != limited || events != nil {
			t.Errorf("%v, %v; want limited=%v", events, err, limited)
		}
	}
}

// Each text that reaches the content policies counts, and a user who is over the limit no longer reaches them.
func TestTextsAreLimitedBeforeMatching(t *testing.T) {
	for _, text := range []string{"fine", "flag", "warn", "block"} {
		d, submit := deciderWithPolicies(t, rates.Limits{Posts: 2})
		setStatus := func(id, status string) (chat.Result, error) {
			return submit(chat.Origin{By: ann, Node: "n1", ID: chat.HashID(id)}, &chatcmd.SetProfile{Status: status})
		}
		if _, err := setStatus("first", "hello"); err != nil {
			t.Fatal(err)
		}
		if _, err := setStatus("second", text); errors.Is(err, chat.ErrTooFast) {
			t.Fatalf("%s, within the limit: %v", text, err)
		}
		d.lexicons = chat.Lexicons{}
		if _, err := setStatus("third", text+" again"); !errors.Is(err, chat.ErrTooFast) {
			t.Errorf("%s, over the limit: %v", text, err)
		}
		if !reflect.ValueOf(d.lexicons.Text).IsZero() {
			t.Errorf("%s, over the limit: the text was matched", text)
		}
		if result, err := setStatus("first", "hello"); err != nil || !result.Duplicate {
			t.Errorf("%s: the retry of an accepted request gets %+v, %v", text, result, err)
		}
	}
}

const ann event.Principal = "sip:ann@a.test"

// deciderWithPolicies has the account ann, and for each action a content policy whose term is the action's name.
func deciderWithPolicies(
	t testing.TB, limits rates.Limits,
) (*decider, func(chat.Origin, chat.Command) (chat.Result, error)) {
	d := &decider{state: chat.NewState(), rates: rates.New(limits)}
	fold := func(e event.Draft) {
		if err := d.Fold(event.Envelope{Offset: d.state.Offset() + 1, Meta: e.Meta, Event: e.Event}); err != nil {
			t.Fatal(err)
		}
	}
	fold(event.Draft{Event: &event.PoolFormed{Domain: "a.test", Format: event.NewestFormat}})
	fold(event.Draft{Event: &event.UserCreated{User: ann, Info: event.UserInfo{DisplayName: "Ann", Enabled: true}}})
	for _, action := range []event.PolicyAction{event.ActionFlag, event.ActionWarn, event.ActionBlock} {
		info := event.ContentPolicyInfo{Action: action, Terms: []string{string(action)}}
		fold(event.Draft{Event: &event.ContentPolicySet{Policy: string(action), Info: info}})
	}
	return d, func(o chat.Origin, c chat.Command) (chat.Result, error) {
		events, result, err := d.Decide(chat.Request{Origin: o, Command: c}, 0)
		for _, e := range events {
			fold(e)
		}
		return result, err
	}
}
