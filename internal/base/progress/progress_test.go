package progress

import (
	"testing"
	"time"
)

func TestTimeLeft(t *testing.T) {
	type step struct {
		second, done, total int64
		want                string
	}
	for name, steps := range map[string][]step{
		"even speed": {
			{0, 100, 1000, "100 of 1000 events"},
			{10, 200, 1000, "200 of 1000 events, about 80 s left"},
			{90, 1000, 1000, "1000 of 1000 events"},
		},
		"the total grows":   {{0, 0, 1000, ""}, {10, 100, 1050, "100 of 1050 events, about 3 min left"}},
		"the rest grows":    {{0, 0, 1000, ""}, {10, 100, 2000, "100 of 2000 events"}},
		"nothing moves":     {{0, 5, 1000, ""}, {10, 5, 1000, "5 of 1000 events"}},
		"no total":          {{0, 0, 0, ""}, {10, 100, 0, "100 events"}},
		"other work begins": {{0, 0, 1000, ""}, {10, 900, 1000, ""}, {11, 1, 10, "1 of 10 events"}},
		"it has slowed down": {
			{0, 0, 100_000, ""},
			{30, 90_000, 100_000, ""},
			{60, 90_030, 100_000, "90030 of 100000 events, about 2.8 h left"},
		},
	} {
		var m Meter
		for _, s := range steps {
			left := m.Left(time.Unix(s.second, 0), s.done, s.total)
			if got := Describe(s.done, s.total, "events", left); s.want != "" && got != s.want {
				t.Errorf("%s, second %d: %q, want %q", name, s.second, got, s.want)
			}
		}
	}
}

func TestOneIsSingular(t *testing.T) {
	for want, got := range map[string]string{
		"1 entry":         Describe(1, 0, "entries", 0),
		"2 entries":       Describe(2, 0, "entries", 0),
		"1 byte of files": Describe(1, 0, "bytes of files", 0),
		"0 of 1 event":    Describe(0, 1, "events", 0),
		"1 of 2 events":   Describe(1, 2, "events", 0),
		"1 KiB":           Describe(1, 0, "KiB", 0),
	} {
		if got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
