package main

import (
	"archive/zip"
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/compliance/proof"
	"parley/internal/testutil/released"
)

// provenInPart matches the stored proofs, as FIXTURE/NAME, whose format or content leaves a gap.
var provenInPart = regexp.MustCompile(`^all-0\.1\.0/|/0\.1-feed$|/feed-retired$|/0\.[34]-(selection|custodian)|` +
	`-for-0\.4\.zip$|-without-index\.zip$`)

// The proofs and cases that each release made, in all formats, keep their verdicts.
func TestProofsOfReleases(t *testing.T) {
	for _, fixture := range released.Fixtures() {
		old := fixture.Unpack(t)
		for _, path := range proofsIn(t, old) {
			name := fixture.Name() + "/" + filepath.Base(path)
			verdict := "proven:"
			if strings.HasSuffix(name, "/supervision.zip") {
				verdict = "COMPLETE"
			} else if provenInPart.MatchString(name) {
				verdict = "proven in part:"
			}
			code, out, errs := verify("--key", filepath.Join(old, "pool.vkey"), path)
			if code != 0 || !strings.HasPrefix(out, verdict) {
				t.Errorf("%s: exit code %d, want %q\n%s%s", name, code, verdict, out, errs)
			}
		}
	}
}

func proofsIn(t *testing.T, fixture string) []string {
	t.Helper()
	proofs, err := filepath.Glob(filepath.Join(fixture, "proofs", "*"))
	if err != nil || len(proofs) == 0 {
		t.Fatalf("%s has no proofs: %v", fixture, err)
	}
	return proofs
}

// formatName matches the name of a format of proofs, pages or keys, as Go and JSON quote it.
var formatName = regexp.MustCompile(`"parley-[a-z]+/\d+"`)

// A format that no release has written yet needs a zip file in testdata, with a row in storedZips.
func TestStoredProofsHaveEveryFormat(t *testing.T) {
	var stored []string
	for _, fixture := range released.Fixtures() {
		for _, path := range proofsIn(t, fixture.Unpack(t)) {
			stored = append(stored, formatsOfProof(t, path)...)
		}
	}
	for _, c := range storedZips {
		stored = append(stored, formatsOfProof(t, "testdata/"+c.zip+".zip")...)
	}
	for kind := range proofsOfEachKind {
		stored = append(stored, formatsOfProof(t, "testdata/proof5/"+kind+".zip")...)
	}
	known := formatsInFiles(t, os.DirFS("../../compliance/proof"), func(name string) bool {
		return strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go")
	})
	for _, format := range known {
		if !slices.Contains(stored, format) {
			t.Errorf("the verifier knows the format %s, but no stored proof has it", format)
		}
	}
	for _, format := range stored {
		if !slices.Contains(known, format) {
			t.Errorf("a stored proof has the format %s, but compliance/proof does not name it", format)
		}
	}
}

// formatsOfProof returns the formats that a directory or a zip file names.
func formatsOfProof(t *testing.T, path string) []string {
	t.Helper()
	files := os.DirFS(path)
	if strings.HasSuffix(path, ".zip") {
		archive, err := zip.OpenReader(path)
		if err != nil {
			t.Fatal(err)
		}
		defer archive.Close()
		files = archive
	}
	return formatsInFiles(t, files, func(name string) bool { return strings.HasSuffix(name, ".json") })
}

