package plan

import (
	"testing"

	"parley/log/event"
	"parley/projections/chat/directory"
)

func TestDNOfAnEntry(t *testing.T) {
	const user = event.Principal("sip:p27@example.com")
	for origin, want := range map[string]string{
		"uid=p27,dc=corp,dc=test":         "uid=p27,dc=corp,dc=test",
		"":                                "CN=p27,DC=example,DC=com",
		"uid=p27,ou=gone,dc=corp,dc=test": "CN=p27,DC=example,DC=com", // no command would find the account by it
	} {
		d := directory.New(1, 2, 3, 4)
		created := &event.UserCreated{User: user, Info: event.UserInfo{Name: "p27", Origin: event.Origin{DN: origin}}}
		if err := d.Fold(event.Envelope{Offset: 1, Event: created}, nil); err != nil {
			t.Fatal(err)
		}
		if got := DN(d, user, "example.com"); got != want {
			t.Errorf("the entry %q is shown as %q, want %q", origin, got, want)
		}
	}
}
