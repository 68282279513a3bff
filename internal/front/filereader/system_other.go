//go:build !linux

package filereader

import "syscall"

// Systems other than Linux are for trying parley out. There a child has only the limits of confine, and all its time
// counts as idle.

func childAttributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

func isBusy(int) bool { return false }

func preferForOOMKiller() {}

func limitMemory(uint64) error { return nil }
