package accounts

import (
	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/state"
)

// MarkSignInChanges notes in the events of a decision what they change about who can sign in to an account. s is the
// state before them.
func MarkSignInChanges(s *state.State, events []event.Draft) {
	for i := range events {
		switch v := events[i].Event.(type) {
		case *event.UserCreated:
			v.NewPassword = !directory.NoSecret(&v.Secret)
		case *event.UserChanged:
			markUserChange(s, v)
		}
	}
}

func markUserChange(s *state.State, v *event.UserChanged) {
	v.NewPassword = !directory.NoSecret(&v.Secret)
	old := s.Dir.User(v.User)
	if old == nil { // the same decision has renamed it, which counts by itself
		return
	}
	v.NewEmail = v.Info.Email != "" && v.Info.Email != old.Info.Email && v.Info.Origin.Directory == ""
	v.NewID = v.Info.ID != "" && v.Info.ID != s.PeopleTable.ID(v.User)
}
