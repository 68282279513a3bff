package event

import (
	"reflect"
	"slices"
	"testing"
)

// missingTraits returns the names of the traits that are left out.
func missingTraits(traits KindTraits) (names []string) {
	for field, value := range reflect.ValueOf(traits).Fields() {
		if value.IsZero() && field.Name != "Reason" {
			names = append(names, field.Name)
		}
	}
	return names
}

func TestEveryKindHasAllTraits(t *testing.T) {
	for _, k := range Kinds() {
		for _, name := range missingTraits(k.Traits()) {
			t.Errorf("%T lacks the trait %s: set it in its method traits (see kindtraits.go)", New(k), name)
		}
	}
	incomplete := KindPosted.Traits()
	incomplete.Erases = 0
	if got := missingTraits(incomplete); !slices.Equal(got, []string{"Erases"}) {
		t.Errorf("without Erases, these count as missing: %v", got)
	}
}

func TestTraitsAgreeWithEachOtherAndTheFields(t *testing.T) {
	for _, k := range Kinds() {
		e, traits := New(k), k.Traits()
		check := func(holds bool, otherwise string) {
			if !holds {
				t.Errorf("%T: %s", e, otherwise)
			}
		}
		if k == KindPreferencesSet {
			e = &PreferencesSet{ErasableWords: true}
		}
		check(HasBody(e, true) == (traits.Body != NoBody),
			`Body must be NoBody exactly if no field has the tag wirebody or hidden:"body"`)
		check(traits.Topics == NoTopic || !traits.Topics.Has(NoTopic), "NoTopic must be alone")
		check(traits.Content == NoContent || !traits.Content.Has(NoContent), "NoContent must be alone")
		check(traits.Reveals == RevealsNothing || !traits.Reveals.Has(RevealsNothing), "RevealsNothing must be alone")
		check(traits.Reads == Yes || !traits.Topics.Has(TopicReads), "TopicReads needs Reads: Yes")
		check(traits.MayNeedApproval == Yes || traits.Erases != Yes, "what erases needs MayNeedApproval: Yes")
		check(traits.ChangesState == Yes || traits.ChangesAccess == No, "what changes access needs ChangesState: Yes")
		if traits.CausedBy == ByUser && traits.Body == ErasableBody && k != KindFactorRefused { // an IP address
			check(traits.Content != NoContent, "nothing would find or erase the user's text: choose its Content")
		}
		if traits.Content.Has(ContentRoomText) {
			check(traits.Body == ErasableBody && hasOnlyHiddenStrings(e),
				`ContentRoomText needs ErasableBody, and its texts in strings with the tag hidden:"body"`)
			isOwnAct := traits.Content == ContentRoomText && traits.Writes == Yes
			check(isOwnAct || k == KindRoomCreated || k == KindRoomChanged, // archives show what they change
				"ContentRoomText must be alone, and needs Writes: Yes")
		}
	}
}

// hasOnlyHiddenStrings reports whether RoomTexts finds the whole body of an event.
func hasOnlyHiddenStrings(e Event) bool {
	fields := hidden[e.Kind()]
	if _, hasOwnBody := e.(Bodied); hasOwnBody || fields == nil {
		return false
	}
	return !slices.ContainsFunc(fields.body, func(f taggedField) bool {
		return reflect.TypeOf(e).Elem().FieldByIndex(f.index).Type.Kind() != reflect.String
	})
}

func TestUnknownKindHasNoTraits(t *testing.T) {
	for _, k := range []Kind{0, 9, 65535} {
		if !reflect.ValueOf(k.Traits()).IsZero() || PeopleIn(&Unknown{Type: k}) != nil {
			t.Errorf("%s: %+v", k, k.Traits())
		}
	}
}

func TestRoomTexts(t *testing.T) {
	changed := &RoomChanged{Info: RoomInfo{Name: "Board", Description: "falcon", Topic: "takeover"}}
	if got := RoomTexts(changed); !slices.Equal(got, []string{"falcon", "takeover"}) {
		t.Errorf("got %q", got)
	}
	for _, e := range []Event{WithoutBody(changed, true), &FeedPaused{Reason: "repair"}, &Unknown{Type: 999}} {
		if got := RoomTexts(e); got != nil {
			t.Errorf("%s: got %q", e.Kind(), got)
		}
	}
}
