package signin

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/commands"
	"parley/webfront/browser/internal/renewal"
	"parley/webfront/provider"
)

// Users can also sign in through another service. The browser goes to it and comes back. What must be remembered meanwhile, and
// what went wrong in the end, is in short-lived cookies: every node of the pool can go on, and no link can put words into the page.

const (
	attemptCookie = "parley-signin-" // and the state: each tab has its own
	MaxAttempts   = 8
	attemptLife   = 10 * time.Minute
	saidCookie    = "parley-said"
	saidLife      = time.Minute
)

// attempt is the cookie of a sign-in that has begun.
type attempt struct {
	provider.Attempt
	To string `json:"t"` // page that the user wanted
}

// CallbackURL returns the address to which the provider sends the user back.
// All nodes have the same one if they have one host name.
func (s *Service) CallbackURL(r *http.Request) string {
	if public := s.PublicURL(r); public != "" {
		return public + s.cfg.CallbackPath
	}
	u := url.URL{Scheme: "http", Host: r.Host, Path: s.cfg.CallbackPath}
	if r.TLS != nil {
		u.Scheme = "https"
	}
	return u.String()
}

// OwnPage returns a page of the client, also if the text is an address elsewhere.
func OwnPage(text string) string {
	u, err := url.Parse(text)
	switch {
	case err != nil:
		return "/"
	case u.Path == "/rooms" || u.Path == "/admin":
		return (&url.URL{Path: u.Path, RawQuery: u.RawQuery, Fragment: u.Fragment}).String()
	}
	return (&url.URL{Path: "/", Fragment: u.Fragment}).String()
}

// GoToProvider sends the browser to the provider.
func (s *Service) GoToProvider(w http.ResponseWriter, r *http.Request) {
	a := attempt{To: OwnPage(r.URL.Query().Get("to"))}
	begin := s.cfg.Provider.Begin
	if r.URL.Query().Has("fresh") {
		begin = s.cfg.Provider.BeginFresh
	} else if s.cfg.Admission.MemoryFull() && !strings.HasPrefix(a.To, "/admin") {
		s.retryLater(w, r, &a, s.cfg.Admission.RefuseNewcomer())
		return
	}
	next, begun, err := begin(r.Context(), s.CallbackURL(r))
	if err != nil {
		tell(w, r, a.To, err)
		return
	}
	a.Attempt = begun
	content, _ := json.Marshal(a) // it has texts only
	others := slices.DeleteFunc(r.Cookies(), func(k *http.Cookie) bool { return !strings.Contains(k.Name, attemptCookie) })
	for _, k := range others[:max(0, len(others)+1-MaxAttempts)] { // browsers send the oldest first
		http.SetCookie(w, cookieFor(r, k.Name[strings.Index(k.Name, attemptCookie):], "", -1))
	}
	http.SetCookie(w, cookieFor(r, attemptCookie+a.State, base64.RawURLEncoding.EncodeToString(content), attemptLife))
	http.Redirect(w, r, next, http.StatusSeeOther)
}

// ComeFromProvider signs in the browser that the provider has sent back.
func (s *Service) ComeFromProvider(w http.ResponseWriter, r *http.Request) {
	a, name := attempt{}, attemptCookie+r.URL.Query().Get("state")
	content, err := base64.RawURLEncoding.DecodeString(cookieNamed(r, name))
	if err != nil || json.Unmarshal(content, &a) != nil {
		a = attempt{}
	}
	http.SetCookie(w, cookieFor(r, name, "", -1)) // it is good for one answer
	who, err := s.cfg.Provider.Finish(r.Context(), a.Attempt, s.CallbackURL(r), r.URL.Query())
	switch user, _ := who.User(s.cfg.Pool.State().Domain()); {
	case err == nil:
		err = s.admit(w, r, &who, a.Fresh)
		if busy, ok := errors.AsType[*chat.Refusal](err); ok && isOverload(busy) {
			s.retryLater(w, r, &a, busy)
			return
		}
		if err != nil && !commands.Breaks(err, chat.RuleSecondFactor) {
			s.cfg.Logger.Warn("a user of the OpenID Connect service was not admitted",
				slog.String("subject", who.Subject), slog.String("error", err.Error()))
		}
	case who.Address != "":
		s.cfg.SignIns.Refused(event.DoorProvider, event.CauseUnverified, user, r.RemoteAddr)
	default:
		s.cfg.SignIns.Refused(event.DoorProvider, event.CauseWrong, "", r.RemoteAddr)
	}
	if err != nil && !commands.Breaks(err, chat.RuleSecondFactor) { // the page finds the challenge
		tell(w, r, OwnPage(a.To), err)
		return
	}
	http.Redirect(w, r, OwnPage(a.To), http.StatusSeeOther)
}

