//go:build !linux

package pooltest

import "os/exec"

// endWithTest does nothing, because only Linux can end a process with its parent.
func endWithTest(*exec.Cmd) {}
