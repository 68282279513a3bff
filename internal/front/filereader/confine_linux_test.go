//go:build amd64 || arm64

package filereader

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"parley/internal/text/filetext"
	"parley/internal/text/filetext/pdf"
)

// A faulty child is confined like any other. Then it does what its file says: the name of a fault, and an argument.
const faultyChild = "parley-faulty-reader"

// The process parentOfChild stands for a node.
const parentOfChild = "parley-parent-of-reader"

func init() {
	actAsChild(faultyChild, func(_ task, size int64, _ *pdf.Reader) filetext.Result {
		order, _ := io.ReadAll(io.NewSectionReader(os.Stdin, 0, size))
		name, argument, _ := strings.Cut(string(order), " ")
		return filetext.Result{Outcome: filetext.Complete, Text: fmt.Sprint(faults[name](argument))}
	})
	if os.Args[0] == parentOfChild {
		reader := faultyReader()
		reader.limits.Idle = time.Hour
		_, _ = reader.Read(context.Background(), os.Stdin, "", true) // the test kills this process meanwhile
		os.Exit(0)
	}
}

var faults = map[string]func(argument string) any{
	"panic":   func(text string) any { panic(text) },
	"exit":    func(string) any { syscall.Exit(0); return nil }, // os.Exit sleeps under the race detector
	"sleep":   func(string) any { time.Sleep(time.Hour); return nil },
	"recurse": func(string) any { return recurse(0) },
	"spin": func(string) any {
		for {
			runtime.Gosched()
		}
	},
	"babble": func(string) any {
		for {
			os.Stdout.WriteString("read\n" + tooLong)
		}
	},
	"allocate-at-once": func(string) any {
		runtime.KeepAlive(make([]byte, 2<<30+len(os.Args)))
		return nil
	},
	"allocate": func(string) any {
		var kept [][]byte
		for range 2 << 10 {
			kept = append(kept, make([]byte, 1<<20))
		}
		return len(kept)
	},
	"work": func(string) any { // for longer than it may be idle, and with new threads
		for begin := time.Now(); time.Since(begin) < 2*time.Second; {
			done := make(chan bool)
			go func() {
				runtime.LockOSThread()
				runtime.GC()
				close(done)
			}()
			<-done
		}
		return "done"
	},

	"environment": func(string) any { return os.Environ() },
	"open":        func(path string) any { return onNewThread(func() error { return errOf(unix.Open(path, 0, 0)) }) },
	"remove":      func(path string) any { return onNewThread(func() error { return unix.Unlink(path) }) },
	"socket":      func(string) any { return errOf(unix.Socket(unix.AF_INET, unix.SOCK_STREAM, 0)) },
	"signal":      func(pid string) any { return unix.Kill(number(pid), 0) },
	"signal-node": func(pid string) any { return unix.Tgkill(number(pid), number(pid), 0) },
	"write":       func(fd string) any { return errOf(unix.Write(number(fd), []byte("x"))) },
	"map":         func(string) any { return errOf(unix.Mmap(0, 0, 1, unix.PROT_WRITE, unix.MAP_SHARED)) },
	"run":         func(path string) any { return unix.Exec(path, nil, nil) },
}

func recurse(depth int) int {
	if depth < 0 {
		return 0
	}
	return recurse(depth+1) + 1
}

func errOf[T any](_ T, err error) error { return err }

func number(text string) int {
	value, _ := strconv.Atoi(text)
	return value
}

// onNewThread leaves the main thread, which has installed the filter.
func onNewThread(call func() error) error {
	result := make(chan error)
	go func() { result <- call() }()
	return <-result
}

func faultyReader() *Reader {
	reader := New(Config{})
	reader.childName = faultyChild
	reader.limits.MemoryBytes = 256 << 20
	return reader
}

func TestFaultsOfTheChildFailTheFile(t *testing.T) {
	for fault, reason := range map[string]string{
		"panic":            "exit status 2",
		"exit":             "<nil>",
		"sleep":            errStalled.Error(),
		"recurse":          "exit status 2",
		"spin":             "killed",
		"babble":           "broken pipe",
		"allocate":         "exit status",
		"allocate-at-once": "exit status",
	} {
		t.Run(fault, func(t *testing.T) {
			t.Parallel()
			var logged strings.Builder
			reader := faultyReader()
			reader.config.Logger = slog.New(slog.NewTextHandler(&logged, nil))
			switch fault { // a low limit must not end another fault first
			case "sleep":
				reader.limits.Idle = time.Second
			case "spin":
				reader.limits.ProcessorSeconds = 1
			}
			got := mustRead(t, reader, fault+" confidential", "")
			if got != (filetext.Result{Outcome: filetext.Failed}) {
				t.Errorf("got %+v", got)
			}
			if log := logged.String(); !strings.Contains(log, reason) || strings.Contains(log, "confidential") ||
				strings.Count(log, "\n") != 1 {
				t.Errorf("the server log has %q", log)
			}
		})
	}
}

