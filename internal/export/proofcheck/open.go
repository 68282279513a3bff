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
	findings     []proof.Finding // about the packing; then the files are not checked
	problem      problem         // the cause of the findings
	err          error           // of listing the files
	ignored      int             // files of macOS and Windows
	encodedNames []string        // the names in the zip file that are not UTF-8
}

// open finds the files of the input. Names that are not UTF-8 are read in the code page.
func open(in Input, page *charmap.Charmap) *opened {
	o := &opened{FS: in.Folder}
	if in.Zip != nil {
		o.unzip(in, page)
	}
	if len(o.findings) == 0 {
		o.countIgnored()
		o.descend()
	}
	return o
}

// countIgnored counts the files that macOS and Windows add.
func (o *opened) countIgnored() {
	o.err = fs.WalkDir(o.FS, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && proof.Litter(name) {
			o.ignored++
		}
		return err
	})
}

// descend enters the folder that has everything, as Finder and Explorer make one when they pack or unpack.
func (o *opened) descend() {
	for {
		all, err := fs.ReadDir(o.FS, ".")
		rest := slices.DeleteFunc(all, o.isLitter)
		if err != nil || len(rest) != 1 || !rest[0].IsDir() {
			return
		}
		below, err := fs.Sub(o.FS, rest[0].Name())
		if err != nil {
			return
		}
		o.FS = below
	}
}

// isLitter reports whether an entry of the top folder is only what macOS or Windows have added.
func (o *opened) isLitter(entry fs.DirEntry) bool {
	if !entry.IsDir() || entry.Name() != "__MACOSX" {
		return entry.Type().IsRegular() && proof.Litter(entry.Name())
	}
	folder, err := fs.Sub(o.FS, entry.Name())
	if err != nil {
		return false
	}
	others, err := list(folder)
	return err == nil && len(others) == 0
}
