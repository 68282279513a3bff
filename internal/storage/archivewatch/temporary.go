package archivewatch

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"

	"parley/log/event"
)

var (
	// temporaryName has the name that a node gives a file when it is complete, and that node. See compliance.Archive.
	temporaryName = regexp.MustCompile(`^\.(.+)\.([^.]+)\.tmp$`)
	// That name of a copy begins with the feed, except in early releases.
	feedInCopy = regexp.MustCompile(`^(?:(.+)-)?([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}(?:\..*)?)$`)
)

// isTemporary reports whether a hidden file can be a node's own: it belongs to a delivery that is open, or that this
// node has not finished. Or it has only the beginning of a stored file, as after a replay that has crashed.
func (w *Watch) isTemporary(ctx context.Context, l *listing, name string) bool {
	dir, parts := path.Dir(name), temporaryName.FindStringSubmatch(path.Base(name))
	if parts == nil {
		return false
	}
	final, node := parts[1], event.NodeID(parts[2])
	if match := feedInName.FindStringSubmatch(final); match != nil && dir == "." {
		events, timeline, _ := parseName(match[1], final)
		n := w.neighbourIn(l, match[1])
		if n != nil && n.hasHadDir && (n.isOfOtherTimeline(l, timeline, events.First) ||
			n.mayHaveLeft(node, func(cut Range) bool { return cut == events })) {
			return true
		}
	} else if match := feedInCopy.FindStringSubmatch(final); match != nil && dir == sharedDir {
		final = match[2]
		n, upload := w.neighbourIn(l, cmp.Or(match[1], w.ledger.feed)), w.ledger.uploads[path.Join(dir, final)]
		if n != nil && n.hasHadDir && upload != nil &&
			n.mayHaveLeft(node, Range{upload.uploadedAt, upload.uploadedAt}.overlaps) {
			return true
		}
	} else {
		return false
	}
	return addsNothing(ctx, l.dir, name, path.Join(dir, final))
}

// mayHaveLeft reports whether a node can have a temporary file of one of some cuts.
func (n *neighbour) mayHaveLeft(node event.NodeID, isWanted func(cut Range) bool) bool {
	for cut, by := range n.ledger.interrupted {
		if by == node && isWanted(cut) {
			return true
		}
	}
	return n.deliversHere && n.ledger.isOpen(n.ledger.cut) && isWanted(n.ledger.cut)
}

// addsNothing reports whether a temporary file has gone meanwhile, or has only the first bytes of the final one.
func addsNothing(ctx context.Context, dir, temporary, final string) bool {
	info, err := os.Lstat(filepath.Join(dir, temporary))
	if err != nil || !info.Mode().IsRegular() {
		return errors.Is(err, fs.ErrNotExist)
	}
	part, err := os.Open(filepath.Join(dir, temporary))
	if err != nil {
		return errors.Is(err, fs.ErrNotExist)
	}
	defer part.Close()
	whole, err := Open([]string{dir}, final)
	if err != nil {
		return false
	}
	defer whole.Close()
	const piece = 64 << 10
	partBytes, wholeBytes := bufio.NewReaderSize(part, piece), bufio.NewReaderSize(whole, piece)
	for ctx.Err() == nil {
		got, err := partBytes.Peek(piece)
		want, _ := wholeBytes.Peek(len(got)) // it is shorter after an error
		if isSame := string(got) == string(want); !isSame || err != nil {
			return isSame && errors.Is(err, io.EOF)
		}
		_, _ = partBytes.Discard(piece) // both have so much in their buffers
		_, _ = wholeBytes.Discard(piece)
	}
	return false
}
