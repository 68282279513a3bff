package show

import "testing"

func TestFillNamesOnlyARecordedEvent(t *testing.T) {
	for answer, want := range map[string]string{
		`{"messages":2,"offset":7}`: "2 purged (event 7)",
		`{"messages":0,"offset":0}`: "0 purged",
		`{"messages":0}`:            "0 purged",
	} {
		if got := Fill("{messages} purged (event {offset})", []byte(answer)); got != want {
			t.Errorf("%s: %q, want %q", answer, got, want)
		}
	}
}
