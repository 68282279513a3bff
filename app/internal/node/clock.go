package node

import (
	"time"

	"parley/internal/base/jobs"
	"parley/log/eraser"
	"parley/log/event"
)

// timing is how a node depends on time beyond its configuration. Only tests give a node other values.
type timing struct {
	clock       func() event.Time
	eraseGather time.Duration                         // how long removals wait for others
	alterJob    func(event.NodeID, jobs.Job) jobs.Job // nil: the jobs run as the table says
}

var defaultTiming = timing{clock: machineClock, eraseGather: eraser.DefaultGather}

func machineClock() event.Time { return event.Time(time.Now().UnixNano()) }

func (n *Node) doubtfulClock() error { return n.agent.ClockObjection(n.timing.clock()) }
