package drill

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"parley/app/internal/datadir"
	"parley/log"
	"parley/log/event"
)

// damagedLog changes bytes in the stored log of a stopped node. The node must refuse to start with it, and is mended as the runbook says.
func (r *run) damagedLog(id event.NodeID) error {
	box := r.pool.sandbox
	r.note(id, "is stopped")
	if err := box.signal(id, syscall.SIGTERM); err != nil {
		return err
	}
	files, err := damage(filepath.Join(box.data(id), datadir.Log))
	if err != nil {
		return fmt.Errorf("damage the log of %s: %w", id, err)
	}
	r.note(id, "has other bytes on its disk than the log has written, and is started")
	if err := box.start(id); err != nil {
		return err
	}
	why, err := r.refused(id)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(files, func(f string) bool { return strings.Contains(why, f+" is damaged") }) {
		return fmt.Errorf("%s does not say which file of its log is damaged: %s", id, why)
	}
	why, _, _ = strings.Cut(why, " The reason:")
	r.note(id, "does not start: %s", why)
	if err := r.flows(time.Now()); err != nil {
		return err
	}
	r.note(id, "is started with an empty data directory")
	if err := errors.Join(empty(box.data(id)), box.start(id)); err != nil {
		return err
	}
	if err := r.back(id); err != nil {
		return err
	}
	return r.flows(time.Now())
}

// refused waits until a node that was just started has ended, and returns the reason that it gave.
func (r *run) refused(id event.NodeID) (string, error) {
	box := r.pool.sandbox
	p := box.process(id)
	select {
	case <-p.ended:
	case <-time.After(r.pool.o.Within):
		return "", fmt.Errorf("%s runs in spite of its damaged log", id)
	case <-r.ctx.Done():
		return "", r.ctx.Err()
	}
	b, err := os.ReadFile(filepath.Join(box.Dir(), string(id)+".log"))
	lines := strings.Split(strings.TrimSpace(string(b)), "\n")
	return lines[len(lines)-1], err
}

// damage changes a byte in each 4 KiB of the tables of a stopped log, as a bad disk does, and returns their names.
func damage(dir string) (files []string, err error) {
	l, err := log.Open(dir, log.Options{}) // this writes what was appended last into a table, where every block has a checksum
	if err != nil {
		return nil, err
	}
	if err := l.Close(); err != nil {
		return nil, err
	}
	if files, err = filepath.Glob(filepath.Join(dir, "*.sst")); err != nil || len(files) == 0 {
		return nil, errors.Join(errors.New("the log has no files that the drill can damage"), err)
	}
	for _, file := range files {
		b, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		for i := 0; i < len(b); i += 4 << 10 {
			b[i] ^= 0xff
		}
		if err := os.WriteFile(file, b, 0o600); err != nil {
			return nil, err
		}
	}
	return files, nil
}
