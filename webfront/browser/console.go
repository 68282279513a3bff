package browser

import (
	"net/http"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/signin"
)

// Visitor returns the user who has signed in with the browser of a request. A token of a bot or a link in the place of the cookie is
// no such sign-in. state returns the newest state, after it has waited a moment for the event at an offset.
func Visitor(r *http.Request, state func(event.Offset) *chat.State) (event.Principal, *chat.State, bool) {
	t, ok := signin.ParseTicket(signin.CookieOf(r))
	if !ok {
		return "", nil, false
	}
	st := state(t.At)
	in, ok := t.SignIn(st)
	return in.User, st, ok && in.InBrowser()
}

// SignInOf returns the sign-in of a Visitor, in the state that Visitor has returned.
func SignInOf(r *http.Request, st *chat.State) (chat.SignedIn, bool) {
	t, ok := signin.ParseTicket(signin.CookieOf(r))
	if !ok {
		return chat.SignedIn{}, false
	}
	return t.SignIn(st)
}

// ForConsole serves an address that has the console and not the chat: front gets the requests that sign a browser in and out, and
// those for second factors. others gets the rest.
func ForConsole(front, others http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", others)
	paths := []string{
		Prefix + "/session", Prefix + "/session/kerberos", Prefix + "/session/factor", providerPath, CallbackPath,
		Prefix + "/me/factors", Prefix + "/me/factors/", "DELETE " + Prefix + "/me/sign-ins/{id}",
	}
	for _, path := range paths {
		mux.HandleFunc(path, func(w http.ResponseWriter, r *http.Request) {
			front.ServeHTTP(w, signin.AtConsoleAddress(r))
		})
	}
	return mux
}
