package proofcheck

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"parley/compliance/proof"
	"parley/log/event"
)

// Signatures in a zip file (APPNOTE 4.3).
const (
	localHeader   = "PK\x03\x04"
	centralHeader = "PK\x01\x02"
)

func (o *opened) find(cause problem, where, what string) {
	o.problem = cmp.Or(o.problem, cause)
	o.findings = append(o.findings, proof.Finding{Where: where, What: what})
}

// unzip accepts only a zip file of which all programs unpack the same files.
func (o *opened) unzip(in Input, page *charmap.Charmap) {
	z, err := zip.NewReader(in.Zip, in.Size)
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) {
		o.refuse(in)
		return
	}
	if cause, err := unbroken(in.Zip, z.File); err != nil {
		o.find(cause, in.Name, err.Error())
		return
	}
	const unknown = "is encrypted, or packed in a way that this program does not know. Unpack it, and check the folder"
	seen := map[string]bool{}
	for _, x := range z.File {
		x.Name = o.nameOf(x, page)
		name := strings.TrimSuffix(x.Name, "/")
		switch folded := event.FoldName(name); {
		case x.Name == "": // the root
		case !fs.ValidPath(name) || strings.Contains(name, ":") || dots.MatchString(name):
			o.find(ambiguousZip, x.Name, "has a name that can lead out of the folder when the zip file is unpacked")
		case x.Mode().Type()&^fs.ModeDir != 0: // even among unchecked files, because others could be written through it
			o.find(ambiguousZip, x.Name, "is a link or a device; a proof must have only files")
		case seen[folded]:
			o.find(ambiguousZip, x.Name, "is in the zip file twice, so what is unpacked need not be what was checked")
		case x.Flags&1 != 0:
			o.find(encrypted, in.Name, unknown)
			return
		case x.Method != zip.Store && x.Method != zip.Deflate:
			o.find(otherCompression, in.Name, unknown)
			return
		case x.UncompressedSize64/maxRatio > x.CompressedSize64 || name != x.Name && x.UncompressedSize64 > 0:
			o.find(damaged, x.Name, "has a size in the zip file that is not possible")
		default:
			seen[folded] = true
		}
	}
	z.File = slices.DeleteFunc(z.File, func(x *zip.File) bool { return x.Name == "" })
	o.FS = bounded{z}
}

// refuse says what a file is that has no list of files at its end.
func (o *opened) refuse(in Input) {
	switch beginsAsZip := at(in.Zip, 0, localHeader); {
	case !beginsAsZip && !isZipName(in.Name):
		o.find(otherFile, in.Name, "is neither a zip file nor a directory")
	case !beginsAsZip && in.Size >= int64(len(localHeader)):
		o.find(errorPage, in.Name,
			"is not a zip file; perhaps the download has saved a page with an error. Get it again")
	default:
		o.find(cutOff, in.Name, "was cut off or damaged: the list of its files at its end cannot be read. Get it again")
	}
}

// nameOf returns the path of an entry in UTF-8.
func (o *opened) nameOf(entry *zip.File, page *charmap.Charmap) string {
	name, second := entry.Name, secondName(entry.Extra)
	switch {
	case utf8.ValidString(name):
	case spells(name, second):
		name = second
	default:
		o.encodedNames = append(o.encodedNames, name)
		name = decodeName(name, page)
	}
	if second != "" && second != name {
		const text = "has the second name %q, which some programs take. Unpack the zip file, and check the folder"
		o.find(ambiguousZip, name, fmt.Sprintf(text, second))
	}
	return strings.TrimPrefix(strings.ReplaceAll(name, `\`, "/"), "./") // PowerShell 5 writes backslashes
}

// dots matches a part of a path that Windows may take for "..".
var dots = regexp.MustCompile(`(^|/)[. ]+(/|$)`)

// maxRatio is more than deflate can reach.
const maxRatio = 1100

// at reports whether a file has a text at an offset.
func at(f io.ReaderAt, offset int64, text string) bool {
	b := make([]byte, len(text))
	n, _ := f.ReadAt(b, offset)
	return string(b[:n]) == text
}

// unbroken checks that the files which a program finds when it reads a zip file from the start are those of
// the list at its end.
func unbroken(f io.ReaderAt, files []*zip.File) (problem, error) {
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
		var h [30]byte
		n, _ := f.ReadAt(h[:], next)
		name, extra := int64(binary.LittleEndian.Uint16(h[26:])), int64(binary.LittleEndian.Uint16(h[28:]))
		sound := bytes.HasPrefix(h[:n], []byte(localHeader)) && name == int64(len(x.Name)) &&
			at(f, next+30, x.Name) && next+30+name+extra == data[x]
		follows, end := localHeader, data[x]+int64(x.CompressedSize64)
		if i == len(files)-1 {
			follows = centralHeader
		}
		gaps := []int64{0, 12, 16, 20, 24} // the sizes of a data descriptor
		k := slices.IndexFunc(gaps, func(gap int64) bool { return at(f, end+gap, follows) })
		if !sound || k < 0 {
			return ambiguousZip, fmt.Errorf("has other files or bytes than its list says, at its file %q, "+
				"so what is unpacked need not be what was checked", x.Name)
		}
		next = end + gaps[k]
	}
	return "", nil
}

// secondName returns the name in the extra field "Unicode Path" (APPNOTE 4.6.9), or "".
func secondName(extra []byte) string {
	for len(extra) >= 4 {
		n := min(4+int(binary.LittleEndian.Uint16(extra[2:])), len(extra))
		if binary.LittleEndian.Uint16(extra) == 0x7075 && n > 9 {
			return string(extra[9:n])
		}
		extra = extra[n:]
	}
	return ""
}

// bounded is a zip file in which a small entry cannot ask for all memory.
type bounded struct{ *zip.Reader }

// maxRead is the size of the largest file that is read at once: the records of one delivery.
const maxRead = 1 << 30

// ReadFile implements fs.ReadFileFS.
func (z bounded) ReadFile(name string) ([]byte, error) {
	if info, err := fs.Stat(z.Reader, name); err == nil && info.Size() > maxRead {
		return nil, fmt.Errorf("%s has more than %d MiB; unpack the zip file, and check the folder",
			path.Base(name), maxRead>>20)
	}
	return fs.ReadFile(z.Reader, name)
}
