package chat

import (
	"parley/log/event"
	"parley/projections/chat/internal/state"
)

// MonitoringNotice is the text that people must accept in the web client before they chat.
type MonitoringNotice = state.MonitoringNotice

// MonitoringNotice returns the notice of monitoring, if the pool has one.
func (s *State) MonitoringNotice() (MonitoringNotice, bool) { return s.state.MonitoringNotice() }

// MustAcceptNotice reports whether the pool has a notice of monitoring whose present text a user has not accepted.
func (s *State) MustAcceptNotice(user event.Principal) bool { return s.state.MustAcceptNotice(user) }

// NoticeAcceptedAt returns when a user has accepted the present notice of monitoring, or 0.
func (s *State) NoticeAcceptedAt(user event.Principal) event.Time {
	notice, _ := s.state.MonitoringNotice()
	if accepted, _ := s.state.Acceptance(user); accepted.Version == notice.Version {
		return accepted.At
	}
	return 0
}

// AwaitsNotice reports whether a sign-in cannot chat until its user accepts the notice of monitoring. Only browsers
// wait for that.
func (s *State) AwaitsNotice(in *SignedIn) bool { return in.InBrowser() && s.MustAcceptNotice(in.User) }
