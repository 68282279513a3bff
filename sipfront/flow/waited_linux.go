package flow

import (
	"time"

	"golang.org/x/sys/unix"
)

// waited returns how long ago the peer last sent data, or connected. It includes the time in the listener's queue.
func (c *Conn) waited() time.Duration {
	waited := time.Since(c.opened)
	socket, ok := socketOf(c.tcp)
	if !ok {
		return waited
	}
	if raw, err := socket.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { // it fails if the socket is closed
			if info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO); err == nil {
				waited = time.Duration(info.Last_data_recv) * time.Millisecond
			}
		})
	}
	return waited
}
