package signin

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"slices"

	"parley/internal/front/admission"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/commands"
	"parley/webfront/provider"
)

// LogOutByProvider ends the sign-ins that a back-channel logout of the provider names.
func (s *Service) LogOutByProvider(w http.ResponseWriter, r *http.Request) error {
	if err := s.wait(r, admission.SignIn, 1); err != nil {
		return err
	}
	logout, err := s.cfg.Provider.CheckLogout(r.Context(), r.PostFormValue("logout_token"))
	if errors.Is(err, provider.ErrUnchecked) {
		s.cfg.Logger.Warn("a back-channel logout could not be checked", slog.String("error", err.Error()))
		return chat.Refuse(chat.CodeUnavailable, "%v: send the logout again", provider.ErrUnchecked)
	}
	if err != nil {
		return s.refuseLogout(r, err)
	}
	origin := chat.Origin{By: event.NodePrincipal(s.cfg.Node), Node: s.cfg.Node}.AsPool()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), commands.AnswerWithin)
	defer cancel()
	logEnd, err := s.cfg.Pool.QueryLeader(ctx, origin) // this node may not know the newest sign-ins
	if err != nil {
		return err
	}
	issuer := s.cfg.Provider.Issuer()
	end := &chatcmd.EndProviderSignIns{
		SignIns: signInsNamedBy(s.cfg.Pool.State(), issuer, logout), Reason: event.SignOutProviderLogout,
	}
	origin.ID = chat.HashID("back-channel logout", issuer, logout.ID)
	out, err := s.cfg.Pool.Give(ctx, origin, end)
	if err != nil {
		return err
	}
	if out.Result.Duplicate && out.Offset <= logEnd { // otherwise this node has repeated the command for a new leader
		return s.refuseLogout(r, errors.New("the logout token was sent before"))
	}
	w.WriteHeader(http.StatusOK)
	return nil
}

func (s *Service) refuseLogout(r *http.Request, cause error) error {
	s.cfg.SignIns.Refused(event.DoorProvider, event.CauseLogoutToken, "", r.RemoteAddr)
	s.cfg.Logger.Warn("a back-channel logout was refused", slog.String("error", cause.Error()))
	return chat.Refuse(chat.CodeInvalid, "the logout token is not valid, or was sent before")
}

// signInsNamedBy returns the sign-ins of a logout's session, or without one all those of its subject. A sign-in whose
// session is not known ends with any logout of its subject.
func signInsNamedBy(st *chat.State, issuer string, logout provider.Logout) (named []chatcmd.SignInKey) {
	var candidates []chat.SignedIn
	for _, account := range st.AccountsBoundTo(issuer, logout.Subject) {
		candidates = slices.AppendSeq(candidates, st.SignIns(account))
	}
	if logout.Subject == "" {
		for in := range st.SignInsAt(event.DoorProvider) {
			if in.Renewal.Session == logout.Session {
				candidates = append(candidates, in)
			}
		}
	}
	for _, in := range candidates {
		otherSession := logout.Session != "" && in.Renewal.Session != "" && in.Renewal.Session != logout.Session
		if in.Door == event.DoorProvider && !otherSession {
			named = append(named, chatcmd.SignInKey{User: in.User, ID: string(in.SignIn)})
		}
	}
	return named
}
