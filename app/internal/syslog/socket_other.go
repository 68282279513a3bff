//go:build !linux

package syslog

import "net"

// unacknowledged returns 0: only Linux is asked for the bytes on their way. Elsewhere they have the linger time to
// arrive.
func unacknowledged(*net.TCPConn) (int, error) { return 0, nil }
