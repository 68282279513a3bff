package state

import (
	"cmp"

	"parley/log/event"
	"parley/projections/internal/table"
)

// Binding says who alone can sign in to an account through OpenID Connect.
//
//wiregen:method code
type Binding struct {
	User    event.Principal `wire:"1"`
	Issuer  string          `wire:"2"`
	Subject string          `wire:"3"`
	Since   event.Time      `wire:"4"`
}

func (b *Binding) subjectHint() uint64 { return table.Hint(b.Subject, 0) }

func bindingsBySubject(a, b *Binding) bool {
	return cmp.Or(cmp.Compare(a.Subject, b.Subject), cmp.Compare(a.Issuer, b.Issuer), cmp.Compare(a.User, b.User)) < 0
}

func (s *State) bind(save Saver, b *Binding) {
	s.unbind(save, b.User)
	s.Bindings.Put(save, b)
	s.BindingsBySubject.Set(b)
}

func (s *State) unbind(save Saver, user event.Principal) {
	if b := s.Bindings.Get(user); b != nil {
		s.BindingsBySubject.Remove(b)
		s.Bindings.Remove(save, user)
	}
}

func (s *State) linkBindings() {
	s.Bindings.Scan(func(b *Binding) bool {
		s.BindingsBySubject.Set(b)
		return true
	})
}

// Binding returns the binding of an account.
func (s *State) Binding(user event.Principal) (Binding, bool) { return s.Bindings.Value(user) }

// Renewal is what a sign-in through a provider has besides its refresh token. The fields are those of
// event.SignInConfirmed.
//
//wiregen:method Code
type Renewal struct {
	Ends           event.Time `wire:"1"`
	Session        string     `wire:"2"`
	RefreshSeconds uint64     `wire:"3"`
	Lease          event.Time `wire:"25"`
	Confirmed      event.Time `wire:"26"` // the time of the last event, if that has a lease
}

// Lapsed reports whether a single sign-on must be confirmed by the provider before it works again.
func (x *SignedIn) Lapsed(at event.Time) bool { return x.Renewal.Lease != 0 && x.Renewal.Lease <= at }

// signInConfirmed does nothing if the state lacks the sign-in: see foldSignIn.
func (s *State) signInConfirmed(v *event.SignInConfirmed, at event.Time, save Saver) {
	in, exists := s.SignIn(v.User, v.SignIn)
	if !exists {
		return
	}
	in.Expires, in.Sealed = v.Expires, cmp.Or(string(v.Secret.Sealed), in.Sealed)
	in.Renewal = Renewal{
		Ends:           cmp.Or(v.Ends, in.Renewal.Ends),
		Session:        cmp.Or(v.Session, in.Renewal.Session),
		RefreshSeconds: v.RefreshSeconds,
	}
	if v.Lease != 0 {
		in.Renewal.Lease, in.Renewal.Confirmed = v.Lease, at
	}
	s.signIns.Put(save, &in)
}

// dropSingleSignOns follows a restore. Only the old pool may present the refresh tokens, so nobody could check them.
func (s *State) dropSingleSignOns(save Saver) {
	if !s.Uses(event.Format06) {
		return
	}
	for binding := range s.Bindings.All() {
		s.dropSignIns(save, binding.User, func(in *SignedIn) bool { return in.Door == event.DoorProvider })
	}
}
