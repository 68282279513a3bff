package signin

import (
	"cmp"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/renewal"
)

// DefaultLifetime is that of a browser's sign-in.
const DefaultLifetime = 30 * 24 * time.Hour

// longestWarning is how long before the end of a long sign-in its user is warned.
const longestWarning = 3 * 24 * time.Hour

// setExpiry decides how long a browser's sign-in lasts, and returns the lifetime of its cookie.
func (s *Service) setExpiry(in *chat.SignIn) time.Duration {
	now, lifetime := s.Now(), cmp.Or(s.cfg.Lifetime, DefaultLifetime)
	if in.Door != event.DoorProvider {
		in.Expires = now + event.Time(lifetime)
		return lifetime
	}
	lifetimes := s.cfg.Provider.Lifetimes()
	if len(in.RefreshToken) == 0 {
		lifetime = min(lifetime, lifetimes.WithoutRenewal)
		in.Expires = now + event.Time(lifetime)
		return lifetime
	}
	in.Renewal.Ends = now + event.Time(lifetime)
	in.Renewal.Lease = min(in.Renewal.Ends, now+event.Time(lifetimes.Lease()))
	in.Expires = in.Renewal.Ends
	return lifetime
}

// End returns when a browser must expect its sign-in to end, and from when it should warn its user.
func (s *Service) End(in *chat.SignedIn) (ends, warnFrom event.Time) {
	ends = renewal.ValidUntil(in)
	if in.Door == event.DoorProvider && s.cfg.Provider != nil {
		lifetimes := s.cfg.Provider.Lifetimes()
		switch left := time.Duration(ends - s.Now()); {
		case in.Sealed == "": // an earlier release may have given it longer
			ends = min(ends, in.Since+event.Time(lifetimes.WithoutRenewal))
		case ends >= in.Renewal.Ends:
		case left < lifetimes.OutageGrace/4: // renewals have failed for long, or the provider's session ends
			return ends, ends - event.Time(lifetimes.OutageGrace/4)
		default:
			ends = in.Renewal.Ends
		}
	}
	return ends, ends - min(event.Time(longestWarning), (ends-in.Since)/10)
}

// EndBehind is End for the credential of a SIP device, which lasts as long as the last single sign-on behind it. Both
// times are 0 if it has none.
func (s *Service) EndBehind(credential *chat.SignedIn) (ends, warnFrom event.Time) {
	st, now := s.cfg.Pool.State(), s.Now()
	signOns, _ := st.SingleSignOnsBehind(credential, now)
	if len(signOns) == 0 {
		return 0, 0
	}
	inUse, _ := st.LatestSingleSignOn(credential.User, now)
	inUseEnds, _ := s.End(&inUse)
	renewalsFail := inUseEnds == inUse.Renewal.Lease && inUseEnds < inUse.Expires
	for _, in := range signOns {
		if !renewalsFail { // a dormant sign-on is renewed when the device needs it
			in.Renewal.Lease = 0
		}
		if itsEnd, itsWarning := s.End(&in); itsEnd > ends {
			ends, warnFrom = itsEnd, itsWarning
		}
	}
	return ends, warnFrom
}
