package archivewatch

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding"
	"errors"
	"hash"
	"io"
	"io/fs"
	"math"
	"os"
	"slices"
	"strings"
	"time"
)

const (
	statsPerLook = 32          // files whose size and time a look compares
	newestBytes  = 1 << 20     // of the files that a survey finds for the first time, so much is read at once
	turnEvery    = time.Minute // between two parts of the slow reading
	maxListBytes = 64 << 20    // as the verifier accepts

	mostCatchingUp = 10 * turnEvery // after an outage of the share
)

// Place is what the slow reading needs to continue after a restart.
type Place struct {
	Path    string   `json:"path"`              // the reading continues with the first file from this path on
	Offset  int64    `json:"offset,omitempty"`  // bytes that were read of it
	Hash    []byte   `json:"hash,omitempty"`    // the state of SHA-256 after them
	Altered []string `json:"altered,omitempty"` // sorted paths, which are read first after a restart
	// ComparedAt is when the last complete comparison of sizes and times began. A start reads the files that have
	// changed since. It is rounded down to a minute, so that a Place seldom changes.
	ComparedAt time.Time `json:"compared_at,omitzero"`
}

// predates reports whether the last comparison may be older than a file. It is false if no comparison is known,
// because a start must not read the whole archive.
func (p *Place) predates(f *storedFile) bool {
	return !p.ComparedAt.IsZero() && time.Unix(0, f.changed).After(p.ComparedAt.Add(-clockSlack))
}

// storedFile is a known file in one directory.
type storedFile struct {
	*knownFile
	dir, path string
	size      int64
	changed   int64 // nanoseconds since 1970
	mode      fs.FileMode
	altered   bool
	err       error // of the last attempt to read it
}

// stat updates the size, time and mode of a file, and reports whether they have changed.
func (w *Watch) stat(f *storedFile) (changed bool) {
	w.noteProgress()
	info, err := os.Lstat(f.path)
	if err != nil {
		w.judge(f, f.altered, err)
		return false
	}
	changed = info.Size() != f.size || info.ModTime().UnixNano() != f.changed || info.Mode() != f.mode
	f.size, f.changed, f.mode = info.Size(), info.ModTime().UnixNano(), info.Mode()
	return changed
}

func (w *Watch) judge(f *storedFile, altered bool, err error) {
	if errors.Is(err, fs.ErrNotExist) { // the next listing reports it
		return
	}
	if altered != f.altered || (err == nil) != (f.err == nil) {
		w.findings = nil
	}
	f.altered, f.err = altered, err
}

// readNewest reads the most recently changed of some files. The others wait for their turn.
func (w *Watch) readNewest(ctx context.Context, files []*storedFile) {
	slices.SortFunc(files, func(a, b *storedFile) int { return cmp.Compare(b.changed, a.changed) })
	left := int64(newestBytes)
	for _, f := range files {
		if f.size <= left {
			left -= f.size
			w.readWhole(ctx, f)
		}
	}
}

// readChanged compares the size and time of damaged files and of the next few others, and reads those that differ.
func (w *Watch) readChanged(ctx context.Context) {
	due := w.stored
	if w.Thorough == 0 {
		if w.nextStat >= len(w.stored) {
			w.nextStat = 0
		}
		if w.nextStat == 0 {
			w.roundBegan = time.Now()
		}
		first := w.nextStat
		w.nextStat = min(first+statsPerLook, len(w.stored))
		due = slices.Concat(w.damaged[:min(statsPerLook, len(w.damaged))], w.stored[first:w.nextStat])
	}
	for _, f := range due {
		if w.stat(f) {
			w.readWhole(ctx, f)
		}
	}
	if w.Thorough == 0 && w.nextStat == len(w.stored) && ctx.Err() == nil {
		w.finishRound()
	}
}

// finishRound notes that the sizes and times of all files were compared.
func (w *Watch) finishRound() {
	isUnreadable := func(f *storedFile) bool { return f.err != nil }
	isIdle := len(w.stored) == 0 && !w.Place.ComparedAt.IsZero() // a feed without files must not cause writes
	if !isIdle && !slices.ContainsFunc(w.stored, isUnreadable) {
		w.Place.ComparedAt = w.roundBegan.Truncate(time.Minute).UTC()
	}
}

