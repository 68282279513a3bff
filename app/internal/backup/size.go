package backup

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"parley/internal/base/class"
	"parley/log/event"
)

// Sizes in bytes that the formats of zstd and age define.
const (
	zstdBlockHeader = 3
	zstdChecksum    = 4
	ageChunk        = 64 << 10
	ageTag          = 16 // of each chunk
)

// finalSize returns the size that the file will have once the checksum is added. It must be known before that, because
// the checksum covers the header. A checksum cannot be compressed, so a block that has nothing else has a fixed size.
func (w *Writer) finalSize() (int64, error) {
	if err := w.compressor.Flush(); err != nil {
		return 0, err
	}
	const sumItem = 2 + sha256.Size // with its kind and its length
	size := w.compressed + zstdBlockHeader + sumItem + zstdChecksum
	if w.h.Encrypted {
		size += (size + ageChunk - 1) / ageChunk * ageTag
	}
	return w.prefix + size, nil
}

// truncated reports whether a file is known to be shorter than it was written.
func (p Part) truncated() bool { return p.stored > 0 && p.stored < p.Size }

// replaced reports whether a file with shared contents is truncated, and an intact one covers its events.
func (s *Set) replaced(p Part) bool {
	return p.truncated() && slices.ContainsFunc(s.Shared, func(other Part) bool {
		return !other.truncated() && other.To.same(p.To) && other.From.Event <= p.From.Event
	})
}

// Truncated returns an error if a file that a restore of the newest state reads is shorter than its header says.
func (s *Set) Truncated() error {
	path, _ := s.readablePath(Moment{}) // Gap reports a missing file
	needed := slices.Clone(path)
	for _, shared := range s.Shared {
		if !s.replaced(shared) && slices.ContainsFunc(path, func(p Part) bool { return p.To.same(shared.To) }) {
			needed = append(needed, shared)
		}
	}
	i := slices.IndexFunc(needed, Part.truncated)
	if i < 0 {
		return nil
	}
	return class.Errorf(event.ErrCorrupt, "%s is truncated: it has %d of %d bytes",
		needed[i].Name, needed[i].stored, needed[i].Size)
}

// notesOnTruncation says why a run has copied everything, if the result of Truncated is the reason.
func notesOnTruncation(truncated error) []string {
	if truncated == nil {
		return nil
	}
	return []string{fmt.Sprintf("%v. So this is a complete backup; check the disk or the share", truncated)}
}
