package network

import (
	"slices"
	"time"
)

// Incidents are repeated if there are repeatedCount of them within repeatedWithin. That ends when none has happened for
// repeatedUntil, so that a warning is gone within two minutes of the repair.
const (
	repeatedCount  = 3
	repeatedWithin = 5 * time.Minute
	repeatedUntil  = 90 * time.Second
)

// Incidents are the times, within the last hour, at which a link failed or a leader had to be replaced.
type Incidents struct {
	times []time.Time // the newest last
}

// Add records an incident that is not older than the others.
func (i *Incidents) Add(at time.Time) {
	i.times = slices.DeleteFunc(i.times, func(old time.Time) bool { return at.Sub(old) > time.Hour })
	i.times = append(i.times, at)
}

// Within counts the incidents of a period that ends now.
func (i *Incidents) Within(now time.Time, period time.Duration) (count int) {
	for _, at := range i.times {
		if now.Sub(at) <= period {
			count++
		}
	}
	return count
}

// Repeated returns the number of incidents in the last five minutes if they deserve a warning, and otherwise 0.
func (i *Incidents) Repeated(now time.Time) int {
	if i.Within(now, repeatedUntil) == 0 {
		return 0
	}
	// The period ends with the last incident, so that the count does not fall while the warning lasts.
	if count := i.Within(i.times[len(i.times)-1], repeatedWithin); count >= repeatedCount {
		return count
	}
	return 0
}
