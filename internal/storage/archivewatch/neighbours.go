package archivewatch

// Several feeds can deliver to one directory. The name of a file proves nothing, so the receipts of the other feed
// must account for it.

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"parley/log/event"
)

// neighbour is a feed whose name some files in a directory have.
type neighbour struct {
	*Watch
	hasHadDir    bool // so its own checks read its files there
	deliversHere bool
}

// neighbourIn returns the feed with a name as seen from a directory, or nil if the audit log has no such feed.
func (w *Watch) neighbourIn(l *listing, feed string) *neighbour {
	if n := l.neighbours[feed]; n != nil || feed != w.ledger.feed && !w.ledger.others[feed] {
		return n
	}
	n := &neighbour{Watch: w}
	if feed != w.ledger.feed {
		if w.neighbours[feed] == nil {
			w.neighbours[feed] = New(w.ledger.receipts, feed)
		}
		n.Watch = w.neighbours[feed]
		n.Progress, n.settings.Timeline = w.Progress, w.settings.Timeline
		if w.DirOf != nil {
			n.settings.Dir = w.DirOf(feed)
		}
		if err := n.ledger.follow(0); err != nil {
			w.neighbourErr = err
		}
	}
	isHere := func(dir string) bool { return w.isSameDir(dir, l.dir) }
	n.deliversHere = slices.ContainsFunc([]string{n.settings.Dir, n.ledger.dir, n.ledger.cutSettings.Name}, isHere)
	n.hasHadDir = n.deliversHere || slices.ContainsFunc(n.ledger.dirs, isHere)
	if l.neighbours == nil {
		l.neighbours = map[string]*neighbour{}
	}
	l.neighbours[feed] = n
	return n
}

// followNeighbours reads their new receipts, and reports whether there were any.
func (w *Watch) followNeighbours() (changed bool, err error) {
	for _, n := range w.neighbours {
		before := n.ledger.revision
		if err := n.ledger.follow(0); err != nil {
			return false, err
		}
		changed = changed || n.ledger.revision != before
	}
	return changed, nil
}

func (w *Watch) isSameDir(a, b string) bool {
	if a == "" || filepath.Clean(a) == b {
		return a != ""
	}
	w.noteProgress()
	infoOfA, errOfA := os.Stat(a)
	infoOfB, errOfB := os.Stat(b)
	return errOfA == nil && errOfB == nil && os.SameFile(infoOfA, infoOfB)
}

// accountsFor reports whether the feed has delivered a file in a directory, or is delivering it.
func (n *neighbour) accountsFor(ctx context.Context, l *listing, name string) bool {
	events, timeline, _ := parseName(n.ledger.feed, name)
	list := n.ledger.files[fmt.Sprintf("%s-%020d-%020d%s.sha256",
		n.ledger.feed, events.First, events.Last, event.TimelineTag(timeline))]
	if n.ledger.files[name] == nil && list != nil && list.isUnreadList() && !n.isIntact(ctx, l, list) {
		return n.hasHadDir // its own checks report the list, unless that is retired
	}
	if known := n.ledger.files[name]; known != nil {
		return n.hasHadDir || n.isIntact(ctx, l, known)
	}
	return n.deliversHere && n.ledger.isOpen(events) || n.hasHadDir && n.isOfOtherTimeline(l, timeline, events.First)
}

// isIntact reports whether a directory has a file as it was delivered. It reads the file again only after a change.
func (n *neighbour) isIntact(ctx context.Context, l *listing, known *knownFile) bool {
	path := filepath.Join(l.dir, known.name)
	f := n.visited[path]
	if f == nil {
		f = &storedFile{knownFile: known, dir: l.dir, path: path}
	}
	if _, err := os.Lstat(path); err != nil {
		return false
	}
	if n.stat(f) || f.err != nil {
		n.readWhole(ctx, f)
	}
	n.visited[path] = f
	if ctx.Err() != nil {
		delete(n.visited, path) // it may not have been read to its end
	}
	return !f.altered && f.err == nil
}
