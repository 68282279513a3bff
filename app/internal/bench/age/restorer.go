package age

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"parley/app/internal/bench/company"
	"parley/app/internal/pooldir"
	"parley/internal/text/sampletext"
)

// restorer restores the backups of a stored pool, one at a time.
type restorer struct {
	trial *trial
	record
	stored string // the pool with the backups
	work   string
	word   string // to search for
}

// restoration is a restore with the start of its node.
type restoration struct {
	stateHash string
	hits      []byte // what the search has printed

	served   cost // until chat is served
	complete cost // of an ordinary restore: until all projections are complete
	searched cost // of a prepared restore: until the first search has answered
	exported cost // of a prepared restore: until the first export, which follows the search, is written

	backup      cost // of a full backup of the restored pool, if one was made
	backupBytes float64
}

// newRestorer prepares a directory from the backup of yesterday. The backups have the oldest format of the run.
func (t *trial) newRestorer(ctx context.Context, size Size) (r *restorer, err error) {
	if err := t.stopFirstNode(); err != nil {
		return nil, err
	}
	r = &restorer{trial: t, word: frequentWord()}
	r.stored, r.record, err = storedPool(ctx, t.options, t.options.oldest, recipe{Size: size, WithBackups: true})
	if err != nil {
		return nil, err
	}
	if r.work, err = os.MkdirTemp(t.options.Work, "restore-"); err != nil {
		return nil, err
	}
	return r, r.prepare(ctx, backupOfYesterday, r.preparedYesterday())
}

func (r *restorer) close() error { return os.RemoveAll(r.work) }

func (r *restorer) preparedYesterday() string { return filepath.Join(r.work, "prepared-yesterday") }

func (r *restorer) pool() string { return filepath.Join(r.work, "pool") }

func (r *restorer) prepare(ctx context.Context, backup, dir string) error {
	return r.trial.run(ctx, r.trial.program, "backup", "restore", filepath.Join(r.stored, backup), "--prepare", dir)
}

// prepareFromNothing measures the first preparation, with the backup that an ordinary restore reads.
func (r *restorer) prepareFromNothing(ctx context.Context) (cost, error) {
	dir := filepath.Join(r.work, "prepared-today")
	c, err := r.trial.measure(ctx, func() error { return r.prepare(ctx, backupIncremental, dir) })
	return c, errors.Join(err, os.RemoveAll(dir))
}

// restoreOrdinarily restores without a preparation, and searches when all projections are complete. With backUp it
// then makes a full backup.
func (r *restorer) restoreOrdinarily(ctx context.Context, program string, backUp bool) (restoration, error) {
	result, n, err := r.restoreAndChat(ctx, program, backupIncremental)
	if err != nil {
		return result, err
	}
	rest, err := r.trial.measure(ctx, func() error { return n.awaitProjections(ctx) })
	if err != nil {
		return result, err
	}
	result.complete = result.served.plus(rest)
	result.hits, err = r.search(ctx, program)
	if err == nil && backUp {
		result.backup, result.backupBytes, err = r.backUp(ctx, program, n)
	}
	return result, errors.Join(err, n.stop(), os.RemoveAll(r.pool()))
}

// backUp measures a full backup of the restored pool, once its node is idle.
func (r *restorer) backUp(ctx context.Context, program string, n *node) (c cost, size float64, err error) {
	if err := n.awaitIdle(ctx); err != nil {
		return c, 0, err
	}
	t, dir := r.trial, filepath.Join(r.work, "backup")
	c, err = t.measure(ctx, func() error { return t.run(ctx, program, "backup", "create", dir, "--dir", r.pool()) })
	if err != nil {
		return c, 0, err
	}
	size, err = diskBytes(dir)
	return c, size, errors.Join(err, os.RemoveAll(dir))
}

