package doctor

import (
	"fmt"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/internal/text/plain"
)

// regulated lists what a pool with a default minimum retention still lacks. Any pool needs a backup off the data's
// disk, so that is left to backups.
func regulated(f Facts, out *findings) {
	r := f.Pool.Regulated
	if r == nil {
		return
	}
	period := plain.Count(r.KeepAtLeastDays, "day")
	if r.ShorterCategories == 0 {
		out.ok("retention", "all categories have a minimum retention of %s or more, and new ones get it", period)
	} else { // an administrator has confirmed each, or they are older than the default
		*out = append(*out, Finding{Check: "retention", OK: true, Advice: true, Text: fmt.Sprintf(
			"new categories get a minimum retention of %s, but messages can be erased earlier in %s: "+
				"see `parley retention get`", period, countCategories(r.ShorterCategories))})
	}
	if r.ApprovalsOn {
		out.ok("approvals", "four-eyes approval is on")
	} else {
		out.bad("approvals", "", "four-eyes approval is off, so one administrator can hide messages, end the archive, "+
			"or lower the minimum retention and erase what is posted after that: appoint a second administrator, "+
			"and follow `parley manual compliance/four-eyes`")
	}
	if !r.FactorRequired {
		out.bad("sign-in", "", "roles need no second factor, although the pool has a default minimum retention: "+
			"run `parley second-factor require`")
	}
	archiveOffDataDisk(f, r, out)
}

func archiveOffDataDisk(f Facts, r *adminapi.Regulated, out *findings) {
	if f.Feeds == nil { // feeds says so
		return
	}
	isElsewhere := func(name string) bool {
		return slices.ContainsFunc(f.Feeds, func(x adminapi.FeedStatus) bool { return x.Feed == name && x.OffDataDisk })
	}
	lacking := 0
	for _, archives := range r.Archives {
		if !slices.ContainsFunc(archives.Feeds, isElsewhere) {
			lacking += archives.Categories
		}
	}
	if lacking == 0 {
		out.ok("archive", "each category has an archive feed to a place off the data's disk")
		return
	}
	out.bad("archive", "", "there is no archive off the data's disk for %s, so one failure can take both: "+
		"add a feed to a share or to WORM storage, as in `parley manual compliance/archiving`",
		countCategories(lacking))
}

func countCategories(n int) string {
	if n == 1 {
		return "1 category"
	}
	return fmt.Sprint(n, " categories")
}
