package mentioned

import (
	"strings"
	"testing"

	"parley/log/event"
)

func TestNamesInAText(t *testing.T) {
	var written Names
	written.Add(1, "@ann", "sip:ann@a.test", "Ann Lee")
	written.Add(1, "@ann.b", "sip:ann.b@a.test", "Ann Bell")
	written.Add(1, "＠田中", "sip:田中@a.test", "Tanaka")
	written.Add(3, "@ann", "sip:ann@a.test", "Ann Lee")
	written.Add(5, "@ann", "sip:ann@a.test", "Ann Married")
	if got := len(written.List()); got != 4 {
		t.Errorf("the list has %d names", got)
	}
	for _, c := range []struct {
		message    event.Offset
		text, want string
	}{
		{1, "@ann.b, @ann and @ann's", "Ann Bell, Ann Lee"},
		{1, "＠田中さん", "Tanaka"},
		{2, "ask @ann.", "Ann Lee"},
		{2, "@annoying bob@ann @", ""},
		{4, "@ann", ""},
		{5, "@ann", "Ann Married"},
	} {
		var got []string
		for _, name := range NamesOf(written.List()).In(c.message, c.text) {
			got = append(got, name.Name)
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%q in message %d names %q, want %q", c.text, c.message, got, c.want)
		}
	}
}
