package destination

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"parley/internal/storage/s3"
)

// Position says how far the audit log of a pool had come when the pool wrote to a destination. A mark has one as a
// line of JSON for each timeline. A mark of release 0.4 has none, and that release reads no mark.
type Position struct {
	Pool   string `json:"pool"`   // the chain value of the first event, which a restore keeps
	Domain string `json:"domain"` // for people
	// Restore is the timeline that the pool's last restore began, or 0. It tells a restored pool from the original,
	// which may still run.
	Restore  uint64 `json:"restore,omitempty"`
	Timeline uint64 `json:"timeline"`
	// IDFloor is the pool's id floor. Release 0.4 begins no timeline when it restores or recovers a pool, so only this
	// tells such a pool from the original.
	IDFloor uint64 `json:"id_floor,omitempty"`
	Offset  uint64 `json:"offset"`          // of a committed event; 0: not known
	Chain   string `json:"chain,omitempty"` // after that event
	// Recoveries counts the recoveries and restores in the log. Release 0.6 lacks it, so the checksum does too.
	Recoveries int `json:"recoveries,omitempty"`
}

// sameTimeline reports whether two positions must be on one history.
func (p Position) sameTimeline(other Position) bool {
	return p.Pool == other.Pool && p.Restore == other.Restore && p.Timeline == other.Timeline &&
		p.IDFloor == other.IDFloor
}

// unrelated reports whether a position says nothing about the history of the pool that is at head: it is of another
// pool, or a restore lies between the two.
func (p Position) unrelated(head Position) bool {
	switch {
	case p.Pool != head.Pool || p.Restore != head.Restore:
		return true
	case head.Timeline != 0:
		return false
	}
	return p.IDFloor < head.IDFloor || p.IDFloor > head.IDFloor && p.Timeline == 0
}

// foreign reports whether a mark names pools, but not this one.
func foreign(positions []Position, pool string) bool {
	return len(positions) > 0 && !slices.ContainsFunc(positions, func(p Position) bool { return p.Pool == pool })
}

// Limits of a mark.
const (
	maxPositions = 64
	maxMarkBytes = 64 << 10
)

// markLine is a position in a mark. A reader may meet a line that is half rewritten, so it has a checksum.
type markLine struct {
	Position
	Check uint32 `json:"check"`
}

func (p Position) checksum() uint32 {
	return crc32.ChecksumIEEE(fmt.Appendln(nil, p.Pool, p.Restore, p.Timeline, p.IDFloor, p.Offset, p.Chain))
}

// readPositions skips every line that is no intact position.
func readPositions(mark io.Reader) (positions []Position, err error) {
	content, err := io.ReadAll(io.LimitReader(mark, maxMarkBytes))
	for text := range bytes.Lines(content) {
		var line markLine
		if json.Unmarshal(text, &line) == nil && line.Pool != "" && line.Check == line.checksum() {
			positions = append(positions, line.Position)
		}
	}
	return positions, err
}

func encodeMark(positions []Position) ([]byte, error) {
	mark := bytes.NewBufferString(markText)
	for _, p := range positions {
		if err := json.NewEncoder(mark).Encode(markLine{p, p.checksum()}); err != nil {
			return nil, err
		}
	}
	return mark.Bytes(), nil
}

// withPosition returns the positions of a mark after a pool has reached head. It never moves a position back.
func withPosition(positions []Position, head Position) (_ []Position, changed bool) {
	reached := func(p Position) bool { return p.sameTimeline(head) && p.Offset >= head.Offset }
	if slices.ContainsFunc(positions, reached) {
		return positions, false
	}
	positions = append(slices.DeleteFunc(positions, head.sameTimeline), head)
	return positions[max(0, len(positions)-maxPositions):], true
}

// Positions returns what the mark says. A mark that is missing, or that this user may not read, says nothing.
func (p Place) Positions(ctx context.Context) (positions []Position, err error) {
	read := func(mark io.ReadCloser, err error) ([]Position, error) {
		if err != nil {
			return nil, err
		}
		defer mark.Close()
		return readPositions(mark)
	}
	if p.Bucket != nil {
		positions, err = read(p.Bucket.Get(ctx, p.markObject()))
	} else {
		name := filepath.Join(p.Dir, MarkName)
		positions, err = unlessHung(ctx, &disk, name, func() ([]Position, error) { return read(os.Open(name)) })
	}
	if err == nil || errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) || s3.Archived(err) {
		return positions, nil
	}
	return nil, fmt.Errorf("cannot read the mark of %s: %w", p, p.explain(err))
}

