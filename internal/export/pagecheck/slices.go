package pagecheck

import (
	"fmt"
	"io"
	"slices"
)

// SliceSize is the most that is read from a File at once. A read in a browser takes about a millisecond, however short.
const SliceSize = 1 << 20

// keptSlices is more than the number of files that a check reads side by side.
const keptSlices = 8

// sliceCache keeps the slices that were used last, for one goroutine.
type sliceCache struct {
	recent []slice // the latest is last
}

type slice struct {
	file    *File
	start   int64
	content []byte
}

func (c *sliceCache) open(f *File) *io.SectionReader {
	return io.NewSectionReader(slicedFile{c, f}, 0, f.Size)
}

// get returns the slice that begins at start. It is valid until the next call.
func (c *sliceCache) get(f *File, start int64) ([]byte, error) {
	for i, s := range slices.Backward(c.recent) {
		if s.file == f && s.start == start {
			c.recent = append(slices.Delete(c.recent, i, i+1), s)
			return s.content, nil
		}
	}
	content := c.freeBuffer()[:min(SliceSize, f.Size-start)]
	if n, err := f.Content.ReadAt(content, start); n < len(content) {
		return nil, fmt.Errorf("read at byte %d: %w", start, err)
	}
	c.recent = append(c.recent, slice{f, start, content})
	return content, nil
}

func (c *sliceCache) freeBuffer() []byte {
	if len(c.recent) < keptSlices {
		return make([]byte, SliceSize)
	}
	oldest := c.recent[0]
	c.recent = slices.Delete(c.recent, 0, 1)
	return oldest.content
}

// slicedFile relies on an io.SectionReader to keep reads inside the file.
type slicedFile struct {
	cache *sliceCache
	file  *File
}

func (s slicedFile) ReadAt(p []byte, offset int64) (n int, err error) {
	for n < len(p) {
		at := offset + int64(n)
		content, err := s.cache.get(s.file, at-at%SliceSize)
		if err != nil {
			return n, err
		}
		n += copy(p[n:], content[at%SliceSize:])
	}
	return n, nil
}
