package main

import (
	"bytes"
	"maps"
	"path"
	"slices"
	"testing"
	"testing/fstest"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance/proof"
)

// passes reports whether the verifier accepts some files.
func passes(files fstest.MapFS, key note.Verifier) bool {
	report, err := proof.Verify(files, nil, key)
	return err == nil && len(report.Findings) == 0
}

// withFlippedBit returns the files of a sample with a change in one byte of one of them.
func (s sample) withFlippedBit(name string, position int) fstest.MapFS {
	files, data := maps.Clone(s.files), bytes.Clone(s.files[name].Data)
	data[position] ^= 1
	files[name] = &fstest.MapFile{Data: data}
	return files
}

// This release no longer writes most of these formats, so only stored proofs show that their checks still work.
func TestAlteredStoredProofsAreRefused(t *testing.T) {
	const changesPerFile = 2
	samples := loadSamples(t)
	for kind := range proofsOfEachKind {
		samples = append(samples, loadSample(t, "testdata/proof5/"+kind+".zip", "testdata/proof5/pool.vkey"))
	}
	for _, s := range samples {
		if path.Ext(s.name) != ".zip" { // package compliance alters the proofs of feeds
			continue
		}
		if !passes(s.files, s.key) {
			t.Fatalf("%s fails as it is", s.name)
		}
		for name, file := range s.files {
			if len(file.Data) == 0 || slices.Contains(toleratesChanges, path.Base(name)) {
				continue
			}
			without := maps.Clone(s.files)
			delete(without, name)
			if passes(without, s.key) {
				t.Errorf("%s passes without %s", s.name, name)
			}
			for i := range changesPerFile {
				position := (2*i + 1) * len(file.Data) / (2 * changesPerFile)
				if passes(s.withFlippedBit(name, position), s.key) {
					t.Errorf("%s passes with a change in byte %d of %s", s.name, position, name)
				}
			}
		}
	}
}

// Not even the pool can sign a selection without an index whose events are not those of its log.
func TestEarlierSelectionOfAnotherLogIsRefused(t *testing.T) {
	const entries, tree = proof.PageDir + "/" + proof.FileEntries, proof.PageDir + "/" + proof.FileTree
	s := loadSample(t, "testdata/page2-selection.zip", "testdata/page2.vkey")
	unchanged := maps.Clone(s.files)
	if key := signAgain(t, s, unchanged); !passes(unchanged, key) {
		t.Fatal("the selection fails only because it is signed again")
	}
	const lastByteOfFirstTime = 15
	for name, position := range map[string]int{entries: lastByteOfFirstTime, tree: len(s.files[tree].Data) - 1} {
		files := s.withFlippedBit(name, position)
		if key := signAgain(t, s, files); passes(files, key) {
			t.Errorf("it passes with a change in %s", name)
		}
	}
}
