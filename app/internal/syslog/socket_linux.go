package syslog

import (
	"errors"
	"fmt"
	"net"

	"golang.org/x/sys/unix"
)

// unacknowledged returns how many written bytes the other machine has not acknowledged yet. It fails if the
// connection was reset, because the number stays as it is then.
func unacknowledged(socket *net.TCPConn) (int, error) {
	raw, err := socket.SyscallConn()
	if err != nil {
		return 0, err
	}
	var left, failure int
	var errLeft, errFailure error
	err = raw.Control(func(fd uintptr) {
		left, errLeft = unix.IoctlGetInt(int(fd), unix.SIOCOUTQ)
		failure, errFailure = unix.GetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_ERROR)
	})
	if failure != 0 {
		return 0, fmt.Errorf("%w: %w", errClosedEarly, unix.Errno(failure))
	}
	return left, errors.Join(err, errLeft, errFailure)
}