func formatsInFiles(t *testing.T, files fs.FS, isWanted func(name string) bool) (formats []string) {
	t.Helper()
	err := fs.WalkDir(files, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !isWanted(name) {
			return err
		}
		content, err := fs.ReadFile(files, name)
		formats = append(formats, formatName.FindAllString(string(content), -1)...)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return formats
}

// storedZips keep their verdicts. The program of release 0.3.0 wrote those with its number, and page2.zip and
// page2-selection.zip fix the format parley-page/2. Those named page3 fix parley-page/3 and parley-case/4, with a
// withheld room, an attachment, a renamed custodian and a message that he only read.
// selection4.zip fixes parley-selection/4 and its page. case6.zip and selection6.zip fix parley-case/6,
// parley-selection/6 and parley-page/5, with terms, a mention, a withheld message and a withheld room. Earlier releases
// wrote no zip files.
var storedZips = []struct {
	zip, key string
	want     []string
}{
	{"v0.3.0-case", "v0.3.0", []string{"proven: export as csv", "Nothing is missing from what was selected"}},
	{"v0.3.0-selection", "v0.3.0", []string{"proven in part: export as csv"}},
	{"v0.5.0-rtf", "v0.5.0-rtf", []string{"proven: export as jsonl"}}, // RTF in each East Asian code page
	{"page2", "page2", []string{"proven: export as csv", "or written by others in their direct conversations (1)",
		"messages by others: 3 in direct conversations", "Who was in the selected groups",
		`selected group: "Traders", members at the export: 1`,
		`An earlier owner of "ann@example.com" is not included`, "Which addresses belong to one person"}},
	{"page2-selection", "page2", []string{"proven in part: export as csv", "gap: An earlier owner"}},
	{"page3-rsmf", "page3", []string{"export as rsmf", "Which addresses belong to one person",
		"withheld a room with 1 message", "messages imported by admin:root: 1"}},
	{"page3-eml", "page3", []string{"export as eml", "14 received or read in rooms", "withheld a room with 1 message"}},
	{"selection4", "selection4", []string{"proven: export as csv", "the server's index of its records is right",
		"may lack the record of that search", "withheld a room with 4 messages"}},
	{"case6", "case6", []string{"proven: export as csv", "Only listed: 4", "privilege-log.csv"}},
	{"selection6", "case6", []string{"proven: export as rsmf", "Only listed: 4", "privilege-log.csv"}},
}

func TestZipsOfReleases(t *testing.T) {
	nothingMissing := regexp.MustCompile(`Nothing (else )?is missing`)
	for _, c := range storedZips {
		code, out, errs := verify("--key", "testdata/"+c.key+".vkey", "testdata/"+c.zip+".zip")
		words := strings.Join(strings.Fields(out), " ")
		for _, want := range append(c.want, "pages say what the events say") {
			if code != 0 || !strings.Contains(words, want) {
				t.Errorf("%s: exit code %d, want %q in\n%s%s", c.zip, code, want, out, errs)
			}
		}
		if strings.HasSuffix(c.zip, "selection") && nothingMissing.MatchString(words) {
			t.Errorf("%s cannot show that nothing is missing:\n%s", c.zip, out)
		}
	}
}

// proofsOfEachKind has the first words on the proofs in testdata/proof5, which internal/testutil/released/proofs.sh
// wrote in the format parley-proof/5.
var proofsOfEachKind = map[string]string{
	"feed": "proven:", "export": "proven:", "selection": "proven:", "barrier": "proven:", "short_barrier": "proven:",
	"supervision": "COMPLETE",
}

func TestStoredProofsOfEachKind(t *testing.T) {
	for kind, want := range proofsOfEachKind {
		name := "testdata/proof5/" + kind + ".zip"
		code, out, errs := verify("--key", "testdata/proof5/pool.vkey", name)
		if code != 0 || !strings.HasPrefix(out, want) {
			t.Errorf("%s: exit code %d, want %q\n%s%s", kind, code, want, out, errs)
		}
		files := loadSample(t, name, "testdata/proof5/pool.vkey").files
		statement := cmp.Or(files[proof.FileProof], files[proof.PageDir+"/"+proof.FileProof])
		if p, err := proof.ParseProof(statement.Data); err != nil || p.Kind != proof.Kind(kind) {
			t.Errorf("%s: %+v, %v", kind, p, err)
		}
	}
}

// wall3.zip fixes parley-wall/3, the short proof of a barrier, with its report and its part of the index.
func TestShortProofOfAWall(t *testing.T) {
	code, out, errs := verify("--key", "testdata/wall3.vkey", "--complete", "testdata/wall3.zip")
	for _, want := range []string{"indirect access to review", "from event 27 on", "were open at the start (2)"} {
		if code != 0 || !strings.Contains(out, want) {
			t.Errorf("exit code %d, want %q in\n%s%s", code, want, out, errs)
		}
	}
}
