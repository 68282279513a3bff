// Package secrets has the one list of what a pool encrypts with its key. Every check of the key uses it: restoring,
// revoking, the health check and `parley doctor`.
//
// Three uses of the key need no check. The cookies of a sign-in that is under way last minutes, and a revoked key opens
// none. Web Push subscriptions end with their key, and each browser subscribes again by itself. The fingerprints of
// secret settings are made anew after a revocation.
package secrets

import (
	"fmt"
	"iter"
	"strings"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/passwords"
)

// Kind is a kind of secret.
type Kind struct {
	Name   string     // in the plural, for people
	Event  event.Kind // that stores it
	Remedy string     // how such a secret is replaced
	// Automatic says that the pool replaces it by itself, and that nobody is locked out without it.
	Automatic bool

	stored func(*chat.State) iter.Seq2[string, []byte] // the owner and the encrypted form of each, by owner
}

// Kinds are all kinds of stored secrets.
var Kinds = []Kind{
	{Name: "passwords", Event: event.KindUserChanged, stored: accountPasswords,
		Remedy: "let the users choose other ones, with `parley user password-link ADDRESS`"},
	{Name: "second factors", Event: event.KindFactorAdded, stored: secondFactors,
		Remedy: "run `parley second-factor reset ADDRESS`, and let the users enrol again"},
	{Name: "device passwords", Event: event.KindDevicePasswordIssued, stored: sealedWithSignIns(event.DoorDevice),
		Remedy: "run `parley user sign-out ADDRESS`, and let the users make new ones"},
	{Name: "directory passwords", Event: event.KindDirectorySet, stored: directoryPasswords,
		Remedy: "change the bind account's password, and give it to `parley directory set NAME --password-file FILE`"},
	{Name: "refresh tokens", Event: event.KindSignInConfirmed, stored: sealedWithSignIns(event.DoorProvider),
		Remedy:    "replace the client secret at the single sign-on provider, without which they are useless",
		Automatic: true},
	{Name: "seeds of samples", Event: event.KindReviewPeriodOpened, stored: sampleSeeds,
		Remedy: "wait for the end of each supervision's period, when it gets a new seed", Automatic: true},
}

func sampleSeeds(st *chat.State) iter.Seq2[string, []byte] {
	return func(yield func(string, []byte) bool) {
		for supervision := range st.Supervisions() {
			if supervision.Period.Open && !yield(supervision.Name, supervision.Period.SealedSeed.Sealed) {
				return
			}
		}
	}
}

func accountPasswords(st *chat.State) iter.Seq2[string, []byte] {
	return func(yield func(string, []byte) bool) {
		for u := range st.Users() {
			isUsable := len(u.Secret.Sealed) > 0 && st.CheckOwnPassword(u.URI) == nil // no other can be replaced
			if isUsable && !yield(u.URI.Address(), u.Secret.Sealed) {
				return
			}
		}
	}
}

func secondFactors(st *chat.State) iter.Seq2[string, []byte] {
	return func(yield func(string, []byte) bool) {
		for user, factor := range st.AllFactors() {
			if !yield(user.Address(), factor.Secret.Sealed) {
				return
			}
		}
	}
}

func sealedWithSignIns(door event.Door) func(*chat.State) iter.Seq2[string, []byte] {
	return func(st *chat.State) iter.Seq2[string, []byte] {
		return func(yield func(string, []byte) bool) {
			for in := range st.SignInsAt(door) {
				if in.Sealed != "" && !in.Expired(st.At()) && !yield(in.User.Address(), []byte(in.Sealed)) {
					return
				}
			}
		}
	}
}

func directoryPasswords(st *chat.State) iter.Seq2[string, []byte] {
	return func(yield func(string, []byte) bool) {
		for source := range st.Sources() {
			if len(source.Secret.Sealed) > 0 && !yield(source.Name, source.Secret.Sealed) {
				return
			}
		}
	}
}

// KeyHistory returns what a pool's rotations have made of its keys.
func KeyHistory(st *chat.State) passwords.KeyHistory {
	revoked, _ := st.SigningKeys().Revoked()
	return passwords.KeyHistory{Current: st.SigningKeys().Active(), Revoked: revoked}
}

// Unsafe returns the secrets whose key is revoked, or is not in a vault. A nil vault has no key.
func Unsafe(st *chat.State, vault *passwords.Vault) []adminapi.UnsafeSecrets {
	return unsafeBy(st, vault.KeyStates())
}

// AfterRevocation returns what Unsafe will return after a revocation: all secrets.
func AfterRevocation(st *chat.State) []adminapi.UnsafeSecrets {
	return unsafeBy(st, func([]byte) passwords.KeyState { return passwords.KeyRevoked })
}

func unsafeBy(st *chat.State, stateOf func(sealed []byte) passwords.KeyState) []adminapi.UnsafeSecrets {
	all := []adminapi.UnsafeSecrets{}
	for _, kind := range Kinds {
		owners := map[passwords.KeyState][]string{}
		for owner, sealed := range kind.stored(st) {
			state := stateOf(sealed)
			known := owners[state]
			if state >= passwords.KeyRevoked && (len(known) == 0 || known[len(known)-1] != owner) {
				owners[state] = append(known, owner)
			}
		}
		add := func(key string, owners []string) {
			if len(owners) > 0 {
				all = append(all, adminapi.UnsafeSecrets{
					Kind: kind.Name, Key: key, Count: len(owners), Owners: owners, Remedy: kind.Remedy,
				})
			}
		}
		add(adminapi.KeyRevoked, owners[passwords.KeyRevoked])
		if !kind.Automatic {
			add(adminapi.KeyMissing, owners[passwords.KeyMissing])
		}
	}
	return all
}

// Unreadable returns those of Unsafe that a vault cannot open.
func Unreadable(st *chat.State, vault *passwords.Vault) (missing []adminapi.UnsafeSecrets) {
	for _, group := range Unsafe(st, vault) {
		if group.Key == adminapi.KeyMissing {
			missing = append(missing, group)
		}
	}
	return missing
}

// Summary names some secrets, such as "passwords (3), second factors (1)".
func Summary(groups []adminapi.UnsafeSecrets) string {
	var parts []string
	for _, group := range groups {
		parts = append(parts, fmt.Sprintf("%s (%d)", group.Kind, group.Count))
	}
	return strings.Join(parts, ", ")
}
