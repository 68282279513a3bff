package node

import (
	"os"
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

// testClockVariable is empty in the shipped program. In the program that tests build, the linker sets it to the name of
// an environment variable. That variable names a file with a duration, by which the node's clock is ahead.
var testClockVariable string

// programTiming returns the timing of a node in a process of its own. A test that sets the clock does not want to wait
// for erasures either.
func programTiming() timing {
	file := os.Getenv(testClockVariable)
	if testClockVariable == "" || file == "" {
		return defaultTiming
	}
	clock := func() event.Time {
		content, _ := os.ReadFile(file) // without the file, the clock is not ahead
		ahead, _ := time.ParseDuration(string(content))
		return machineClock() + event.Time(ahead)
	}
	return timing{clock: clock, eraseGather: 50 * time.Millisecond}
}

func (n *Node) doubtfulClock() error { return n.agent.ClockObjection(n.timing.clock()) }
