package main

import (
	"path/filepath"
	"strings"
	"testing"

	"parley/internal/testutil/released"
)

// The proofs and cases that each release made, in all formats, stay valid.
func TestProofsOfReleases(t *testing.T) {
	for _, version := range released.Versions {
		old := released.UnpackAll(t, version)
		proofs, err := filepath.Glob(filepath.Join(old, "proofs", "*"))
		if err != nil || len(proofs) < 5 {
			t.Fatalf("%s: %v, %v", version, proofs, err)
		}
		for _, dir := range proofs {
			verdict := "proven"
			switch filepath.Base(dir) {
			case "supervision.zip":
				verdict = "COMPLETE"
			case "feed-retired":
				verdict = "proven in part"
			}
			code, out, errs := verify("--key", filepath.Join(old, "pool.vkey"), dir)
			if code != 0 || !strings.HasPrefix(out, verdict) {
				t.Errorf("%s, %s: exit code %d\n%s%s", version, filepath.Base(dir), code, out, errs)
			}
		}
	}
}

// Zip files keep their verdicts. The program of release 0.3.0 wrote those with its number, and page2.zip and
// page2-selection.zip fix the format parley-page/2. Those named page3 fix parley-page/3 and parley-case/4, with a
// withheld room, an attachment, a renamed custodian and a message that he only read.
// selection4.zip fixes parley-selection/4 and its page. case6.zip and selection6.zip fix parley-case/6,
// parley-selection/6 and parley-page/5, with terms, a mention, a withheld message and a withheld room. Earlier releases
// wrote no zip files.
func TestZipsOfReleases(t *testing.T) {
	for _, c := range []struct {
		zip, key string
		want     []string
	}{
		{"v0.3.0-case", "v0.3.0", []string{"proven: case as csv", "nothing missing that this filter selects"}},
		{"v0.3.0-selection", "v0.3.0", []string{"proven in part: case as csv"}},
		{"v0.5.0-rtf", "v0.5.0-rtf", []string{"proven: case as jsonl"}}, // RTF in each East Asian code page
		{"page2", "page2", []string{"proven: case as csv", "or written by others in their direct conversations (1)",
			"3 messages are by others", `were the members of group "Traders"`,
			`left out: an earlier owner of "ann@example.com"`, "which addresses belong to one author"}},
		{"page2-selection", "page2", []string{"proven in part: case as csv", "left out: an earlier owner"}},
		{"page3-rsmf", "page3", []string{"case as rsmf", "are one participant", "withheld: 1 message"}},
		{"page3-eml", "page3", []string{"case as eml", "read by them in rooms (2)", "withheld: 1 message"}},
		{"selection4", "selection4", []string{"proven: case as csv", "nothing else missing that this filter selects",
			"rests on the index", "not covered: searches", "withheld: "}},
		{"case6", "case6", []string{"proven: case as csv", "listed without their texts: 4", "privilege log"}},
		{"selection6", "case6", []string{"proven: case as rsmf", "listed without their texts: 4", "privilege log"}},
	} {
		code, out, errs := verify("--key", "testdata/"+c.key+".vkey", "testdata/"+c.zip+".zip")
		words := strings.Join(strings.Fields(out), " ")
		for _, want := range append(c.want, "the page says what the events say") {
			if code != 0 || !strings.Contains(words, want) {
				t.Errorf("%s: exit code %d, want %q in\n%s%s", c.zip, code, want, out, errs)
			}
		}
		if strings.HasSuffix(c.zip, "selection") && strings.Contains(words, "nothing missing") {
			t.Errorf("%s cannot show that nothing is missing:\n%s", c.zip, out)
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
