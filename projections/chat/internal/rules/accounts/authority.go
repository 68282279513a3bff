package accounts

import (
	"cmp"

	"parley/log/event"
	"parley/projections/chat/directory"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/state"
)

// SetsUsablePasswords refuses a decision that stores a password with which nobody could sign in.
func (d Decider) SetsUsablePasswords(events []event.Draft) error {
	var renamedFrom map[event.Principal]event.Principal
	for i := range events {
		var err error
		switch v := events[i].Event.(type) {
		case *event.UserRenamed:
			if renamedFrom == nil {
				renamedFrom = map[event.Principal]event.Principal{}
			}
			renamedFrom[v.To] = cmp.Or(renamedFrom[v.User], v.User)
		case *event.UserCreated:
			if !directory.NoSecret(&v.Secret) {
				err = d.checkPasswordFor(v.User, &v.Info)
			}
		case *event.UserChanged:
			if !directory.NoSecret(&v.Secret) {
				stored := cmp.Or(renamedFrom[v.User], v.User)
				err = cmp.Or(d.State.CheckOwnPassword(stored), d.checkPasswordFor(v.User, &v.Info))
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// checkPasswordFor refuses a password for an account with these fields.
func (d Decider) checkPasswordFor(user event.Principal, info *event.UserInfo) error {
	if info.Bot && d.State.Uses(event.Format08) && d.State.IsOnASide(d.State.Dir.User(d.By)) {
		return refusal.Refuse(refusal.CodeForbidden,
			"cannot set a bot's password: %s is on a side of an information barrier, and the bot could read the other "+
				"side; ask an administrator who is on no side", d.By.Address()).Breaks(state.RuleWall, d.By)
	}
	return d.State.CheckNotSynced(user, info)
}
