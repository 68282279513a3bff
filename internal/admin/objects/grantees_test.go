package objects

import (
	"testing"

	"parley/log/event"
	"parley/projections/chat"
)

func TestSyncedUnitIsAlsoInTheDomainOfItsDirectory(t *testing.T) {
	s := chat.NewState()
	info := event.UnitInfo{Name: "Europe", Origin: event.Origin{Directory: "corp", DN: "OU=Europe,DC=Corp,DC=local"}}
	created := &event.UnitCreated{Unit: "21689a76-839b-4771-9bb9-93732649f314", Info: info}
	if err := s.Fold(event.Envelope{Offset: 1, Event: created}, nil); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]bool{
		"OU=Europe": true, "ou=europe,dc=corp,dc=LOCAL": true, "OU=Europe,DC=fabrikam,DC=com": false,
	} {
		if _, err := UnitsNamed(s, []string{name}); (err == nil) != want {
			t.Errorf("%s: %v", name, err)
		}
	}
}
