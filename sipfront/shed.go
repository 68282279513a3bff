package sipfront

import (
	"time"

	"parley/sipfront/flow"
)

// Shed closes the connections of n clients, so that they go to other nodes. For some time it accepts no new connections while
// elsewhere reports that the other nodes do. Clients over UDP and on shared connections stay.
func (f *Front) Shed(n int, closed time.Duration, elsewhere func() bool) {
	f.flows.Hold(closed, elsewhere)
	for _, c := range f.flows.Conns() { // in no order
		if c.Shared() {
			continue
		}
		if n--; n < 0 {
			return
		}
		c.Finish(flow.ClosedShutdown)
	}
}
