package archivewatch

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"parley/compliance/proof"
	"parley/log/event"
)

// listing has the names in one directory of a feed, in no order.
type listing struct {
	dir       string
	names     []string
	copies    []string // of shared files, with their subdirectory
	timelines []uint64 // that the mark names
	err       error    // of an earlier directory, which matters only if files are missing

	neighbours map[string]*neighbour // by feed; see neighbourIn
}

// listDirectories lists the present directory, and the earlier ones that still exist.
func (w *Watch) listDirectories(ctx context.Context, present string) (all []listing, err error) {
	dirs := slices.Clone(w.ledger.dirs)
	if present != "" {
		present = filepath.Clean(present)
		dirs = append(dirs, present)
	}
	slices.Sort(dirs)
	for _, dir := range slices.Compact(dirs) {
		w.noteProgress()
		l, exists, err := w.list(ctx, dir)
		if err != nil && dir == present {
			return nil, err
		}
		l.err = err
		if exists || dir == present || err != nil {
			all = append(all, l)
		}
	}
	return all, nil
}

func (w *Watch) list(ctx context.Context, dir string) (l listing, exists bool, err error) {
	l.dir = dir
	if l.names, exists, err = readNames(dir); err != nil || !exists {
		return l, exists, err
	}
	if w.ledger.copies || w.Thorough > 0 || w.exact { // otherwise they belong to another feed with this directory
		if l.copies, _, err = readNames(filepath.Join(dir, sharedDir)); err != nil {
			return l, true, err
		}
	}
	for i, name := range l.copies {
		l.copies[i] = sharedDir + "/" + name
	}
	if w.Timelines != nil {
		l.timelines, err = w.Timelines(ctx, dir)
	}
	return l, true, err
}

// readNames returns the names in a directory, without the mark, temporary files, and what file managers leave.
func readNames(dir string) (names []string, exists bool, err error) {
	f, err := os.Open(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, false, nil
	}
	if err != nil {
		return nil, false, err
	}
	defer f.Close()
	names, err = f.Readdirnames(0)
	isIgnored := func(name string) bool { return name[0] == '.' || proof.Litter(name) }
	return slices.DeleteFunc(names, isIgnored), true, err
}

var digestSeed = maphash.MakeSeed()

// summarize returns the number of names, and a hash that does not depend on their order in a directory.
func summarize(listings []listing) (count int, digest uint64) {
	for _, l := range listings {
		digest = maphash.String(digestSeed, fmt.Sprint(digest, l.dir, l.timelines, l.err))
		for _, names := range [][]string{l.names, l.copies} {
			count += len(names)
			for _, name := range names {
				digest += maphash.String(digestSeed, name)
			}
		}
	}
	return count, digest
}

var rangeInName = regexp.MustCompile(`^(\d{20})-(\d{20})(?:[-.]|$)`)

// feedInName matches the beginning of the names of any feed's files.
var feedInName = regexp.MustCompile(`^(.+?)-\d{20}-\d{20}(?:[-.]|$)`)

// parseName reads a name that looks like those of a feed's files. An offset that is too large becomes the largest one.
func parseName(feed, name string) (events Range, timeline uint64, ok bool) {
	rest, ok := strings.CutPrefix(name, feed+"-")
	if !ok {
		return Range{}, 0, false
	}
	match := rangeInName.FindStringSubmatch(rest)
	if match == nil {
		return Range{}, 0, false
	}
	first, _ := strconv.ParseUint(match[1], 10, 64)
	last, _ := strconv.ParseUint(match[2], 10, 64)
	tag := rest[len(match[1])+len("-")+len(match[2]):]
	return Range{event.Offset(first), event.Offset(last)}, event.TimelineOfTag(tag), true
}
