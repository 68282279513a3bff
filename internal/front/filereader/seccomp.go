//go:build linux && (amd64 || arm64)

package filereader

import (
	"fmt"
	"os"
	"runtime"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// harmlessCalls are what Go, and the C library if it is linked, need to compute and to read open files.
var harmlessCalls = []uint32{
	unix.SYS_READ, unix.SYS_PREAD64, unix.SYS_EXIT, unix.SYS_EXIT_GROUP, unix.SYS_RESTART_SYSCALL,
	unix.SYS_MUNMAP, unix.SYS_MPROTECT, unix.SYS_MADVISE, unix.SYS_BRK,
	unix.SYS_FUTEX, unix.SYS_SCHED_YIELD, unix.SYS_SCHED_GETAFFINITY, unix.SYS_SET_ROBUST_LIST, unix.SYS_RSEQ,
	unix.SYS_EPOLL_PWAIT, unix.SYS_NANOSLEEP, unix.SYS_CLOCK_NANOSLEEP, unix.SYS_CLOCK_GETTIME,
	unix.SYS_RT_SIGACTION, unix.SYS_RT_SIGPROCMASK, unix.SYS_RT_SIGRETURN, unix.SYS_SIGALTSTACK,
	unix.SYS_GETPID, unix.SYS_GETTID, unix.SYS_GETRANDOM,
}

// A conditionalCall is allowed if the bits of mask in one of its arguments have a value, or, with except, any other.
type conditionalCall struct {
	number, argument, mask, value uint32
	except                        bool
}

func conditionalCalls() []conditionalCall {
	const all = ^uint32(0)
	return []conditionalCall{
		// The node may have opened the file for writing too.
		{number: unix.SYS_WRITE, argument: 0, mask: all, value: uint32(unix.Stdin), except: true},
		{number: unix.SYS_MMAP, argument: 3, mask: unix.MAP_ANONYMOUS, value: unix.MAP_ANONYMOUS},
		// Threads but no processes, and signals only to itself.
		{number: unix.SYS_CLONE, argument: 0, mask: unix.CLONE_THREAD, value: unix.CLONE_THREAD},
		{number: unix.SYS_TGKILL, argument: 0, mask: all, value: uint32(os.Getpid())},
	}
}

// seccompFilter returns a BPF program under which all other system calls fail with ENOSYS.
func seccompFilter() []unix.SockFilter {
	const numberAt, architectureAt, argumentsAt = 0, 4, 16 // in the kernel's struct seccomp_data
	load := func(offset uint32) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: offset}
	}
	skipUnless := func(value uint32, instructions uint8) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: value, Jf: instructions}
	}
	allow := unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW}
	refuse := unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ERRNO | uint32(unix.ENOSYS)}

	architecture := uint32(unix.AUDIT_ARCH_X86_64)
	if runtime.GOARCH == "arm64" {
		architecture = unix.AUDIT_ARCH_AARCH64
	}
	program := []unix.SockFilter{
		load(architectureAt),
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: architecture, Jt: 1},
		refuse,
		load(numberAt),
	}
	for _, number := range harmlessCalls {
		program = append(program, skipUnless(number, 1), allow)
	}
	for _, call := range conditionalCalls() {
		ifEqual, otherwise := allow, refuse
		if call.except {
			ifEqual, otherwise = refuse, allow
		}
		program = append(program,
			skipUnless(call.number, 5),
			load(argumentsAt+8*call.argument),
			unix.SockFilter{Code: unix.BPF_ALU | unix.BPF_AND | unix.BPF_K, K: call.mask},
			skipUnless(call.value, 1),
			ifEqual,
			otherwise)
	}
	return append(program, refuse)
}

// restrictSystemCalls puts all threads under seccompFilter, if the kernel has seccomp.
func restrictSystemCalls() error {
	// A kernel with filters complains about the missing program (EFAULT), and one without them about the mode.
	if unix.Prctl(unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER, 0, 0, 0) == unix.EINVAL {
		return nil
	}
	filter := seccompFilter()
	if err := installFilter(&unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}); err != nil {
		return fmt.Errorf("install a seccomp filter: %w", err)
	}
	return nil
}

// installFilter prefers prctl, because with SystemCallFilter=@system-service older versions of systemd kill a process
// that calls seccomp. But prctl changes only one thread, and Go cannot repeat it on all threads of a program with cgo.
func installFilter(program *unix.SockFprog) error {
	_, _, errno := syscall.AllThreadsSyscall6(unix.SYS_PRCTL, unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0, 0)
	if errno == unix.ENOTSUP {
		return installFilterWithCgo(program)
	}
	if errno == 0 {
		_, _, errno = syscall.AllThreadsSyscall(unix.SYS_PRCTL, unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER,
			uintptr(unsafe.Pointer(program)))
	}
	if errno != 0 {
		return errno
	}
	return nil
}

func installFilterWithCgo(program *unix.SockFprog) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return err
	}
	thread, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_TSYNC,
		uintptr(unsafe.Pointer(program)))
	if errno != 0 {
		return errno
	}
	if thread != 0 {
		return fmt.Errorf("thread %d has a filter of its own", thread)
	}
	return nil
}
