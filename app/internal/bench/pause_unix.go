//go:build unix

package bench

import (
	"runtime"
	"syscall"
)

// pause stops the child. Its connections stay open, and nothing answers on them.
func (p *process) pause() error { return p.cmd.Process.Signal(syscall.SIGSTOP) }

func (p *process) resume() error { return p.cmd.Process.Signal(syscall.SIGCONT) }

// lowerPriority lowers the priority of this process. Only a process group lets Linux do that for all threads at once.
func lowerPriority() error {
	const steps, lowest = 10, 19
	present, err := syscall.Getpriority(syscall.PRIO_PROCESS, 0)
	if err != nil {
		return err
	}
	if runtime.GOOS == "linux" { // its system call returns 20 minus the niceness
		present = 20 - present
	}
	if err := syscall.Setpgid(0, 0); err != nil {
		return err
	}
	return syscall.Setpriority(syscall.PRIO_PGRP, 0, min(present+steps, lowest))
}
