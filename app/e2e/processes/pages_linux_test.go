package processes

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/app/internal/ops/drill"
	"parley/internal/testutil/binaries"
	"parley/internal/testutil/manual"
	"parley/internal/testutil/suite"
)

// step is a block of commands on a page, with the block of output that follows it.
type step struct {
	commands manual.Code
	shown    string
}

var (
	// untilCtrlC matches a command that keeps its terminal.
	untilCtrlC = regexp.MustCompile(`(?m)^(make|parley) sandbox\b`)
	// shownError matches output that ends with an error of parley.
	shownError = regexp.MustCompile(`(?m)^parley: .*\n\z`)
	// progressLine matches the progress that a command prints if it takes some seconds, as on a busy machine.
	progressLine = regexp.MustCompile(`(?m)^parley: [a-z ]+: \d+( of \d+)? (events|rows|MiB|seconds)\b.*\n`)
)

// notForTheShell are the languages of blocks that contain neither commands for the reader's shell nor their output.
var notForTheShell = []string{"html", "log", "powershell", "python", "yaml"}

// stepsOf returns the steps of a page.
func stepsOf(t *testing.T, page manual.Page) (steps []step) {
	for _, code := range page.Code() {
		switch {
		case code.Inline || slices.Contains(notForTheShell, code.Language):
		case code.Language == "sh" || code.Language == "":
			steps = append(steps, step{commands: code})
		case code.Language == "text" && len(steps) > 0 && steps[len(steps)-1].shown == "":
			steps[len(steps)-1].shown = code.Text
		default:
			t.Fatalf("%s: this block has neither commands nor their output", code.Place)
		}
	}
	return steps
}

// follow runs the steps in one shell that begins in dir, on the machine that testdata/reader.sh sets up. Each command
// must succeed unless the page shows its error, and must print what the page shows.
func follow(t *testing.T, steps []step, dir string, environ ...string) {
	suite.Long(t)
	if len(steps) == 0 {
		t.Fatal("there are no commands")
	}
	cannotRun := t.Skipf
	if os.Getenv("CI") != "" && os.Geteuid() == 0 {
		cannotRun = t.Fatalf
	}
	if err := drill.RefusesMachines(); err != nil || os.Geteuid() != 0 {
		cannotRun("it needs root, and namespaces for the ports and directories of the page: %v", err)
	}
	for _, hidden := range []string{"/var/lib/", "/mnt/", "/run/", "/srv/"} {
		if strings.HasPrefix(manual.Root(t), hidden) || strings.HasPrefix(t.TempDir(), hidden) {
			cannotRun("the test hides %s, which contains the checkout or the temporary directory", hidden)
		}
	}
	scratch := t.TempDir()
	script := text(t, "testdata/reader.sh")
	for i, s := range steps {
		commands := untilCtrlC.ReplaceAllString(s.commands.Text, "in_first_terminal $0")
		script += fmt.Sprintf("block=%d\n{\n%s} >\"$SCRATCH/out/$block\" 2>&1\n", i, commands)
	}
	var said strings.Builder
	shell := exec.Command("bash", "-c", script+"exit 0")
	shell.Dir, shell.Stdout, shell.Stderr = dir, &said, &said
	shell.Env = append(environ, "PATH="+os.Getenv("PATH"), "SCRATCH="+scratch, "TMPDIR="+t.TempDir(),
		"PROGRAMS="+binaries.Dir(t), "CHECKOUT="+manual.Root(t))
	ctx, cancel := context.WithTimeout(t.Context(), 8*time.Minute)
	defer cancel()
	if err := drill.Enclose(ctx, shell); err != nil {
		t.Errorf("the shell: %v\n%s", err, &said)
	}
	for i, s := range steps {
		s.check(t, filepath.Join(scratch, "out", fmt.Sprint(i)))
	}
}

// check compares a step with the files that the shell has written for it.
func (s step) check(t *testing.T, file string) {
	printed := progressLine.ReplaceAllString(text(t, file), "")
	printed = strings.TrimPrefix(printed, "\ufeff") // CSV for spreadsheets begins with this invisible mark
	failures, err := os.ReadFile(file + ".failed")
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		t.Fatal(err)
	}
	switch mustFail := shownError.MatchString(s.shown); {
	case mustFail && len(failures) == 0:
		t.Errorf("%s: the page shows an error, but all commands succeed:\n%s", s.commands.Place, printed)
	case !mustFail && len(failures) > 0:
		t.Errorf("%s: %s%s", s.commands.Place, failures, printed)
	case s.shown != "" && !showsOutput(s.shown, printed):
		t.Errorf("%s: the page shows\n%s\nbut the commands print\n%s", s.commands.Place, s.shown, printed)
	}
}

func TestCommandsOfTheReadme(t *testing.T) {
	// The reader has another home directory, and should not download and compile everything again.
	caches, err := exec.Command("go", "env", "GOCACHE", "GOMODCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	build, modules, _ := strings.Cut(strings.TrimSpace(string(caches)), "\n")
	follow(t, stepsOf(t, manual.Read(t, "README.md")), manual.Root(t), "GOCACHE="+build, "GOMODCACHE="+modules)
}

func TestCommandsOfTheTour(t *testing.T) {
	follow(t, stepsOf(t, manual.Read(t, "docs/start/tour.md")), t.TempDir())
}

func TestCommandsOfTheSingleServer(t *testing.T) {
	install := manual.Read(t, "docs/start/single-server.md")
	restore := manual.Read(t, "docs/operate/disaster-recovery.md")
	restore.Text, _, _ = strings.Cut(restore.Text, "\n### Restore a cluster\n") // the single server comes first
	follow(t, append(stepsOf(t, install), stepsOf(t, restore)...), t.TempDir())
}
