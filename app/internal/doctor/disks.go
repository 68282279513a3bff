package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/text/plain"
	"parley/log/event"
)

const (
	// roomFor is for how many days a disk should have room.
	roomFor = 30
	// forecastAfter is the number of daily readings that span a week, with its working days and its weekend.
	forecastAfter = 8
	// farthestForecast is the number of days beyond which a date would say nothing.
	farthestForecast = 10 * 365
)

func disks(f Facts, out *findings) {
	hasDisk := func(m adminapi.Machine) bool { return m.DiskSize > 0 }
	seen := slices.DeleteFunc(f.known(), func(m adminapi.Machine) bool { return !hasDisk(m) })
	before := out.bads()
	for _, m := range seen {
		if days := daysLeft(m); hasForecast(m) && days < roomFor {
			within := "a day"
			if days > 1 {
				within = fmt.Sprintf("%d days", days)
			}
			out.bad("disks", m.Node, "%s are free, and %s: enlarge the disk within %s",
				size(m.DiskFree), describeForecast(m, f.Now), within)
		}
	}
	switch {
	case out.bads() > before || f.reported("disk") || len(f.known()) == 0:
	case len(seen) == 0:
		out.unknown("disks", "", "the systems of the nodes do not tell the free space")
	default:
		least := slices.MinFunc(seen, func(a, b adminapi.Machine) int { return cmp.Compare(a.DiskFree, b.DiskFree) })
		out.ok("disks", "%s has the least room: %s of %s%s%s%s", least.Node, size(least.DiskFree),
			size(least.DiskSize), firstToFill(seen, f.Now), withoutForecast(seen), f.but(hasDisk))
	}
}

func hasForecast(m adminapi.Machine) bool { return m.GrowthDays >= forecastAfter }

// daysLeft returns for how many days a disk has room.
func daysLeft(m adminapi.Machine) uint64 {
	if m.GrowthPerDay == 0 {
		return farthestForecast
	}
	return min(m.DiskFree/m.GrowthPerDay, farthestForecast)
}

func describeForecast(m adminapi.Machine, now time.Time) string {
	when := "will not be full within ten years"
	if days := daysLeft(m); days < farthestForecast {
		when = "will be full around " + now.UTC().AddDate(0, 0, int(days)).Format(time.DateOnly)
	}
	return fmt.Sprintf("at %s more a day the disk %s", size(m.GrowthPerDay), when)
}

// firstToFill returns the part of a line that has the earliest forecast, if there is one.
func firstToFill(machines []adminapi.Machine, now time.Time) string {
	machines = slices.DeleteFunc(slices.Clone(machines), func(m adminapi.Machine) bool { return !hasForecast(m) })
	if len(machines) == 0 {
		return ""
	}
	first := slices.MinFunc(machines, func(a, b adminapi.Machine) int { return cmp.Compare(daysLeft(a), daysLeft(b)) })
	if len(machines) == 1 {
		return fmt.Sprintf("; on %s, %s", first.Node, describeForecast(first, now))
	}
	return fmt.Sprintf("; %s fills first: %s", first.Node, describeForecast(first, now))
}

// withoutForecast returns the part of a line that names the nodes that cannot tell when their disk will be full.
func withoutForecast(machines []adminapi.Machine) string {
	var young []event.NodeID
	missingDays := 0
	for _, m := range machines {
		if !hasForecast(m) {
			young, missingDays = append(young, m.Node), max(missingDays, forecastAfter-m.GrowthDays)
		}
	}
	if len(young) == 0 {
		return ""
	}
	return fmt.Sprintf("; no forecast yet for %s: it needs readings of %s",
		event.And(young), plain.Count(missingDays, "more day"))
}
