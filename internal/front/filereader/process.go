package filereader

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"time"

	"parley/internal/base/panics"
	"parley/internal/text/filetext"
)

// runChild starts a child, and waits until it has ended.
func (r *Reader) runChild(ctx context.Context, content *os.File, job task) (filetext.Result, error) {
	argument, err := json.Marshal(job)
	if err != nil {
		return filetext.Result{}, startError(err)
	}
	program, err := ownProgram()
	if err != nil {
		return filetext.Result{}, startError(err)
	}
	output := &boundedBuffer{limit: maxOutput}
	complaints := &boundedBuffer{limit: 1 << 10}
	child := exec.CommandContext(ctx, program)
	child.Args = []string{r.childName, string(argument)}
	child.Env = []string{}
	child.Dir = "/"
	child.Stdin = content
	child.Stdout = output
	child.Stderr = complaints
	child.SysProcAttr = childAttributes()
	failure := runWatched(child, job.Limits.Idle)
	if ctx.Err() != nil {
		return filetext.Result{}, ctx.Err()
	}

	answer, wasReady := strings.CutPrefix(output.text.String(), readyLine)
	if !wasReady {
		complaint, _, _ := strings.Cut(complaints.text.String(), "\n")
		return filetext.Result{}, startError(errors.New(strings.TrimSpace(fmt.Sprint(failure, " ", complaint))))
	}
	result, valid := parseAnswer(answer, job)
	if failure != nil || !valid {
		// The complaints are left out, because they may quote the file.
		r.config.Logger.Warn("a file has crashed the process that read it, or has reached a limit", "error", failure)
		return filetext.Result{Outcome: filetext.Failed}, nil
	}
	return result, nil
}

// ownProgram returns the path of the running program. The link in /proc works even after an upgrade has replaced it.
func ownProgram() (string, error) {
	const link = "/proc/self/exe"
	if _, err := os.Stat(link); err == nil {
		return link, nil
	}
	if path, err := os.Executable(); err == nil {
		return path, nil
	}
	return exec.LookPath(os.Args[0])
}

// runWatched runs child, and kills it once it has been idle for maxIdle in all. The kernel limits its processor time.
// The time on the clock has no limit, because on a busy machine a child waits long for a processor.
func runWatched(child *exec.Cmd, maxIdle time.Duration) error {
	runtime.LockOSThread() // Linux kills the child when the thread that started it ends
	defer runtime.UnlockOSThread()
	if err := child.Start(); err != nil {
		return err
	}
	ended := make(chan struct{})
	var stalled bool
	var watcher panics.WaitGroup
	watcher.Go(func() {
		stalled = awaitStall(child.Process.Pid, maxIdle, ended)
		if stalled {
			_ = child.Process.Kill() // it fails if the child has just ended
		}
	})
	err := child.Wait()
	close(ended)
	watcher.Wait()
	if err != nil && stalled {
		return errStalled
	}
	return err
}

// A boundedBuffer refuses what goes beyond its limit. The pipe from the child is then closed, which ends the child.
type boundedBuffer struct {
	limit int
	text  strings.Builder
}

func (b *boundedBuffer) Write(data []byte) (int, error) {
	room := b.limit - b.text.Len()
	if len(data) > room {
		b.text.Write(data[:room])
		return room, errors.New("the process has written too much")
	}
	return b.text.Write(data)
}
