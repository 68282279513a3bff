package signin

import (
	"net/http"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/provider"
)

// groupsOfNewcomer returns the groups claim for a new account. It refuses a person whose groups should come from the
// provider and are unknown: no information barrier would apply to their account.
func (s *Service) groupsOfNewcomer(r *http.Request, user event.Principal, who *provider.Person,
) (chatcmd.GroupsClaim, error) {
	st := s.cfg.Pool.State()
	claim := who.Groups.Mapped(st)
	if claim.Present || s.cfg.Provider.GroupsClaim() == "" {
		return claim, nil
	}
	s.cfg.SignIns.Refused(event.DoorProvider, event.CauseNotEnabled, user, r.RemoteAddr)
	if err := st.CheckFormat(&event.GroupsClaimed{}); err != nil {
		return claim, err
	}
	return claim, chat.Refuse(chat.CodeForbidden,
		"%s does not send your groups, so you get no account here: ask an administrator", s.cfg.Provider.Name())
}
