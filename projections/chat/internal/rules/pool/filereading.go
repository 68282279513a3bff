package pool

import (
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/rules"
)

func (d Decider) SetFileReading(c *chatcmd.SetFileReading) (rules.Decision, error) {
	set := &event.FileReadingSet{Off: c.Off}
	if err := d.State.CheckFormat(set); err != nil {
		return rules.Decision{}, err
	}
	if isOff := !d.State.ReadsFiles(); isOff == c.Off {
		return rules.Decision{}, nil
	}
	return d.One("", set, rules.Result{})
}
