package shortage

import (
	"net"
	"syscall"
)

// Supply says how many file descriptors were left when a connection was accepted.
type Supply int

// The supplies.
const (
	Plenty   Supply = iota
	Scarce          // the client may get an answer, but must not stay
	Reserved        // close the connection: the rest is for the node's files and for other nodes
)

// SupplyAt returns the supply at the time when a socket was accepted. Nothing needs to be counted, because a socket
// gets the lowest descriptor that is free. It returns Plenty if there is no descriptor or no limit.
func SupplyAt(socket net.Conn) Supply {
	limit, err := DescriptorLimit()
	system, hasDescriptor := socket.(syscall.Conn)
	if err != nil || !hasDescriptor {
		return Plenty
	}
	supply := Reserved // stays if the socket is closed already
	if raw, err := system.SyscallConn(); err == nil {
		_ = raw.Control(func(descriptor uintptr) { supply = supplyOf(int(descriptor), limit) })
	}
	return supply
}

func supplyOf(descriptor, limit int) Supply {
	reserve := min(limit/20, 256)
	switch {
	case descriptor >= limit-reserve:
		return Reserved
	case descriptor >= limit-2*reserve:
		return Scarce
	}
	return Plenty
}
