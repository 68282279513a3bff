package bench

import "syscall"

// lanSegments makes a loopback connection use segments of the size of an Ethernet. The sending kernel derives its
// buffer size from them. With the segments of loopback it would buffer 4 MB for a client that does not read, which
// does not happen on a real network.
func lanSegments(_, _ string, c syscall.RawConn) error {
	const segment = 1460
	var failed error
	err := c.Control(func(fd uintptr) {
		failed = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_MAXSEG, segment)
	})
	if err != nil {
		return err
	}
	return failed
}
