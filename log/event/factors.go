package event

// FactorID names a second factor of a user. It is random, and no secret.
type FactorID string

// FactorType says what a second factor is.
type FactorType string

// The types of second factors.
const (
	FactorPasskey  FactorType = "passkey"  // a WebAuthn credential
	FactorTOTP     FactorType = "totp"     // one-time codes from an authenticator app
	FactorRecovery FactorType = "recovery" // a set of recovery codes
	FactorProvider FactorType = "provider" // one that the single sign-on service has checked; the pool stores nothing
)

// The causes for which a second factor is refused.
const (
	CauseWrongCode    Cause = "wrong_code"
	CauseWrongPasskey Cause = "wrong_passkey"
	CauseReused       Cause = "reused"    // the code, or the answer of a passkey, was right but had been used before
	CauseNoFactor     Cause = "no_factor" // the password was right, but no code came with the request for a token
)

// SignOutFactors ends a sign-in when its user enrols a first second factor, or when the user's factors are reset.
const SignOutFactors SignOutReason = "factors"

// FactorAdded says that Meta.By has enrolled a second factor. New recovery codes replace the earlier ones.
type FactorAdded struct {
	Factor FactorID   `wire:"1"`
	Type   FactorType `wire:"2"`
	Name   string     `wire:"3" hidden:"label"`
	// body: the sealed key of one-time codes, public key of a passkey, or hashes of recovery codes
	Secret Secret `wirebody:"inline"`
}

// FactorRemoved says that Meta.By has removed one of their own second factors.
type FactorRemoved struct {
	Factor FactorID   `wire:"1"`
	Type   FactorType `wire:"2"`
}

// FactorUsed says that Meta.By has shown a second factor for a sign-in.
type FactorUsed struct {
	SignIn SignInID   `wire:"1"`
	Factor FactorID   `wire:"2"` // empty with FactorProvider
	Type   FactorType `wire:"3"`
	// the time step of a one-time code, the number of a recovery code, or the counter of a passkey
	Counter uint64 `wire:"4"`
}

// FactorRefused says that somebody passed the first step of a sign-in as Meta.By, and failed the second.
type FactorRefused struct {
	Door    Door   `wire:"1"`
	Cause   Cause  `wire:"2"`
	Address string `wire:"3" hidden:"body"` // of the client
}

// FactorsReset says that an administrator has removed all second factors of User.
type FactorsReset struct {
	User Principal `wire:"1"`
}

// FactorRuleSet says whether accounts with a role need a second factor to use the console.
type FactorRuleSet struct {
	Required bool `wire:"1"`
}

// Kind implements Event.
func (*FactorAdded) Kind() Kind { return KindFactorAdded }

// Kind implements Event.
func (*FactorRemoved) Kind() Kind { return KindFactorRemoved }

// Kind implements Event.
func (*FactorUsed) Kind() Kind { return KindFactorUsed }

// Kind implements Event.
func (*FactorRefused) Kind() Kind { return KindFactorRefused }

// Kind implements Event.
func (*FactorsReset) Kind() Kind { return KindFactorsReset }

// Kind implements Event.
func (*FactorRuleSet) Kind() Kind { return KindFactorRuleSet }
