// Package proxies finds the address of a client behind proxies. Its listeners and handlers put that address where the fronts
// look for it anyway: into the RemoteAddr of a connection or a request.
package proxies

import (
	"log/slog"
	"net/netip"
	"slices"
	"sync/atomic"
	"time"
)

// warnEvery is the least time between two lines in the log: anybody can cause one.
const warnEvery = time.Minute

// Trust knows who is believed when they name a client.
type Trust struct {
	networks []netip.Prefix
	logger   *slog.Logger

	headerSaid, protocolSaid atomic.Int64 // Unix nanoseconds of the last warning
}

// New returns the trust in the proxies of some networks.
func New(networks []netip.Prefix, logger *slog.Logger) *Trust {
	return &Trust{networks: networks, logger: logger}
}

func (t *Trust) has(a netip.Addr) bool {
	return slices.ContainsFunc(t.networks, func(n netip.Prefix) bool { return n.Contains(a) })
}

// hostOf returns the IP address in HOST or HOST:PORT, in one spelling. It is invalid if there is none.
func hostOf(text string) netip.Addr {
	a, err := netip.ParseAddr(text)
	if err != nil {
		withPort, _ := netip.ParseAddrPort(text)
		a = withPort.Addr()
	}
	return a.Unmap().WithZone("")
}

func (t *Trust) warn(said *atomic.Int64, text string, from netip.Addr, more ...any) {
	if last, now := said.Load(), time.Now().UnixNano(); now-last >= int64(warnEvery) && said.CompareAndSwap(last, now) {
		t.logger.Warn(text, append([]any{slog.String("from", from.String())}, more...)...)
	}
}
