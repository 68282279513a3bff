package chat

import "parley/log/event"

// upgradesPool reports whether an outdated pool accepts a command. These commands are about its nodes, its recovery and
// its format.
func upgradesPool(c Command) bool {
	switch c.(type) {
	case *StartNode, *LoseNode, *ChooseVoters, *SetActiveServers, *RecordRecovery, *RaiseFormat, *FinishUpgrade,
		*QueryLeader:
		return true
	}
	return false
}

// RefuseOutdated returns the refusal of all other work in an outdated pool. format is as in State.Format. Nodes of an
// earlier release try again, and succeed when one of them leads.
func RefuseOutdated(format string) error {
	return Refuse(CodeUnavailable,
		"the pool has data of format %s, which version %s serves only when all nodes run it: install and start that "+
			"version on every node, or remove a node that is gone with `parley pool remove`",
		format, NewestFormat())
}

// AsIfUpgraded returns a clone of s that has the newest format. Tests decide on it to make the log of an earlier
// release: see internal/testutil/oldlog.
func (s *State) AsIfUpgraded() *State {
	upgraded := s.Clone()
	upgraded.state.Head.Format = event.NewestFormat
	return upgraded
}
