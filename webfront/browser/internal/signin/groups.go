package signin

import (
	"net/http"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/roles"
	"parley/webfront/provider"
)

// groupsOfNewcomer returns the groups claim for a new account. It refuses a person whose groups should come from the
// provider and are unknown: no information barrier would apply to their account.
func (s *Service) groupsOfNewcomer(r *http.Request, user event.Principal, who *provider.Person,
) (chatcmd.GroupsClaim, error) {
	st := s.cfg.Pool.State()
	claim := s.cfg.Provider.ClaimFor(st, user, who.Groups)
	if claim.Present && !claim.Missing || s.cfg.Provider.GroupsClaim() == "" {
		return claim, nil
	}
	s.cfg.SignIns.Refused(event.DoorProvider, event.CauseNotEnabled, user, r.RemoteAddr)
	return claim, chat.Refuse(chat.CodeForbidden,
		"%s does not send your groups, so you cannot sign in: ask an administrator", s.cfg.Provider.Name())
}

// checkFirstClaim treats an invited or prepared account as a newcomer's at its first single sign-on.
// An administrator gets in, to correct the setup.
func (s *Service) checkFirstClaim(r *http.Request, st *chat.State, user event.Principal, who *provider.Person) error {
	if _, bound := st.Binding(user); bound || st.AdminRoles(user).Has(roles.Administrator) {
		return nil
	}
	if !st.NeedsGroupsClaim(user) {
		return nil
	}
	_, err := s.groupsOfNewcomer(r, user, who)
	return err
}
