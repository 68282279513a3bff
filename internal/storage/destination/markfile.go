package destination

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
)

// markNote is the last line of JSON in the mark of a directory. Release 0.6 skips it, and drops it when it writes.
type markNote struct {
	Dir string `json:"dir"`           // under which the mark was last written
	New bool   `json:"new,omitempty"` // an operator has marked the directory, and no pool has written there since
}

// MarkFile is the mark of a directory.
type MarkFile struct {
	positions []Position
	note      markNote // zero: the mark has none
}

// IsNew reports whether no pool has written to the directory since it was marked.
func (m MarkFile) IsNew() bool { return m.note.New }

// Knows reports whether the mark was written at or after an event of a timeline.
func (m MarkFile) Knows(timeline, offset uint64) bool {
	return slices.ContainsFunc(m.positions, func(p Position) bool {
		return p.Timeline > timeline || p.Timeline == timeline && p.Offset >= offset
	})
}

// readMarkFile reads the mark, and closes it.
func readMarkFile(f *os.File) (mark MarkFile, err error) {
	defer f.Close() //nolint:errcheck // read only
	content, err := io.ReadAll(io.LimitReader(f, maxMarkBytes))
	if err != nil {
		return mark, err
	}
	for line := range bytes.Lines(content) {
		var note markNote
		if json.Unmarshal(line, &note) == nil && note.Dir != "" {
			mark.note = note
		}
	}
	mark.positions, err = readPositions(bytes.NewReader(content))
	mark.note.New = mark.note.New || len(mark.positions) == 0
	return mark, err
}

// writeMark fills a mark, and closes it.
func writeMark(f *os.File, positions []Position, note markNote) error {
	defer f.Close()
	content, err := encodeMark(positions)
	if err != nil {
		return err
	}
	line, err := json.Marshal(note)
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

// MarkAsNew notes in the existing mark of a directory that feeds may go on there, whatever it lacks. The note lasts
// until the pool updates the mark, so later copies do not have it.
func (p Place) MarkAsNew(ctx context.Context, writer string) error {
	if p.Bucket != nil {
		return nil
	}
	keep := func(old []Position) ([]Position, bool) { return old, true }
	return p.rewriteDirectory(ctx, writer, keep, true)
}

// StaleError says that a directory lacks the last delivery of a feed, and has a mark from before it.
type StaleError struct{ Place Place }

func (e *StaleError) Error() string {
	return fmt.Sprintf("%s is an old copy of the archive: it lacks the last delivery, so this node writes nothing "+
		"there. Mount the feed's share. If the copy is to replace the share, or each node has its own directory, run "+
		"`parley destination mark %[1]s` on this machine, as the user who writes there. %s", e.Place, SplitsArchive)
}

// OwnMark returns what the mark of a directory says about this pool's writing there. Its error is fs.ErrNotExist if
// there is no mark.
func (g *Guard) OwnMark(ctx context.Context, dir string) (MarkFile, error) {
	name := filepath.Join(dir, MarkName)
	mark, err := unlessHung(ctx, &disk, name, func() (MarkFile, error) {
		f, err := os.Open(name)
		if err != nil {
			return MarkFile{}, err
		}
		return readMarkFile(f)
	})
	if err != nil {
		return MarkFile{}, fmt.Errorf("cannot read the mark of %s: %w", dir, Explain(dir, err))
	}
	if mark.note.Dir != "" && mark.note.Dir != filepath.Clean(dir) { // such as the share for backups
		mark.positions = nil
	}
	if len(mark.positions) == 0 {
		return mark, nil
	}
	head, err := g.Log.Head()
	mark.positions = slices.DeleteFunc(mark.positions, func(p Position) bool { return p.Pool != head.Pool })
	return mark, err
}