// readInTurn reads the share of all bytes that belongs to the time since its last turn, and tries unreadable files
// again. It stops within a file, so that large files cause no bursts.
func (w *Watch) readInTurn(ctx context.Context) {
	if w.readAt.IsZero() {
		w.readAt = time.Now()
	}
	const leastTurns = 12
	elapsed := min(time.Since(w.readAt), mostCatchingUp)
	if w.Thorough == 0 && elapsed < min(turnEvery, cmp.Or(w.ReadEvery/leastTurns, turnEvery)) {
		return
	}
	w.readAt = time.Now()
	var total int64
	for _, f := range w.stored {
		if total += f.size; f.err != nil {
			w.stat(f)
			w.readWhole(ctx, f)
		}
	}
	budget := w.Thorough
	if w.ReadEvery > 0 {
		budget = int64(float64(total)*elapsed.Seconds()/w.ReadEvery.Seconds()) + 1
	}
	next, _ := slices.BinarySearchFunc(w.stored, w.Place.Path,
		func(f *storedFile, path string) int { return strings.Compare(f.path, path) })
	for i := 0; i < len(w.stored) && budget > 0 && ctx.Err() == nil; i++ {
		budget -= w.readPart(ctx, w.stored[(next+i)%len(w.stored)], budget)
	}
}

// resumableHash is what package sha256 promises of its hashes.
type resumableHash interface {
	hash.Hash
	encoding.BinaryMarshaler
	encoding.BinaryUnmarshaler
}

// readPart continues the slow reading in a file, and returns the number of bytes that it has read.
func (w *Watch) readPart(ctx context.Context, f *storedFile, most int64) (n int64) {
	place, sum := &w.Place, sha256.New().(resumableHash)
	if place.Path != f.path || place.Offset <= 0 || sum.UnmarshalBinary(place.Hash) != nil {
		place.Offset = 0
		sum.Reset()
	}
	if w.stat(f) || !f.mode.IsRegular() {
		w.readWhole(ctx, f)
		place.passFile(f)
		return f.size
	}
	n, err := w.copyPart(ctx, sum, f, place.Offset, most)
	if err == nil && n == most {
		place.Path, place.Offset = f.path, place.Offset+n
		if place.Hash, err = sum.MarshalBinary(); err == nil {
			return n
		}
	}
	// The parts were read at different times, so only a reading in one go changes the verdict.
	if differs := !bytes.Equal(sum.Sum(nil), f.sum); err != nil || differs != f.altered {
		w.readWhole(ctx, f)
	}
	place.passFile(f)
	return n
}

func (p *Place) passFile(f *storedFile) { p.Path, p.Offset, p.Hash = f.path+"\x00", 0, nil }

// readWhole compares the content of a file with its hash.
func (w *Watch) readWhole(ctx context.Context, f *storedFile) {
	if !f.mode.IsRegular() { // opening a pipe would hang
		w.judge(f, true, nil)
		return
	}
	var list bytes.Buffer
	sum := sha256.New()
	to, most := io.Writer(sum), int64(math.MaxInt64)
	if f.isUnreadList() {
		to, most = io.MultiWriter(sum, &list), maxListBytes
	}
	_, err := w.copyPart(ctx, to, f, 0, most)
	altered := f.altered
	if err == nil {
		altered = !bytes.Equal(sum.Sum(nil), f.sum)
	}
	if err == nil && !altered && f.isUnreadList() {
		err = w.ledger.expand(f.knownFile, list.Bytes())
		w.survey.outdated = true
	}
	w.judge(f, altered, err)
}

func (w *Watch) copyPart(ctx context.Context, to io.Writer, f *storedFile, offset, most int64) (int64, error) {
	w.noteProgress()
	file, err := os.Open(f.path)
	if err != nil {
		return 0, err
	}
	defer file.Close()
	const piece = 1 << 20 // between two signs of progress
	from, copied := io.NewSectionReader(file, offset, most), int64(0)
	for ctx.Err() == nil {
		n, err := io.CopyBuffer(to, io.LimitReader(from, piece), w.buffer[:])
		if copied += n; err != nil || n < piece {
			return copied, err
		}
		w.noteProgress()
	}
	return copied, ctx.Err()
}
