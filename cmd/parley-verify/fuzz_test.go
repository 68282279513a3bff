package main

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"hash"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/mod/sumdb/note"

	"parley/compliance/proof"
	"parley/internal/testutil/released"
)

// sample is a valid proof in memory.
type sample struct {
	name  string
	files fstest.MapFS
	key   note.Verifier
}

func loadSample(t testing.TB, name, keyFile string) sample {
	t.Helper()
	text, err := os.ReadFile(keyFile)
	if err != nil {
		t.Fatal(err)
	}
	key, err := note.NewVerifier(string(bytes.TrimSpace(text)))
	if err != nil {
		t.Fatal(err)
	}
	dir := os.DirFS(name)
	if filepath.Ext(name) == ".zip" {
		z, err := zip.OpenReader(name)
		if err != nil {
			t.Fatal(err)
		}
		defer z.Close()
		dir = z
	}
	s := sample{filepath.Base(name), fstest.MapFS{}, key}
	err = fs.WalkDir(dir, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := fs.ReadFile(dir, name)
		s.files[name] = &fstest.MapFile{Data: data}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// loadSamples returns proofs of every format, and with the files of every adapter.
func loadSamples(t testing.TB) (all []sample) {
	for _, s := range [][2]string{{"v1", "v1"}, {"v2", "v2"}, {"v3", "v3"}, {"wall1.zip", "wall1"},
		{"v0.3.0-case.zip", "v0.3.0"}, {"v0.3.0-selection.zip", "v0.3.0"},
		{"page2.zip", "page2"}, {"page2-selection.zip", "page2"}, {"wall2.zip", "wall1"},
		{"page3-rsmf.zip", "page3"}, {"page3-eml.zip", "page3"}, {"selection4.zip", "selection4"},
		{"wall3.zip", "wall3"}, {"wall4.zip", "wall1"}, {"supervision1.zip", "wall1"}} {
		all = append(all, loadSample(t, "testdata/"+s[0], "testdata/"+s[1]+".vkey"))
	}
	release := released.UnpackAll(t, "0.3.0")
	for _, adapter := range []string{"jsonl", "csv", "eml", "lyncxml", "actiance"} {
		dir := filepath.Join(release, "proofs", "feed-"+adapter)
		all = append(all, loadSample(t, dir, filepath.Join(release, "pool.vkey")))
	}
	return all
}

// splice returns data in which some bytes at a position are replaced.
func splice(data []byte, position uint32, removed uint16, inserted []byte) []byte {
	from := int(position) % (len(data) + 1)
	return slices.Concat(data[:from], inserted, data[min(len(data), from+int(removed)):])
}

// signAgain signs an altered proof with a new key, as a pool would that lies. So the checks after that of the
// signature get hostile input too.
func signAgain(t *testing.T, original sample, files fstest.MapFS) note.Verifier {
	t.Helper()
	dir := "."
	if files[proof.FileCheckpoint] == nil {
		dir = proof.PageDir
	}
	name := path.Join(dir, proof.FileCheckpoint)
	checkpoint, err := proof.OpenCheckpoint(original.files[name].Data, original.key)
	if errors.Is(err, proof.ErrOtherKey) { // the pool has replaced its key
		return original.key
	}
	private, public, keyErr := note.GenerateKey(rand.NewChaCha8([32]byte{}), original.key.Name())
	signer, signerErr := note.NewSigner(private)
	key, verifierErr := note.NewVerifier(public)
	if err := errors.Join(err, keyErr, signerErr, verifierErr); err != nil {
		t.Fatal(err)
	}
	hashes := map[string]hash.Hash{}
	for name, file := range files {
		if path.Dir(name) == dir {
			hashes[path.Base(name)] = proof.NewContextHash()
			hashes[path.Base(name)].Write(file.Data)
		}
	}
	signed, err := checkpoint.Sign(signer)
	if err == nil {
		signed, err = proof.SignFiles(signed, files[path.Join(dir, proof.FileProof)].Data, hashes, signer)
	}
	if err != nil {
		t.Fatal(err)
	}
	files[name] = &fstest.MapFile{Data: signed}
	if cover := files["index.html"]; cover != nil { // it names the key
		oldID, newID := fmt.Appendf(nil, "+%08x", original.key.KeyHash()), fmt.Appendf(nil, "+%08x", key.KeyHash())
		files["index.html"] = &fstest.MapFile{Data: bytes.ReplaceAll(cover.Data, oldID, newID)}
	}
	return key
}

// toleratesChanges has the files in which a change can be harmless: other ends of lines, signatures of other keys,
// and hashes for an earlier checkpoint that is not given.
var toleratesChanges = []string{proof.FileCheckpoint, proof.FileProof, proof.FileKeys, proof.FileReport}

// withPlainLines drops what may differ in the page and the CSV files of a supervision.
func withPlainLines(data []byte) string {
	return strings.TrimSpace(strings.NewReplacer("\r", "", "\ufeff", "").Replace(string(data)))
}

// No change of a proof makes the reader panic, and no change of its events, texts, records or pages passes.
func FuzzProof(f *testing.F) {
	samples, random := loadSamples(f), rand.New(rand.NewPCG(1, 2))
	for i := range 300 {
		inserted := [][]byte{nil, {byte(random.Uint32())}, {'9'}, {0xff, 0xff, 0xff, 0xff}}[random.IntN(4)]
		removed := []int{len(inserted), len(inserted), 1, 1 << 15}[random.IntN(4)]
		f.Add(uint8(i), uint8(random.Uint32()), random.Uint32(), uint16(removed), inserted, random.IntN(2) == 0)
	}
	f.Fuzz(func(t *testing.T, which, file uint8, position uint32, removed uint16, inserted []byte, poolLies bool) {
		original := samples[int(which)%len(samples)]
		names := slices.Sorted(maps.Keys(original.files))
		name, files, key := names[int(file)%len(names)], maps.Clone(original.files), original.key
		files[name] = &fstest.MapFile{Data: splice(files[name].Data, position, removed, inserted)}
		changed := !bytes.Equal(files[name].Data, original.files[name].Data)
		if poolLies {
			key = signAgain(t, original, files)
		}
		report, err := proof.Verify(files, nil, key)
		if err != nil || len(report.Findings) > 0 {
			if !changed {
				t.Fatalf("%s is not changed, and fails: %v, %+v", original.name, err, report)
			}
			return
		}
		if report.Supervision != nil {
			changed = withPlainLines(files[name].Data) != withPlainLines(original.files[name].Data)
		}
		if changed && !poolLies && !slices.Contains(toleratesChanges, path.Base(name)) {
			t.Fatalf("%s passes with a changed file %s", original.name, name)
		}
		if !strings.Contains(linesFor(report), "proven") {
			t.Fatal("there is no verdict")
		}
	})
}

// A changed zip file passes only if it has the same files as before.
func FuzzZip(f *testing.F) {
	const name, keyFile = "testdata/page2.zip", "testdata/page2.vkey"
	original := loadSample(f, name, keyFile)
	whole, err := os.ReadFile(name)
	if err != nil {
		f.Fatal(err)
	}
	random, list := rand.New(rand.NewPCG(3, 4)), bytes.Index(whole, []byte("PK\x01\x02"))
	for range 25 {
		f.Add(random.Uint32(), uint16(1), []byte{byte(random.Uint32())})
		f.Add(uint32(list+random.IntN(len(whole)-list)), uint16(1), []byte{byte(random.Uint32())})
	}
	f.Fuzz(func(t *testing.T, position uint32, removed uint16, inserted []byte) {
		changed := save(t, filepath.Join(t.TempDir(), "case.zip"), splice(whole, position, removed, inserted))
		if code, _, _ := verify("--key", keyFile, changed); code != 0 {
			return
		}
		sameData := func(a, b *fstest.MapFile) bool { return bytes.Equal(a.Data, b.Data) }
		if !maps.EqualFunc(loadSample(t, changed, keyFile).files, original.files, sameData) {
			t.Fatal("a zip file with other files passes")
		}
	})
}
