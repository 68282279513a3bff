package raftnode

import (
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"parley/raftnode/internal/store"
)

// watchLoop ends the node when raft's main loop hangs, whatever the reason: a read that hangs, or a fault of the
// library. Heartbeats do not need the loop, so the others would for ever follow a leader that accepts no entries.
//
// While the node waits for its disk, the loop may only be slow: a write that hangs ends the node after StoreDeadline
// (store.DiskWatch), and a read after twice that time (here). Without disk access some seconds are enough.
//
// watchLoop counts ticks instead of measuring time, so that a pause of the whole process does not look like a hang.
// Ticks count less while the process is overloaded, because its end would only add returning clients to the load.
func (n *Node) watchLoop() {
	tick := time.NewTicker(loopEvery)
	defer tick.Stop()
	var answered chan struct{}
	var asked time.Time
	var waited, idle time.Duration
	for {
		if answered == nil {
			answered, asked, waited, idle = make(chan struct{}), time.Now(), 0, 0
			go func() {
				defer close(answered)
				// The loop answers this call in every state. It always refuses, because a pool needs members.
				_ = n.raft.BootstrapCluster(raft.Configuration{}).Error()
			}()
		}
		select {
		case <-tick.C:
		case <-n.ctx.Done():
			return
		}
		select {
		case <-answered:
			answered = nil
			continue
		default:
		}
		counted := loopEvery
		if n.lateness.severe() {
			counted /= store.LateFactor
		}
		waited += counted
		if idle += counted; n.disk.Calls.Load() > 0 {
			idle = 0
		}
		if idle >= loopPatience || waited >= 2*n.cfg.StoreDeadline {
			silence := time.Since(asked).Round(time.Second)
			const text = "package raft has not responded for %v, so this node ends and another one can lead"
			n.fatal(fmt.Errorf(text, silence))
			return
		}
	}
}

const (
	loopEvery    = time.Second
	loopPatience = 5 * time.Second // without disk access
)
