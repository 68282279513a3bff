package signin

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"strings"

	"parley/internal/front/access/whois"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory"
	"parley/webfront/browser/internal/commands"
	"parley/webfront/provider"
)

// The issuer and the subject identify a provider's user (OpenID Connect Core, section 5.7). The address finds the
// account only at the first sign-in.

// accountOf returns the account of a provider's user. It creates or renames the account if that is due.
func (s *Service) accountOf(r *http.Request, who *provider.Person) (event.Principal, error) {
	st := s.cfg.Pool.State()
	claimed, vouched := who.User(st.Domain())
	if !vouched {
		s.cfg.SignIns.Refused(event.DoorProvider, event.CauseUnverified, claimed, r.RemoteAddr)
		return "", s.cfg.Provider.Unverified(*who)
	}
	matches := whois.Find(st, whois.Clues{
		Addresses: []string{claimed.Address(), who.Email}, Issuer: who.Issuer, Subject: who.Subject,
	})
	own := matches.By(whois.BySubject)
	_, taken := st.User(claimed)
	switch {
	case slices.Contains(own, claimed):
		return claimed, nil
	case len(own) == 0 && taken:
		s.takeName(r.Context(), st, claimed, who)
		return claimed, nil
	case len(own) == 0:
		if err := s.refuseDuplicate(r, st, claimed, who, matches); err != nil {
			return "", err
		}
		return claimed, s.createAccount(r, claimed, who)
	case taken || len(own) > 1:
		s.cfg.SignIns.Refused(event.DoorProvider, event.CauseOtherSubject, own[0], r.RemoteAddr)
		if !taken {
			return "", s.refuseAddress(own[0], claimed, "you have several accounts here")
		}
		return "", s.refuseAddress(own[0], claimed, "another account has that address")
	}
	account, _ := st.User(own[0])
	// The account keeps its address if directory sync manages it, or if the provider sends one of its former addresses.
	if _, synced := st.Source(account.Info.Origin.Directory); synced || hadAddress(st, account.URI, claimed) {
		s.cfg.Logger.Info("the provider has another address for an account; the directory or an administrator decides",
			slog.String("user", string(account.URI)), slog.String("address", claimed.Address()))
		return account.URI, nil
	}
	if err := s.rename(r.Context(), &account, claimed, who); err != nil {
		s.cfg.SignIns.Refused(event.DoorProvider, event.CauseOtherSubject, account.URI, r.RemoteAddr)
		return "", s.refuseAddress(account.URI, claimed, chat.AsRefusal(commands.Plain(err)).Text)
	}
	return claimed, nil
}

// refuseDuplicate refuses a newcomer who probably has an account under another address. It does not admit them to that
// account: a successor may have inherited the address, and one administrator can change a mail address.
func (s *Service) refuseDuplicate(
	r *http.Request, st *chat.State, claimed event.Principal, who *provider.Person, matches whois.Matches,
) error {
	for _, m := range matches {
		gaveUp := m.By == whois.ByFormerAddress || m.By == whois.ByMail && hadAddress(st, m.User, claimed)
		if gaveUp && whois.IsAnotherSubject(st, m.User, who.Issuer, who.Subject) {
			continue // a successor
		}
		s.cfg.SignIns.Refused(event.DoorProvider, event.CauseNotEnabled, claimed, r.RemoteAddr)
		s.cfg.Logger.Warn("a user of the provider may have an account under another address; "+
			"rename that account, or create the new one",
			slog.String("address", claimed.Address()), slog.String("match", m.String()))
		return chat.Refuse(chat.CodeForbidden, "%s has no account here, but another account is known by %s: "+
			"ask an administrator to rename that account if it is yours, or to create one", claimed.Address(), m.Clue)
	}
	return nil
}

