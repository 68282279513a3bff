//go:build !linux

package probes

import "net"

// countersOf knows nothing on this system, so lost packets and dropped large packets get no name.
func countersOf(net.Conn) (counters tcpCounters, known bool) { return counters, false }
