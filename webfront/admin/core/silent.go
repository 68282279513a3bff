package core

import (
	"context"
	"time"

	"parley/log/event"
)

// silentTimeout is how long to wait for a node that is known not to answer on its port for nodes. It is still asked,
// because its HTTPS port may be open.
const silentTimeout = time.Second

// ShortenIfSilent returns the context for a question to another node, which ends early if that node is probably down.
func (a *Server) ShortenIfSilent(ctx context.Context, id event.NodeID) (context.Context, context.CancelFunc) {
	if id != a.Options.Node && a.Silent != nil && a.Silent(id) {
		return context.WithTimeout(ctx, silentTimeout)
	}
	return ctx, func() {}
}
