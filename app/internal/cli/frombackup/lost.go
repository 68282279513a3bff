package frombackup

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"parley/app/internal/backup"
	"parley/app/internal/datadir/stopped"
	"parley/app/internal/lostchanges"
	"parley/compliance/jsonl"
	"parley/internal/admin/adminapi"
	"parley/internal/text/plain"
	"parley/log"
	"parley/log/event"
)

// CompareData compares the data of a restored node that has not run yet with the copies that were set aside in it, and
// with archives. end is the last event of the backup.
func CompareData(ctx context.Context, dataDir string, end event.Offset, archives []string,
) (lost *lostchanges.Lost, err error) {
	err = stopped.With([]string{dataDir}, func(l *log.Log, extent stopped.Extent) (err error) {
		extent.TakeAll()
		restored := lostchanges.Restored{Log: l, Restore: end + 1, DataDir: dataDir, Archives: archives}
		lost, err = restored.Compare(ctx)
		return err
	})
	return lost, err
}

// FindLost returns what a restore has lost. The restore is done by now, so a failure is only a part of the result.
func FindLost(ctx context.Context, r backup.Restored, dataDir string) *adminapi.LostChanges {
	lost, err := CompareData(ctx, dataDir, r.Event, lostchanges.ArchiveDirs(r.State, jsonl.Name))
	if err != nil {
		return NotCompared(dataDir, err)
	}
	return lost.Missing(r.State)
}

// NotCompared returns the result of a comparison that has failed.
func NotCompared(place string, err error) *adminapi.LostChanges {
	return &adminapi.LostChanges{Changes: []adminapi.LostChange{},
		Compared: []adminapi.ComparedCopy{{Path: place, Problem: err.Error()}}}
}

// DescribeLost returns lines that say what was compared, what is lost, and what nobody knows.
func DescribeLost(lost *adminapi.LostChanges) (lines []string) {
	add := func(format string, args ...any) { lines = append(lines, plain.Line(fmt.Sprintf(format, args...))) }
	for _, place := range lost.Compared {
		switch {
		case place.Until == "":
			add("Not compared: %s: %s", place.Path, place.Problem)
		case place.Problem != "":
			add("Compared with %s up to %s, but %s", place.Path, place.Until, place.Problem)
		default:
			add("Compared with %s, which ends at %s", place.Path, place.Until)
		}
	}
	if len(lost.Changes) > 0 {
		add("These changes were made after the backup, and are NOT in force:")
	}
	for _, change := range lost.Changes {
		add("* %s (%s, %s)", change.What, change.Topic, change.At)
		if change.Request == nil {
			add("  Do this yourself: %s", change.WhyNot)
		}
	}
	if lost.Others+lost.Messages > 0 {
		add("The audit log also lacks %s and %s; `parley log lost` lists the changes",
			plain.Count(lost.Messages, "message"), plain.Count(lost.Others, "change"))
	}
	if lost.KnownUntil == "" {
		add("NOTHING shows what was changed after the backup. Ask who has set legal holds or disabled accounts since")
		return lines
	}
	add("Changes after %s are unknown", lost.KnownUntil)
	return lines
}

// DescribeTopics is for a restore that does not have the pool's state, and can only count what is lost.
func DescribeTopics(lost *lostchanges.Lost) string {
	counts := lost.Topics()
	var parts []string
	for _, topic := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, fmt.Sprintf("%s: %d", topic, counts[topic]))
	}
	return "Lost changes by topic: " + cmp.Or(strings.Join(parts, ", "), "none is known")
}
