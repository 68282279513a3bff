package main

import (
	"regexp"
	"strings"
	"testing"
)

// The zip files have the format parley-wall/1. All later versions must write the same reports from them.
func TestProofOfAWall(t *testing.T) {
	const held, breached, restored = "testdata/wall1.zip", "testdata/wall1-breached.zip", "testdata/wall1-restored.zip"
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{held}, 0, `^proven: .* barrier held(?s:.*)\n\nHELD: wall "Deals"(?s:.*)` +
			`approved by admin:oscar(?s:.*)\ncheckpoint: contoso.test, \d+ events, root \S+\n$`},
		{[]string{"--quiet", "--complete", "--from", "2026-03-03", "--to", "2026-03-03", held}, 0, `^$`},
		{[]string{"--from", "2026-03-02", held}, 1, `^proof.json: is about the wall from 2026-03-02T09:34.* does not cover 2026-03-02\n$`},
		{[]string{"--to", "2026-03-04", held}, 1, `does not cover 2026-03-04\n$`},
		{[]string{"--from", "1", held}, 1, `does not cover 1\n$`},
		{[]string{restored}, 0, `^proven in part: .*The remaining records show(?s:.*)\ngap: (?s:.*)` +
			`\n\nHELD(?s:.*)\nNOT COVERED: from 2026-03-04 09:48`},
		{[]string{"--complete", restored}, 1, `^wall: the pool was restored or recovered, and any events from 2026-03-04T09:48.* to 2026-03-04T10:48`},
		{[]string{breached}, 1, `^entries: the information barrier did not hold; breaches: 1\n\nNOT HELD(?s:.*)` +
			`room "Town hall": bea@contoso.test \(side B\) read the history, and it is frozen\n`},
		{[]string{"--quiet", breached}, 1, `^entries: the information barrier did not hold; breaches: 1\n$`},
	} {
		code, out, errs := verify(append([]string{"--key", "testdata/wall1.vkey"}, c.args...)...)
		if code != c.code || !regexp.MustCompile(c.want).MatchString(out) {
			t.Errorf("%v: exit code %d, want %d and %s\n%s%s", c.args, code, c.code, c.want, out, errs)
		}
	}
}

// The proof was requested with --since 2020-01-01, years before the wall was set.
func TestPeriodThatBeginsBeforeTheWall(t *testing.T) {
	const gap = "the barrier was not in force from 2020-01-01"
	code, out, errs := verify("--key", "testdata/wall2-early.vkey", "testdata/wall2-early.zip")
	if code != 0 || !regexp.MustCompile(`^proven in part: .*\ngap: .* not in force from 1 Jan 2020`).MatchString(out) {
		t.Errorf("exit code %d\n%s%s", code, out, errs)
	}
	code, out, errs = verify("--key", "testdata/wall2-early.vkey", "--complete", "testdata/wall2-early.zip")
	if code != 1 || !regexp.MustCompile(`^wall: `+gap).MatchString(out) {
		t.Errorf("--complete: exit code %d\n%s%s", code, out, errs)
	}
}

// The zip file has the format parley-wall/2 and the story of TestReportWithEveryFinding in compliance/proof. All later
// versions must write the same report from it.
func TestProofOfAWallWithFindings(t *testing.T) {
	want := regexp.MustCompile(`^proven: .* barrier held(?s:.*)\nTO REVIEW: ` +
		`(?s:.*)\(had left side A\)(?s:.*): perhaps `)
	code, out, errs := verify("--key", "testdata/wall1.vkey", "testdata/wall2.zip")
	if code != 0 || !want.MatchString(out) {
		t.Errorf("exit code %d\n%s%s", code, out, errs)
	}
}

// The same for parley-wall/4.
func TestProofOfAWallWithIndirectAccess(t *testing.T) {
	want := regexp.MustCompile(`^proven: .* indirect access to review(?s:.*)set the password(?s:.*)tried to use`)
	code, out, errs := verify("--key", "testdata/wall1.vkey", "testdata/wall4.zip")
	if code != 0 || !want.MatchString(out) {
		t.Errorf("exit code %d\n%s%s", code, out, errs)
	}
}

func TestOlderReportOfAWallSaysWhatItLacks(t *testing.T) {
	for file, want := range map[string]bool{"wall1.zip": true, "wall2.zip": true, "wall4.zip": false} {
		code, out, errs := verify("--key", "testdata/wall1.vkey", "testdata/"+file)
		if code != 0 || strings.Contains(out, "\nnot checked: indirect access") != want {
			t.Errorf("%s: exit code %d\n%s%s", file, code, out, errs)
		}
	}
}
