package compliance_test

import (
	"strings"
	"testing"
	"unicode"

	"parley/compliance/eml"
	"parley/log/event"
	"parley/projections/chat"
)

// Whatever the addresses are, the header is ASCII and has the author, and the verifier agrees.
func TestNobodyVanishesFromAMail(t *testing.T) {
	for _, c := range []struct{ user, email, want string }{
		{"joe", "joe@Bücher.test", "joe@xn--bcher-kva.test"},
		{"joe", "jörg@bücher.test", "joe@firm.test"},
		{"joe", "a@mail.test, evil@evil.test", "joe@firm.test"},
		{"joe", "a@[IPv6:::1]", "joe@firm.test"},
		{"jörg", "", "@parley.invalid"},
	} {
		f := newFirm(t)
		f.Must(trusted(&chat.CreateUser{User: staff(c.user), Info: event.UserInfo{Email: c.email, Enabled: true}}))
		f.setRole(event.RoleMember, c.user)
		f.say(c.user, firmDesk, "my words")
		files := f.archive(&eml.Kind)
		f.wantProven(c.email, f.ledger(), files)
		header := mailWith(t, readMails(t, files), "my words").header
		for field, people := range map[string]int{"From": 1, "To": 3} {
			list, err := header.AddressList(field)
			if err != nil || len(list) != people || !strings.HasSuffix(list[people-1].Address, c.want) ||
				strings.ContainsFunc(header.Get(field), func(r rune) bool { return r > unicode.MaxASCII }) {
				t.Errorf("%+v: %s: %s (%v)", c, field, header.Get(field), err)
			}
		}
	}
}
