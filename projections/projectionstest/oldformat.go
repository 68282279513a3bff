package projectionstest

import (
	"parley/internal/testutil/oldlog"
	"parley/projections/chat"
)

// DecideIn is chat.Decide for a pool that is formed in a format, such as oldlog.Format02. While the pool is outdated,
// DecideIn stands in for the earlier release that wrote its log: see package oldlog.
func DecideIn(formedIn string, s *chat.State, r chat.Request, env chat.Env) (chat.Decision, error) {
	switch r.Command.(type) {
	case *chat.RaiseFormat, *chat.FinishUpgrade:
		return chat.Decide(s, r, env)
	}
	format := formedIn
	if s.Formed() {
		if !s.Outdated() {
			return chat.Decide(s, r, env)
		}
		format = "v" + s.Format()
	}
	decision, err := chat.Decide(s.AsIfUpgraded(), r, env)
	decision.Events = oldlog.In(format, decision.Events)
	return decision, err
}
