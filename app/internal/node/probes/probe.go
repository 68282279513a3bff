// Package probes measures the network from a node to each port of the other nodes. A probe is a new connection with a
// TLS handshake. It needs small and large packets in both directions, and the kernel counts what it had to send again.
// So the result does not depend on how busy either process is.
package probes

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"syscall"
	"time"

	"parley/internal/admin/adminapi"
)

// stepTimeout limits the connection and the handshake, each. It allows TCP to send a lost packet again twice.
const stepTimeout = 3500 * time.Millisecond

// sample is the result of one probe.
type sample struct {
	at            time.Time          // when the probe began
	failure       adminapi.LinkFault // empty: it succeeded
	retransmitted bool
	roundTrip     time.Duration
}

// tcpCounters is what the kernel knows of a connection.
type tcpCounters struct {
	roundTrip     time.Duration
	retransmitted bool // packets of this side were lost
	gap           bool // packets that were sent, in either direction, have not arrived
}

// probe connects to an address. It returns false if the result says nothing about the network.
func probe(ctx context.Context, address string, config *tls.Config) (sample, bool) {
	result := sample{at: time.Now()}
	conn, err := (&net.Dialer{Timeout: stepTimeout}).DialContext(ctx, "tcp", address)
	if err != nil {
		result.failure = dialFailure(err)
		return result, result.failure != "" && ctx.Err() == nil
	}
	connecting := time.Since(result.at)
	secure := tls.Client(conn, config)
	defer secure.Close()
	if err := conn.SetDeadline(time.Now().Add(stepTimeout)); err != nil {
		return result, false
	}
	err = secure.HandshakeContext(ctx)
	counters, known := countersOf(conn)
	if !known {
		counters.roundTrip = connecting
	}
	result.roundTrip, result.retransmitted = counters.roundTrip, counters.retransmitted
	result.failure = handshakeFailure(err, counters)
	return result, ctx.Err() == nil
}

// dialFailure names the reason why no connection was made. It is empty if the reason lies in this machine.
func dialFailure(err error) adminapi.LinkFault {
	switch {
	case errors.Is(err, syscall.ECONNREFUSED):
		return adminapi.LinkRefused
	case errors.Is(err, syscall.EMFILE), errors.Is(err, syscall.ENFILE), errors.Is(err, syscall.EADDRNOTAVAIL):
		return ""
	case errors.As(err, new(*net.DNSError)):
		return adminapi.LinkUnresolved
	}
	return adminapi.LinkUnreachable
}

// handshakeFailure names the reason why a handshake did not end. The kernel of a process that hangs still acknowledges
// all packets, which tells that process from a network that drops the large packets of the handshake. Every other error
// is an answer of the peer, such as a refused certificate, so the network works.
func handshakeFailure(err error, counters tcpCounters) adminapi.LinkFault {
	failure, isNetError := errors.AsType[net.Error](err)
	switch {
	case !isNetError || !failure.Timeout():
		return ""
	case counters.gap:
		return adminapi.LinkLargePackets
	}
	return adminapi.LinkStalled
}
