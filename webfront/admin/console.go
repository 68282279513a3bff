package admin

import (
	"cmp"
	"encoding/json"
	"net/http"
	"net/url"
	"sync"
	"time"

	"go.yaml.in/yaml/v3"

	"parley/internal/answer"
	"parley/projections/chat"
)

// The console is a page that calls this API with the cookie of the chat page. A browser sends a cookie whoever makes it ask, and
// here even a GET leaves a record in somebody's name, so each request must show that the console has made it.

// userHeader has the address of the user for whom the console was opened. Another site cannot make a browser send it.
const userHeader = "Parley-User"

func (a *API) consoleRoutes() []route {
	return []route{{method: "GET", path: "/openapi.json", right: anyAdmin, summary: "This description as JSON", out: json.RawMessage{}, handle: getDescription}}
}

var descriptionInJSON = sync.OnceValues(func() ([]byte, error) {
	var all map[string]any
	if err := yaml.Unmarshal(openAPI, &all); err != nil {
		return nil, err
	}
	return json.Marshal(all)
})

func getDescription(w http.ResponseWriter, _ *http.Request) error {
	b, err := descriptionInJSON()
	if err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, json.RawMessage(b))
}

// visitor is authenticate for a request without a token.
func (a *API) visitor(r *http.Request, current bool) (c caller, known bool) {
	if a.Visitor == nil || !current {
		return c, false
	}
	user, s, ok := a.Visitor(r)
	if !ok {
		return c, false
	}
	if meant, err := url.PathUnescape(r.Header.Get(userHeader)); err != nil || meant != "" && meant != user.Address() {
		return c, false // somebody else has signed in since, in another tab
	}
	c = caller{who: user, roles: s.AdminRoles(user), proven: s.Offset(), browser: true}
	now := a.Now()
	in := chat.SignedIn{Since: now} // a program without SignInOf limits the age of its sign-ins itself
	if a.SignInOf != nil {
		if in, ok = a.SignInOf(r, s); !ok {
			return caller{}, false
		}
		c.stale = !in.Fresh(now)
	}
	switch {
	case time.Duration(now-in.Since) > chat.ConsoleSession:
		c.barred = chat.Refuse(CodeUnauthenticated, "the console session has ended after %d hours: sign in again",
			chat.ConsoleSession/time.Hour).Breaks(chat.RuleConsoleSession, user)
	case s.NeedsFactor(user) && !in.SecondFactor:
		c.barred = chat.Refuse(chat.CodeForbidden,
			"this pool requires a second factor for all roles: set one up first").
			Breaks(chat.RuleFactorNeeded, user)
	}
	return c, true
}

// admitBrowser refuses what the console has not sent, users without a role, and sign-ins that are barred.
func (a *API) admitBrowser(rt route, r *http.Request, c caller) error {
	if !fromConsole(r) { // not recorded: another site may have sent it in the user's name
		return chat.Refuse(chat.CodeForbidden,
			"a sign-in counts only for requests of the console: open /admin, or send a token")
	}
	refusal := c.barred
	if c.roles == 0 {
		refusal = chat.Refuse(chat.CodeForbidden, "%s has no role in this pool", c.who.Address()).
			Breaks(chat.RuleRole, c.who)
	}
	if refusal != nil {
		// Equal refusals are recorded once an hour. The record has only the route, so that no user can fill the log.
		bare := r.Clone(r.Context())
		bare.URL = &url.URL{Path: Prefix + rt.path}
		rt.right = cmp.Or(rt.right, "console")
		a.recordRefused(rt, bare, c, refusal)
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
