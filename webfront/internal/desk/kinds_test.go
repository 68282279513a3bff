package desk

import (
	"reflect"
	"slices"
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

// examples returns an event of a kind without fields, and one with all of them.
func examples(k event.Kind) []*event.Envelope {
	full := event.New(k)
	fill(reflect.ValueOf(full).Elem(), "")
	return []*event.Envelope{{Event: event.New(k)}, {Event: full}}
}

func fill(v reflect.Value, name string) {
	switch {
	case v.Kind() == reflect.Struct:
		for field, value := range v.Fields() {
			fill(value, name+field.Name)
		}
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		fill(v.Index(0), name+"1")
		fill(v.Index(1), name+"2")
	case v.Kind() == reflect.String:
		v.SetString(name)
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.CanUint():
		v.SetUint(2)
	case v.CanInt():
		v.SetInt(2)
	}
}

func TestEveryKindHasASentence(t *testing.T) {
	tell := teller{Desk: &Desk{State: chat.NewState()}}
	for _, k := range event.Kinds() {
		switch k {
		case event.KindAdminRead, event.KindRoomChanged, event.KindCategoryRemoved, event.KindTokenRevoked:
			continue // they read the log: see deed
		}
		for _, e := range examples(k) {
			if what, _, err := tell.words(e); err != nil {
				t.Errorf("the trait Sentence or Reason of %s: %v", k, err)
			} else if what == "" {
				t.Errorf("%s has an empty sentence. With SentenceInCode it needs a case in composed (tell.go)", k)
			}
		}
	}
}

func TestEveryTopicHasAName(t *testing.T) {
	named := event.NoTopic
	for _, topic := range topics {
		named |= topic
	}
	for _, k := range event.Kinds() {
		if k.Traits().Topics&^named != 0 {
			t.Errorf("%s has a topic that topics lacks (activity.go)", k)
		}
	}
}

// "Who saw this?" must work out from each kind of read which messages it showed, and no trait can say that.
func TestEveryReadIsConsidered(t *testing.T) {
	considered := []event.Kind{
		event.KindJoined, event.KindParted, event.KindHistoryRead, event.KindMessageSearched,
		event.KindFileDownloaded, event.KindAdminRead, event.KindMessagesShown,
		event.KindFeedSet,
		event.KindMembersListed, // it shows no message
	}
	for _, k := range event.Kinds() {
		if k.Traits().Reads == event.Yes && !slices.Contains(considered, k) {
			t.Errorf("%s has Reads: Yes. Count it in readers.go, and then add it to this test", k)
		}
	}
}
