package shortage

import (
	"log/slog"
	"net"
	"time"

	"golang.org/x/time/rate"
)

// warnEvery is how often a listener repeats that it cannot accept connections.
const warnEvery = 10 * time.Second

// Listener returns a listener that logs when a shortage keeps it from accepting connections. Servers try again
// silently. One goroutine at a time may call Accept.
func Listener(ln net.Listener, logger *slog.Logger) net.Listener {
	return &listener{Listener: ln, logger: logger, warnings: rate.Sometimes{Interval: warnEvery}}
}

type listener struct {
	net.Listener
	logger   *slog.Logger
	warnings rate.Sometimes
}

func (l *listener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if Is(err) {
		l.warnings.Do(func() {
			l.logger.Warn("new connections cannot be accepted", "listener", l.Addr().String(), "error", err)
		})
	}
	return conn, err
}
