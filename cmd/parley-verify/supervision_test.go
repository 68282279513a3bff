package main

import (
	"archive/zip"
	"bytes"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The zip files have the format parley-supervision/1, and TestSupervisionSamples in compliance/proof wrote them. All
// later versions must write the same page and CSV files from them.
func TestReportOfASupervision(t *testing.T) {
	const complete, incomplete = "testdata/supervision1.zip", "testdata/supervision1-incomplete.zip"
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{complete}, 0,
			`^COMPLETE: supervision (?s:.*)\nproven in part: .*\ngap: (?s:.*)\ncheckpoint: contoso.test, .*\n$`},
		{[]string{"--quiet", "--from", "2026-03-03", "--to", "2026-03-04", complete}, 0, `^$`},
		{[]string{"--to", "2026-03-31", complete}, 1, `^proof.json: is about the supervision .* cover 2026-03-31\n$`},
		{[]string{"--complete", complete}, 1, `^supervision: Period 4 is open .* 31 messages`},
		{[]string{incomplete}, 1, `^INCOMPLETE: (?s:.*)without its seed(?s:.*)they were no reviewer`},
		{[]string{"--quiet", incomplete}, 1, `^entries: the review is not complete\n$`},
	} {
		code, out, errs := verify(append([]string{"--key", "testdata/wall1.vkey"}, c.args...)...)
		if code != c.code || !regexp.MustCompile(c.want).MatchString(out) {
			t.Errorf("%v: exit code %d, want %d and %s\n%s%s", c.args, code, c.code, c.want, out, errs)
		}
	}
}

// draw.py was written from docs/spec/supervision-format.md alone.
func TestIndependentScriptReproducesTheDraw(t *testing.T) {
	if _, err := exec.LookPath("python3"); err != nil && os.Getenv("CI") != "true" {
		t.Skip("needs python3")
	}
	const report = "testdata/supervision1-incomplete.zip"
	for _, c := range []struct {
		file string
		code int
		want string
	}{
		{report, 0, "6 periods, 35 messages, 8 drawn"},
		{zipWithReplacement(t, report, "items.csv", "1-90,4,90,", "1-91,4,91,"), 1, "period 4: the report draws"},
		{zipWithReplacement(t, report, "periods.csv", ",0404", ",0405"), 1, "period 4: the seed has another hash"},
		{zipWithReplacement(t, report, "population.csv", "\n4,91,", "\n5,91,"), 1, "period 4: 30 messages, not 31"},
	} {
		script := exec.CommandContext(t.Context(), "python3", "testdata/draw.py", c.file)
		out, err := script.CombinedOutput()
		if script.ProcessState.ExitCode() != c.code || !strings.HasPrefix(string(out), c.want) {
			t.Errorf("want exit code %d and %q, got %v: %s", c.code, c.want, err, out)
		}
	}
}

// zipWithReplacement returns the path of a copy of a zip file, in one of whose files a text is replaced.
func zipWithReplacement(t *testing.T, path, name, old, with string) string {
	t.Helper()
	original, err := zip.OpenReader(path)
	if err != nil {
		t.Fatal(err)
	}
	defer original.Close()
	var copied bytes.Buffer
	archive := zip.NewWriter(&copied)
	for _, file := range original.File {
		content, readErr := fs.ReadFile(original, file.Name)
		w, createErr := archive.Create(file.Name)
		if err := errors.Join(readErr, createErr); err != nil {
			t.Fatal(err)
		}
		if file.Name == name {
			content = bytes.Replace(content, []byte(old), []byte(with), 1)
		}
		if _, err := w.Write(content); err != nil {
			t.Fatal(err)
		}
	}
	changed := filepath.Join(t.TempDir(), "changed.zip")
	if err := errors.Join(archive.Close(), os.WriteFile(changed, copied.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	return changed
}
