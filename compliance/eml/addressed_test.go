package eml

import (
	"testing"

	"parley/compliance"
	"parley/log/event"
)

func TestMailboxIsAddress(t *testing.T) {
	for _, name := range []string{"Ann Lee-Smith", "Ann  Lee", " Ann", `A "B"`, "Jörg", "ann@firm.test", "=?x?=", ""} {
		for _, email := range []string{"a.b-c@mail.test", "a..b@mail.test", ".a@mail.test", "a@b@c", "a@", "a", ""} {
			p := compliance.Person{Principal: "sip:ann@firm.test", DisplayName: name, Email: email}
			got := new(addressed).mailbox(&p)
			if want, valid := address(mailable(p), compliance.Cut{}.In(event.Format03)); got != want || !valid {
				t.Errorf("%q <%s>: %q, want %q", name, email, got, want)
			}
		}
	}
}
