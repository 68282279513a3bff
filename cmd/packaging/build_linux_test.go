package packaging

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// makeSandbox runs `make sandbox` with a shell script in place of Go, and returns the lines that are not make's own.
// The script builds nothing, so make must fail.
func makeSandbox(t *testing.T, script string) []string {
	t.Helper()
	dir := t.TempDir()
	goCommand := filepath.Join(dir, "go")
	if script != "" {
		if err := os.WriteFile(goCommand, []byte("#!/bin/sh\n"+script), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	out, err := run("../..", "make", "sandbox", "GO="+goCommand, "BIN="+dir)
	if err == nil {
		t.Fatalf("make succeeded:\n%s", out)
	}
	var lines []string
	for line := range strings.Lines(out) {
		if !strings.HasPrefix(line, "make: ") {
			lines = append(lines, strings.TrimSpace(line))
		}
	}
	return lines
}

func TestSandboxNamesAMissingOrOldGo(t *testing.T) {
	const cannotFetchToolchain = `[ "$GOTOOLCHAIN" = local ] || { echo toolchain not available >&2; exit 1; }; `
	for _, c := range []struct{ script, want string }{
		{"", "found no working"},
		{"echo go version go1.9.7 linux/amd64", "found Go 1.9:"},
		{cannotFetchToolchain + "echo go version go1.25rc1 linux/amd64", "found Go 1.25:"},
	} {
		lines := makeSandbox(t, c.script)
		if len(lines) != 1 || !strings.HasPrefix(lines[0], "parley needs Go") || !strings.Contains(lines[0], c.want) {
			t.Errorf("got %q, want one line with %q", lines, c.want)
		}
	}
}

func TestSandboxShowsProgressAndCompilerErrors(t *testing.T) {
	lines := makeSandbox(t, `case $1 in
		version) echo go version go1.100.0 linux/amd64 ;;
		list) printf 'errors\nparley/log\n' ;;
		build) printf 'errors\nlog.go:1: syntax error\n' >&2; exit 1 ;;
		esac`)
	if len(lines) != 3 || !strings.Contains(lines[1], "package 1 of 2") || lines[2] != "log.go:1: syntax error" {
		t.Errorf("got %q, want a heading, the progress and the error", lines)
	}
}

func TestInstallAfterSandboxNeedsNoGo(t *testing.T) {
	bin, prefix := t.TempDir(), t.TempDir()
	for _, built := range [][]string{{"parley", "parley-verify"}, {"parley-verify.html"}} {
		for _, name := range built {
			file, afterAllSources := filepath.Join(bin, name), time.Now().Add(time.Hour)
			err := os.WriteFile(file, []byte("#!/bin/sh\n"), 0o755)
			if err := errors.Join(err, os.Chtimes(file, afterAllSources, afterAllSources)); err != nil {
				t.Fatal(err)
			}
		}
		out := must(t, "../..", "make", "install", "GO=false", "BIN="+bin, "PREFIX="+prefix)
		_, err := os.Stat(filepath.Join(prefix, "share/parley/parley-verify.html"))
		hasPage := built[0] == "parley-verify.html"
		if (err == nil) != hasPage || strings.Contains(out, "parley-verify.html is missing") == hasPage {
			t.Errorf("after building %s: %v\n%s", built, err, out)
		}
	}
}
