package event

// SignInConfirmed says that the OpenID Connect provider vouches for a sign-in: once with its SignedIn, and again after
// a renewal that extends the sign-in or brings a new refresh token.
//
//wiregen:kind 105
type SignInConfirmed struct {
	User    Principal `wire:"1"`
	SignIn  SignInID  `wire:"2"`
	Expires Time      `wire:"3"` // unless the provider confirms the sign-in again
	// RefreshSeconds is the lifetime of the refresh token; 0: the provider does not say.
	RefreshSeconds uint64 `wire:"4" json:",omitempty"`
	// Only in the first event: when the sign-in ends at the latest, and a hash of the provider's session id.
	Ends    Time   `wire:"5" json:",omitempty"`
	Session string `wire:"6" json:",omitempty" hidden:"label"`
	// Lease is until when the sign-in works without another confirmation. From then until Expires, it waits for one.
	// 0: it works until Expires.
	Lease  Time   `wire:"25" json:",omitempty" since:"v0.6"`
	Secret Secret `wirebody:"inline"` // body: Sealed is the encrypted refresh token; empty: the earlier one stays
}

func (*SignInConfirmed) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByNode, Topics: NoTopic, Content: NoContent, Body: KeptSecret,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: SentenceFromName,
		About: about(func(e *SignInConfirmed) Principal { return e.User }),
	}
}

// ProviderLoggedOut records a valid back-channel logout of the OpenID Connect provider. A SignedOut follows for each
// sign-in that it ends.
//
//wiregen:kind 106
type ProviderLoggedOut struct {
	SignIns uint64 `wire:"1" siem:"send"` // how many it ends
}

func (*ProviderLoggedOut) traits() KindTraits {
	return KindTraits{
		Since: "v0.5", CausedBy: ByNode, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: No, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Received a logout from the single sign-on provider",
	}
}
