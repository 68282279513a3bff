// Command stress repeats tests until a budget of time is spent, and says which ones it did not reach. It reads the
// output of testplan from its standard input. Its arguments are flags for building the test programs.
package main

import (
	"bufio"
	"context"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

var (
	budget  = flag.Duration("for", 10*time.Minute, "how long to start tests; running ones then get a tenth more")
	count   = flag.Int("count", 20, "the most runs of a test")
	workers = flag.Int("workers", 6, "how many packages run side by side")
	hang    = flag.Duration("hang", 20*time.Minute, "after which time a running test program fails")
	goTool  = flag.String("go", "go", "the go command")
	workDir = flag.String("dir", os.TempDir(), "the directory for the test programs")
)

func main() {
	flag.Parse()
	targets, err := readTargets(os.Stdin)
	if err != nil {
		fmt.Fprintln(os.Stderr, "stress:", err)
		os.Exit(2)
	}
	if !stress(targets) {
		os.Exit(1)
	}
}

// stress reports whether all runs that ended have passed, and nobody has interrupted them.
func stress(targets []*target) bool {
	uninterrupted, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	running, kill := context.WithTimeout(uninterrupted, *budget+*budget/10)
	defer kill()
	starting, finish := context.WithTimeout(running, *budget)
	defer finish()

	spread(starting, targets, *workers, *count, func(t *target, tests []string) outcome {
		output, err := runTests(running, t, tests)
		switch {
		case err == nil:
			return passed
		case running.Err() != nil:
			fmt.Fprintf(os.Stdout, "stopped before the end: %s %s\n", t.dir, strings.Join(tests, " "))
			return stopped
		}
		fmt.Fprintf(os.Stdout, "%s\nFAIL\t%s %s: %v\n", output, t.dir, strings.Join(tests, " "), err)
		return failed
	})
	text, ok := report(targets)
	fmt.Fprint(os.Stdout, text)
	return ok && uninterrupted.Err() == nil
}

// readTargets shuffles the packages and their tests, so that the next call reaches others first.
func readTargets(plan io.Reader) ([]*target, error) {
	var targets []*target
	lines := bufio.NewScanner(plan)
	for lines.Scan() {
		words := strings.Fields(lines.Text())
		if len(words) < 2 {
			return nil, fmt.Errorf("the line %q names no package with tests", lines.Text())
		}
		targets = append(targets, &target{dir: words[0], tests: shuffle(words[1:])})
	}
	return shuffle(targets), lines.Err()
}

func shuffle[T any](list []T) []T {
	rand.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	return list
}

// runTests builds the test program of a package before its first run.
func runTests(ctx context.Context, t *target, tests []string) (output []byte, err error) {
	program := filepath.Join(*workDir, t.dir, filepath.Base(t.dir)+".test")
	if t.runs == 0 {
		build := append([]string{"test", "-c", "-o", program}, flag.Args()...)
		if output, err := runGroup(ctx, ".", *goTool, append(build, t.dir)...); err != nil {
			return output, err
		}
	}
	return runGroup(ctx, t.dir, program, "-test.paniconexit0", "-test.parallel="+strconv.Itoa(batchSize),
		"-test.timeout="+hang.String(), "-test.run=^("+strings.Join(tests, "|")+")$")
}

// runGroup runs a command in its own process group. So the nodes and browsers of a stopped test end with it.
func runGroup(ctx context.Context, dir, name string, args ...string) (output []byte, err error) {
	command := exec.CommandContext(ctx, name, args...)
	command.Dir = dir
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	command.Cancel = func() error { return syscall.Kill(-command.Process.Pid, syscall.SIGKILL) }
	command.WaitDelay = 10 * time.Second
	return command.CombinedOutput()
}
