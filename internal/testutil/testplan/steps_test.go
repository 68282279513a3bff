package main

import (
	"os/exec"
	"regexp"
	"testing"
)

// The scripts go on after a step that fails, and fail at their end.
func TestSteps(t *testing.T) {
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip("the scripts need bash")
	}
	const script = `
		source ../../../scripts/steps.sh
		step_bad() { (exit 77); echo "after the failure"; }
		step_good_one() { echo "it ran"; }
		step_untried() { not_tried "no kernel"; echo "after the end"; }
		run_steps "bad good-one untried" "$@"`
	for _, c := range []struct {
		steps []string
		code  int
		want  string
	}{
		{[]string{"untried"}, 0, `^== untried\nnot tried: no kernel\n\n +not tried +\d+ s +untried\n$`},
		{nil, 1, `FAILED +\d+ s +bad\n +ok +\d+ s +good-one\n +not tried +\d+ s +untried\n$`},
		{[]string{"bad", "good-one"}, 1,
			`^== bad\n== good-one\nit ran\n\n +FAILED +\d+ s +bad\n +ok +\d+ s +good-one\n$`},
		{[]string{"good-one"}, 0, `^== good-one\nit ran\n\n +ok +\d+ s +good-one\n$`},
		{[]string{"good-one", "other"}, 2, `^there is no step other, only: bad good-one untried\n$`},
	} {
		bash := exec.Command("bash", append([]string{"-c", script, "test"}, c.steps...)...)
		out, err := bash.CombinedOutput()
		if bash.ProcessState.ExitCode() != c.code || !regexp.MustCompile(c.want).Match(out) {
			t.Errorf("%v: %v, want the exit code %d and %s:\n%s", c.steps, err, c.code, c.want, out)
		}
	}
}
