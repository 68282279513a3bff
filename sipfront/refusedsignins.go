package sipfront

import (
	"time"

	"parley/internal/base/panics"
	"parley/log/event"
)

// recordRefusal counts a refused sign-in for the audit log. A suspended device is told to try again, and does so for
// days, so its retries are left out.
func (f *Front) recordRefusal(cause event.Cause, user event.Principal, remote string) {
	if cause != event.CauseSuspended || f.suspensions.isNews(user, remote, time.Now()) {
		f.cfg.SignIns.Refused(event.DoorSIP, cause, user, remote)
	}
}

const (
	recordSuspensionEvery = 24 * time.Hour
	maxSuspensions        = 100_000 // with more, the table is cleared
)

// suspensions remembers when the refusal of a suspended device was last recorded. Only a proof adds to it.
type suspensions struct {
	mu       panics.Mutex
	recorded map[userAtHost]time.Time
}

type userAtHost struct {
	user event.Principal
	host string
}

// isNews reports whether a refusal is due to be recorded, and notes that it is.
func (s *suspensions) isNews(user event.Principal, remote string, now time.Time) bool {
	key := userAtHost{user, hostOf(remote)}
	s.mu.Lock()
	defer s.mu.Unlock()
	if last, ok := s.recorded[key]; ok && now.Sub(last) < recordSuspensionEvery {
		return false
	}
	if s.recorded == nil || len(s.recorded) >= maxSuspensions {
		s.recorded = map[userAtHost]time.Time{}
	}
	s.recorded[key] = now
	return true
}

// forget is for a device that has got in, so that its next suspension is recorded.
func (s *suspensions) forget(user event.Principal, remote string) {
	key := userAtHost{user, hostOf(remote)}
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.recorded, key)
}
