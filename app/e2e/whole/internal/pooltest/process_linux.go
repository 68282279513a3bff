package pooltest

import (
	"os/exec"
	"syscall"
)

// endWithTest keeps a node from outliving a test that times out or is interrupted.
func endWithTest(command *exec.Cmd) {
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
}
