// Package proxies finds the address of a client behind proxies. Its listeners and handlers put that address where the fronts
// look for it anyway: into the RemoteAddr of a connection or a request.
package proxies

import (
	"log/slog"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"parley/internal/base/panics"
)

// warnEvery is the least time between two lines in the log: anybody can cause one.
const warnEvery = time.Minute

// Settings say who may name a client, and how. They are the keys of the configuration with the same names.
type Settings struct {
	TrustedProxies []netip.Prefix
	// ProxyProtocol has the listeners that require the PROXY protocol from proxies. The others refuse it.
	ProxyProtocol []string
	// ForwardedHeader is the only header that counts: X-Forwarded-For or Forwarded. Otherwise none does.
	ForwardedHeader string
}

// Trust knows who is believed when they name a client.
type Trust struct {
	settings Settings
	logger   *slog.Logger
	panics   *panics.Recorder

	headerSaid, protocolSaid atomic.Int64 // Unix nanoseconds of the last warning
}

// New returns the trust in some proxies.
func New(settings Settings, logger *slog.Logger, recorder *panics.Recorder) *Trust {
	return &Trust{settings: settings, logger: logger, panics: recorder}
}

func (t *Trust) has(a netip.Addr) bool {
	return slices.ContainsFunc(t.settings.TrustedProxies, func(n netip.Prefix) bool { return n.Contains(a) })
}

// hostOf returns the IP address in HOST, [HOST] or HOST:PORT, in one spelling. It is invalid if there is none.
func hostOf(text string) netip.Addr {
	if strings.HasPrefix(text, "[") && strings.HasSuffix(text, "]") {
		text = text[1 : len(text)-1]
	}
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
