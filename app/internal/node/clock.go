package node

import (
	"time"

	"parley/log/event"
)

// machineClock reads the clock of this machine. Tests replace it.
var machineClock = func() event.Time { return event.Time(time.Now().UnixNano()) }

func (n *Node) doubtfulClock() error { return n.agent.ClockObjection(machineClock()) }
