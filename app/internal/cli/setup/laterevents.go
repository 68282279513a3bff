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
	events, err := lastEvents(r.dataDir, 1)
	switch {
	case len(events) > 0 && events[0].At > end.At:
		sh.Warn(fmt.Sprintf("the backup ends with event %d at %s, but the old data goes on to event %d at %s. "+
			"The restored pool will lack these events. To keep them, restore a backup of the old data instead: %s",
			end.Event, inSeconds(end.At), events[0].Offset, inSeconds(events[0].At), rescueGuide))
	case err != nil:
		sh.Warn(fmt.Sprintf("the old data cannot be read completely, and may have later events than the backup. "+
			"To save what is readable, see %s", rescueGuide))
	}
}

func inSeconds(t event.Time) string { return t.UTC().Format(time.RFC3339) }

// lastEvents returns up to count events from the end of a stopped node's log, even if the error says it is damaged.
func lastEvents(dataDir string, count int) (events []event.Envelope, err error) {
	err = stopped.With([]string{dataDir}, func(l *log.Log, extent stopped.Extent) (err error) {
		extent.TakeAll()
		if extent.Last > 0 {
			events, err = l.Read(extent.Last-min(extent.Last, event.Offset(count))+1, count)
		}
		return err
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