// Timelines returns the timelines that have written to the place, as its mark says.
func (p Place) Timelines(ctx context.Context) (timelines []uint64, err error) {
	positions, err := p.Positions(ctx)
	for _, position := range positions {
		timelines = append(timelines, position.Timeline)
	}
	return timelines, err
}

// Record notes a position in the mark, which must exist, unless the mark is another pool's. writer names the process
// among those that share the place.
//
// Two writers may overwrite each other's note. That is harmless: the mark then says less than it could, until the
// next call.
func (p Place) Record(ctx context.Context, head Position, writer string) error {
	return p.rewrite(ctx, writer, func(old []Position) ([]Position, bool) {
		if foreign(old, head.Pool) {
			return old, false
		}
		return withPosition(old, head)
	})
}

// join is Record for a pool that shares the place with those that the mark names.
func (p Place) join(ctx context.Context, head Position, writer string) error {
	return p.rewrite(ctx, writer, func(old []Position) ([]Position, bool) { return withPosition(old, head) })
}

// Release removes all positions from the mark, so that the next pool that writes there takes the destination over.
func (p Place) Release(ctx context.Context, writer string) error {
	return p.rewrite(ctx, writer, func([]Position) ([]Position, bool) { return nil, true })
}

type markChange func(old []Position) (positions []Position, changed bool)

func (p Place) rewrite(ctx context.Context, writer string, change markChange) error {
	if p.Bucket == nil {
		return p.rewriteDirectory(ctx, writer, change, false)
	}
	if err := p.rewriteObject(ctx, change); err != nil {
		return fmt.Errorf("cannot update the mark of %s: %w", p, err)
	}
	return nil
}

func (p Place) rewriteDirectory(ctx context.Context, writer string, change markChange, asNew bool) error {
	_, err := unlessHung(ctx, &disk, filepath.Join(p.Dir, MarkName), func() (struct{}, error) {
		return struct{}{}, rewriteFile(p.Dir, writer, change, asNew)
	})
	if err != nil {
		return fmt.Errorf("cannot update the mark of %s: %w", p, p.explain(err))
	}
	return nil
}

func (p Place) rewriteObject(ctx context.Context, change markChange) error {
	old, err := p.Positions(ctx)
	if err != nil {
		return err
	}
	positions, changed := change(old)
	if !changed {
		return nil
	}
	content, err := encodeMark(positions)
	if err != nil {
		return err
	}
	return p.Bucket.Put(ctx, p.markObject(), bytes.NewReader(content), int64(len(content)), sha256.Sum256(content))
}

// rewriteFile keeps the directory open. So if its share is unmounted meanwhile, the mount point gets no mark.
func rewriteFile(dir, writer string, change markChange, asNew bool) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	f, err := root.Open(MarkName)
	if err != nil {
		return err
	}
	old, err := readMarkFile(f)
	if err != nil {
		return err
	}
	positions, changed := change(old.positions)
	if !changed {
		return nil
	}
	note := markNote{Dir: filepath.Clean(dir), New: asNew}
	// A rename over a file is not atomic on every share, and the mark must never be missing.
	f, err = root.OpenFile(MarkName, os.O_WRONLY, 0)
	if errors.Is(err, fs.ErrPermission) {
		return replaceMark(root, writer, positions, note)
	}
	if err != nil {
		return err
	}
	return writeMark(f, positions, note)
}

// replaceMark puts a mark in the place of one that another user owns, such as root.
func replaceMark(root *os.Root, writer string, positions []Position, note markNote) error {
	temp := MarkName + "." + writer + ".tmp"
	_ = root.Remove(temp) // a crash may have left it; otherwise creating it fails
	f, err := root.OpenFile(temp, os.O_WRONLY|os.O_CREATE|os.O_EXCL, markMode)
	if err != nil {
		return err
	}
	_ = f.Chmod(markMode) // despite the umask, because root and the service both write; SMB has no modes
	if err = writeMark(f, positions, note); err == nil {
		err = root.Rename(temp, MarkName)
	}
	if err != nil {
		_ = root.Remove(temp) // the first error is the one to tell
	}
	return err
}
