package drill

import (
	"errors"
	"fmt"
	"os"
	"runtime"

	"golang.org/x/sys/unix"
)

func init() { withMountsOf, divert = enterMountNamespace, divertToTun }

func enterMountNamespace(pid int, do func() error) error {
	process, err := unix.PidfdOpen(pid, 0) // /proc has the numbers of the host
	if err != nil {
		return err
	}
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // for good: the thread has other mounts
		err := errors.Join(unix.Unshare(unix.CLONE_FS), unix.Setns(process, unix.CLONE_NEWNS))
		if err == nil {
			err = do()
		}
		done <- err
	}()
	return errors.Join(<-done, unix.Close(process))
}

func divertToTun(these, those []int) (*os.File, error) {
	const device = "detour"
	request, err := unix.NewIfreq(device)
	if err != nil {
		return nil, err
	}
	request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("open /dev/net/tun: %w", err)
	}
	if err := unix.IoctlIfreq(fd, unix.TUNSETIFF, request); err != nil {
		return nil, errors.Join(err, unix.Close(fd))
	}
	tun := os.NewFile(uintptr(fd), device)
	commands := []string{
		"link set " + device + " txqueuelen 10000 up",
		"route add default dev " + device + " table 100",
	}
	for _, a := range these {
		for _, b := range those {
			commands = append(commands,
				fmt.Sprintf("rule add iif v%d to %s lookup 100", a, address(b)),
				fmt.Sprintf("rule add iif v%d to %s lookup 100", b, address(a)))
		}
	}
	err = ip(nil, commands...)
	for _, name := range []string{"all", device} { // the packets return on another device than their source has
		err = errors.Join(err, os.WriteFile("/proc/sys/net/ipv4/conf/"+name+"/rp_filter", []byte("0"), 0))
	}
	if err != nil {
		return nil, errors.Join(err, tun.Close())
	}
	return tun, nil
}
