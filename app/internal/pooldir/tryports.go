package pooldir

import (
	"io"
	"net"

	"parley/app/internal/config"
)

// TryPorts opens all ports at once, and closes them again. explain makes the error for a port that does not open.
func TryPorts(listeners []config.Listener, explain func(config.Listener, error) error) error {
	var opened []io.Closer
	defer func() {
		for _, socket := range opened {
			_ = socket.Close() // it was only tried
		}
	}()
	for _, l := range listeners {
		stream, err := net.Listen("tcp", l.Addr)
		if err != nil {
			return explain(l, err)
		}
		opened = append(opened, stream)
		if l.Key != "listen.sip" {
			continue
		}
		datagrams, err := net.ListenPacket("udp", l.Addr)
		if err != nil {
			return explain(l, err)
		}
		opened = append(opened, datagrams)
	}
	return nil
}
