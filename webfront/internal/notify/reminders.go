package notify

import (
	"math"
	"slices"
	"time"

	"parley/internal/front/presence"
	"parley/log/event"
	"parley/projections/chat"
)

// A reminder becomes due without an event, which the audit log would show as an act of its user. So nothing records
// which reminders were pushed.

// remindersLookBack is how old a reminder can be that a new leader pushes, in case its predecessor has not.
const remindersLookBack = 10 * time.Minute

// reminderSchedule finds the reminders whose time has come. The zero value knows none.
type reminderSchedule struct {
	next      map[event.Principal]event.Time // each user's first reminder after takenUpTo; nil: not looked for yet
	earliest  event.Time                     // none of next is earlier, so that most rounds look at no user
	takenUpTo event.Time
}

// dueReminder is a reminder with its user.
type dueReminder struct {
	user event.Principal
	event.Reminder
}

// update notes that some users may have other reminders.
func (s *reminderSchedule) update(st *chat.State, users ...event.Principal) {
	if s.next == nil {
		return
	}
	for _, user := range users {
		reminders := st.Preferences(user).Reminders
		if i := slices.IndexFunc(reminders, func(r event.Reminder) bool { return r.At > s.takenUpTo }); i >= 0 {
			s.next[user] = reminders[i].At
			s.earliest = min(s.earliest, reminders[i].At)
		} else {
			delete(s.next, user)
		}
	}
}

// take returns the reminders up to a time that no earlier call has returned.
func (s *reminderSchedule) take(st *chat.State, upTo event.Time) (due []dueReminder) {
	if s.next == nil {
		s.next = map[event.Principal]event.Time{}
		s.takenUpTo = max(s.takenUpTo, upTo-event.Time(remindersLookBack))
		for u := range st.Users() {
			s.update(st, u.URI)
		}
	}
	users := s.usersDue(upTo)
	for _, user := range users {
		for _, reminder := range st.Preferences(user).Reminders {
			if reminder.At > s.takenUpTo && reminder.At <= upTo {
				due = append(due, dueReminder{user, reminder})
			}
		}
	}
	s.takenUpTo = max(s.takenUpTo, upTo)
	s.update(st, users...)
	return due
}

// usersDue returns the users whose next reminder is due at a time. The caller must update them.
func (s *reminderSchedule) usersDue(upTo event.Time) (users []event.Principal) {
	if upTo < s.earliest {
		return nil
	}
	s.earliest = math.MaxInt64
	for user, at := range s.next {
		if at <= upTo {
			users = append(users, user)
		} else {
			s.earliest = min(s.earliest, at)
		}
	}
	return users
}

// dueReminders returns the reminders to push now. A room's level does not silence them, but Do not disturb does.
func (p *Pusher) dueReminders(st *chat.State) []dueReminder {
	if !p.Leads() {
		return nil
	}
	now := p.Now()
	return slices.DeleteFunc(p.reminders.take(st, now-event.Time(Delay)), func(r dueReminder) bool {
		return !st.Rights(r.Room, r.user).ReadHistory || presence.DoNotDisturb(st.Preferences(r.user), now.UTC())
	})
}
