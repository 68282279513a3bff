package chat

import (
	"parley/log/event"
	"parley/log/wire"
)

// QueryLeader changes nothing. Its outcome tells where the leader's log ends, or that the id of the request belongs
// to a command that has already taken effect. Get it from State.QueryCommand.
type QueryLeader struct{}

// Code implements Command.
func (*QueryLeader) Code(*wire.Coder) {}

func (decider) queryLeader(*QueryLeader) (Decision, error) { return Decision{}, nil }

// QueryCommand returns a command without effect that every node of the pool knows. Until the pool uses format 0.4,
// the leader may not know QueryLeader. It then gets a command that it refuses, and its refusal has the same facts.
func (s *State) QueryCommand() Command {
	if s.Uses(event.Format04) {
		return &QueryLeader{}
	}
	return &RemoveRoom{}
}

// IsQuery reports whether a command is one that QueryCommand returns.
func IsQuery(c Command) bool {
	switch c := c.(type) {
	case *QueryLeader:
		return true
	case *RemoveRoom:
		return c.ID == ""
	}
	return false
}
