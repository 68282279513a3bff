package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// runScript runs a script that has the functions of scripts/steps.sh, and returns its output and its exit code.
func runScript(t *testing.T, script string, args ...string) (string, int) {
	t.Helper()
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip("the scripts need bash")
	}
	bash := exec.Command("bash", "-c", "source ../../../scripts/steps.sh\n"+script, "test")
	bash.Args = append(bash.Args, args...)
	out, err := bash.CombinedOutput()
	if bash.ProcessState == nil {
		t.Fatal(err)
	}
	return string(out), bash.ProcessState.ExitCode()
}

// The scripts go on after a step that fails, and fail at their end.
func TestSteps(t *testing.T) {
	const script = `
		step_bad() { (exit 77); echo "after the failure"; }
		step_good_one() { echo "it ran" >&2; }
		step_untried() { not_tried "no kernel"; echo "after the end"; }
		run_steps "bad good-one untried" "$@"`
	const (
		head    = `\n +result +elapsed +processor +step\n`
		bad     = ` +FAILED +\d+ s +\d+ s +bad\n`
		good    = ` +ok +\d+ s +\d+ s +good-one\n`
		untried = ` +not tried +\d+ s +\d+ s +untried\n`
	)
	for _, c := range []struct {
		steps []string
		code  int
		want  string
	}{
		{[]string{"untried"}, 0, `^== untried\nnot tried: no kernel\n` + head + untried + `$`},
		{nil, 1, head + bad + good + untried + `$`},
		{[]string{"bad", "good-one"}, 1, `^== bad\n== good-one\nit ran\n` + head + bad + good + `$`},
		{[]string{"good-one"}, 0, `^== good-one\nit ran\n` + head + good + `$`},
		{[]string{"good-one", "other"}, 2, `^there is no step other, only: bad good-one untried\n$`},
	} {
		out, code := runScript(t, script, c.steps...)
		if code != c.code || !regexp.MustCompile(c.want).MatchString(out) {
			t.Errorf("%v: the exit code is %d, want %d and %s:\n%s", c.steps, code, c.code, c.want, out)
		}
	}
}

// Whatever the number of commits, ten runs on a machine take all parts. A part that has not passed comes again.
func TestTenRunsTakeAllParts(t *testing.T) {
	const script = `
		cache=$1/new
		for commits in 27 27 37 3 0 47 47 58 68 9 10; do
			git() { echo $commits; }
			part=$(next_part)
			[ "$(next_part)" = "$part" ]
			echo "$part"
			remember_passed_part "$part"
		done`
	out, code := runScript(t, script, t.TempDir())
	if want := strings.Fields("8 9 10 1 2 3 4 5 6 7 8"); code != 0 || !slices.Equal(strings.Fields(out), want) {
		t.Errorf("the exit code is %d, and the parts are %q; want %v", code, out, want)
	}
}

// A planned run takes the tests of each package from its own line, and fails if one fails.
func TestPlannedRunChoosesTestsByPackage(t *testing.T) {
	program := filepath.Join(t.TempDir(), "tests")
	if err := os.WriteFile(program, []byte("#!/bin/sh\necho \"$@\"\nexit 3\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	const script = `
		program=$1
		testplan() { printf '%s\n' "./log/event TestC" "./log TestA TestB" ./search; }
		like_go_test() {
			local wrapper=${*:4:1} dir code=0
			for dir in "${@:5}"; do
				(cd "$dir" && eval "$wrapper $program -test.short") || code=$?
			done
			return $code
		}
		planned core like_go_test`
	out, code := runScript(t, script, program)
	const want = "-test.short -test.run=^(TestC)$\n-test.short -test.run=^(TestA|TestB)$\n-test.short\n"
	if code != 3 || !strings.HasPrefix(out, want) || !strings.Contains(out, " log/event\n") {
		t.Errorf("the exit code is %d, want 3, a table of times, and %q:\n%s", code, want, out)
	}
}

func TestTableOfTimesHasTheLargestFirst(t *testing.T) {
	const script = `print_times <<-EOF
		1.000 0.500 compile parley/log [parley/log.test]
		0.250 0.250 compile parley/log/event [parley/log.test]
		2,000 1,000 link parley/log.test
		4.000 1.000 run parley/log
		0.100 0.100 compile parley/search
		20.000 1.000 run parley/search
		3.000 0.000 asm golang.org/x/sys/unix
		EOF`
	out, _ := runScript(t, script)
	const want = `Seconds of processor time: all compile link run package
		34.2 5.2 3.0 26.0 (all packages)
		21.2 0.2 0.0 21.0 search
		10.0 2.0 3.0 5.0 log
		3.0 3.0 0.0 0.0 (libraries)`
	if !slices.Equal(strings.Fields(out), strings.Fields(want)) {
		t.Errorf("want %s:\n%s", want, out)
	}
}

func TestSomeLintersCountOnlyOnNewLines(t *testing.T) {
	const script = `awk -v linters='errcheck|lll' -f scripts/findings.awk <(echo a.go:10) <(echo "$1")`
	for finding, counts := range map[string]bool{
		"a.go:10:1: too long (lll)":         true,
		"a.go:9:1: too long (lll)":          false,
		"a.go:11:2: not checked (errcheck)": false,
		"b.go:10:1: too long (lll)":         false,
		"b.go:1:1: copies a lock (govet)":   true,
		"could not import log":              true,
	} {
		out, code := runScript(t, script, finding)
		if (code == 1) != counts || (out == finding+"\n") != counts {
			t.Errorf("%s: the exit code is %d, and the output %q", finding, code, out)
		}
	}
}

func TestMovedLinesAreNotNew(t *testing.T) {
	const long = "(firstArgument, secondArgument, thirdArgument, fourthArgument, fifthArgument, sixthArgument)"
	patch := strings.Join([]string{
		"--- a/a.go", "+++ b/a.go", "@@ -1,4 +0,0 @@",
		"-if err := closeEverything(); err != nil {", "-\treturn err", "-}", "-compare" + long,
		"--- /dev/null", "+++ b/b.go", "@@ -0,0 +11,6 @@",
		"+begin()",
		"+\tif err := closeEverything(); err != nil {", "+\t\treturn err", "+\t}",
		"+rows.Compare" + long,
		"+return err",
	}, "\n")
	out, code := runScript(t, `awk -f scripts/moved.awk <(echo "$1") <(echo "$1")`, patch)
	if want := "b.go:11\nb.go:16\n"; code != 0 || out != want {
		t.Errorf("the exit code is %d, and the new lines are %q; want %q", code, out, want)
	}
}
