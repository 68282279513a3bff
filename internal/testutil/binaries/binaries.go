// Package binaries gives tests the programs parley and parley-verify, built from this source tree.
package binaries

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"parley/internal/base/panics"
)

// builtEnv names the directory into which scripts/test.sh has built the programs.
const builtEnv = "TEST_PROGRAMS"

// ClockVariable is the environment variable with which a test can set the clock of a program that has the LinkFlags.
const ClockVariable = "TEST_CLOCK_FILE"

// LinkFlags keeps the nodes of a program from warning of the host's disk, and lets tests set their clock.
// scripts/steps.sh has the same flags.
const LinkFlags = "-ldflags=-X=parley/app/internal/node/health.HostDiskIgnored=yes " +
	"-X=parley/app/internal/node.testClockVariable=" + ClockVariable

// buildShared builds the programs once for all tests of a package, and returns their directory. Run sets it.
var buildShared func() (string, error)

// Run runs the tests of a package, which then share one build, and returns the exit code. It is for TestMain.
// The tests fail if a node in their process has contained a panic.
func Run(m *testing.M) int {
	dir, err := os.MkdirTemp("", "parley-programs-")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer os.RemoveAll(dir)
	buildShared = sync.OnceValues(func() (string, error) { return dir, Build(dir) })
	return FailAfterPanics(m.Run())
}

// FailAfterPanics returns an exit code, or 1 if a node in this process has contained a panic.
func FailAfterPanics(code int) int {
	if count := panics.InProcess(); count > 0 {
		fmt.Fprintf(os.Stderr, "FAIL: nodes have contained %d panics; the last one: %s", count, panics.Last())
		return 1
	}
	return code
}

// ContainedPanic returns an error if the server log of a node's process reports a panic.
func ContainedPanic(serverLog string) error {
	if at := strings.Index(serverLog, panics.LogMessage); at >= 0 {
		return fmt.Errorf("%.4000s", serverLog[at:])
	}
	return nil
}

// Dir returns the directory of the programs. Outside scripts/test.sh it builds them: once if the package uses Run, or
// else for each call.
func Dir(t testing.TB) string {
	t.Helper()
	dir := os.Getenv(builtEnv)
	var err error
	switch {
	case dir != "":
	case buildShared != nil:
		dir, err = buildShared()
	default:
		dir = t.TempDir()
		err = Build(dir)
	}
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// Parley returns the path of the program parley in Dir.
func Parley(t testing.TB) string {
	t.Helper()
	return filepath.Join(Dir(t), "parley")
}

// Build builds the programs into an existing directory, with further flags of go build.
func Build(dir string, flags ...string) error {
	build := exec.Command("go", "build", LinkFlags, "-o", dir)
	build.Args = append(build.Args, flags...)
	build.Args = append(build.Args, "parley/cmd/parley", "parley/cmd/parley-verify")
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", build, err, out)
	}
	return nil
}
