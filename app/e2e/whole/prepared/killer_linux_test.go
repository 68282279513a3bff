package prepared

// This file kills a program at its Nth change to the file system. It traces the program as a debugger does, so the
// product needs no hooks. strace cannot do that for Go programs, because it counts the calls of each thread alone.

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// changingCalls are the system calls whose effect outlasts a kill. A sync makes no difference to a kill.
var changingCalls = map[uint64]string{
	unix.SYS_OPENAT: "create", unix.SYS_MKDIRAT: "mkdir", unix.SYS_UNLINKAT: "unlink",
	unix.SYS_RENAMEAT: "rename", unix.SYS_RENAMEAT2: "rename", unix.SYS_LINKAT: "link", unix.SYS_SYMLINKAT: "symlink",
	unix.SYS_WRITE: "write", unix.SYS_PWRITE64: "write", unix.SYS_FTRUNCATE: "truncate",
	unix.SYS_COPY_FILE_RANGE: "copy",
}

// A systemCall is the kernel's struct ptrace_syscall_info at the entry of a call.
type systemCall struct {
	stage     uint8
	_         [23]byte
	number    uint64
	arguments [6]uint64
}

// pendingChange describes the change that a stopped thread is about to make. It is empty for any other stop.
func pendingChange(thread int) (string, error) {
	var call systemCall
	_, _, errno := unix.Syscall6(unix.SYS_PTRACE, unix.PTRACE_GET_SYSCALL_INFO, uintptr(thread),
		unsafe.Sizeof(call), uintptr(unsafe.Pointer(&call)), 0, 0)
	if errno != 0 {
		return "", errno
	}
	name := changingCalls[call.number]
	switch {
	case call.stage != unix.PTRACE_SYSCALL_INFO_ENTRY, name == "":
		return "", nil
	case name == "create" && call.arguments[2]&(unix.O_CREAT|unix.O_TRUNC) == 0:
		return "", nil
	case name == "write", name == "truncate", name == "copy":
		file, err := os.Readlink(fmt.Sprintf("/proc/%d/fd/%d", thread, call.arguments[0]))
		if err != nil || call.arguments[0] <= 2 || !strings.HasPrefix(file, "/") {
			return "", nil //nolint:nilerr // a closed descriptor, the output, or a file of the runtime
		}
		return name + " " + file, nil
	}
	path := make([]byte, 256)
	length, _ := unix.PtracePeekData(thread, uintptr(call.arguments[1]), path) // the memory may end sooner
	return name + " " + unix.ByteSliceToString(path[:length]), nil
}

// killAtChange runs a program, and kills it before its change of some number, counted from 1. It returns the changes
// up to that one. A program that makes fewer changes must succeed.
func killAtChange(number int, program string, arguments ...string) (changes []string, err error) {
	runtime.LockOSThread() // only the thread that has started a program can trace it
	defer runtime.UnlockOSThread()
	stderr, err := os.CreateTemp("", "parley-stderr-")
	if err != nil {
		return nil, err
	}
	defer os.Remove(stderr.Name())
	defer stderr.Close()
	command := exec.Command(program, arguments...)
	command.Stderr = stderr
	command.SysProcAttr = &syscall.SysProcAttr{Ptrace: true, Setpgid: true, Pdeathsig: syscall.SIGKILL}
	if err := command.Start(); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, command.Process.Release()) }()
	changes, status, err := trace(command.Process.Pid, number)
	isKilled, succeeds := status.Signal() == unix.SIGKILL, len(changes) < number && status.ExitStatus() == 0
	if err == nil && !succeeds && (!isKilled || len(changes) < number) {
		said, _ := os.ReadFile(stderr.Name()) // only for the message
		err = fmt.Errorf("%v: exit code %d: %s", arguments, status.ExitStatus(), said)
	}
	return changes, err
}

// trace follows all threads of a process, which leads its own process group, until the process has ended.
func trace(process, killAt int) (changes []string, status unix.WaitStatus, err error) {
	const options = unix.PTRACE_O_TRACESYSGOOD | unix.PTRACE_O_TRACECLONE | unix.PTRACE_O_EXITKILL
	const systemCallStop = unix.SIGTRAP | 0x80
	hasOptions := false
	for {
		thread, err := unix.Wait4(-process, &status, unix.WALL, nil)
		switch {
		case errors.Is(err, unix.EINTR):
			continue
		case err != nil, thread == process && !status.Stopped():
			return changes, status, err
		case !status.Stopped(), len(changes) == killAt:
			continue
		}
		var change string
		signal := 0
		switch stop := status.StopSignal(); {
		case !hasOptions:
			hasOptions, err = true, unix.PtraceSetOptions(process, options)
		case stop == systemCallStop:
			change, err = pendingChange(thread)
		case stop != unix.SIGTRAP && stop != unix.SIGSTOP: // these two announce a new thread
			signal = int(stop)
		}
		if change != "" {
			changes = append(changes, change)
		}
		if len(changes) == killAt {
			err = unix.Kill(process, unix.SIGKILL)
		} else if err == nil {
			err = unix.PtraceSyscall(thread, signal)
		}
		if err != nil && !errors.Is(err, unix.ESRCH) { // the end of the process takes its stopped threads along
			return changes, status, errors.Join(err, unix.Kill(process, unix.SIGKILL))
		}
	}
}
