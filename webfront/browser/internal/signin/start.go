package signin

import (
	"cmp"
	"net"
	"net/http"
	"strings"

	"parley/internal/front/access/signins"
	"parley/internal/front/admission"
	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/commands"
	"parley/webfront/internal/tickets"
)

// A sign-in is in the room state (chat.SignedIn), so every node knows it, and its end signs the browser out everywhere.
// The log has the hash of the token only.

func notEnabled(st *chat.State, user event.Principal) error {
	if account, _ := st.User(user); st.IsGuest(user) && !account.Info.Enabled {
		const text = "the guest access of %s has ended: ask your host for a new invitation"
		return chat.Refuse(chat.CodeForbidden, text, user.Address()).Breaks("G5", user)
	}
	return chat.Refuse(chat.CodeForbidden, "%s may not use persistent chat: ask an administrator", user.Address()).Breaks("R15", user)
}

// host returns the address of the client's host.
func host(r *http.Request) (name string, loopback bool) {
	name, _, err := net.SplitHostPort(r.RemoteAddr)
	if err != nil {
		name = r.RemoteAddr
	}
	ip := net.ParseIP(name)
	return name, ip.IsLoopback()
}

// Unchallenged reports whether a client needs no password. Other hosts do, also behind a proxy on this one, and so do pages
// that reach this host under another name.
func (s *Service) Unchallenged(r *http.Request) bool {
	_, loopback := host(r)
	name := r.Host
	if h, _, err := net.SplitHostPort(name); err == nil {
		name = h
	}
	ip := net.ParseIP(strings.Trim(name, "[]"))
	return s.cfg.Unchallenged && loopback && r.Header.Get("Forwarded") == "" && r.Header.Get("X-Forwarded-For") == "" &&
		(name == "localhost" || ip.IsLoopback())
}

// start signs a browser in. Its user was identified against the state st. If the user must also show a second factor,
// the browser gets a challenge instead, and the error is that of chat.RuleSecondFactor.
func (s *Service) start(
	w http.ResponseWriter, r *http.Request, st *chat.State, user event.Principal, in *chat.SignIn,
) error {
	return s.startOnce(w, r, st, user, in, event.CommandID{})
}

// startOnce is start for a credential that works once, and from which the id of the command is derived.
func (s *Service) startOnce(
	w http.ResponseWriter, r *http.Request, st *chat.State, user event.Principal, in *chat.SignIn, id event.CommandID,
) error {
	lifetime := s.setExpiry(in)
	t, err := s.begin(r, st, user, in, id)
	if commands.Breaks(err, chat.RuleSecondFactor) {
		return cmp.Or(s.setChallenge(w, r, st, &t, in, id), err)
	}
	if err != nil {
		return err
	}
	http.SetCookie(w, Cookie(r, t.String(), lifetime))
	dropChallenge(w, r)
	return nil
}

// CheckOpen refuses a new sign-in of a user whom a closed pool does not admit.
func (s *Service) CheckOpen(st *chat.State, user event.Principal) error {
	if err := st.CheckOpen(user); err != nil || s.cfg.CheckLeaver == nil {
		return err
	}
	return s.cfg.CheckLeaver(st, user)
}

// begin completes and stores a sign-in of a user who was identified against the state st, and returns its ticket.
func (s *Service) begin(
	r *http.Request, st *chat.State, user event.Principal, in *chat.SignIn, id event.CommandID,
) (Ticket, error) {
	t := Ticket{User: user, Token: tickets.New(user).Token}
	if !st.Enabled(user) {
		s.cfg.SignIns.Refused(in.Door, event.CauseNotEnabled, user, r.RemoteAddr)
		return t, notEnabled(st, user)
	}
	if err := s.CheckOpen(st, user); err != nil {
		return t, err
	}
	if err := s.checkAuthority(r, user, in); err != nil {
		return t, err
	}
	// withFactor has waited already. If a right code waited twice, the delay would reveal it during a pause.
	if in.Factor.Factor == "" {
		if err := s.wait(r, admission.SignIn, 1); err != nil {
			return t, err
		}
	}
	in.ID, in.SHA256, in.Address, in.Client = t.ID(), t.Shared().Sum(), signins.Address(r.RemoteAddr), signins.Client(r.UserAgent())
	o := s.cfg.Pool.Origin(user, chat.EndpointOf(in.Door, in.ID))
	o.Proven = st.Offset()
	o.ID = id
	out, err := s.cfg.Pool.Give(r.Context(), o, in)
	t.At = out.Offset
	_, recorded := s.cfg.Pool.State().SignIn(user, in.ID)
	switch {
	case err == nil && out.Result.Duplicate && !recorded: // if it is recorded, this node has repeated the command
		s.cfg.SignIns.Refused(in.Door, event.CauseWrong, user, r.RemoteAddr)
		err = chat.Refuse(chat.CodeForbidden, "this ticket was already used; sign in again")
	case commands.Breaks(err, chat.RuleFactorNeeded):
		s.cfg.SignIns.Refused(in.Door, event.CauseNoFactor, user, r.RemoteAddr)
	case commands.Breaks(err, chat.RuleBound):
		s.cfg.SignIns.Refused(in.Door, event.CauseOtherSubject, user, r.RemoteAddr)
	case commands.Breaks(err, chat.RuleEnded):
		s.cfg.SignIns.Refused(in.Door, event.CauseWrong, user, r.RemoteAddr)
		err = &chat.Refusal{Code: answer.CodeUnauthenticated, Text: "the account has just been changed: sign in again"}
	}
	return t, err
}

// checkAuthority refuses and records a credential that is right, but that the account's authority does not allow. It
// first has the provider asked about a dormant single sign-on.
func (s *Service) checkAuthority(r *http.Request, user event.Principal, in *chat.SignIn) error {
	if in.Door == event.DoorProvider {
		return nil
	}
	if s.cfg.Pool.State().DependsOnProvider(user) {
		credential := chat.SignedIn{User: user, SignedIn: event.SignedIn{Door: in.Door}}
		if err := s.cfg.CheckSignOn(r.Context(), &credential); err != nil {
			return err
		}
	}
	err := s.cfg.Pool.State().CheckCredential(user, chat.SignInCredential(in.Scheme), in.Door, s.Now())
	if err != nil {
		s.cfg.SignIns.Refused(in.Door, event.CauseSuspended, user, r.RemoteAddr)
	}
	return err
}
