package setup

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"syscall"
	"time"

	"parley/app/internal/config"
	"parley/app/internal/pki"
)

// lookupWithin is the time limit for resolving the host name.
const lookupWithin = 10 * time.Second

// checkMachine finds the service's account, resolves the host name and reads the given files. It writes nothing.
func (p *plan) checkMachine(ctx context.Context) (warnings []string, err error) {
	if p.isService() {
		if p.account, err = serviceAccount(); err != nil {
			return nil, err
		}
	}
	if warnings, err = checkHost(ctx, p.host); err != nil {
		return nil, err
	}
	if err := p.notifications.applyTo(&p.pool.Server); err != nil {
		return nil, err
	}
	if p.certFile == "" {
		return warnings, nil
	}
	cert, err := pki.ReadPublic(p.certFile, p.keyFile, time.Now())
	if err != nil {
		return nil, fmt.Errorf("--cert: %w", err)
	}
	if err := cert.Leaf.VerifyHostname(p.host); err != nil {
		return nil, fmt.Errorf("--cert: %s is not for %s: %w", p.certFile, p.host, err)
	}
	if err := pki.Unchained(cert); err != nil {
		warnings = append(warnings, fmt.Sprintf("--cert: %s: %v", p.certFile, err))
	}
	return warnings, p.pool.Server.ReadCertificate(p.certFile, p.keyFile)
}

// checkHost refuses a name without an address. An address of another machine only causes a warning, because a router
// may forward it.
func checkHost(ctx context.Context, host string) (warnings []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, lookupWithin)
	defer cancel()
	found, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	if err != nil {
		return nil, fmt.Errorf("the host name %s does not resolve (%w); add it to DNS, or give another --host",
			host, err)
	}
	first := found[0].Unmap()
	switch {
	case !slices.ContainsFunc(found, func(a netip.Addr) bool { return !a.Unmap().IsLoopback() }):
		return []string{fmt.Sprintf("%s is a loopback address here (%s), which other machines cannot reach",
			host, first)}, nil
	case !slices.ContainsFunc(found, isOwnAddress):
		return []string{fmt.Sprintf("%s is not an address of this machine; browsers and the parley command "+
			"reach the server only if it is forwarded here", first)}, nil
	}
	return nil, nil
}

// isOwnAddress reports whether this machine can listen on an address.
func isOwnAddress(addr netip.Addr) bool {
	socket, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(netip.AddrPortFrom(addr.Unmap(), 0)))
	return err == nil && socket.Close() == nil
}

func portError(l config.Listener, err error) error {
	option := "--base-port"
	if l.Key == "listen.https" {
		option = "--https-port"
	}
	if _, port, bad := net.SplitHostPort(l.Addr); bad == nil && errors.Is(err, syscall.EADDRINUSE) {
		return fmt.Errorf("port %s (%s) is in use; stop the program that uses it, or give another %s",
			port, l.Key, option)
	}
	return fmt.Errorf("%s: %w; give another %s", l.Key, err, option)
}
