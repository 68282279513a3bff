package lostchanges

import (
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

// Otherwise somebody whom the provider has disabled meanwhile could sign in with an earlier password.
func TestLostBindingEndsTheEarlierPassword(t *testing.T) {
	const ann, ben = "sip:ann@contoso.test", "sip:ben@contoso.test"
	s := chat.NewState()
	for i, e := range []event.Event{
		&event.PoolFormed{Domain: "contoso.test", Format: event.Format08},
		&event.UserCreated{User: ann, Secret: event.Secret{Sealed: []byte{1}}},
		&event.UserCreated{User: ben},
	} {
		if err := s.Fold(event.Envelope{Offset: event.Offset(i + 1), Event: e}, nil); err != nil {
			t.Fatal(err)
		}
	}
	var bindings []lostEvent
	for _, user := range []event.Principal{ann, ben} {
		bindings = append(bindings, lostEvent{Envelope: event.Envelope{Event: &event.AccountBound{User: user}}})
	}
	changes, others := newPlanner(s, s.Offset(), bindings, nil).changes(len(bindings))
	if len(changes) != 1 || !changes[0].Request.RandomPassword || others != 1 {
		t.Errorf("%+v, and %d others", changes, others)
	}
}
