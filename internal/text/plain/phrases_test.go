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

func TestWithoutRules(t *testing.T) {
	for text, want := range map[string]string{
		`it is archived (rule R23)`:                `it is archived`,
		`"a" is taken (rule R12). Or (rule W3) so`: `"a" is taken. Or so`,
		`the room "A \" (rule R1)" (rule R1)`:      `the room "A \" (rule R1)"`,
		`a cut "name (rule R1)`:                    `a cut "name`,
	} {
		if got := WithoutRules(text); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
