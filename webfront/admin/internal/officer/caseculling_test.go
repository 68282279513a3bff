package officer

import (
	"strings"
	"testing"

	"parley/internal/admin/adminapi"
)

func TestParseWithheldMessage(t *testing.T) {
	for typed, want := range map[string]adminapi.CaseMessage{
		"Deal room/42=Legal advice":    {Room: "Deal room", ID: 42, Reason: "Legal advice"},
		"M&A/2026/7 = memo 3/4=draft ": {Room: "M&A/2026", ID: 7, Reason: "memo 3/4=draft"},
		"ma-chan://x.test/0a/1==1+1":   {Room: "ma-chan://x.test/0a", ID: 1, Reason: "=1+1"},
	} {
		if got, err := parseWithheldMessage(typed); got != want || err != nil {
			t.Errorf("%q: %+v, %v", typed, got, err)
		}
	}
	for _, typed := range []string{"", "42=why", " /42=why", "a/0=why", "a/-1=why", "a/99999999999999999999=why",
		"a/42", "a/42= ", "a/42=two\nlines", "a/42=\xff", "a/42=" + strings.Repeat("x", maxReasonCharacters+1)} {
		if got, err := parseWithheldMessage(typed); err == nil {
			t.Errorf("%q is accepted as %+v", typed, got)
		}
	}
}
