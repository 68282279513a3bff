package proofcheck

// A zip file describes each file twice: in a header before its data, and in the list at the end. Package zip reads the
// list, but other programs read the headers. This file checks that both give the same files.

import (
	"archive/zip"
	"bufio"
	"cmp"
	"compress/flate"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"
	"strings"

	"parley/compliance/proof"
)

// checkLayout checks that the listed files follow each other, with nothing before or between them.
func checkLayout(f io.ReaderAt, files []*zip.File) (problem, error) {
	data := map[*zip.File]int64{}
	for _, x := range files {
		var err error
		if data[x], err = x.DataOffset(); err != nil {
			return damaged, fmt.Errorf("is damaged at its file %q: %w. Get it again", x.Name, err)
		}
	}
	next := int64(0)
	files = slices.SortedFunc(slices.Values(files), func(a, b *zip.File) int { return cmp.Compare(data[a], data[b]) })
	for i, x := range files {
		follows, end := localHeader, data[x]+int64(x.CompressedSize64)
		if i == len(files)-1 {
			follows = centralHeader
		}
		gaps := []int64{0, 12, 16, 20, 24} // the sizes of a data descriptor
		k := slices.IndexFunc(gaps, func(gap int64) bool { return hasAt(f, end+gap, follows) })
		if k < 0 || !headerAgrees(f, next, data[x], x) || hidesEntry(x) {
			return ambiguousZip, fmt.Errorf("has other files or bytes than its list says, at its file %q, "+
				"so what is unpacked need not be what was checked", x.Name)
		}
		next = end + gaps[k]
	}
	return "", nil
}

// hasAt reports whether a file has a text at an offset.
func hasAt(f io.ReaderAt, offset int64, text string) bool {
	b := make([]byte, len(text))
	n, _ := f.ReadAt(b, offset)
	return string(b[:n]) == text
}

// headerAgrees reports whether the bytes from start to end are a header (APPNOTE 4.3.7) of the listed file.
func headerAgrees(f io.ReaderAt, start, end int64, listed *zip.File) bool {
	const hasDescriptor = 8
	var header struct {
		Signature                     [4]byte
		_, Flags, Method              uint16
		_, _, CompressedSize, _       uint32
		NameLength, ExtraFieldsLength uint16
	}
	in := io.NewSectionReader(f, start, end-start)
	if binary.Read(in, binary.LittleEndian, &header) != nil || string(header.Signature[:]) != localHeader {
		return false
	}
	rest := make([]byte, int(header.NameLength)+int(header.ExtraFieldsLength))
	if _, err := io.ReadFull(in, rest); err != nil || int64(binary.Size(header)+len(rest)) != end-start {
		return false
	}
	name, extra := rest[:header.NameLength], rest[header.NameLength:]
	listedNames := append(unicodePaths(listed.Extra), listed.Name)
	for _, other := range unicodePaths(extra) {
		if !slices.Contains(listedNames, other) {
			return false
		}
	}
	sizeIsElsewhere := header.Flags&hasDescriptor != 0 || header.CompressedSize == math.MaxUint32
	return string(name) == listed.Name && header.Method == listed.Method &&
		(sizeIsElsewhere || uint64(header.CompressedSize) == listed.CompressedSize64)
}

// unicodePaths returns the names in the extra fields "Unicode Path" (APPNOTE 4.6.9).
func unicodePaths(extra []byte) (names []string) {
	for len(extra) >= 4 {
		n := min(4+int(binary.LittleEndian.Uint16(extra[2:])), len(extra))
		if binary.LittleEndian.Uint16(extra) == 0x7075 && n > 9 {
			names = append(names, string(extra[9:n]))
		}
		extra = extra[n:]
	}
	return names
}

var anyLocalHeader = regexp.MustCompile(localHeader)

// hidesEntry reports whether an entry that the check never reads contains the header of another.
func hidesEntry(entry *zip.File) bool {
	name := strings.ReplaceAll(entry.Name, `\`, "/")
	if name != "" && !strings.HasSuffix(name, "/") && !proof.Litter(name) {
		return false
	}
	raw, err := entry.OpenRaw()
	return err != nil || anyLocalHeader.MatchReader(bufio.NewReader(raw))
}

// exactInflater refuses bytes after the end of the compressed data, where another entry could hide.
type exactInflater struct {
	io.ReadCloser
	compressed *bufio.Reader
}

func newExactInflater(r io.Reader) io.ReadCloser {
	compressed := bufio.NewReader(r)
	return exactInflater{flate.NewReader(compressed), compressed}
}

func (r exactInflater) Read(p []byte) (int, error) {
	n, err := r.ReadCloser.Read(p)
	if errors.Is(err, io.EOF) {
		if more, _ := r.compressed.Peek(1); len(more) > 0 {
			return 0, zip.ErrFormat
		}
	}
	return n, err
}
