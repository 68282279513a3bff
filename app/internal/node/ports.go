package node

import (
	"fmt"
	"io"
	"net"
	"slices"

	"parley/app/internal/config"
)

// tryPorts opens the ports of a node's next configuration, all at the same time, and closes them again. An address that
// the running node occupies will be free, so there it tries only the host. If a listener changes from one address to
// all addresses, a conflict on the added ones is therefore missed.
func tryPorts(now, next *config.Config) error {
	var hosts config.Hosts
	var opened []io.Closer
	defer func() {
		for _, port := range opened {
			_ = port.Close() // it was only tried
		}
	}()
	for _, l := range next.Listeners() {
		host, _, err := net.SplitHostPort(l.Addr)
		if err != nil {
			return fmt.Errorf("%s: %w", l.Key, err)
		}
		tcp := l.Addr
		occupies := func(own config.Listener) bool { return hosts.Collide(own.Addr, l.Addr) }
		if slices.ContainsFunc(now.Listeners(), occupies) {
			tcp = net.JoinHostPort(host, "0")
		}
		stream, err := listen(tcp, "the next start", l.Key)
		if err != nil {
			return err
		}
		opened = append(opened, stream)
		if l.Key != "listen.sip" || hosts.Collide(now.Listen.SIP, l.Addr) {
			continue
		}
		datagrams, err := net.ListenPacket("udp", l.Addr)
		if err != nil {
			return portInUse(fmt.Errorf("listen for the next start (%s): %w", l.Key, err))
		}
		opened = append(opened, datagrams)
	}
	return nil
}
