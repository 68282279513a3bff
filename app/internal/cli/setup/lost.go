package setup

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"parley/app/internal/backup"
	"parley/app/internal/cli/frombackup"
	"parley/app/internal/cli/shell"
	"parley/app/internal/datadir/stopped"
	"parley/internal/admin/adminapi"
	"parley/log"
	"parley/log/event"
)

// rescueGuide says how to make a backup from old data.
const rescueGuide = "'parley manual operate/disaster-recovery#rescue-a-damaged-single-server'"

// findLost compares the restored server as the service does later, because a share may refuse root.
func (p *plan) findLost(ctx context.Context, r backup.Restored) (lost *adminapi.LostChanges) {
	err := p.account.run(func() error {
		lost = frombackup.FindLost(ctx, r, p.dataDir)
		return nil
	})
	if err != nil {
		return frombackup.NotCompared(p.dataDir, err)
	}
	return lost
}

// countLost is findLost for a node whose pool was restored by another command.
func (p *plan) countLost(ctx context.Context) (lost *adminapi.LostChanges, topics []string) {
	err := p.account.run(func() error {
		end, err := restoredUpTo(p.dataDir)
		if err != nil || end == 0 {
			return cmp.Or(err, errors.New("its last events have no restore"))
		}
		found, err := frombackup.CompareData(ctx, p.dataDir, end, nil)
		if err == nil {
			lost = found.Summary()
			topics = []string{frombackup.DescribeTopics(found) + ". `parley pool resume` offers to apply them again"}
		}
		return err
	})
	if err != nil {
		return frombackup.NotCompared(p.dataDir, err), nil
	}
	return lost, topics
}

// sayRescue says how to keep the lost messages, which `parley pool resume` cannot bring back.
func sayRescue(sh *shell.Shell, setAside []string, lost *adminapi.LostChanges) {
	if len(setAside) > 0 && lost.Messages > 0 {
		sh.Say("               To keep the messages after the backup, restore a backup of the old data instead: %s",
			rescueGuide)
	}
}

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

// openingEvents is more than a restore adds to the log, with one event for each feed, admin token and widened hold.
const openingEvents = 10_000

// restoredUpTo returns the last event that the data of a restored node has from the backup.
func restoredUpTo(dataDir string) (event.Offset, error) {
	events, err := lastEvents(dataDir, openingEvents)
	for _, e := range slices.Backward(events) {
		if e.Kind() == event.KindPoolRecovered {
			return e.Offset - 1, err
		}
	}
	return 0, err
}
