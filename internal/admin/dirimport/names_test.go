package dirimport

import (
	"strings"
	"testing"
)

func TestNameWithSeveralValues(t *testing.T) {
	ldif := record("cn=Ann+sn=Lee,dc=x", "person", "mail: lee@x.test") +
		record("cn=Ann+sn=Roe,dc=x", "person", "mail: roe@x.test") +
		record("cn=g,dc=x", "groupOfNames", "member: CN=Ann+SN=Roe,dc=x")
	got := read(t, FormatLDIF, ldif, Options{Lenient: true})
	hasBoth := strings.Contains(got, "Name=Ann+sn=Lee ") && strings.Contains(got, "Name=Ann+sn=Roe ")
	if !hasBoth || strings.Contains(got, noteNotInFile) {
		t.Errorf("want two accounts, of which one is the member:\n%s", got)
	}
}
