package drill

import (
	"net"
	"runtime"
	"sync/atomic"
)

// Real clients have processors of their own, but listeners share this process with the crowd. If thousands of them had work at the
// same time, the crowd would wait for them, and the drill would blame the pool. So only some work at a time.
var working = make(chan struct{}, atOnce)

const atOnce = 64

// queueUp returns when the listeners that have work now have had their turn.
func queueUp() {
	working <- struct{}{}
	runtime.Gosched()
	<-working
}

// courteous is the connection of a listener. It counts as working from its start, and from each read until the next one begins.
type courteous struct {
	net.Conn
	works, closed atomic.Bool
}

func newCourteous(conn net.Conn) net.Conn {
	c := &courteous{Conn: conn}
	c.work()
	return c
}

func (c *courteous) work() {
	working <- struct{}{}
	runtime.Gosched()                         // Go runs a goroutine that a channel has woken before those that the network has, such as the crowd's
	if c.works.Store(true); c.closed.Load() { // nothing may follow that would end its work
		c.rest()
	}
}

func (c *courteous) rest() {
	if c.works.Swap(false) {
		<-working
	}
}

func (c *courteous) Read(b []byte) (int, error) {
	c.rest()
	n, err := c.Conn.Read(b)
	if err == nil {
		c.work()
	}
	return n, err
}

func (c *courteous) Close() error {
	c.closed.Store(true)
	c.rest()
	return c.Conn.Close()
}
