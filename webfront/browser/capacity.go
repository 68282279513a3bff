package browser

import (
	"net/http"
	"strings"

	"parley/log/event"
	"parley/projections/chat"
)

// checkCapacity refuses a user for whom this node has no memory. Users with a role are let in, because they may need
// the console to make room.
func (f *Front) checkCapacity(user event.Principal) error {
	if !f.cfg.Admission.MemoryFull() {
		return nil
	}
	if st := f.cfg.Pool.State(); f.isConnected(st, user) || st.AdminRoles(user) != 0 {
		return nil
	}
	return f.cfg.Admission.RefuseNewcomer()
}

// isConnected reports whether a user chats on this node. Sessions outlast the stream while a page is loaded again.
func (f *Front) isConnected(st *chat.State, user event.Principal) bool {
	for session := range st.SessionsOf(user) {
		if session.Node == f.cfg.Node {
			return true
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.streams[user] > 0
}

// ServesSurplus reports whether a request is served on a connection that must be closed afterwards. Over HTTP/1.1,
// people who are chatting need such connections beside their streams. A single sign-on passes too: it leads back to the
// web client, which can show the refusal of its next request.
func (f *Front) ServesSurplus(r *http.Request) bool {
	switch path := r.URL.Path; {
	case path == providerPath || path == CallbackPath:
		return true
	case path == Prefix+"/events" || path == Prefix+"/me" || !strings.HasPrefix(path, Prefix+"/"):
		return false // the web client asks /me why its stream has failed
	}
	user, st, signedIn := Visitor(r, func(event.Offset) *chat.State { return f.cfg.Pool.State() })
	return signedIn && f.isConnected(st, user)
}
