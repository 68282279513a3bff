package node

import (
	"context"
	"net/http"
	"strings"
	"time"

	"parley/app/internal/doctor"
	"parley/app/internal/manual"
	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/admin/core"
	"parley/webfront/browser"
)

// administration serves the admin API, the console and the manual beside other paths.
func administration(others, api, console http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", others)
	mux.Handle(adminapi.Prefix+"/", api)
	mux.Handle("/admin", console)
	mux.Handle("/admin/", console)
	mux.HandleFunc("GET "+manual.Path, manual.Serve)
	mux.HandleFunc("GET "+manual.Path+"/", manual.Serve)
	return mux
}

func noConsole(w http.ResponseWriter, _ *http.Request) {
	http.Error(w, "The console is not at this address: use the one in listen.admin.", http.StatusNotFound)
}

// signInWithin is how long a request of the console waits for a node that does not know its sign-in yet.
const signInWithin = 2 * time.Second

// visitor is admin.Options.Visitor. It needs no front, so that the console also works on a drained node.
func (n *Node) visitor(r *http.Request) (event.Principal, *chat.State, bool) {
	return browser.Visitor(r, func(at event.Offset) *chat.State {
		if n.views.State().Offset() < at {
			ctx, cancel := context.WithTimeout(r.Context(), signInWithin)
			defer cancel()
			_ = n.views.Rooms.WaitFor(ctx, at) // after that the state lacks the sign-in
		}
		return n.views.State()
	})
}

// pageURL returns the address of the chat page, without the last slash.
func (n *Node) pageURL() string { return strings.TrimSuffix(n.roomPages(), "/rooms") }

// examine is admin.Options.Examine.
func examine(pool core.Examined) (out []adminapi.Finding) {
	now := time.Now()
	facts := doctor.Facts{Now: now, Nodes: pool.Nodes, Machines: pool.Machines, Feeds: pool.Feeds,
		FactorRule: pool.FactorRule, SignIn: doctor.SignInFacts{Guests: pool.Guests}}
	facts.Pool.Regulated = pool.Regulated
	for _, m := range pool.Machines { // a silent node has made the others' answers wait
		facts.Within = max(facts.Within, now.Sub(time.UnixMilli(m.AskedMS)))
	}
	for _, f := range doctor.Examine(facts) {
		out = append(out, adminapi.Finding{Check: f.Check, OK: f.OK, Nodes: f.Nodes, Skipped: f.Skipped, Text: f.Text,
			Advice: f.Advice, ID: f.ID, CausedBy: f.CausedBy})
	}
	return out
}