// tell shows the reason why a sign-in failed above the form.
func tell(w http.ResponseWriter, r *http.Request, page string, why error) {
	text := strings.ToValidUTF8(chat.AsRefusal(commands.Plain(why)).Text, "")
	http.SetCookie(w, cookieFor(r, saidCookie, base64.RawURLEncoding.EncodeToString([]byte(text[:min(len(text), 1000)])), saidLife))
	http.Redirect(w, r, page, http.StatusSeeOther)
}

// Said returns what tell has left, once.
func Said(w http.ResponseWriter, r *http.Request) string {
	text, err := base64.RawURLEncoding.DecodeString(cookieNamed(r, saidCookie))
	if err != nil || len(text) == 0 {
		return ""
	}
	http.SetCookie(w, cookieFor(r, saidCookie, "", -1))
	return strings.ToValidUTF8(string(text), "")
}

// admit signs in the user that the provider has named. wantsFresh says that the provider was asked to authenticate the
// user again.
func (s *Service) admit(w http.ResponseWriter, r *http.Request, who *provider.Person, wantsFresh bool) error {
	user, err := s.accountOf(r, who)
	if err != nil {
		return err
	}
	st := s.cfg.Pool.State()
	if err := s.checkFirstClaim(r, st, user, who); err != nil {
		return err
	}
	if err := s.cfg.CheckCapacity(user); err != nil {
		return err
	}
	in := &chat.SignIn{Door: event.DoorProvider, Issuer: who.Issuer, Subject: who.Subject}
	in.Groups = s.cfg.Provider.ClaimFor(st, user, who.Groups)
	if st.ClaimConcernsPolicy(user, in.Groups) {
		follow := &chatcmd.FollowGroupsClaim{User: user, Issuer: who.Issuer, Subject: who.Subject, Groups: in.Groups}
		if err := s.submitAsPool(r.Context(), follow, ""); err != nil {
			return err
		}
		st = s.cfg.Pool.State()
	}
	switch {
	case who.Fresh:
		in.Scheme = chat.SchemeFresh
	case wantsFresh && (who.NeverFresh || len(st.Factors(user)) > 0):
		in.Scheme = chat.SchemeFreshUnconfirmed
	case wantsFresh:
		s.cfg.SignIns.Refused(event.DoorProvider, event.CauseUnchecked, user, r.RemoteAddr)
		const text = "%s does not confirm that you have just signed in: ask an administrator (claim auth_time)"
		return chat.Refuse(chat.CodeForbidden, text, s.cfg.Provider.Name())
	}
	if who.SecondFactor && in.Scheme != chat.SchemeFreshUnconfirmed {
		in.Factor.Type = event.FactorProvider
	}
	in.Renewal = chat.Renewal{Session: who.Session, RefreshSeconds: who.RefreshToken.Seconds}
	if who.RefreshToken.Value != "" && s.cfg.Vault != nil && s.cfg.Vault.CheckSealing() == nil {
		in.RefreshToken = renewal.Seal(s.cfg.Vault, st, who.Subject, who.RefreshToken.Value)
	}
	return s.start(w, r, st, user, in)
}
