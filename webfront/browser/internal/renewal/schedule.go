// Package renewal keeps sign-ins through a single sign-on provider alive for as long as the provider vouches for them.
//
// Each sign-in works for some time after the provider has last confirmed it: its lease. A node that serves a sign-in
// asks the leader to renew it at its next turn. A sign-in that nobody uses is dormant: it costs nothing, and is renewed
// before its next request. Only the leader presents refresh tokens, so two tabs cannot use one rotating token twice.
package renewal

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"time"

	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
	"parley/webfront/provider"
)

// intervalOf returns the time between two renewals of a sign-in. A short-lived refresh token is used in time.
func intervalOf(l provider.Lifetimes, in *chat.SignedIn) time.Duration {
	if life := tokenLife(in.Renewal.RefreshSeconds); life > 0 {
		return min(l.RenewEvery, life/2)
	}
	return l.RenewEvery
}

func tokenLife(seconds uint64) time.Duration {
	const longest = 1 << 30 // seconds, which fit into a Duration
	return time.Duration(min(seconds, longest)) * time.Second
}

// endAtProvider returns when the refresh token of a sign-in expires, if a renewal shows that the provider no longer
// extends it. Otherwise it returns 0. The sign-in expires then too, so that its user is warned.
func endAtProvider(in *chat.SignedIn, next provider.RefreshToken, isNew bool, now event.Time) event.Time {
	const rounding = 2 * time.Second
	switch had, has := tokenLife(in.Renewal.RefreshSeconds), tokenLife(next.Seconds); {
	case has > 0 && has < had-rounding: // Keycloak shortens its tokens towards the end of its session
		return now + event.Time(has)
	case has == 0 && had > 0 && !isNew: // AD FS keeps its first token
		return in.Since + event.Time(had)
	}
	return 0
}

// lastTurn returns the latest moment at which a renewal of a sign-in was due. Its moments follow from its id, so they
// are spread evenly however the sign-ins began, and each node knows them.
func lastTurn(id event.SignInID, interval time.Duration, now event.Time) event.Time {
	hash := fnv.New64a()
	_, _ = hash.Write([]byte(id)) // it never fails
	phase := event.Time(hash.Sum64() % uint64(interval))
	return now - (now+phase)%event.Time(interval)
}

// ValidUntil returns when a sign-in ceases to work, unless it is renewed.
func ValidUntil(in *chat.SignedIn) event.Time {
	return min(in.Expires, cmp.Or(in.Renewal.Lease, in.Expires))
}

// purpose ties an encrypted token to its user, and to the pool's present history. A pool that was restored as a trial
// must not use the rotating tokens of the real one.
func purpose(st *chat.State, subject string) string {
	return fmt.Sprintf("\x00refresh token %d %s", st.RestoreTimeline(), subject)
}

// Seal encrypts the refresh token of a provider's user.
func Seal(vault *passwords.Vault, st *chat.State, subject, token string) []byte {
	return vault.Conceal(purpose(st, subject), token).Sealed
}
