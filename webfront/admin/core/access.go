package core

import (
	"cmp"
	"crypto/sha256"
	"crypto/subtle"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"

	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/registry"
	"parley/projections/chat/roles"
)

// Caller is the administrator who sent a request.
type Caller struct {
	Who    event.Principal
	Roles  roles.Set
	proven event.Offset // of the state that had the token; 0: it is in the configuration
	// browser says that the credential is a sign-in of the chat page.
	browser bool
	// stale says that this sign-in is too old for erasing.
	stale bool
	// barred says why the credential is not accepted at present, although it has not ended.
	barred error
	// unchecked says why the provider could not be asked about a dormant single sign-on, as without a leader.
	unchecked error
	// Credential is what the request has authenticated with.
	Credential event.Credential
}

// May refuses a request if the caller has no role for it.
func (c Caller) May(right roles.Action) error {
	if err := cmp.Or(c.barred, c.unchecked); err != nil {
		return err
	}
	if right == AnyAdmin || c.Roles.May(right) {
		return nil
	}
	has := "no role"
	if names := c.Roles.Names(); len(names) > 0 {
		has = "only " + strings.Join(names, " and ")
	}
	f := chat.Refuse(chat.CodeForbidden, "%s, and %s has %s", roles.Denial(string(c.Who), right), c.Who, has)
	f.Rule, f.Principal = chat.RuleRole, c.Who
	return f
}

// slow refuses requests for a while after too many wrong tokens from a host. Administrators who have used the API from there
// before are not affected.
func (a *Server) slow(w http.ResponseWriter, r *http.Request, c Caller, known bool) error {
	host, _, err := net.SplitHostPort(r.RemoteAddr)
	if err != nil || tokenOf(r) == "" {
		return nil
	}
	if !known {
		c.Who = "admin:" // a wrong token belongs to nobody
	}
	ip, now := net.ParseIP(host), time.Now()
	source := a.Guard.Source(host, ip.IsLoopback(), c.Who)
	if pause := a.Guard.Pause(c.Who, source, now); pause > 0 {
		seconds := strconv.Itoa(int((pause + time.Second - 1) / time.Second))
		w.Header().Set("Retry-After", seconds)
		a.SignIns.Refused(event.DoorAdmin, event.CausePaused, c.Who, host)
		return chat.Refuse(answer.CodeTooMany, "too many wrong tokens or passwords came from %s: try again in %s s", host, seconds)
	}
	if known {
		a.Guard.Right(c.Who, source, now)
	} else {
		a.Guard.Wrong(c.Who, source, now)
		a.SignIns.Refused(event.DoorAdmin, event.CauseWrong, "", host)
	}
	return nil
}

// Administrator is the set with only that role.
var Administrator = func() roles.Set {
	s, err := roles.Of(string(roles.Administrator))
	if err != nil {
		panic(err) // the name is a constant
	}
	return s
}()

// tokenOf returns the token in a request, or an empty text.
func tokenOf(r *http.Request) string {
	scheme, token, ok := strings.Cut(r.Header.Get("Authorization"), " ")
	if !ok || !strings.EqualFold(scheme, "Bearer") {
		return ""
	}
	return strings.TrimSpace(token)
}

// authenticate finds the administrator by the token of a request, among the credentials of the configuration and the
// tokens that the pool has issued. A node that is not current accepts none of the latter, because some may be revoked.
// Hashes are compared in constant time. A request without a token may come from the console.
func (a *Server) authenticate(r *http.Request, current bool) (c Caller, known bool) {
	token := tokenOf(r)
	if token == "" {
		return a.visitor(r, current)
	}
	sum := sha256.Sum256([]byte(token))
	s := a.Pool.State()
	for hash, name := range a.NamesByHash {
		if subtle.ConstantTimeCompare(hash[:], sum[:]) == 1 {
			c.Who, known = event.Principal("admin:"+name), true
			c.Credential = event.Credential{Type: event.CredentialConfigured}
			if c.Roles = s.AdminRoles(c.Who); c.Roles == 0 {
				c.Roles = Administrator
			}
		}
	}
	if !current {
		return c, known
	}
	now := a.Now()
	for t := range s.AdminTokens() {
		if subtle.ConstantTimeCompare(t.SHA256, sum[:]) == 1 && (t.Expires == 0 || now < t.Expires) {
			if u, _ := s.User(t.Admin); t.Revision < u.PasswordNoticed && t.Issued < u.Info.Origin.PasswordChanged {
				continue // a directory sync is about to revoke it, and would miss a token that it issues now
			}
			c.Who, c.proven, known = t.Admin, s.Offset(), true
			c.Credential = event.Credential{Type: event.CredentialToken, Token: t.ID, IssuedBy: firstIssuer(s, t)}
			c.barred = checkOwnToken(s, t)
			c.Roles = s.AdminRoles(c.Who)
		}
	}
	if c.Credential.Type == event.CredentialToken && c.barred == nil {
		a.checkSuspension(r, &c)
	}
	return c, known
}

// checkSuspension bars the token of a person who needs a valid single sign-on, and has none.
func (a *Server) checkSuspension(r *http.Request, c *Caller) {
	if a.CheckSignOn != nil {
		token := &chat.SignedIn{User: c.Who, SignedIn: event.SignedIn{Door: event.DoorAdmin}}
		c.unchecked = a.CheckSignOn(r.Context(), token)
	}
	if err := a.Pool.State().CheckCredential(c.Who, chat.CredentialAdminToken, event.DoorAdmin, a.Now()); err != nil {
		c.barred = cmp.Or(c.unchecked, err)
	}
}

// RestsOnPassword reports whether a person without a second factor has issued a token to themselves.
func RestsOnPassword(s *chat.State, token registry.Token) bool {
	_, hasAccount := s.User(token.Admin)
	return hasAccount && firstIssuer(s, token) == token.Admin && !s.HasFactor(token.Admin)
}

// checkOwnToken refuses a token that rests on a password where that is not enough. Tokens from another administrator
// remain a way back in.
func checkOwnToken(s *chat.State, token registry.Token) error {
	holder := token.Admin
	if s.PasswordSuffices(holder) || !RestsOnPassword(s, token) {
		return nil
	}
	const text = "this pool requires a second factor of everybody: the token works again when %s has set one up"
	return chat.Refuse(chat.CodeForbidden, text, holder.Address()).Breaks(chat.RuleFactorNeeded, holder)
}

// firstIssuer returns who has issued a token, or the first of its parents. So an administrator who knows somebody's
// token cannot turn it into one that this person seems to have issued.
func firstIssuer(s *chat.State, token registry.Token) event.Principal {
	if parent, ok := s.AdminToken(token.Parent); ok {
		return firstIssuer(s, parent)
	}
	issuer, _ := s.Author(token.By, token.Issued)
	return issuer
}

// clientAddress returns the network address of a request without its port. Behind a trusted proxy it is the client's.
func clientAddress(r *http.Request) string {
	if host, _, err := net.SplitHostPort(r.RemoteAddr); err == nil {
		return host
	}
	return r.RemoteAddr
}