// restorePrepared restores with yesterday's preparation, which stays as it is. As soon as chat is served, it searches
// and exports.
func (r *restorer) restorePrepared(ctx context.Context, backup string) (restoration, error) {
	t, export := r.trial, filepath.Join(r.work, "export.zip")
	result, n, err := r.restoreAndChat(ctx, t.program, backup, "--prepared", r.preparedYesterday())
	if err != nil {
		return result, err
	}
	searching, err := t.measure(ctx, func() (err error) {
		result.hits, err = r.search(ctx, t.program)
		return err
	})
	if err != nil {
		return result, err
	}
	exporting, err := t.measure(ctx, func() error { return r.export(ctx, export) })
	if err := errors.Join(err, n.stop()); err != nil {
		return result, err
	}
	result.searched = result.served.plus(searching)
	result.exported = result.searched.plus(exporting)
	err = t.run(ctx, t.verifier, "--complete", "--key", filepath.Join(r.pool(), pooldir.VerifyFile), export)
	return result, errors.Join(err, os.Remove(export), os.RemoveAll(r.pool()))
}

// restoreAndChat measures the restore command and the start of the node, until a person has chatted.
func (r *restorer) restoreAndChat(
	ctx context.Context, program, backup string, options ...string,
) (result restoration, n *node, err error) {
	t := r.trial
	args := []string{"backup", "restore", filepath.Join(r.stored, backup), "--dir", r.pool(), "--nodes", "1", "--json",
		"--base-port", fmt.Sprint(t.options.BasePort), "--signing-key", filepath.Join(r.stored, pooldir.SignFile),
		"--closed=false"}
	var printed []byte
	result.served, err = t.measure(ctx, func() (err error) {
		if printed, err = t.output(ctx, program, append(args, options...)...); err != nil {
			return err
		}
		if n, err = startNode(ctx, &t.processes, program, r.pool(), firstNode); err != nil {
			return err
		}
		return n.chat()
	})
	if err != nil {
		return result, nil, err
	}
	var summary struct{ State string }
	for line := range bytes.Lines(printed) {
		if err := json.Unmarshal(line, &summary); err != nil {
			return result, nil, fmt.Errorf("read the output of the restore: %w", err)
		}
	}
	result.stateHash = summary.State
	return result, n, nil
}

// search finds all messages of the backup that contain a frequent word.
func (r *restorer) search(ctx context.Context, program string) ([]byte, error) {
	until := r.Made.Format(time.RFC3339)
	return r.trial.output(ctx, program, "message", "search", r.word, "--until", until, "--json", "--dir", r.pool())
}

func (r *restorer) export(ctx context.Context, out string) error {
	args := []string{"case", "export", "--room", string(company.RoomID(exportedRoom)), "--selected-only",
		"--out", out, "--dir", r.pool()}
	return r.trial.run(ctx, r.trial.program, append(args, r.lastDays(exportedDays)...)...)
}

// frequentWord returns a word that about one in a hundred generated messages contains, so that every day has some.
func frequentWord() string {
	const sampledMessages, leastLetters = 1000, 6
	text, counts := sampletext.NewText(1), map[string]int{}
	for range sampledMessages {
		for word := range strings.FieldsSeq(text.Message()) {
			if len(word) >= leastLetters && strings.Trim(word, ":,.?") == word {
				counts[word]++
			}
		}
	}
	return slices.MaxFunc(slices.Sorted(maps.Keys(counts)), func(a, b string) int { return counts[a] - counts[b] })
}

// checkSameAs returns an error unless a prepared restore has given the results of an ordinary one.
func (r restoration) checkSameAs(ordinary restoration) error {
	switch {
	case ordinary.stateHash == "" || len(ordinary.hits) == 0:
		return errors.New("the ordinary restore has printed no state hash, or its search has found nothing")
	case r.stateHash != ordinary.stateHash:
		return fmt.Errorf("the state hash is %s, but %s after an ordinary restore", r.stateHash, ordinary.stateHash)
	case !bytes.Equal(r.hits, ordinary.hits):
		return fmt.Errorf("the first search has printed %d hits that are not the %d of a complete index",
			r.countHits(), ordinary.countHits())
	}
	return nil
}

func (r restoration) countHits() int { return bytes.Count(r.hits, []byte("\n")) }
