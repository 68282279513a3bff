package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"

	"parley/app/internal/datadir"
	"parley/log/blobs"
	"parley/log/event"
)

// sharedSearch says which contents were not found in which files of the backup, so that no run looks there again.
type sharedSearch struct {
	Lacking map[event.Offset]bool `json:"lacking"` // by upload
	Parts   map[string]bool       `json:"parts"`   // by searchName
}

func searchName(p Part) string { return fmt.Sprint(path.Base(p.Name), " ", p.Size) }

// unpack gives a directory the contents of the shared files that exist, and no others. fresh says that it has none yet.
func (s *Set) unpack(ctx context.Context, r *Advanced, o advancing, fresh bool) error {
	dir := filepath.Join(o.dir, datadir.Files)
	if len(r.uploads) == 0 {
		return os.RemoveAll(dir)
	}
	store, err := blobs.Open(dir)
	if err != nil {
		return err
	}
	if fresh {
		if _, err := s.Contents(ctx, r.Applied, o.key, store); err != nil {
			return err
		}
	}
	wanted, err := dropRemoved(store, r.uploads)
	if err != nil {
		return err
	}
	if !fresh {
		if err := s.addContents(ctx, r.Applied, o, store, wanted); err != nil {
			return err
		}
	}
	r.search = sharedSearch{Lacking: map[event.Offset]bool{}, Parts: map[string]bool{}}
	for _, offsets := range wanted {
		for _, upload := range offsets {
			r.search.Lacking[upload] = true
		}
	}
	for _, p := range s.Shared {
		r.search.Parts[searchName(p)] = !p.truncated()
	}
	r.Contents = Contents{Files: len(r.uploads), Lacking: len(r.search.Lacking)}
	return nil
}

// wantedContents has the uploads of each content that a store lacks.
type wantedContents map[blobs.Sum][]event.Offset

// dropRemoved deletes the contents that no upload has any more, and returns those that the store lacks.
func dropRemoved(store *blobs.Store, existing uploads) (wantedContents, error) {
	wanted := wantedContents{}
	for upload, sum := range existing {
		wanted[sum] = append(wanted[sum], upload)
	}
	return wanted, store.Each(func(sum blobs.Sum, _ time.Time) error {
		if wanted[sum] == nil {
			return store.Remove(sum)
		}
		delete(wanted, sum)
		return nil
	})
}

// mayBeIn reports whether it is worth reading a file of the backup. A file has no content that was uploaded after it.
func (w wantedContents) mayBeIn(p Part, earlier sharedSearch) bool {
	searched := earlier.Parts[searchName(p)]
	for _, offsets := range w {
		for _, upload := range offsets {
			if upload <= p.To.Event && (!searched || !earlier.Lacking[upload]) {
				return true
			}
		}
	}
	return false
}

// addContents is Contents for a store that has most of them. It reads as little as it can, the smallest files first,
// and deletes from wanted what it finds. A file begins with its newest contents, unless a version before 0.7 wrote it.
func (s *Set) addContents(
	ctx context.Context, r *Applied, o advancing, into *blobs.Store, wanted wantedContents,
) error {
	begin := func(sum blobs.Sum) (content, error) {
		switch {
		case len(wanted) == 0:
			return nil, errEnough
		case wanted[sum] == nil:
			return skipped{io.Discard, sum}, nil
		}
		return into.New()
	}
	bySize := func(a, b Part) int { return cmp.Compare(a.Size, b.Size) }
	for _, p := range slices.SortedStableFunc(slices.Values(s.Shared), bySize) {
		own := r.hasPartOf(p)
		if !own && p.truncated() || s.replaced(p) || !wanted.mayBeIn(p, o.learned.Search) {
			continue
		}
		err := s.readContents(ctx, p.Name, o.key, begin, func(sum blobs.Sum) { delete(wanted, sum) })
		if err != nil && !errors.Is(err, errEnough) && (own || !errors.Is(err, ErrKey)) { // as in Contents
			return err
		}
	}
	return nil
}

// skipped is a content that nobody needs.
type skipped struct {
	io.Writer
	sum blobs.Sum
}

func (c skipped) Sum() blobs.Sum             { return c.sum }
func (c skipped) Commit() (blobs.Sum, error) { return c.sum, nil }
func (c skipped) Discard()                   {}
