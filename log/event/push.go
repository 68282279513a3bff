package event

// PushSubscribed gives a sign-in of Meta.By a Web Push subscription, in place of the one that it had. The subscription
// ends with the sign-in.
//
//wiregen:kind 211
type PushSubscribed struct {
	SignIn SignInID `wire:"1"`
	Undone bool     `wire:"2"`          // the sign-in has no subscription any more
	Secret Secret   `wirebody:"inline"` // body: Sealed is the encrypted subscription
}

func (*PushSubscribed) traits() KindTraits {
	return KindTraits{
		Since: "v0.4", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: NoContent, Body: KeptSecret,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: No, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}
