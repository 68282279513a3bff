package search

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/blevesearch/bleve/v2"
	"github.com/blevesearch/bleve/v2/index/scorch/mergeplan"
	segment_api "github.com/blevesearch/scorch_segment_api/v2"

	"parley/internal/base/wait"
	"parley/log/event"
	"parley/projections"
)

const (
	// placeholder is a document that no search returns. Bleve merges only if there are at least two segments, and this is
	// the second.
	placeholder = "placeholder"

	purgePoll = 20 * time.Millisecond
)

// Purge removes the words of removed messages, rooms and files, up to an offset, from the indexes. It writes the
// segments with deleted documents again. Searches and the runner continue meanwhile. It waits for the end of a rebuild or a copy.
//
// A deleted document is no longer found once its batch returns, but its words stay in the segment files until Bleve
// merges them. Bleve decides when to merge, and merges nothing if there is only one segment. Purge therefore adds a placeholder
// as a second segment, forces merges, and repeats this until the old files of these segments are gone or ctx ends. It does not
// overwrite blocks that the file system has freed.
func (s *Search) Purge(ctx context.Context, to event.Offset) error {
	err := errors.Join(s.messages.purgeAt(ctx, s.messagesRun, to), s.rooms.purgeAt(ctx, s.roomsRun, to),
		s.files.purgeAt(ctx, s.filesRun, to))
	if err != nil {
		return fmt.Errorf("cannot remove erased texts from the search index: %w", err)
	}
	return nil
}

func (i *index) purgeAt(ctx context.Context, run *projections.Runner, to event.Offset) error {
	done := run.Hurry()
	err := run.WaitFor(ctx, to)
	done()
	if err != nil {
		return err
	}
	for !run.Alone() { // a rebuild may have read the texts before they were erased, and a copy may have them
		if err := wait.Moment(ctx); err != nil {
			return err
		}
	}
	return i.purge(ctx)
}

func (i *index) purge(ctx context.Context) error {
	for {
		i.mu.RLock()
		b, dir, closed := i.b, i.path(i.number), i.closed
		i.mu.RUnlock()
		if closed {
			return ErrClosed
		}
		err := purgeIndex(ctx, b, filepath.Join(dir, "store"), func() bool { return i.uses(b) })
		if i.uses(b) {
			return err
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
		// The index was replaced meanwhile. The new one may have had the words too.
	}
}

// errExchanged says that the index was replaced.
var errExchanged = errors.New("the index was replaced")

// uses reports whether b is the index in use.
func (i *index) uses(b bleve.Index) bool {
	i.mu.RLock()
	defer i.mu.RUnlock()
	return i.b == b && !i.closed
}

// rewriting is a plan that merges each segment alone, which Bleve does only if it has deleted documents.
var rewriting = mergeplan.MergePlanOptions{
	MaxSegmentSize: 1 << 30, SegmentsPerMergeTask: 1,
	CalcBudget: func(int64, int64, *mergeplan.MergePlanOptions) int { return 0 },
}

func purgeIndex(ctx context.Context, b bleve.Index, dir string, used func() bool) (err error) {
	defer recovered(&err)()
	s, err := scorchOf(b)
	if err != nil {
		return err
	}
	if err := settle(ctx, b, true, used); err != nil {
		return err
	}
	tick := time.NewTicker(purgePoll)
	defer tick.Stop()
	var old []string
	for listed := false; ; {
		// Another forced merge may be running, or this one may end early: the remaining files decide.
		busy := s.ForceMerge(ctx, &rewriting) != nil
		// Files are deleted when something is written after the merge.
		if err := settle(ctx, b, true, used); err != nil {
			return err
		}
		now, err := suspects(b, dir)
		if err != nil {
			return err
		}
		if !listed { // Bleve runs one merge at a time, so after ours none that began before the removal can add a file
			old, listed = now, !busy
		}
		if old = slices.DeleteFunc(old, func(name string) bool { return !slices.Contains(now, name) }); listed && len(old) == 0 {
			return settle(ctx, b, false, used)
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return fmt.Errorf("%d parts of it still have old data: %w", len(old), ctx.Err())
		}
	}
}

// suspects returns the names of the segment files, except those in use that have no deleted document.
func suspects(b bleve.Index, dir string) ([]string, error) {
	names, err := segments(dir)
	if err != nil {
		return nil, err
	}
	now, err := snapshotOf(b)
	if err != nil {
		return nil, err
	}
	for _, s := range now.Segments() {
		if file, ok := s.Segment().(segment_api.PersistedSegment); ok && s.LiveSize() == s.FullSize() {
			names = slices.DeleteFunc(names, func(name string) bool { return name == filepath.Base(file.Path()) })
		}
	}
	return names, now.Close()
}

// settle writes or deletes the placeholder and waits until everything before it is on disk. When an index is closed,
// Bleve does not call back for unwritten batches, so settle checks regularly whether the index is still in use.
func settle(ctx context.Context, b bleve.Index, there bool, used func() bool) error {
	batch := b.NewBatch()
	done := make(chan error, 1)
	batch.SetPersistedCallback(func(err error) { done <- err })
	if !there {
		batch.Delete(placeholder)
	} else if err := batch.Index(placeholder, map[string]any{}); err != nil {
		return err
	}
	if err := b.Batch(batch); err != nil {
		return err
	}
	tick := time.NewTicker(purgePoll)
	defer tick.Stop()
	for {
		select {
		case err := <-done:
			return err
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
			if !used() {
				return errExchanged
			}
		}
	}
}

// segments returns the names of the segment files.
func segments(dir string) (out []string, err error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil // the index was replaced
	}
	for _, e := range entries {
		if filepath.Ext(e.Name()) == ".zap" {
			out = append(out, e.Name())
		}
	}
	return out, err
}
