package proofcheck

import (
	"io"
	"io/fs"
	"slices"

	"golang.org/x/text/encoding/charmap"

	"parley/compliance/proof"
)

// Input is a proof as it was received: a zip file, or else a folder.
type Input struct {
	Name   string // for findings
	Zip    io.ReaderAt
	Size   int64
	Folder fs.FS
}

// isKey reports whether the input is a file with a public key.
func (in Input) isKey() bool {
	if in.Zip == nil || in.Size > MaxTextFile {
		return false
	}
	content, err := io.ReadAll(io.NewSectionReader(in.Zip, 0, in.Size))
	if err == nil {
		_, err = ParseKey(content)
	}
	return err == nil
}

// opened is what is to be checked.
type opened struct {
	fs.FS                        // the files of the proof or case
	findings     []proof.Finding // about the zip file; then there are no files
	problem      problem         // the cause of the findings
	ignored      int             // files of macOS and Windows beside the top folder
	encodedNames []string        // the names in the zip file that are not UTF-8
}

// open finds the files of the input. Names that are not UTF-8 are read in the code page.
func open(in Input, page *charmap.Charmap) *opened {
	o := &opened{FS: in.Folder}
	if in.Zip != nil {
		o.unzip(in, page)
	}
	if len(o.findings) == 0 {
		o.descend()
	}
	return o
}

// descend enters the folder that has everything, as Finder and Explorer make one when they pack or unpack.
// If a directory cannot be read, the check says so.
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
