package filereader

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"
)

var errStalled = errors.New("the process has stalled")

// awaitStall returns true once the process has been idle for maxIdle, and false when ended is closed.
func awaitStall(pid int, maxIdle time.Duration, ended <-chan struct{}) bool {
	if _, err := os.Stat(fmt.Sprintf("/proc/%d/task", pid)); err != nil {
		maxIdle *= 30 // without /proc all time counts as idle, also the wait for a processor
	}
	const idleSamples = 100
	ticker := time.NewTicker(maxIdle / idleSamples)
	defer ticker.Stop()
	for idle := 0; idle < idleSamples; {
		select {
		case <-ended:
			return false
		case <-ticker.C:
			if !isBusy(pid) {
				idle++
			}
		}
	}
	return true
}

// isBusy says whether a thread of the process runs, or waits for a processor or a disk.
func isBusy(pid int) bool {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid)) // the pattern is valid
	return slices.ContainsFunc(threads, func(path string) bool {
		status, _ := os.ReadFile(path) // the thread may have ended
		state := status[bytes.LastIndexByte(status, ')')+1:]
		return bytes.HasPrefix(state, []byte(" R")) || bytes.HasPrefix(state, []byte(" D"))
	})
}
