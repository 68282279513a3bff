package canary

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/backup"
	"parley/app/internal/doctor"
	"parley/internal/admin/upgrade"
	"parley/log"
	"parley/log/event"
)

// Trial compares a backup, as this version reads it, with a running pool.
type Trial struct {
	Backup          string
	Key             *backup.Key
	Temp            string // directory for a copy of the log; empty: that of the system
	Rooms, Messages int    // see Compare
	// Progress begins a step. It returns a function for how far the step is, and one for its end.
	Progress func(step string) (set func(done, total event.Offset), end func())
}

// Run does the trial. It refuses the backup of another pool, in which everything would differ.
func (t Trial) Run(ctx context.Context, c *apiclient.Client) (r Result, err error) {
	set, err := backup.OpenAt(ctx, t.Backup)
	if err != nil {
		return r, err
	}
	nodes, err := c.Status(ctx)
	if err != nil {
		return r, err
	}
	set.Select(doctor.Timeline(nodes))
	if b, err := doctor.NewestBackup(ctx, c, t.Backup, nodes); err != nil {
		return r, err
	} else if b.Foreign {
		return r, fmt.Errorf("the backup in %s is of another pool, or from before a restore: make one of this pool with `parley backup create`", t.Backup)
	}
	work, err := os.MkdirTemp(t.Temp, "parley-canary-")
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(work)) }()
	dir := filepath.Join(work, "log")
	progress, end := t.Progress("apply the log")
	applied, err := set.WriteLog(ctx, dir, backup.Moment{}, t.Key, progress)
	end()
	if err != nil {
		return r, err
	}
	l, err := log.Open(dir, log.Options{ReadOnly: true})
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, l.Close()) }()
	widened, err := upgrade.Widened(ctx, applied.State, l, nil, event.Time(time.Now().UnixNano()))
	if err != nil {
		return r, err
	}
	progress, end = t.Progress("the pool applies its log")
	defer end()
	pool := func(ctx context.Context, at event.Offset, room string, messages int, line func([]byte) error) error {
		if err := c.State(ctx, fmt.Sprint(at), room, messages, progress, line); err != nil {
			return fmt.Errorf("log state: %w", err)
		}
		return nil
	}
	r, err = Compare(ctx, l, applied.State, pool, t.Rooms, t.Messages)
	r.Widened = append([]upgrade.Account{}, widened...)
	return r, err
}
