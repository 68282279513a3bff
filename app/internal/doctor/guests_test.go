package doctor

import (
	"strings"
	"testing"
	"time"

	"parley/internal/admin/adminapi"
)

func TestGuestsAreNamedOnlyIfThereIsSomethingToDo(t *testing.T) {
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	soon, later := now.AddDate(0, 0, 6), now.AddDate(0, 0, 8)
	for _, c := range []struct {
		guest adminapi.Guest
		want  string
	}{
		{adminapi.Guest{Until: later}, ""},
		{adminapi.Guest{Until: later, PasswordSet: true, MailRefused: "550"}, ""},
		{adminapi.Guest{Until: soon, PasswordSet: true}, "ends within 7 days: gina@client.test."},
		{adminapi.Guest{Until: later, MailRefused: "550"},
			"refused the invitations of these guests: gina@client.test."},
	} {
		c.guest.User = "sip:gina@client.test"
		var found findings
		guests(Facts{Now: now, SignIn: SignInFacts{Guests: []adminapi.Guest{c.guest}}}, &found)
		isHint := len(found) == 1 && found[0].OK && strings.Contains(found[0].Text, c.want)
		if c.want == "" && len(found) > 0 || c.want != "" && !isHint {
			t.Errorf("%+v: want %q, got %v", c.guest, c.want, found)
		}
	}
}
