package adminapi

import (
	"fmt"
	"strings"

	"parley/log/event"
)

// The values of UnsafeSecrets.Key.
const (
	KeyRevoked = "revoked"
	KeyMissing = "missing"
)

// UnsafeSecrets are secrets of one kind that must be replaced. GET /keys/secrets answers with a list of them.
type UnsafeSecrets struct {
	Kind   string   `json:"kind" doc:"such as passwords, second factors or refresh tokens"`
	Key    string   `json:"key" doc:"revoked, or missing on the node that answers"`
	Count  int      `json:"count" doc:"of the accounts or directories that have such a secret"`
	Owners []string `json:"owners" doc:"their names, if the caller may read accounts"`
	Remedy string   `json:"remedy"`
}

// String returns a sentence for people.
func (u UnsafeSecrets) String() string {
	why := "are encrypted with a revoked key"
	if u.Key == KeyMissing {
		why = "cannot be decrypted, because their key is missing"
	}
	return fmt.Sprintf("the %s of %s %s: %s", u.Kind, Examples(u.Owners, u.Count), why, u.Remedy)
}

// Examples names the first of count accounts or directories, or only their number if names is empty.
func Examples[T ~string](names []T, count int) string {
	const named = 3
	return FirstNames(names, named, count)
}

// FirstNames is Examples with another limit.
func FirstNames[T ~string](names []T, named, count int) string {
	var first []string
	for _, name := range names[:min(len(names), named)] {
		first = append(first, strings.TrimPrefix(string(name), "sip:"))
	}
	switch {
	case len(first) == 0:
		return fmt.Sprint(count, " of the accounts or directories")
	case count > len(first):
		return fmt.Sprintf("%s and %d more", strings.Join(first, ", "), count-len(first))
	}
	return strings.Join(first, ", ")
}

// SingleSignOn is the answer to GET /single-sign-on.
type SingleSignOn struct {
	Accounts int `json:"accounts" doc:"that are bound to a user of an OpenID Connect provider"`

	Doubles [][]event.Principal `json:"doubles" doc:"accounts that releases before 0.5 have bound to the same user"`

	Unrenewed int `json:"unrenewed" doc:"sign-ins for which the pool has no refresh token"`
	SignIns   int `json:"sign_ins" doc:"all sign-ins through a provider"`

	OnNoSide []event.Principal `json:"on_no_side,omitempty" doc:"bound accounts on neither side of a mapped barrier"`

	LockedOut []event.Principal `json:"locked_out,omitempty" doc:"bound to a provider that the pool does not use"`

	UnmatchedValues []UnmatchedValue `json:"unmatched_values,omitempty" doc:"of groups claims; the most frequent first"`

	Only *SingleSignOnOnly `json:"only,omitempty" doc:"whom oidc.only concerns, even while it is off"`
}

// DeviceRule is the answer to /device-passwords.
type DeviceRule struct {
	Required bool `json:"required" doc:"SIP devices can sign in only with device passwords"`
	Accounts int  `json:"accounts" doc:"that have a device password"`

	Without []event.Principal `json:"without" doc:"accounts with a SIP device that has signed in in another way"`

	ByFrontEnds int `json:"by_front_ends" doc:"devices that are signed in by the word of a trusted front end"`
}
