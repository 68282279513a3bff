//go:build !linux

package bench

import "syscall"

// lanSegments does nothing on this system. The kernel may buffer more, and the server's time limits end a stalled client.
func lanSegments(_, _ string, _ syscall.RawConn) error { return nil }
