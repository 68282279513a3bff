package guests

import (
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/state"
)

// checkDirectoryChange refuses an event of accounts or groups that breaks RuleAccount.
func (r *replay) checkDirectoryChange(e event.Event) error {
	switch v := e.(type) {
	case *event.UserChanged:
		return r.checkChangedAccount(v)
	case *event.UserRenamed:
		if r.now.IsGuest(v.User) {
			return checkAccount(r.now, v.To, &r.now.Dir.User(v.User).Info)
		}
	case *event.GroupCreated:
		return checkGroup(r.now, v.Group, v.Members)
	case *event.GroupChanged:
		return checkGroup(r.now, v.Group, v.Added)
	case *event.GroupRemoved:
		return checkGroup(r.now, v.Group, nil)
	}
	return nil
}

func (r *replay) checkChangedAccount(v *event.UserChanged) error {
	old := r.now.Dir.User(v.User)
	was, is := r.now.IsGuest(v.User), v.Info.GuestUntil != 0
	switch {
	case was && !is:
		return refuse(RuleAccount, v.User,
			"%s is a guest, and cannot become one of the staff; create another account", v.User.Address())
	case is && !was:
		return refuse(RuleAccount, v.User, "%s is a colleague's account, and cannot become a guest", v.User.Address())
	case !is:
		return nil
	case v.Info.Enabled && !old.Info.Enabled && v.Info.GuestUntil <= r.Env.At:
		return refuseEnded(r.now, v.User, "ended at "+refusal.ToSecond(v.Info.GuestUntil))
	}
	return checkAccount(r.now, v.User, &v.Info)
}

// checkAccount refuses the fields and the address of a guest, if they would give the guest more than rooms.
func checkAccount(s *state.State, guest event.Principal, info *event.UserInfo) error {
	switch {
	case info.GuestUntil < 0:
		return refusal.Refuse(refusal.CodeInvalid, "the end date of guest %s is not a valid time", guest.Address())
	case info.Bot || info.Unit != "" || info.Origin != (event.Origin{}):
		return refuse(RuleAccount, guest,
			"%s is a guest, and cannot be a bot, be in a unit, or come from a directory", guest.Address())
	case s.Reg.Admin(guest) != 0 || hasAdminToken(s, guest):
		return refuse(RuleAccount, guest, "%s has a role or a token, and cannot be a guest", guest.Address())
	}
	return nil
}

func hasAdminToken(s *state.State, user event.Principal) bool {
	for token := range s.Reg.Tokens() {
		if token.Admin == user {
			return true
		}
	}
	return false
}

// checkGroup refuses any change of the group of guests, and guests as members of another group.
func checkGroup(s *state.State, group event.GroupID, added []event.Principal) error {
	if group == state.GuestGroup {
		return refuse(RuleAccount, state.AllGuests,
			"the group of guests is built in, and cannot be changed; use `parley user invite --guest`")
	}
	for _, member := range added {
		if member == state.AllGuests || s.IsGuest(member) {
			return refuse(RuleAccount, member, "guests cannot be members of groups: %s", s.Called(member))
		}
	}
	return nil
}

// checkCredential refuses a role for a guest, and any way in but a password in a browser.
func checkCredential(s *state.State, e *event.Draft) error {
	var user event.Principal
	switch v := e.Event.(type) {
	case *event.AdminChanged:
		if len(v.Roles) > 0 {
			user = v.Admin
		}
	case *event.TokenIssued:
		user = v.Admin
	case *event.BotTokenIssued:
		user = v.User
	case *event.AccountBound:
		user = v.User
	case *event.SignedIn:
		if v.Door != event.DoorPage || v.Scheme == "kerberos" {
			user = e.By
		}
	}
	if user == "" || !s.IsGuest(user) {
		return nil
	}
	return refuse(RuleAccount, user,
		"%s is a guest: guests have no roles or tokens, and sign in only to the web client, with a password",
		user.Address())
}
