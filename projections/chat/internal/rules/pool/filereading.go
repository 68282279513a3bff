package pool

import (
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/rules"
)

func (d Decider) SetFileReading(c *chatcmd.SetFileReading) (rules.Decision, error) {
	if isOff := !d.State.ReadsFiles(); isOff == c.Off {
		return rules.Decision{}, nil
	}
	return d.One("", &event.FileReadingSet{Off: c.Off}, rules.Result{})
}
