package chat

import "parley/log/wire"

// QueryLeader changes nothing. Its outcome tells where the leader's log ends, or that the id of the request belongs
// to a command that has already taken effect.
type QueryLeader struct{}

// Code implements Command.
func (*QueryLeader) Code(*wire.Coder) {}

func (decider) queryLeader(*QueryLeader) (Decision, error) { return Decision{}, nil }

// IsQuery reports whether a command is a QueryLeader.
func IsQuery(c Command) bool {
	_, isQuery := c.(*QueryLeader)
	return isQuery
}
