package userinput

import (
	"fmt"
	"testing"
	"time"
)

func TestWholeDays(t *testing.T) {
	for text, want := range map[string]int64{
		"0": 0, "90": 90, "1e3": 1000, "30d": 30, "6 weeks": 42, "48h": 2, "1y": 366, "7y": 2557, "1y30d": 396,
	} {
		if got, err := WholeDays(text); got != want || err != nil {
			t.Errorf("%q: %d, %v; want %d", text, got, err, want)
		}
	}
	for _, text := range []string{"", "6m", "6 months", "12h", "0.5d", "1.5y", "-1d", "y", "1000y"} {
		if got, err := WholeDays(text); err == nil {
			t.Errorf("%q is accepted as %d days", text, got)
		}
	}
}

// N years are as long as the longest N calendar years.
func TestYearsAreNeverShorterThanCalendarYears(t *testing.T) {
	for years := 1; years <= 100; years++ {
		var longest time.Duration
		for day := range 4 * 366 {
			start := time.Date(1996, 1, 1+day, 0, 0, 0, 0, time.UTC)
			longest = max(longest, start.AddDate(years, 0, 0).Sub(start))
		}
		if got, err := Duration(fmt.Sprint(years, "y")); got != longest || err != nil {
			t.Errorf("%dy: %v, %v; want %v", years, got, err, longest)
		}
	}
}
