package presence

import (
	"strings"
	"sync"
	"time"
	_ "time/tzdata" // a container image may have no time zone database

	"parley/log/event"
)

// DoNotDisturb reports whether a user has paused notifications at a time, by hand or by quiet hours.
func DoNotDisturb(p event.Preferences, now time.Time) bool {
	return now.Before(p.DoNotDisturbUntil.UTC()) || inQuietHours(p.QuietHours, now)
}

// inQuietHours goes by the user's wall clock, so the hours follow daylight saving time.
func inQuietHours(q event.QuietHours, now time.Time) bool {
	zone := location(q.Zone)
	if zone == nil {
		return false
	}
	clock := now.In(zone).Format("15:04")
	if q.From < q.To {
		return q.From <= clock && clock < q.To
	}
	return q.From <= clock || clock < q.To
}

// KnownZone reports whether the IANA time zone database has a name.
func KnownZone(name string) bool { return location(name) != nil }

// locations caches *time.Location by name, because loading one reads a file.
var locations sync.Map

// location returns nil for an unknown name.
func location(name string) *time.Location {
	if name == "" || name == "Local" || strings.ContainsRune(name, '.') || strings.Contains(name, "//") {
		return nil // the node's own zone, or one of countless spellings of a path
	}
	cached, _ := locations.Load(name)
	if zone, ok := cached.(*time.Location); ok {
		return zone
	}
	zone, err := time.LoadLocation(name)
	if err != nil {
		return nil
	}
	locations.Store(name, zone)
	return zone
}
