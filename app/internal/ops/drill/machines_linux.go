package drill

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"

	"parley/log/event"

	"golang.org/x/sys/unix"
)

// Enclose runs a command in namespaces of its own for processes, mounts and the network, where it may make machines. When the command
// ends, or this process is killed, the system ends all processes there and removes the mounts and networks.
func Enclose(ctx context.Context, cmd *exec.Cmd) error {
	encloses(cmd)
	started, ended := make(chan error), make(chan error, 1)
	go func() {
		runtime.LockOSThread() // the command is killed when the thread ends that has started it
		defer runtime.UnlockOSThread()
		err := cmd.Start()
		if started <- err; err == nil {
			ended <- cmd.Wait()
		}
	}()
	if err := <-started; err != nil {
		return err
	}
	select {
	case err := <-ended:
		return err
	case <-ctx.Done():
		_ = cmd.Process.Signal(os.Interrupt) // it may have ended
		return <-ended
	}
}

func encloses(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: unix.CLONE_NEWNS | unix.CLONE_NEWNET | unix.CLONE_NEWPID, Pdeathsig: syscall.SIGKILL}
	if uid := os.Geteuid(); uid != 0 {
		cmd.SysProcAttr.Cloneflags |= unix.CLONE_NEWUSER
		cmd.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{HostID: uid, Size: 1}}
		cmd.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}}
	}
}

// RefusesMachines returns why nodes cannot have machines of their own here, or nil.
func RefusesMachines() error {
	if _, err := exec.LookPath("ip"); err != nil {
		return errors.New("it needs the program ip (Debian: iproute2)")
	}
	cmd := exec.Command("sh", "-c", "ip link set lo up && echo 1 >/proc/sys/net/ipv4/ip_forward")
	encloses(cmd)
	if out, err := cmd.CombinedOutput(); err != nil {
		why := "this system gives this user no network of its own"
		if os.Geteuid() != 0 {
			why += "; root may have one"
		}
		return fmt.Errorf("%s (%w %s)", why, err, strings.TrimSpace(string(out)))
	}
	return nil
}

// machines are networks of their own for the nodes. This process routes between them and reaches all of them.
type machines struct {
	networks []*os.File // of n1, n2 and so on
}

// address returns the address of the i-th machine, starting with 1.
func address(i int) string { return fmt.Sprintf("10.78.%d.2", i) }

// newMachines makes machines. The process must be enclosed.
func newMachines(n int) (*machines, error) {
	m := &machines{}
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return nil, fmt.Errorf("keep mounts to this process: %w", err)
	}
	if err := os.WriteFile("/proc/sys/net/ipv4/ip_forward", []byte("1"), 0); err != nil {
		return nil, err
	}
	if err := ip(nil, "link set lo up"); err != nil {
		return nil, err
	}
	for i := 1; i <= n; i++ {
		if err := m.add(i); err != nil {
			return nil, err
		}
	}
	return m, nil
}

func (m *machines) add(i int) error {
	made := make(chan error)
	go func() {
		runtime.LockOSThread() // for good: the thread has another network
		err := unix.Unshare(unix.CLONE_NEWNET)
		if err == nil {
			var f *os.File
			f, err = os.Open("/proc/thread-self/ns/net")
			m.networks = append(m.networks, f)
		}
		made <- err
	}()
	if err := <-made; err != nil {
		return fmt.Errorf("make a network: %w", err)
	}
	network := m.networks[i-1]
	if err := ip(network, fmt.Sprintf("link add v%d type veth peer name eth0 netns /proc/self/fd/3", i), fmt.Sprintf("addr add 10.78.%d.1/24 dev v%[1]d", i),
		fmt.Sprintf("link set v%d up", i)); err != nil {
		return err
	}
	return within(network, func() error {
		return ip(nil, "link set lo up", fmt.Sprintf("addr add %s/24 dev eth0", address(i)), "link set eth0 up", fmt.Sprintf("route add default via 10.78.%d.1", i))
	})
}

// close removes the machines, so that this process can make new ones.
func (m *machines) close() (err error) {
	for i, network := range m.networks {
		err = errors.Join(err, ip(nil, fmt.Sprintf("link del v%d", i+1)), network.Close())
	}
	m.networks = nil
	return err
}

// ip runs the program ip with some commands, in the network of the calling thread. file is open there as number 3.
func ip(file *os.File, commands ...string) error {
	cmd := exec.Command("ip", "-batch", "-")
	cmd.Stdin = strings.NewReader(strings.Join(commands, "\n") + "\n")
	if file != nil {
		cmd.ExtraFiles = []*os.File{file}
	}
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("ip %s: %w: %s", strings.Join(commands, "; "), err, strings.TrimSpace(string(out)))
	}
	return nil
}

// within calls do in a network. Processes that do starts and sockets that it opens stay in it.
func within(network *os.File, do func() error) error {
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // for good
		err := unix.Setns(int(network.Fd()), unix.CLONE_NEWNET)
		if err == nil {
			err = do()
		}
		done <- err
	}()
	return <-done
}

// within calls do in the network of a machine.
func (m *machines) within(i int, do func() error) error { return within(m.networks[i-1], do) }

// cut drops what the machines of some nodes and the other machines send each other. This process still reaches all of them.
func (m *machines) cut(side ...event.NodeID) error { return ip(nil, m.rules("add", side)...) }

// mend undoes cut.
func (m *machines) mend(side ...event.NodeID) error { return ip(nil, m.rules("del", side)...) }

func (m *machines) rules(what string, side []event.NodeID) (out []string) {
	inside := map[int]bool{}
	for _, id := range side {
		inside[number(id)] = true
	}
	for from := 1; from <= len(m.networks); from++ {
		for to := 1; to <= len(m.networks); to++ {
			if inside[from] != inside[to] {
				out = append(out, fmt.Sprintf("rule %s pref 10 iif v%d to %s blackhole", what, from, address(to)))
			}
		}
	}
	return out
}

// mount mounts a new disk of a size in bytes at a directory.
func mount(dir string, size int) error {
	if err := unix.Mount("parley-drill", dir, "tmpfs", unix.MS_NOSUID|unix.MS_NODEV, fmt.Sprintf("size=%d,mode=0700", size)); err != nil {
		return fmt.Errorf("mount a disk at %s: %w", dir, err)
	}
	return nil
}

func unmount(dir string) error {
	if err := unix.Unmount(dir, unix.MNT_DETACH); err != nil {
		return fmt.Errorf("unmount %s: %w", dir, err)
	}
	return nil
}
