package health

import (
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestGrowthPerDay(t *testing.T) {
	week := []int64{70, 70, 70, 70, 70, 0, 0} // 50 on an average day
	holidays := make([]int64, weekDays)
	withBackup := []int64{70, 70, 70, 70, 70, 0, 7000}
	for name, c := range map[string]struct {
		changes []int64
		want    uint64
	}{
		"the first day":           {nil, 0},
		"weekends count":          {week, 50},
		"whatever the weekday is": {slices.Concat(week, week[:3]), 50},
		"a pool's first import":   {[]int64{900_000, 70, 70, 70, 70, 0, 0}, 50},
		"an import of two days":   {slices.Concat(week, []int64{70, 500_000, 900_000, 70, 70, 0, 0}), 50},
		"an import a week ago":    {slices.Concat([]int64{70, 900_000, 70, 70, 70, 0, 0}, week), 50},
		"a cleanup":               {[]int64{70, 70, -900_000, 70, 70, 0, 0}, 50},
		"holidays":                {slices.Concat(week, holidays), 50},
		"everybody has moved in":  {slices.Concat(week, []int64{700, 700, 700, 700, 700, 0, 0}), 500},
		"a backup every week":     {slices.Concat(withBackup, withBackup), 1050},
		"a busy time long ago":    {slices.Concat([]int64{700, 700, 700, 700, 700, 0, 0}, week, week), 50},
		"a disk that empties":     {[]int64{-70, -70, -70, -70, -70, 0, 0}, 0},
	} {
		now := reading{Day: 20_000, Used: 1_000_000}
		g := Growth{readings: addReading(nil, now)}
		for _, change := range c.changes {
			now = reading{Day: now.Day + 1, Used: uint64(int64(now.Used) + change)}
			g.readings = addReading(g.readings, now)
			g.readings = addReading(g.readings, reading{Day: now.Day, Used: 2 * now.Used}) // during a rebuild
		}
		wantDays := min(len(c.changes), keptDays) + 1
		if got, days := g.PerDay(); got != c.want || days != wantDays {
			t.Errorf("%s: %d bytes a day over %d days, want %d over %d", name, got, days, c.want, wantDays)
		}
	}
}

func TestGrowthAcrossGaps(t *testing.T) {
	for name, c := range map[string]struct {
		stored []reading
		want   uint64
		days   int
	}{
		"a stop of three days":    {[]reading{{93, 650}, {94, 700}, {97, 850}, {98, 900}, {99, 950}}, 50, 8},
		"a stop of a month":       {[]reading{{69, 0}, {70, 50}}, 0, 1},
		"a clock that was ahead":  {[]reading{{99, 950}, {4000, 960}}, 50, 2},
		"a file that is unsorted": {[]reading{{99, 950}, {99, 950}, {98, 900}}, 50, 2},
	} {
		g := Growth{readings: addReading(c.stored, reading{100, 1000})}
		if got, days := g.PerDay(); got != c.want || days != c.days {
			t.Errorf("%s: %d bytes a day over %d days, want %d over %d", name, got, days, c.want, c.days)
		}
	}
}

// watchOnce returns when a new Growth has stored a reading.
func watchOnce(t *testing.T, dir string, isStored func([]reading) bool) *Growth {
	g := new(Growth)
	if err := g.Measure(dir, slog.New(slog.DiscardHandler)); err != nil {
		t.Fatal(err)
	}
	if stored, err := loadReadings(filepath.Join(dir, usageFile)); err != nil || !isStored(stored) {
		t.Errorf("the file has %v, %v", stored, err)
	}
	return g
}

func TestReadingsOutlastARestart(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, usageFile)
	if err := os.WriteFile(file, []byte("damaged"), 0o600); err != nil {
		t.Fatal(err)
	}
	first := watchOnce(t, dir, func(r []reading) bool { return len(r) == 1 && r[0].Used > 0 })
	if t.Failed() {
		return
	}
	if err := saveReadings(file, []reading{{Day: first.readings[0].Day - weekDays}}); err != nil {
		t.Fatal(err)
	}
	second := watchOnce(t, dir, func(r []reading) bool { return len(r) == 2 })
	if bytes, days := second.PerDay(); bytes == 0 || days <= weekDays {
		t.Errorf("a disk that was empty a week ago fills by %d bytes a day, over %d days", bytes, days)
	}
}
