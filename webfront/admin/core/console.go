package core

import (
	"cmp"
	"net/http"
	"net/url"
	"time"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
)

// userHeader has the address of the user for whom the console was opened. Another site cannot make a browser send it.
const userHeader = "Parley-User"

// visitor is authenticate for a request without a token.
//
// Rule I7: The console accepts a sign-in for 12 hours.
func (a *Server) visitor(r *http.Request, current bool) (c Caller, known bool) {
	if a.Visitor == nil || !current {
		return c, false
	}
	var unchecked error
	if a.CheckVisitor != nil {
		unchecked = a.CheckVisitor(r)
	}
	user, s, ok := a.Visitor(r)
	if !ok {
		return Caller{barred: unchecked}, false
	}
	if meant, err := url.PathUnescape(r.Header.Get(userHeader)); err != nil || meant != "" && meant != user.Address() {
		return c, false // somebody else has signed in since, in another tab
	}
	c = Caller{Who: user, Roles: s.AdminRoles(user), proven: s.Offset(), browser: true, unchecked: unchecked}
	now := a.Now()
	in := chat.SignedIn{Since: now} // a program without SignInOf limits the age of its sign-ins itself
	if a.SignInOf != nil {
		account, _ := s.User(user)
		if in, ok = a.SignInOf(r, s); !ok || in.MayRestOnOldPassword(&account) {
			return Caller{}, false
		}
		c.stale = !in.Fresh(now)
	}
	c.Credential = event.Credential{Type: event.CredentialConsole, SignIn: in.SignIn}
	switch {
	case time.Duration(now-in.Since) > chat.ConsoleSession:
		c.barred = chat.Refuse(adminapi.CodeUnauthenticated,
			"the console session has ended after %d hours: sign in again",
			chat.ConsoleSession/time.Hour).Breaks(chat.RuleConsoleSession, user)
	case s.NeedsFactor(user) && !in.SecondFactor:
		c.barred = chat.Refuse(chat.CodeForbidden,
			"this pool requires a second factor for all roles: set one up first").
			Breaks(chat.RuleFactorNeeded, user)
	}
	return c, true
}

// admitBrowser refuses what the console has not sent, users without a role, and sign-ins that are barred.
func (a *Server) admitBrowser(rt Route, r *http.Request, c Caller) error {
	if !fromConsole(r) { // not recorded: another site may have sent it in the user's name
		return chat.Refuse(chat.CodeForbidden,
			"a sign-in counts only for requests of the console: open /admin, or send a token")
	}
	refusal := c.barred
	if c.Roles == 0 {
		refusal = chat.Refuse(chat.CodeForbidden, "%s has no role in this pool", c.Who.Address()).
			Breaks(chat.RuleRole, c.Who)
	}
	if refusal != nil {
		// Equal refusals are recorded once an hour. The record has only the route, so that no user can fill the log.
		bare := r.Clone(r.Context())
		bare.URL = &url.URL{Path: adminapi.Prefix + rt.Path}
		rt.Right = cmp.Or(rt.Right, "console")
		a.RecordRefused(rt, bare, c, refusal)
	}
	return refusal
}

// fromConsole reports whether a script of this site has sent a request, or whether it is for a download or picture that the console
// links to. The chat page sends no Referer, so a link that somebody has posted does not pass.
func fromConsole(r *http.Request) bool {
	site := r.Header.Get("Sec-Fetch-Site")
	if r.Header.Get(userHeader) != "" {
		return site == "same-origin" || site == ""
	}
	from, err := url.Parse(r.Referer())
	return r.Method == http.MethodGet && site == "same-origin" && err == nil && from.Path == "/admin"
}
