package verbs

import "testing"

func TestFullMoment(t *testing.T) {
	for at, want := range map[string]string{
		"2025-01-01": "2025-01-01T00:00:00Z", "2025-01-01 08:15": "2025-01-01T08:15:00Z",
		"20250101": "20250101", "": "", "noon": "noon",
	} {
		if got := FullMoment(at); got != want {
			t.Errorf("%q: got %q, want %q", at, got, want)
		}
	}
}
