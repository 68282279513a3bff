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
//
//wiregen:kind 205
type FactorAdded struct {
	Factor FactorID   `wire:"1" siem:"send"`
	Type   FactorType `wire:"2" siem:"send"`
	Name   string     `wire:"3" hidden:"label"`
	// body: the sealed key of one-time codes, public key of a passkey, or hashes of recovery codes
	Secret Secret `wirebody:"inline"`
}

func (*FactorAdded) traits() KindTraits {
	return KindTraits{
		Since: "v0.4", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: NoContent, Body: KeptSecret,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// FactorRemoved says that Meta.By has removed one of their own second factors.
//
//wiregen:kind 206
type FactorRemoved struct {
	Factor FactorID   `wire:"1" siem:"send"`
	Type   FactorType `wire:"2" siem:"send"`
}

func (*FactorRemoved) traits() KindTraits {
	return KindTraits{
		Since: "v0.4", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// FactorUsed says that Meta.By has shown a second factor for a sign-in.
//
//wiregen:kind 207
type FactorUsed struct {
	SignIn SignInID   `wire:"1" siem:"send"`
	Factor FactorID   `wire:"2" siem:"send"` // empty with FactorProvider
	Type   FactorType `wire:"3" siem:"send"`
	// the time step of a one-time code, the number of a recovery code, or the counter of a passkey
	Counter uint64 `wire:"4"`
}

func (*FactorUsed) traits() KindTraits {
	return KindTraits{
		Since: "v0.4", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// FactorRefused says that somebody passed the first step of a sign-in as Meta.By, and failed the second.
//
//wiregen:kind 208
type FactorRefused struct {
	Door    Door   `wire:"1" siem:"send"`
	Cause   Cause  `wire:"2" siem:"send"`
	Address string `wire:"3" hidden:"body" siem:"send"` // of the client
}

func (*FactorRefused) traits() KindTraits {
	return KindTraits{
		Since: "v0.4", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: NoContent, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// FactorsReset says that an administrator has removed all second factors of User.
//
//wiregen:kind 209
type FactorsReset struct {
	User Principal `wire:"1" siem:"send"`
}

func (*FactorsReset) traits() KindTraits {
	return KindTraits{
		Since: "v0.4", CausedBy: ByAdmin, Topics: TopicPeople, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Reset the second factors of {{.User.Address}}",
		About: about(func(e *FactorsReset) Principal { return e.User }),
	}
}

// FactorRuleSet says whether accounts with a role need a second factor to use the console.
//
//wiregen:kind 210
type FactorRuleSet struct {
	Required bool `wire:"1" siem:"send"`
	// with Required: so does every person, in every client
	Everybody bool `wire:"27" json:",omitempty" since:"v0.6" siem:"send"`
}

func (*FactorRuleSet) traits() KindTraits {
	return KindTraits{
		Since: "v0.4", CausedBy: ByAdmin, About: nobody, Topics: TopicRoles, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "{{if .Required}}Required a second factor for {{if .Everybody}}everybody{{else}}all roles{{end}}" +
			"{{else}}Stopped requiring a second factor for roles{{end}}",
	}
}

// DoorEnrolment marks the link of an EnrolmentLinkIssued among its user's sign-ins. It admits no client.
const DoorEnrolment Door = "enrolment"

// EnrolmentLinkIssued says that a browser in which User has signed in may enrol a first second factor with a link, even
// if the sign-in is not fresh. The link replaces an earlier one. It ends with that factor, or as a sign-in does.
//
//wiregen:kind 126
type EnrolmentLinkIssued struct {
	User    Principal `wire:"1" siem:"send"`
	SignIn  SignInID  `wire:"2"`
	SHA256  []byte    `wire:"3"` // of the secret in the link, which is random and is stored nowhere
	Expires Time      `wire:"4" siem:"send"`
}

func (*EnrolmentLinkIssued) traits() KindTraits {
	return KindTraits{
		Since: "v0.6", CausedBy: ByAdmin, Topics: TopicPeople, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "Made a link that enrols a second factor for {{.User.Address}}",
		About:    about(func(e *EnrolmentLinkIssued) Principal { return e.User }),
	}
}
