package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/internal/version"
)

func TestVersion(t *testing.T) {
	if code, out, errs := verify("--version"); code != 0 || out != "parley-verify "+version.Number+"\n" {
		t.Errorf("exit code %d: %s%s", code, out, errs)
	}
}

func TestOptionsInAnyOrder(t *testing.T) {
	dir := t.TempDir()
	witness, request := filepath.Join(dir, "w.key"), "testdata/v2.request"
	for _, args := range [][]string{
		{page1, "--key", page1Key},
		{"--complete", page1, "-key=" + page1Key, "--from", "1"},
		{"--key", page1Key, "--", page1},
		{"witness-key", "w.example", "--algorithm", "ed25519", witness},
		{"cosign", "--first", request, "--witness", witness, "--key", "testdata/v2.vkey", "--state", dir},
		{"--witness", witness, "--line", "cosign", "--key", "testdata/v2.vkey", request, "--state", dir},
	} {
		if code, out, errs := verify(args...); code != 0 || out == "" {
			t.Errorf("%q: exit code %d: %s%s", args, code, out, errs)
		}
	}
	for want, args := range map[string][]string{
		"needs an argument":   {page1, "--key"},
		"with --key":          {page1, page1Key},
		"give one zip file":   {"--key", page1Key, "--", page1, "--quiet"},
		"mean --complete?":    {page1, "--compelte", "--key", page1Key},
		"open cosign":         {"--key", page1Key, "cosign"},
		"a folder, not a key": {"--key", "testdata/v1", page1Key},
	} {
		if code, _, errs := verify(args...); code != 2 || !strings.Contains(errs, want) {
			t.Errorf("%q: exit code %d, want %q in %s", args, code, want, errs)
		}
	}
}

// A switch that is not listed would take the next argument for its value.
func TestAllSwitchesAreListed(t *testing.T) {
	option := regexp.MustCompile(`(?m)^  -(\S+)(.*)$`)
	for _, name := range []string{"--help", "cosign", "witness-key"} {
		_, _, help := verify(name, "--help")
		options := option.FindAllStringSubmatch(help, -1)
		if len(options) == 0 {
			t.Errorf("%s has no options: %s", name, help)
		}
		for _, match := range options {
			if slices.Contains(switches, match[1]) != (match[2] == "") {
				t.Errorf("%s: switches is wrong about %s", name, match[0])
			}
		}
	}
}

func TestSummaryAndDetails(t *testing.T) {
	for option, hasReport := range map[string]bool{"--summary": false, "--details": true} {
		code, out, errs := verify(option, "--key", "testdata/wall1.vkey", "testdata/wall1.zip")
		if code != 0 || !strings.HasPrefix(out, "Proven") || !strings.Contains(out, "Key fingerprint: ") ||
			strings.Contains(out, "\nHELD: ") != hasReport || strings.Contains(out, "--details") == hasReport {
			t.Errorf("%s: exit code %d\n%s%s", option, code, out, errs)
		}
	}
	if code, out, _ := verify("--summary", "--quiet", "--key", page1Key, page1); code != 0 || out != "" {
		t.Errorf("--quiet: exit code %d\n%s", code, out)
	}
}

func TestPipeIsNoTerminal(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	defer w.Close()
	if isTerminal(w) {
		t.Error("programs would get the summary")
	}
}

func TestLinesSayThatALossIsNotRuledOut(t *testing.T) {
	const stored = "../../compliance/proof/testdata/v0.5.0/"
	for name, want := range map[string]bool{"selection-before.zip": true, "export-after.zip": false} {
		code, out, errs := verify("--key", stored+"pool.vkey", stored+name)
		if code != 0 || strings.Contains(out, "not ruled out") != want {
			t.Errorf("%s: exit code %d\n%s%s", name, code, out, errs)
		}
	}
}
