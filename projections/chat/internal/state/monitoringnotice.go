package state

import "parley/log/event"

// MonitoringNotice is the text that people must accept in the web client before they chat.
//
//wiregen:method code
type MonitoringNotice struct {
	Text    string          `wire:"1"`
	Version event.Offset    `wire:"2"` // of the event that has set the text
	By      event.Principal `wire:"3"`
	At      event.Time      `wire:"4"`
}

func (*MonitoringNotice) key() string { return "" }

// Acceptance says which notice of monitoring a user has accepted last.
//
//wiregen:method code
type Acceptance struct {
	User    event.Principal `wire:"1"`
	Version event.Offset    `wire:"2"`
	At      event.Time      `wire:"3"`
}

func (a *Acceptance) key() event.Principal { return a.User }

// MonitoringNotice returns the notice of monitoring, if the pool has one.
func (s *State) MonitoringNotice() (MonitoringNotice, bool) { return s.monitoringNotice.Value("") }

// Acceptance returns what a user has accepted last, which may be an earlier version of the notice.
func (s *State) Acceptance(user event.Principal) (Acceptance, bool) { return s.acceptances.Value(user) }

// MustAcceptNotice reports whether the pool has a notice of monitoring whose present text a user has not accepted.
func (s *State) MustAcceptNotice(user event.Principal) bool {
	notice := s.monitoringNotice.Get("")
	if notice == nil {
		return false
	}
	accepted := s.acceptances.Get(user)
	return accepted == nil || accepted.Version != notice.Version
}

// foldMonitoringNotice follows an event that has been folded.
func (s *State) foldMonitoringNotice(e *event.Envelope, save Saver) {
	switch v := e.Event.(type) {
	case *event.MonitoringNoticeSet:
		if v.Text == "" {
			s.monitoringNotice.Remove(save, "")
		} else {
			s.monitoringNotice.Put(save, &MonitoringNotice{Text: v.Text, Version: e.Offset, By: e.By, At: e.At})
		}
	case *event.MonitoringNoticeAccepted:
		s.acceptances.Put(save, &Acceptance{User: e.By, Version: v.Version, At: e.At})
	case *event.UserRenamed:
		if accepted, exists := s.acceptances.Value(v.User); exists {
			s.acceptances.Remove(save, v.User)
			accepted.User = v.To
			s.acceptances.Put(save, &accepted)
		}
	case *event.UserRemoved:
		s.acceptances.Remove(save, v.User)
	}
}
