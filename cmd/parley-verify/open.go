package main

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"parley/compliance/proof"
	"parley/log/event"
)

// opened is what is to be checked.
type opened struct {
	fs.FS                    // the files of the proof or case
	findings []proof.Finding // about the zip file; then there is nothing else
	ignored  int             // files of macOS and Windows beside the top folder
	close    func() error
}

// open opens a directory or a zip file. An error is a mistake in the command line.
func open(name string) (*opened, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	o := &opened{FS: os.DirFS(name), close: f.Close}
	info, err := f.Stat()
	if err == nil && !info.IsDir() {
		err = o.unzip(f, info.Size())
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	if len(o.findings) == 0 {
		o.descend()
	}
	return o, nil
}

// descend enters the folder that has everything, as Finder and Explorer make one when they pack or unpack. If a directory cannot be
// read, the check says so.
func (o *opened) descend() {
	for {
		all, err := fs.ReadDir(o.FS, ".")
		rest := slices.DeleteFunc(slices.Clone(all), func(d fs.DirEntry) bool {
			return d.IsDir() && d.Name() == "__MACOSX" || d.Type().IsRegular() && proof.Litter(d.Name())
		})
		if err != nil || len(rest) != 1 || !rest[0].IsDir() {
			return
		}
		below, err := fs.Sub(o.FS, rest[0].Name())
		if err != nil {
			return
		}
		o.FS, o.ignored = below, o.ignored+len(all)-1
	}
}

// Signatures in a zip file (APPNOTE 4.3).
const (
	localHeader   = "PK\x03\x04"
	centralHeader = "PK\x01\x02"
)

// unzip accepts only a zip file of which all programs unpack the same files.
func (o *opened) unzip(f *os.File, size int64) error {
	find := func(where, what string) { o.findings = append(o.findings, proof.Finding{Where: where, What: what}) }
	z, err := zip.NewReader(f, size)
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) {
		if !strings.EqualFold(filepath.Ext(f.Name()), ".zip") && !at(f, 0, localHeader) {
			return fmt.Errorf("%s is neither a zip file nor a directory; give what parley feed prove, parley case export or the console has written", f.Name())
		}
		if size >= int64(len(localHeader)) && !at(f, 0, localHeader) {
			find(f.Name(), "is not a zip file; perhaps the download has saved a page with an error. Get it again")
		} else {
			find(f.Name(), "was cut off or damaged: the list of its files at its end cannot be read. Get it again")
		}
		return nil
	}
	if err := unbroken(f, z.File); err != nil {
		find(f.Name(), err.Error())
		return nil
	}
	seen := map[string]bool{}
	for _, x := range z.File {
		if !utf8.ValidString(x.Name) { // as Explorer writes them (APPNOTE appendix D); the decoder accepts all bytes
			x.Name, _ = charmap.CodePage437.NewDecoder().String(x.Name)
		}
		other := secondName(x.Extra)
		if other != "" && other != x.Name {
			find(x.Name, fmt.Sprintf("has the second name %q, which some programs take. Unpack the zip file, and check the folder", other))
		}
		x.Name = strings.TrimPrefix(strings.ReplaceAll(x.Name, `\`, "/"), "./") // PowerShell 5 writes backslashes
		name := strings.TrimSuffix(x.Name, "/")
		switch folded := event.FoldName(name); {
		case x.Name == "": // the root
		case !fs.ValidPath(name) || strings.Contains(name, ":") || dots.MatchString(name):
			find(x.Name, "has a name that can lead out of the folder when the zip file is unpacked")
		case x.Mode().Type()&^fs.ModeDir != 0: // also among the files that are not checked, which could be written through it
			find(x.Name, "is a link or a device; a proof must have only files")
		case seen[folded]:
			find(x.Name, "is in the zip file twice, so what is unpacked need not be what was checked")
		case x.UncompressedSize64/maxRatio > x.CompressedSize64 || name != x.Name && x.UncompressedSize64 > 0:
			find(x.Name, "has a size in the zip file that is not possible")
		case x.Flags&1 != 0 || x.Method != zip.Store && x.Method != zip.Deflate:
			find(f.Name(), "is encrypted, or packed in a way that this program does not know. Unpack it, and check the folder")
			return nil
		default:
			seen[folded] = true
		}
	}
	z.File = slices.DeleteFunc(z.File, func(x *zip.File) bool { return x.Name == "" })
	o.FS = bounded{z}
	return nil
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

// unbroken checks that the files which a program finds when it reads a zip file from the start are those of the list at its end.
func unbroken(f io.ReaderAt, files []*zip.File) error {
	data := map[*zip.File]int64{}
	for _, x := range files {
		var err error
		if data[x], err = x.DataOffset(); err != nil {
			return fmt.Errorf("is damaged at its file %q: %w. Get it again", x.Name, err)
		}
	}
	next := int64(0)
	files = slices.SortedFunc(slices.Values(files), func(a, b *zip.File) int { return cmp.Compare(data[a], data[b]) })
	for i, x := range files {
		var h [30]byte
		n, _ := f.ReadAt(h[:], next)
		name, extra := int64(binary.LittleEndian.Uint16(h[26:])), int64(binary.LittleEndian.Uint16(h[28:]))
		sound := bytes.HasPrefix(h[:n], []byte(localHeader)) && name == int64(len(x.Name)) && at(f, next+30, x.Name) && next+30+name+extra == data[x]
		follows, end := localHeader, data[x]+int64(x.CompressedSize64)
		if i == len(files)-1 {
			follows = centralHeader
		}
		gaps := []int64{0, 12, 16, 20, 24} // the sizes of a data descriptor
		k := slices.IndexFunc(gaps, func(gap int64) bool { return at(f, end+gap, follows) })
		if !sound || k < 0 {
			return fmt.Errorf("has other files or bytes than its list says, at its file %q, so what is unpacked need not be what was checked", x.Name)
		}
		next = end + gaps[k]
	}
	return nil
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
		return nil, fmt.Errorf("%s has more than %d MiB; unpack the zip file, and check the folder", path.Base(name), maxRead>>20)
	}
	return fs.ReadFile(z.Reader, name)
}
