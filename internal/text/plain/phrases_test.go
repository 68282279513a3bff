package plain

import "testing"

func TestTruncate(t *testing.T) {
	for _, c := range []struct {
		text     string
		maxBytes int
		want     string
	}{
		{"työ", 9, "työ"}, {"työ", 4, "työ"}, {"työ", 3, "ty"}, {"työ", 0, ""}, {"a\xffb", 9, "ab"},
	} {
		if got := Truncate(c.text, c.maxBytes); got != c.want {
			t.Errorf("%q in %d bytes: %q, want %q", c.text, c.maxBytes, got, c.want)
		}
	}
}

func TestCount(t *testing.T) {
	for n, want := range map[int]string{0: "0 days", 1: "1 day", 1200: "1200 days"} {
		if got := Count(n, "day"); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
