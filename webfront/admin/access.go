package admin

import (
	"crypto/sha256"
	"crypto/subtle"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"

	"parley/internal/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/projections/chat/roles"
)

// caller is the administrator who sent a request.
type caller struct {
	who    event.Principal
	roles  roles.Set
	proven event.Offset // of the state that had the token; 0: it is in the configuration
	// browser says that the credential is a sign-in of the chat page.
	browser bool
	// stale says that this sign-in is too old for erasing.
	stale bool
	// barred says why the console does not accept this sign-in, although the chat does.
	barred error
}

// may refuses a request if the caller has no role for it.
func (c caller) may(right roles.Action) error {
	if c.barred != nil {
		return c.barred
	}
	if right == anyAdmin || c.roles.May(right) {
		return nil
	}
	has := "no role"
	if names := c.roles.Names(); len(names) > 0 {
		has = "only " + strings.Join(names, " and ")
	}
	f := chat.Refuse(chat.CodeForbidden, "%s, and %s has %s", roles.Denial(string(c.who), right), c.who, has)
	f.Rule, f.Principal = chat.RuleRole, c.who
	return f
}

// slow refuses requests for a while after too many wrong tokens from a host. Administrators who have used the API from there
// before are not affected.
func (a *API) slow(w http.ResponseWriter, r *http.Request, c caller, known bool) error {
	host, _, err := net.SplitHostPort(r.RemoteAddr)
	if err != nil || tokenOf(r) == "" {
		return nil
	}
	if !known {
		c.who = "admin:" // a wrong token belongs to nobody
	}
	ip, now := net.ParseIP(host), time.Now()
	source := passwords.Source(host, ip.IsLoopback(), c.who)
	if pause := a.Guard.Pause(c.who, source, now); pause > 0 {
		seconds := strconv.Itoa(int((pause + time.Second - 1) / time.Second))
		w.Header().Set("Retry-After", seconds)
		a.SignIns.Refused(event.DoorAdmin, event.CausePaused, c.who, host)
		return chat.Refuse(answer.CodeTooMany, "too many wrong tokens or passwords came from %s: try again in %s s", host, seconds)
	}
	if known {
		a.Guard.Right(c.who, source, now)
	} else {
		a.Guard.Wrong(c.who, source, now)
		a.SignIns.Refused(event.DoorAdmin, event.CauseWrong, "", host)
	}
	return nil
}

// administrator is the set with only that role.
var administrator = func() roles.Set {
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
func (a *API) authenticate(r *http.Request, current bool) (c caller, known bool) {
	token := tokenOf(r)
	if token == "" {
		return a.visitor(r, current)
	}
	sum := sha256.Sum256([]byte(token))
	s := a.Pool.State()
	for hash, name := range a.credentials {
		if subtle.ConstantTimeCompare(hash[:], sum[:]) == 1 {
			c.who, known = event.Principal("admin:"+name), true
			if c.roles = s.AdminRoles(c.who); c.roles == 0 {
				c.roles = administrator
			}
		}
	}
	if !current {
		return c, known
	}
	now := a.Now()
	for t := range s.AdminTokens() {
		if subtle.ConstantTimeCompare(t.SHA256, sum[:]) == 1 && (t.Expires == 0 || now < t.Expires) {
			c.who, c.proven, known = t.Admin, s.Offset(), true
			c.roles = s.AdminRoles(c.who)
		}
	}
	return c, known
}
