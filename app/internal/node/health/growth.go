package health

import (
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"slices"
	"time"

	"parley/app/internal/datadir/disk"
	"parley/internal/base/durable"
	"parley/internal/base/jobs"
	"parley/internal/base/panics"
	"parley/internal/base/shortage"
)

const (
	usageFile = "disk-usage.json"
	weekDays  = 7
	keptDays  = 2 * weekDays
)

// reading is the lowest use of a disk on one day. The lowest, because rebuilds and exports need space for a while.
type reading struct {
	Day  int64  `json:"day"` // since 1970, in UTC
	Used uint64 `json:"used"`
}

// addReading returns the readings of the last two weeks with a new one, the oldest first. It drops those of later
// days, which a wrong clock has left.
func addReading(old []reading, r reading) (readings []reading) {
	for _, o := range old {
		isInOrder := len(readings) == 0 || o.Day > readings[len(readings)-1].Day
		switch {
		case o.Day == r.Day:
			r.Used = min(r.Used, o.Used)
		case o.Day < r.Day && o.Day >= r.Day-keptDays && isInOrder:
			readings = append(readings, o)
		}
	}
	return append(readings, r)
}

// dailyChanges returns by how much the use has changed on each day. Days without a reading share a change.
func dailyChanges(readings []reading) (changes []float64) {
	for i := 1; i < len(readings); i++ {
		days := readings[i].Day - readings[i-1].Day
		change := (float64(readings[i].Used) - float64(readings[i-1].Used)) / float64(days)
		changes = append(changes, slices.Repeat([]float64{change}, int(days))...)
	}
	return changes
}

// growthPerDay returns the bytes by which a disk fills on an average day, weekends included. Of two weeks the busier
// one counts, so that holidays do not postpone a warning.
func growthPerDay(changes []float64) uint64 {
	lastWeek := changes[max(len(changes)-weekDays, 0):]
	growth := usualChange(lastWeek)
	if len(changes) >= 2*weekDays {
		weekBefore := changes[len(changes)-2*weekDays : len(changes)-weekDays]
		everyWeek := min(mean(lastWeek), mean(weekBefore)) // with what comes once a week, such as a full backup
		growth = max(growth, usualChange(weekBefore), everyWeek)
	}
	return uint64(max(growth, 0))
}

// usualChange returns the mean of a week's changes. Up to two days that stand out, such as those of an import or a
// cleanup, count as an ordinary working day.
func usualChange(week []float64) float64 {
	const unusualDays = 2
	if len(week) <= unusualDays {
		return mean(week)
	}
	sizes := make([]float64, len(week))
	for i, change := range week {
		sizes[i] = math.Abs(change)
	}
	slices.Sort(sizes)
	ordinary := sizes[len(sizes)-1-unusualDays]
	usual := slices.Clone(week)
	for i, change := range usual {
		if math.Abs(change) > 2*ordinary {
			usual[i] = ordinary
		}
	}
	return mean(usual)
}

func mean(values []float64) (m float64) {
	for _, v := range values {
		m += v
	}
	return m / float64(max(len(values), 1))
}

// Growth observes how fast the disk of a data directory fills, whatever fills it. The zero value is ready to use.
type Growth struct {
	mu       panics.Mutex
	readings []reading
}

// PerDay returns the bytes by which the disk fills in a day, and the number of days from the first reading to the
// last, both included.
func (g *Growth) PerDay() (bytes uint64, days int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	changes := dailyChanges(g.readings)
	return growthPerDay(changes), len(changes) + 1
}

// Measure reads the use of a directory's disk. A file in the directory keeps the readings.
func (g *Growth) Measure(dir string, logger *slog.Logger) error {
	room, err := disk.Of(dir)
	if err != nil {
		return jobs.ErrNotDue // not all systems tell, and the check of the disk reports other causes
	}
	file := filepath.Join(dir, usageFile)
	stored, err := loadReadings(file)
	if shortage.Is(err) {
		return err
	}
	if err != nil {
		logger.Warn("the earlier readings of the data disk are lost, so its forecast begins again", "error", err)
	}
	readings := addReading(stored, reading{Day: time.Now().Unix() / (24 * 60 * 60), Used: room.Total - room.Free})
	g.mu.Lock()
	g.readings = readings
	g.mu.Unlock()
	if slices.Equal(stored, readings) {
		return nil
	}
	return saveReadings(file, readings)
}

func loadReadings(file string) (readings []reading, err error) {
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil {
		err = json.Unmarshal(text, &readings)
	}
	if err != nil {
		return nil, err
	}
	return readings, nil
}

func saveReadings(file string, readings []reading) error {
	text, err := json.Marshal(readings)
	if err != nil {
		return err
	}
	return durable.WriteFile(file, text)
}
