package setup

import (
	"fmt"
	"slices"
	"time"

	"parley/app/internal/backup"
	"parley/app/internal/cli/shell"
	"parley/app/internal/datadir"
	"parley/app/internal/datadir/stopped"
	"parley/log"
	"parley/log/event"
)

// rescueGuide says how to make a backup from old data.
const rescueGuide = "'parley manual operate/disaster-recovery#rescue-a-damaged-single-server'"

// warnOfLaterEvents says if the old data has events after the end of the backup.
func (r *replacement) warnOfLaterEvents(sh *shell.Shell, end backup.Mark) {
	if end.Event == 0 || !slices.Contains(allNamesIn(r.dataDir), datadir.Log) {
		return
	}
	events, err := lastEvents(r.dataDir, openingEvents)
	later := describeLaterEvents(events, end)
	switch {
	case later != "":
		sh.Warn(fmt.Sprintf("%s. The restored pool will lack these events. "+
			"To keep them, restore a backup of the old data instead: %s", later, rescueGuide))
	case err != nil:
		sh.Warn(fmt.Sprintf("the old data cannot be read completely, and may have later events than the backup. "+
			"To save what is readable, see %s", rescueGuide))
	}
}

// describeLaterEvents compares the last events of the old data with the end of the backup. It returns "" if none of
// them would be lost.
func describeLaterEvents(old []event.Envelope, end backup.Mark) string {
	old = withoutUnusedRestore(old)
	if len(old) == 0 || old[len(old)-1].At <= end.At {
		return ""
	}
	last := old[len(old)-1]
	if last.Offset <= end.Event { // the numbers of two timelines cannot be compared
		return fmt.Sprintf("the backup ends at %s, but the old data has another timeline, which goes on to %s",
			inSeconds(end.At), inSeconds(last.At))
	}
	return fmt.Sprintf("the backup ends with event %d at %s, but the old data goes on to event %d at %s",
		end.Event, inSeconds(end.At), last.Offset, inSeconds(last.At))
}

// withoutUnusedRestore drops the last batch if a restore wrote it: then no server has added anything since.
func withoutUnusedRestore(events []event.Envelope) []event.Envelope {
	for i, e := range slices.Backward(events) {
		if e.Index != events[len(events)-1].Index {
			break
		}
		if recovered, ok := e.Event.(*event.PoolRecovered); ok && recovered.IsRestore() {
			return events[:i]
		}
	}
	return events
}

func inSeconds(t event.Time) string { return t.UTC().Format(time.RFC3339) }

// lastEvents returns up to count events from the end of a stopped node's log, even if the error says it is damaged.
func lastEvents(dataDir string, count int) (events []event.Envelope, err error) {
	err = stopped.With([]string{dataDir}, func(l *log.Log, extent stopped.Extent) error {
		extent.TakeAll()
		for next := extent.Last - min(extent.Last, event.Offset(count)) + 1; next <= extent.Last; {
			run, err := l.Read(next, int(extent.Last-next)+1)
			if err != nil || len(run) == 0 {
				events = nil // they are not the last ones
				return err
			}
			events, next = append(events, run...), next+event.Offset(len(run))
		}
		return nil
	})
	return events, err
}

// openingEvents is more than a restore adds to the log, with one event for each feed.
const openingEvents = 1000

// restoredUpTo returns the last event that the data of a restored node has from the backup. It is zero if unknown.
func restoredUpTo(dataDir string) (backup.Mark, error) {
	events, err := lastEvents(dataDir, openingEvents)
	for _, e := range slices.Backward(events) {
		if restore, ok := e.Event.(*event.PoolRecovered); ok {
			return backup.Mark{Event: e.Offset - 1, At: restore.After}, err
		}
	}
	return backup.Mark{}, err
}
