package secrets

import (
	"reflect"
	"slices"
	"testing"

	"parley/log/event"
)

// A new event with an encrypted secret needs an entry in Kinds, or a reason here.
func TestKindsHaveAllSecrets(t *testing.T) {
	exempt := map[event.Kind]string{
		event.KindUserCreated:    "it has a password, as user_changed does",
		event.KindPushSubscribed: "browsers subscribe again by themselves",
	}
	found := 0
	for _, kind := range event.Kinds() {
		fields := reflect.VisibleFields(reflect.TypeOf(event.New(kind)).Elem())
		isSecret := func(f reflect.StructField) bool { return f.Type == reflect.TypeFor[event.Secret]() }
		if !slices.ContainsFunc(fields, isSecret) {
			continue
		}
		found++
		if exempt[kind] == "" && !slices.ContainsFunc(Kinds, func(k Kind) bool { return k.Event == kind }) {
			t.Errorf("the secret in the event %s is not in Kinds", kind)
		}
	}
	if found != len(Kinds)+len(exempt) {
		t.Errorf("%d events have a secret, and %d are listed", found, len(Kinds)+len(exempt))
	}
}
