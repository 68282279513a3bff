package browser

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/renewal"
	"parley/webfront/browser/internal/signin"
)

// SignOnPath is where other nodes reach ServeSignOn.
const SignOnPath = renewal.Path

// newRenewer returns nil if there is no provider.
func (b *background) newRenewer(c *Config) *renewal.Renewer {
	if c.Provider == nil || c.Leads == nil {
		return nil
	}
	return &renewal.Renewer{
		Node: c.Node, Pool: b.commands, Provider: c.Provider, Vault: c.Vault, Leads: c.Leads, Logger: c.Logger,
		RenewsAll: c.Unreachable,
		Now:       func() event.Time { return b.newest.Load().auth.Now() },
		Connected: func() []*chat.SignedIn { return b.newest.Load().connected() },
		Leader: func() (renewal.Peer, bool) {
			if c.Leader == nil {
				return renewal.Peer{}, false
			}
			leader, known := c.Leader()
			return renewal.Peer(leader), known
		},
		Peers: func() (all []renewal.Peer) {
			if c.Peers != nil {
				for _, peer := range c.Peers() {
					all = append(all, renewal.Peer(peer))
				}
			}
			return all
		},
	}
}

// connected returns the sign-ins that have a stream on this node.
func (f *Front) connected() (all []*chat.SignedIn) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, d := range f.devices {
		if d.listening > 0 {
			all = append(all, &d.in)
		}
	}
	return all
}

// ServeSignOn answers another node's question about a single sign-on, also after Drain. f is nil while a node starts.
func (f *Front) ServeSignOn(w http.ResponseWriter, r *http.Request) {
	if f == nil {
		http.Error(w, "the node is starting", http.StatusTooEarly)
	} else if err := f.renewer.Serve(w, r); err != nil {
		f.fail(w, r, err)
	}
}

// CheckSignOn notes the use of a credential that another front has accepted. If the single sign-on behind it was
// dormant, CheckSignOn waits for the provider's answer. Judge the credential by the newest state afterwards.
func (f *Front) CheckSignOn(ctx context.Context, credential *chat.SignedIn) error {
	return f.renewer.Check(ctx, credential)
}

// SignOnEnd returns when the credential of a SIP device must expect to lose its last single sign-on, and from when its
// user should be warned. Both times are 0 if it has none, or f is nil.
func (f *Front) SignOnEnd(credential *chat.SignedIn) (ends, warnFrom event.Time) {
	if f == nil {
		return 0, 0
	}
	return f.auth.EndBehind(credential)
}

// devicesStoppedBy returns the names of the device passwords that the end of a sign-in would suspend.
func (f *Front) devicesStoppedBy(st *chat.State, in *chat.SignedIn) (names []string) {
	for _, password := range st.DevicePasswordsSuspendedWithout(in, f.auth.Now()) {
		names = append(names, password.Client)
	}
	slices.Sort(names)
	return names
}

// CheckVisitor is CheckSignOn for the cookie of a request. Call it before Visitor.
func (f *Front) CheckVisitor(r *http.Request) error {
	_, _, err := f.auth.Authenticate(r.Context(), signin.CookieOf(r), false)
	if errors.Is(err, chat.ErrUnavailable) && chat.AsRefusal(err).Cause != chat.CauseClosed {
		return err
	}
	return nil
}
