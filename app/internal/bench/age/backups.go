package age

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"parley/app/internal/datadir"
	"parley/log"
)

// The directories in a stored pool with backups. They are states of one destination.
const (
	backupOfYesterday = "backup-yesterday"   // a full backup that ends before the last working day
	backupIncremental = "backup-incremental" // the same, and an incremental backup of the rest
	backupNewFull     = "backup-new-full"    // the same, and a second full backup instead
)

// backupMaker backs up a log while it is generated. The program of the pool's format writes the files, so that it can
// also restore them.
type backupMaker struct {
	*processes
	program, pool string
}

func (m backupMaker) makeFirst(ctx context.Context, l *log.Log) error {
	return m.create(ctx, l, backupOfYesterday)
}

func (m backupMaker) addLastDay(ctx context.Context, l *log.Log) error {
	for _, name := range []string{backupIncremental, backupNewFull} {
		if err := copyPool(filepath.Join(m.pool, backupOfYesterday), filepath.Join(m.pool, name)); err != nil {
			return err
		}
	}
	if err := m.create(ctx, l, backupIncremental); err != nil {
		return err
	}
	return m.create(ctx, l, backupNewFull, "--full")
}

// create backs up a checkpoint of the log, because the command cannot read a log that is open.
func (m backupMaker) create(ctx context.Context, l *log.Log, name string, options ...string) error {
	data, err := os.MkdirTemp(m.pool, "checkpoint-")
	if err != nil {
		return err
	}
	if err = l.Checkpoint(filepath.Join(data, datadir.Log)); err == nil {
		args := []string{"backup", "create", filepath.Join(m.pool, name), "--data", data}
		err = m.run(ctx, m.program, append(args, options...)...)
	}
	return errors.Join(err, os.RemoveAll(data))
}
