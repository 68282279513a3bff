// Package timers has the default timers of Raft. The configuration and the simulation both take them from here, so
// that the simulation tests what is shipped. raftnode.Timers explains each of them.
package timers

import "time"

// The defaults of the configuration keys under raft.
const (
	Heartbeat = 2 * time.Second
	Election  = 600 * time.Millisecond
	Lease     = 2 * time.Second
	Commit    = 50 * time.Millisecond
)
