package compliance_test

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"parley/compliance"
	"parley/internal/export/rsmf"
)

var (
	rsmfSchema    = flag.String("rsmf.schema", "", "Relativity's rsmf_schema_2_0_0.json")
	rsmfValidator = flag.String("rsmf.validator", "", "the sample program of Relativity's validator, for Mono")
)

func TestRSMFValidator(t *testing.T) {
	if *rsmfValidator == "" || *rsmfSchema == "" {
		t.Skip("needs -rsmf.validator and -rsmf.schema; see scripts/peers.sh")
	}
	folder, files := t.TempDir(), 0
	save := func(dir fstest.MapFS) {
		for name := range rsmfFiles(t, dir) {
			files++
			noError(t, os.WriteFile(filepath.Join(folder, fmt.Sprint(files, name)), dir[name].Data, 0o600))
		}
	}
	eachRSMFExport(t, func(_ string, _ rsmf.Limits, dir fstest.MapFS) { save(dir) })
	eachRandomRSMFExport(t, func(_ *history, dir fstest.MapFS) { save(dir) })
	w, first := comingAndGoing(t)
	l := newLedger(t, w.World, 0)
	// Berg is a custodian who comes late, and has a comma in his name.
	for _, people := range [][]string{{"berg"}, {"alice", "berg"}} {
		dir, _ := l.exportAs(t, rsmfKind, nil, compliance.Asked{First: first, People: people}, w.Head())
		save(dir)
	}

	validator := exec.CommandContext(t.Context(), "mono", *rsmfValidator, folder)
	validator.Dir = t.TempDir()
	out, err := validator.CombinedOutput()
	if passed := strings.Count(string(out), ": Passed\n"); err != nil || passed != files {
		warnings, unread := os.ReadFile(filepath.Join(validator.Dir, "rsmf.validation.log.txt"))
		out = regexp.MustCompile(`.*: Passed\n`).ReplaceAll(out, nil)
		t.Fatalf("%d of %d files pass (%v, %v):\n%.4000s\n%.1000s", passed, files, err, unread, warnings, out)
	}
	paths, err := filepath.Glob(filepath.Join(folder, "*"))
	noError(t, err)
	arguments := append([]string{"testdata/check_rsmf.py", *rsmfSchema}, paths...) // Python's mail parser is stricter
	if out, err := exec.CommandContext(t.Context(), "/usr/bin/python3", arguments...).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out[max(0, len(out)-2000):])
	}
	t.Logf("%d files pass without a warning", files)
}