// takeName gives a nameless account the provider's name before its first binding. The sign-in does not depend on it.
func (s *Service) takeName(ctx context.Context, st *chat.State, user event.Principal, who *provider.Person) {
	account, _ := st.User(user)
	_, bound := st.Binding(user)
	isNews := who.Name != "" && who.Name != account.Info.DisplayName
	if bound || !isNews || !st.Enabled(user) || chat.CheckNameless(st, user) != nil {
		return
	}
	account.Info.DisplayName = who.Name
	change := &chat.ChangeUser{User: user, Info: account.Info, Revision: account.Revision}
	if err := s.submitAsPool(ctx, change, "the single sign-on provider has a name for this user"); err != nil {
		s.cfg.Logger.Warn("an account could not get the provider's name",
			slog.String("user", string(user)), slog.String("error", err.Error()))
	}
}

func hadAddress(st *chat.State, user, address event.Principal) bool {
	return slices.Contains(st.People().Find(user).Addresses(), address)
}

func (s *Service) refuseAddress(account, claimed event.Principal, why string) error {
	return chat.Refuse(chat.CodeForbidden, "%s calls you %s, but your account here is %s, and it cannot be renamed: "+
		"%s. Ask an administrator", s.cfg.Provider.Name(), claimed.Address(), account.Address(), why)
}

// rename gives an account the address that the provider has for its user. Its legal holds, barriers and roles follow.
func (s *Service) rename(ctx context.Context, account *chat.User, to event.Principal, who *provider.Person) error {
	st := s.cfg.Pool.State()
	switch {
	// Rights can be given to a whole domain. A backslash is left only from the name of a foreign Windows domain.
	case directory.Domain(to) != directory.Domain(account.URI), strings.Contains(string(to), `\`):
		return chat.Refuse(chat.CodeForbidden, "the new address is in another domain")
	case !st.Enabled(account.URI):
		return chat.Refuse(chat.CodeForbidden, "it may not use persistent chat")
	case string(to) == st.PoolURI():
		return chat.Refuse(chat.CodeForbidden, "the new address is that of the chat service")
	}
	info := account.Info
	if event.UserPrincipal(info.Email) == account.URI {
		info.Email = to.Address()
	}
	if s.cfg.CreateAccounts && who.Name != "" {
		info.DisplayName = who.Name
	}
	change := &chat.ChangeUser{User: account.URI, Info: info, Revision: account.Revision, To: to}
	err := s.submitAsPool(ctx, change, "the single sign-on provider has a new address for this user")
	if slices.Contains(s.cfg.Pool.State().AccountsBoundTo(who.Issuer, who.Subject), to) {
		return nil // another tab may have been faster
	}
	return err
}

func (s *Service) createAccount(r *http.Request, user event.Principal, who *provider.Person) error {
	st := s.cfg.Pool.State()
	if !s.cfg.CreateAccounts || directory.Domain(user) != st.Domain() || string(user) == st.PoolURI() {
		s.cfg.SignIns.Refused(event.DoorProvider, event.CauseNotEnabled, user, r.RemoteAddr)
		return chat.Refuse(chat.CodeForbidden, "%s has no account here: ask an administrator", user.Address())
	}
	info := event.UserInfo{DisplayName: who.Name, Email: who.Email, Enabled: true}
	groups, err := s.groupsOfNewcomer(r, user, who)
	if err != nil {
		return err
	}
	err = s.submitAsPool(r.Context(), &chat.CreateUser{User: user, Info: info, Groups: groups}, "")
	if errors.Is(err, chat.ErrConflict) {
		return nil // another tab was faster
	}
	if err != nil {
		s.cfg.Logger.Warn("an account could not be created",
			slog.String("user", string(user)), slog.String("error", err.Error()))
	}
	return err
}

func (s *Service) submitAsPool(ctx context.Context, command chat.Command, reason string) error {
	_, err := s.cfg.Pool.Give(ctx, chat.Origin{By: event.NodePrincipal(s.cfg.Node), Reason: reason}.AsPool(), command)
	return err
}
