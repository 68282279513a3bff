//go:build unix

package main

import (
	"errors"
	"syscall"
)

// pause stops the child. Its connections stay open, and nothing answers on them.
func (p *process) pause() error { return p.cmd.Process.Signal(syscall.SIGSTOP) }

func (p *process) resume() error { return p.cmd.Process.Signal(syscall.SIGCONT) }

// lowerPriority lowers the priority of this process. Only a process group lets Linux do that for all threads at once.
func lowerPriority() error {
	const niceness = 10
	if err := syscall.Setpgid(0, 0); err != nil {
		return err
	}
	err := syscall.Setpriority(syscall.PRIO_PGRP, 0, niceness)
	if errors.Is(err, syscall.EACCES) { // the whole benchmark runs with a lower priority still
		return nil
	}
	return err
}
