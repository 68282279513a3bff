// Package progress estimates how long the rest of some long work takes, and says so in words.
package progress

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"
)

// The estimate uses the speed of the last one or two windows, and needs some time to measure it.
const (
	window   = 30 * time.Second
	shortest = time.Second
)

// Meter estimates the time left. The zero value is ready to use. It is for one goroutine.
type Meter struct {
	older, newer sample
	done         int64
}

type sample struct {
	at   time.Time
	rest int64
}

// Left notes how much of a total is done, and returns the time left. It returns 0 if that is not known, or if nothing
// is left. The total may grow. If less is done than before, other work has begun.
func (m *Meter) Left(now time.Time, done, total int64) time.Duration {
	current := sample{now, total - done}
	switch {
	case m.older.at.IsZero() || done < m.done || current.rest > m.older.rest:
		m.older, m.newer = current, current
	case now.Sub(m.newer.at) >= window:
		m.older, m.newer = m.newer, current
	}
	m.done = done
	elapsed, gained := now.Sub(m.older.at), m.older.rest-current.rest
	if elapsed < shortest || gained <= 0 || current.rest <= 0 {
		return 0
	}
	const longest = float64(1000 * time.Hour)
	return time.Duration(min(float64(elapsed)*float64(current.rest)/float64(gained), longest))
}

// Describe returns a text such as "120 of 800 events, about 3 min left". A total or a time of 0 is not known.
func Describe(done, total int64, unit string, left time.Duration) string {
	if cmp.Or(total, done) == 1 {
		unit = singular(unit)
	}
	if total == 0 {
		return fmt.Sprintf("%d %s", done, unit)
	}
	return fmt.Sprintf("%d of %d %s%s", done, total, unit, Suffix(left))
}

// singular turns the first word of a unit, such as "entries" or "bytes of files", into its singular.
func singular(unit string) string {
	noun, _, _ := strings.Cut(unit, " ")
	if stem, ok := strings.CutSuffix(noun, "ies"); ok {
		return stem + "y" + unit[len(noun):]
	}
	return strings.TrimSuffix(noun, "s") + unit[len(noun):]
}

// Suffix returns a text such as ", about 3 min left", or nothing for 0.
func Suffix(left time.Duration) string {
	switch {
	case left <= 0:
		return ""
	case left <= 90*time.Second:
		return fmt.Sprintf(", about %.0f s left", math.Ceil(left.Seconds()))
	case left <= 2*time.Hour:
		return fmt.Sprintf(", about %.0f min left", left.Minutes())
	}
	return fmt.Sprintf(", about %.1f h left", left.Hours())
}