func TestBusyChildHasNotStalled(t *testing.T) {
	t.Parallel()
	reader := faultyReader()
	reader.limits.Idle = time.Second
	if got := mustRead(t, reader, "work", ""); got.Text != "done" {
		t.Errorf("got %+v", got)
	}
}

func TestChildReachesNothing(t *testing.T) {
	key := fileWith(t, "a key").Name()
	sockets, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM, 0) // without close-on-exec
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Close(sockets[0])
	defer unix.Close(sockets[1])
	high, err := unix.FcntlInt(uintptr(sockets[0]), unix.F_DUPFD, 500) // a number that the child does not use itself
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Close(high)

	refused := unix.ENOSYS.Error()
	for order, want := range map[string]string{
		"environment":                           "[]",
		"open " + key:                           refused,
		"remove " + key:                         refused,
		"run " + key:                            refused,
		"socket":                                refused,
		fmt.Sprint("signal ", os.Getpid()):      refused,
		fmt.Sprint("signal-node ", os.Getpid()): refused,
		"write 0":                               refused,
		"map":                                   refused,
		fmt.Sprint("write ", high):              unix.EBADF.Error(),
	} {
		if got := mustRead(t, faultyReader(), order, ""); got.Text != want {
			t.Errorf("%s: got %+v, want %s", order, got, want)
		}
	}
}

// awaitConfinedChild returns the id of the child of a process, once that child has its limits.
func awaitConfinedChild(t *testing.T, parent int) int {
	t.Helper()
	for begin := time.Now(); time.Since(begin) < time.Minute; time.Sleep(10 * time.Millisecond) {
		paths, _ := filepath.Glob("/proc/[0-9]*/status")
		for _, path := range paths {
			status, _ := os.ReadFile(path)
			if !strings.Contains(string(status), fmt.Sprintf("PPid:\t%d\n", parent)) {
				continue
			}
			limits, _ := os.ReadFile(filepath.Dir(path) + "/limits")
			if strings.Contains(strings.Join(strings.Fields(string(limits)), " "), "Max open files 0 0") {
				return number(filepath.Base(filepath.Dir(path)))
			}
		}
	}
	t.Fatal("there is no confined child")
	return 0
}

func TestChildYieldsAndEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	file := fileWith(t, "sleep")
	ended := make(chan error, 1)
	go func() { ended <- errOf(faultyReader().Read(ctx, file, "", false)) }()
	child := awaitConfinedChild(t, os.Getpid())

	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*", child))
	for _, thread := range threads {
		priority, err := unix.Getpriority(unix.PRIO_PROCESS, number(filepath.Base(thread)))
		if err != nil || 20-priority != backgroundNiceness {
			t.Errorf("%s has the nice value %d: %v", thread, 20-priority, err)
		}
	}
	if score, err := os.ReadFile(fmt.Sprintf("/proc/%d/oom_score_adj", child)); string(score) != "1000\n" {
		t.Errorf("oom_score_adj is %q: %v", score, err)
	}

	cancel()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Errorf("the error is %v", err)
	}
	if err := unix.Kill(child, 0); !errors.Is(err, unix.ESRCH) {
		t.Errorf("the child is still there: %v", err)
	}
}

func TestChildThatCannotLowerItsPriorityReadsNothing(t *testing.T) {
	withoutOwnGroup := &exec.Cmd{Path: "/proc/self/exe", Args: []string{childName, "{}"}, Stdin: fileWith(t, "words")}
	said, err := withoutOwnGroup.CombinedOutput()
	if err == nil || !strings.HasPrefix(string(said), "lower the priority") {
		t.Errorf("the child ends with %v, and says %q", err, said)
	}
}

func TestChildDiesWithItsParent(t *testing.T) {
	parent := &exec.Cmd{Path: "/proc/self/exe", Args: []string{parentOfChild}, Stdin: fileWith(t, "sleep")}
	if err := parent.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = parent.Process.Kill() // usually it has ended
		_ = parent.Wait()
	})
	child := awaitConfinedChild(t, parent.Process.Pid)
	if err := parent.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	for begin := time.Now(); time.Since(begin) < time.Minute; time.Sleep(10 * time.Millisecond) {
		if status, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", child)); err != nil ||
			strings.Contains(string(status), ") Z") {
			return
		}
	}
	t.Errorf("the child has outlived its parent; killing it: %v", unix.Kill(child, unix.SIGKILL))
}
