package state

import (
	"cmp"

	"parley/log/event"
)

// preferences is the row of a user who has chosen something.
type preferences struct {
	user              event.Principal `wire:"1"`
	event.Preferences `wire:"2"`
}

func (s *State) preferencesSet(e *event.Envelope, v *event.PreferencesSet, save Saver) error {
	u := s.Dir.User(e.By)
	if u == nil {
		return contradiction("there is no user %s", e.By)
	}
	s.PreferenceTable.Put(save, &preferences{u.URI, event.Preferences(*v)})
	return nil
}

func (s *State) movePreferences(save Saver, from, to event.Principal) {
	if p := s.PreferenceTable.Get(from); p != nil {
		s.PreferenceTable.Remove(save, from)
		s.PreferenceTable.Put(save, &preferences{to, p.Preferences})
	}
}

// Preferences returns what a user has chosen. The caller must not change the lists.
func (s *State) Preferences(user event.Principal) event.Preferences {
	p, _ := s.PreferenceTable.Value(user)
	return p.Preferences
}

// Notify returns of which messages of a room a user wants to be told. It is never empty.
func (s *State) Notify(r *Room, user event.Principal) event.Notify {
	if r.Info.Direct != 0 {
		return cmp.Or(s.Mark(user, r.ID).Notify, event.NotifyAll)
	}
	return cmp.Or(s.Mark(user, r.ID).Notify, s.Preferences(user).Notify, event.NotifyMentions)
}
