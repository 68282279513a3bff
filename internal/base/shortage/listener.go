package shortage

import (
	"log/slog"
	"net"
	"time"
)

// warnEvery is how often a listener repeats that it cannot accept connections.
const warnEvery = 10 * time.Second

// Listener returns a listener that logs when a shortage keeps it from accepting connections. Servers try again
// silently. One goroutine at a time may call Accept.
func Listener(ln net.Listener, logger *slog.Logger) net.Listener {
	return &listener{Listener: ln, logger: logger}
}

type listener struct {
	net.Listener
	logger *slog.Logger
	warned time.Time
}

func (l *listener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if Is(err) && time.Since(l.warned) >= warnEvery {
		l.warned = time.Now()
		l.logger.Warn("new connections cannot be accepted", "listener", l.Addr().String(), "error", err)
	}
	return conn, err
}
