//go:build !linux

package filereader

import "syscall"

// Systems other than Linux are for trying parley out. There a child has only the portable limits of confine.

func childAttributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

func preferForOOMKiller() {}

func limitMemory(uint64) error { return nil }
