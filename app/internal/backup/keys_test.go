package backup

import (
	"strings"
	"testing"

	"parley/internal/admin/secrets"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/admintest"
)

func TestRestoreWithoutKeysNamesTheSecrets(t *testing.T) {
	pool := admintest.New(t, "")
	pool.Must(t, chat.Origin{By: "admin:root", Trusted: true}, &chat.CreateUser{
		User: "sip:ann@" + admintest.Domain, Info: event.UserInfo{Enabled: true},
		Secret: event.Secret{Realm: admintest.Domain, Sealed: []byte(strings.Repeat("x", 64))},
	})
	unsafe, err := checkKeys(nil, pool.State(), true)
	if got := secrets.Summary(unsafe); err != nil || got != "passwords (1)" {
		t.Errorf("to be replaced: %q (%v)", got, err)
	}
}
