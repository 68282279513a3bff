package filereader

import (
	"errors"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"runtime/debug"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// yieldToNode lowers the priority of this process, and makes it the first to be killed for lack of memory.
func yieldToNode(niceness int) error {
	// A signal to stop is meant for the node, which then ends its child. It must not make the file count as failed.
	signal.Ignore(syscall.SIGHUP, syscall.SIGINT, syscall.SIGTERM)
	// The child is alone in its process group, which reaches all its threads. EACCES says that the node is even nicer.
	if err := unix.Setpriority(unix.PRIO_PGRP, os.Getpid(), niceness); err != nil && !errors.Is(err, unix.EACCES) {
		return fmt.Errorf("lower the priority: %w", err)
	}
	preferForOOMKiller()
	return nil
}

// confine sets the limits of this process, and takes away its access to everything but its standard files.
func confine(limit limits) error {
	runtime.GOMAXPROCS(1)
	debug.SetMaxStack(64 << 20)
	debug.SetMemoryLimit(int64(limit.MemoryBytes / 4 * 3)) // collect garbage before the kernel refuses memory
	time.Sleep(time.Nanosecond)                            // Go opens its poller for the first timer
	closeInheritedFiles()

	var used unix.Rusage
	if err := unix.Getrusage(unix.RUSAGE_SELF, &used); err != nil {
		return err
	}
	usedTime := time.Duration(used.Utime.Nano() + used.Stime.Nano())
	if err := limitMemory(limit.MemoryBytes); err != nil {
		return fmt.Errorf("limit memory: %w", err)
	}
	for resource, value := range map[int]uint64{
		unix.RLIMIT_CPU:    uint64(usedTime.Round(time.Second).Seconds()) + limit.ProcessorSeconds,
		unix.RLIMIT_CORE:   0, // a core dump would have the text
		unix.RLIMIT_FSIZE:  0,
		unix.RLIMIT_NOFILE: 0, // no further file or socket
	} {
		if err := lowerLimit(resource, value); err != nil {
			return fmt.Errorf("limit resource %d: %w", resource, err)
		}
	}
	return restrictSystemCalls()
}

// lowerLimit sets a resource limit for good, unless it is lower already.
func lowerLimit(resource int, value uint64) error {
	var current unix.Rlimit
	if err := unix.Getrlimit(resource, &current); err != nil {
		return err
	}
	value = min(value, current.Max)
	return unix.Setrlimit(resource, &unix.Rlimit{Cur: value, Max: value})
}

// closeInheritedFiles closes the files and sockets that the node itself has inherited. Those that Go opens, in the node
// or here, have the flag close-on-exec.
func closeInheritedFiles() {
	highest := 1023
	for _, dir := range []string{"/proc/self/fd", "/dev/fd"} {
		entries, _ := os.ReadDir(dir) // a system may lack either
		for _, entry := range entries {
			if fd, err := strconv.Atoi(entry.Name()); err == nil {
				highest = max(highest, fd)
			}
		}
	}
	for fd := unix.Stderr + 1; fd <= highest; fd++ {
		flags, err := unix.FcntlInt(uintptr(fd), unix.F_GETFD, 0)
		if err == nil && flags&unix.FD_CLOEXEC == 0 {
			_ = unix.Close(fd) // the descriptor is gone even after an error
		}
	}
}
