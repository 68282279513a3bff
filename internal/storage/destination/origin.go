package destination

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// fileID tells a file from its copies, on every machine that mounts its share. A field that is 0 is not known.
type fileID struct {
	Inode uint64 `json:"inode,omitempty"`
	Born  int64  `json:"born,omitempty"` // in microseconds, because SMB has no nanoseconds
}

func (id fileID) differs(other fileID) bool {
	return id.Inode != 0 && other.Inode != 0 && id.Inode != other.Inode ||
		id.Born != 0 && other.Born != 0 && id.Born != other.Born
}

// origin is a line of JSON in the mark of a directory that says where the mark was last written. A copy of the mark has
// the line too, but is another file. Release 0.6 skips the line, and drops it when it writes.
type origin struct {
	Dir string `json:"dir"`
	fileID
	ByHand bool `json:"by_hand,omitempty"` // an operator has marked this very directory
}

// markFile is the mark of a directory, as this machine sees it.
type markFile struct {
	positions []Position
	origin    origin // zero: the mark does not say
	id        fileID
}

// readMarkFile reads the mark, and closes it.
func readMarkFile(f *os.File) (mark markFile, err error) {
	defer f.Close() //nolint:errcheck // read only
	content, err := io.ReadAll(io.LimitReader(f, maxMarkBytes))
	if err != nil {
		return mark, err
	}
	for line := range bytes.Lines(content) {
		var o origin
		if json.Unmarshal(line, &o) == nil && o.Dir != "" {
			mark.origin = o
		}
	}
	mark.id = identify(f)
	mark.positions, err = readPositions(bytes.NewReader(content))
	return mark, err
}

func (m *markFile) isCopy() bool { return m.origin.differs(m.id) }

// writeMark fills a mark, and closes it.
func writeMark(f *os.File, positions []Position, from origin) error {
	defer f.Close()
	from.fileID = identify(f)
	content, err := encodeMark(positions)
	if err != nil {
		return err
	}
	line, err := json.Marshal(from)
	if err != nil {
		return err
	}
	content = append(append(content, line...), '\n')
	if _, err := f.Write(content); err != nil {
		return err
	}
	if err := f.Truncate(int64(len(content))); err != nil {
		return err
	}
	return f.Sync()
}

// Vouch notes in the mark of a directory that an operator has chosen this very directory, even if it began as a copy.
func (p Place) Vouch(ctx context.Context, writer string) error {
	if p.Bucket != nil {
		return nil
	}
	keep := func(old []Position) ([]Position, bool) { return old, true }
	return p.rewriteDirectory(ctx, writer, keep, true)
}

// StaleError says that a directory is a copy of an archive, from before the last delivery.
type StaleError struct{ Place Place }

func (e *StaleError) Error() string {
	return fmt.Sprintf("%s is an old copy of the archive: it lacks the last delivery, so nothing is written there. "+
		"Mount the feed's share. If the copy is to replace the share, or each node has its own directory, run "+
		"`parley destination mark %[1]s` on this machine, as the user who writes there", e.Place)
}

// Provenance is what the mark of a directory reveals about the directory.
type Provenance struct {
	Copy   bool // the mark was written to another file, and copied here
	ByHand bool // an operator has marked this directory, or no pool has written to the mark yet
	// Elsewhere is the other name under which the directory was last written, as that for backups; "": there is none.
	Elsewhere string
	// Offset is the last event that the mark knows of, on the pool's present timeline.
	Offset uint64
}

// Provenance reads the mark of a directory. Its error is fs.ErrNotExist if there is none.
func (g *Guard) Provenance(ctx context.Context, dir string) (Provenance, error) {
	name := filepath.Join(dir, MarkName)
	mark, err := unlessHung(ctx, &disk, name, func() (markFile, error) {
		f, err := os.Open(name)
		if err != nil {
			return markFile{}, err
		}
		return readMarkFile(f)
	})
	if err != nil {
		return Provenance{}, fmt.Errorf("cannot read the mark of %s: %w", dir, Explain(dir, err))
	}
	head, err := g.Log.Head()
	if err != nil {
		return Provenance{}, err
	}
	found := Provenance{Copy: mark.isCopy()}
	found.ByHand = !found.Copy && (mark.origin.ByHand || len(mark.positions) == 0)
	if mark.origin.Dir != filepath.Clean(dir) {
		found.Elsewhere = mark.origin.Dir
	}
	if i := slices.IndexFunc(mark.positions, head.sameTimeline); i >= 0 {
		found.Offset = mark.positions[i].Offset
	}
	return found, nil
}

// ProveWritable writes, syncs and removes a hidden file in a directory. Unlike Check it takes no shortcut, so it is for
// the moments in which a feed needs another owner.
func (g *Guard) ProveWritable(ctx context.Context, dir string) error {
	name := g.probeName()
	_, err := unlessHung(ctx, &disk, filepath.Join(dir, name), func() (none struct{}, _ error) {
		root, err := os.OpenRoot(dir) // if the share is unmounted meanwhile, its mount point gets no file
		if err != nil {
			return none, err
		}
		defer root.Close()
		if err := writeAndRemove(root, name); !errors.Is(err, fs.ErrExist) {
			return none, err
		}
		// WORM storage has kept the last file, or another feed tests the same directory right now.
		return none, checkAccessAndSpace(dir)
	})
	if err != nil {
		return &UnwritableError{Place: Place{Dir: dir}, Cause: Explain(dir, err)}
	}
	return nil
}
