package probes

import (
	"net"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// countersOf asks the kernel about a TCP connection; see TCP_INFO in tcp(7).
func countersOf(conn net.Conn) (counters tcpCounters, known bool) {
	socket, ok := conn.(syscall.Conn)
	if !ok {
		return counters, false
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return counters, false
	}
	err = raw.Control(func(fd uintptr) {
		info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
		if err != nil {
			return
		}
		known = true
		counters = tcpCounters{
			roundTrip:     time.Duration(info.Min_rtt) * time.Microsecond,
			retransmitted: info.Total_retrans > info.Dsack_dups, // a packet that arrived twice was only late
			gap:           info.Unacked > 0 || info.Rcv_ooopack > 0,
		}
		if counters.roundTrip <= 0 || counters.roundTrip > stepTimeout { // the kernel has no minimum yet
			counters.roundTrip = time.Duration(info.Rtt) * time.Microsecond
		}
	})
	return counters, known && err == nil
}
