package age

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"parley/log"
	"parley/log/event"
)

// recordFile is in the directory of a stored pool once the pool is complete.
const recordFile = "age.json"

// record describes a stored pool.
type record struct {
	recipe
	Events event.Offset `json:"events"`
}

// storedPool returns the directory of a stopped pool. It makes the pool unless an earlier run has.
func storedPool(ctx context.Context, o *Options, r release, wanted recipe) (dir string, rec record, err error) {
	size := wanted.Size
	dir = filepath.Join(o.Store, fmt.Sprintf("age-%dx%d-%s", size.People, size.Days, r.format))
	if wanted.ByClients {
		dir += "-clients"
	}
	if wanted.WithBackups {
		dir += "-backups"
	}
	text, err := os.ReadFile(filepath.Join(dir, recordFile))
	if err == nil {
		if err := json.Unmarshal(text, &rec); err != nil || rec.Size != size || rec.Format != r.format {
			return "", rec, fmt.Errorf("%s does not describe the pool in %s; remove that directory", recordFile, dir)
		}
		o.Progress("age: using the pool in %s", dir)
		return dir, rec, nil
	}
	if _, err := os.Stat(dir); err == nil {
		return "", rec, fmt.Errorf("%s is no complete pool of this benchmark; remove it, or use another --dir", dir)
	}
	unfinished := filepath.Join(o.Work, "unfinished")
	if rec, err = makePool(ctx, o, r, wanted, unfinished); err != nil {
		return "", rec, fmt.Errorf("make a pool of %s: %w", size, err)
	}
	return dir, rec, os.Rename(unfinished, dir)
}

func makePool(ctx context.Context, o *Options, r release, wanted recipe, dir string) (rec record, err error) {
	size := wanted.Size
	wanted.Format, wanted.Made = r.format, time.Now().UTC()
	rec.recipe = wanted
	o.Progress("age: making a pool of %s in format %s", size, r.format)
	reported := time.Now()
	played := func(days int) {
		if time.Since(reported) > 30*time.Second {
			reported = time.Now()
			o.Progress("age: %d of %d days are played", days, size.Days)
		}
	}
	var ps processes
	defer ps.killAll()
	watch := observer{played: played}
	if wanted.WithBackups {
		maker := backupMaker{processes: &ps, program: r.program, pool: dir}
		watch.beforeLastDay = func(l *log.Log) error { return maker.makeFirst(ctx, l) }
		watch.atEnd = func(l *log.Log) error { return maker.addLastDay(ctx, l) }
	}
	if rec.Events, err = generate(ctx, dir, rec.recipe, o.BasePort, watch); err != nil {
		return rec, err
	}
	if !wanted.WithBackups {
		o.Progress("age: a node builds the projections of %d events", rec.Events)
		if rec.Events, err = runFirstNode(ctx, &ps, r.program, dir, wanted, played); err != nil {
			return rec, err
		}
	}
	text, err := json.Marshal(rec)
	if err != nil {
		return rec, err
	}
	return rec, os.WriteFile(filepath.Join(dir, recordFile), text, 0o644)
}

// runFirstNode lets the node of a new pool serve the recipe's clients, and build its projections. It returns the number
// of events.
func runFirstNode(
	ctx context.Context, ps *processes, program, dir string, r recipe, played func(days int),
) (event.Offset, error) {
	n, err := startNode(ctx, ps, program, dir, firstNode)
	if err != nil {
		return 0, err
	}
	if r.ByClients {
		if err := n.playClients(ctx, r.Size, played); err != nil {
			return 0, err
		}
	}
	err = errors.Join(n.awaitProjections(ctx), n.awaitIdle(ctx), n.stop())
	return n.applied, err
}

// copyPool copies a stopped pool or a backup. Tables, segments of indexes and backup files never change, so
// the copy shares them.
func copyPool(from, to string) error {
	return filepath.WalkDir(from, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		relative, err := filepath.Rel(from, path)
		if err != nil {
			return err
		}
		target := filepath.Join(to, relative)
		switch extension := filepath.Ext(path); {
		case entry.IsDir():
			return os.Mkdir(target, info.Mode().Perm())
		case entry.Name() == "reserve": // it has no data, and the node creates it again
			return nil
		case extension == ".sst" || extension == ".zap" || extension == ".backup":
			return os.Link(path, target)
		}
		return copyFile(path, target, info.Mode().Perm())
	})
}

func copyFile(from, to string, mode fs.FileMode) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	return errors.Join(err, target.Close())
}

// diskBytes returns the size of a file, or of the files below a directory that nothing changes.
func diskBytes(path string) (total float64, err error) {
	err = filepath.WalkDir(path, func(_ string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		info, err := entry.Info()
		if err == nil {
			total += float64(info.Size())
		}
		return err
	})
	return total, err
}
