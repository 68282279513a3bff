package lostchanges

import (
	"testing"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
)

func TestHiddenMessageIsHiddenAgainEvenIfItWasRemovedLater(t *testing.T) {
	const room, category = "room", "category"
	s := chat.NewState()
	for i, e := range []event.Event{
		&event.PoolFormed{Domain: "contoso.test", Format: event.Format08},
		&event.CategoryCreated{Category: category, Info: event.CategoryInfo{Name: "General"}},
		&event.RoomCreated{Info: event.RoomInfo{Name: "Desk", Category: category, Privacy: event.PrivacyOpen}},
	} {
		envelope := event.Envelope{Offset: event.Offset(i + 1), Meta: event.Meta{Room: room}, Event: e}
		if err := s.Fold(envelope, nil); err != nil {
			t.Fatal(err)
		}
	}
	message := event.MessageRef{MessageID: 1, Offset: 1}
	var lost []lostEvent
	for _, e := range []event.Event{
		&event.MessagesHidden{Messages: []event.Posting{{MessageRef: message}}},
		&event.MessagesRemoved{Messages: []event.MessageRef{message}},
	} {
		lost = append(lost, lostEvent{Envelope: event.Envelope{Meta: event.Meta{Room: room, By: "admin:a"}, Event: e}})
	}
	changes, _ := newPlanner(s, s.Offset(), lost, nil).changes(len(lost))
	if len(changes) != 2 || changes[0].Topic != adminapi.TopicErasure || changes[1].Topic != topicHidden {
		t.Errorf("%+v", changes)
	}
}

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
