package proofcheck

import (
	"archive/zip"
	"cmp"
	"errors"
	"fmt"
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
	if cause, err := checkLayout(in.Zip, z.File); err != nil {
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
		case !fs.ValidPath(name) || strings.ContainsAny(name, ":\x00") || dots.MatchString(name):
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
	z.RegisterDecompressor(zip.Deflate, newExactInflater)
	o.FS = bounded{z}
}

// refuse says what a file is that has no list of files at its end.
func (o *opened) refuse(in Input) {
	switch beginsAsZip := hasAt(in.Zip, 0, localHeader); {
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
	name, others := entry.Name, unicodePaths(entry.Extra)
	switch {
	case utf8.ValidString(name):
	case len(others) > 0 && spells(name, others[0]):
		name = others[0]
	default:
		o.encodedNames = append(o.encodedNames, name)
		name = decodeName(name, page)
	}
	const text = "has the second name %q, which some programs take. Unpack the zip file, and check the folder"
	for _, other := range others {
		if other != name {
			o.find(ambiguousZip, name, fmt.Sprintf(text, other))
		}
	}
	return strings.TrimPrefix(strings.ReplaceAll(name, `\`, "/"), "./") // PowerShell 5 writes backslashes
}

// dots matches a part of a path that Windows may take for "..".
var dots = regexp.MustCompile(`(^|/)[. ]+(/|$)`)

// maxRatio is more than deflate can reach.
const maxRatio = 1100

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
