package event

// SignInID names a sign-in of a user with 16 hexadecimal digits. It is no secret.
type SignInID string

// Door is the way by which a client comes in.
type Door string

// The doors.
const (
	DoorPage     Door = "page"     // the chat page, with a password or a Kerberos ticket
	DoorProvider Door = "provider" // the chat page, through OpenID Connect
	DoorBot      Door = "bot"      // a token for one room, or for all rooms of the account
	DoorSIP      Door = "sip"
	DoorAdmin    Door = "admin"  // the admin API
	DoorLink     Door = "link"   // a link that lets a user set a password, and nothing else
	DoorDevice   Door = "device" // a password for one SIP device, whose connections are sign-ins with DoorSIP
)

// SignedIn says that Meta.By has signed in, or has got a token for a room.
//
// A sign-in ends with SignedOut, and without an event of its own when it expires, when its account gets a password or is
// removed, and when the account or a policy takes persistent chat from the user. One by SIP also ends with the incarnation of
// the node Meta.Node.
//
//wiregen:kind 100
type SignedIn struct {
	SignIn SignInID `wire:"1" siem:"send"`
	Door   Door     `wire:"2" siem:"send"`
	// of SIP, with the transport, as in "digest/udp": digest, ntlm, kerberos, asserted:FRONT-END, or none on a listener
	// without challenges. At other doors bind, kerberos or empty
	Scheme   string   `wire:"3" siem:"send"`
	Endpoint Endpoint `wire:"4"`             // that its joins, posts and reads have
	ForRoom  RoomID   `wire:"5" siem:"send"` // of a token; empty: all rooms
	// of the secret in a cookie or token, which is random and is stored nowhere
	SHA256  []byte `wire:"6"`
	Expires Time   `wire:"7" siem:"send"`     // 0: never
	Address string `wirebody:"1" siem:"send"` // body: the client's network address
	Client  string `wirebody:"2"`             // body: the user agent
}

// ForAllRooms reports whether the sign-in is the token of a bot account, which is not limited to one room.
func (e *SignedIn) ForAllRooms() bool { return e.Door == DoorBot && e.ForRoom == "" }

func (*SignedIn) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: NoContent, Body: KeptBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// SignedOut ends a sign-in of User.
//
//wiregen:kind 101
type SignedOut struct {
	User   Principal     `wire:"1" siem:"send"`
	SignIn SignInID      `wire:"2" siem:"send"` // empty: all
	Reason SignOutReason `wire:"3" siem:"send"`
}

func (*SignedOut) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByAdmin, Topics: TopicPeople, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Signed out {{name .User}}",
		About: about(func(e *SignedOut) Principal { return e.User }),
	}
}

// SignOutReason says why a sign-in has ended.
type SignOutReason string

// The reasons.
const (
	SignOutAsked   SignOutReason = "asked"   // by Meta.By
	SignOutClosed  SignOutReason = "closed"  // the connection or the registration has ended
	SignOutOldest  SignOutReason = "oldest"  // the user has signed in with too many browsers
	SignOutUnbound SignOutReason = "unbound" // it came through a service to which the account is no longer bound

	SignOutProviderRefused SignOutReason = "provider_refused" // the provider has refused to renew it
	SignOutProviderLogout  SignOutReason = "provider_logout"  // the provider has sent a back-channel logout
	SignOutUnconfirmed     SignOutReason = "unconfirmed"      // it has no usable refresh token, or outdated groups
)

// SignInsRefused sums up the sign-ins that the node Meta.Node has refused since its last event of this kind.
//
//wiregen:kind 102
type SignInsRefused struct {
	Count    uint64     `wire:"1" siem:"send"`
	First    Time       `wire:"2" siem:"send"`     // by the node's clock
	Last     Time       `wire:"3" siem:"send"`     // by the node's clock
	Attempts []Attempts `wirebody:"1" siem:"send"` // body: their counts add up to Count
}

func (*SignInsRefused) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByNode, Topics: NoTopic, Content: NoContent, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
		About: func(e Event) (people []Principal) {
			for _, attempts := range e.(*SignInsRefused).Attempts {
				people = append(people, attempts.User)
			}
			return people
		},
	}
}

// Attempts counts refused sign-ins that are alike.
type Attempts struct {
	User    Principal `wire:"1" siem:"send"` // empty: the name was no account, or there were too many accounts to list
	Door    Door      `wire:"2" siem:"send"`
	Cause   Cause     `wire:"3" siem:"send"`
	Address string    `wire:"4" siem:"send"` // of the client; empty: there were too many to list
	Count   uint64    `wire:"5" siem:"send"`
}

// Cause says why a sign-in was refused.
type Cause string

// The causes.
const (
	CauseWrong        Cause = "wrong"         // the name or password, or a ticket, cookie or token that is not valid
	CausePaused       Cause = "paused"        // not checked, after too many wrong ones
	CauseNotEnabled   Cause = "not_enabled"   // there is no account, or it may not use persistent chat
	CauseUnverified   Cause = "unverified"    // the service does not vouch for the address
	CauseOtherSubject Cause = "other_subject" // the account is bound to somebody else
	CauseDirectory    Cause = "directory"     // the account is locked, disabled or expired there, or its password is
	CauseUnchecked    Cause = "unchecked"     // no directory could be asked
	CauseLogoutToken  Cause = "logout_token"  // a back-channel logout was not valid, or was sent before
	CauseSuspended    Cause = "suspended"     // the device password or token needs a single sign-on, and there is none
	CauseProviderOnly Cause = "provider_only" // not checked, because people get in only through single sign-on
)

// AccountBound says who alone can sign in to an account through OpenID Connect.
//
//wiregen:kind 103
type AccountBound struct {
	User    Principal `wire:"1" siem:"send"`
	Issuer  string    `wirebody:"1"`
	Subject string    `wirebody:"2"`
}

func (*AccountBound) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByUser, About: nobody, Topics: NoTopic, Content: NoContent, Body: KeptBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceFromName,
	}
}

// AccountUnbound undoes AccountBound. The next sign-in through OpenID Connect binds the account again.
//
//wiregen:kind 104
type AccountUnbound struct {
	User Principal `wire:"1" siem:"send"`
}

func (*AccountUnbound) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByAdmin, Topics: TopicPeople, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "Untied the account {{.User.Address}} from its identity at the sign-in service",
		About:    about(func(e *AccountUnbound) Principal { return e.User }),
	}
}

// PasswordLinkIssued says that whoever has a link may set the password of User. The link replaces an earlier one, and ends as a
// sign-in does, so it works once.
//
//wiregen:kind 153
type PasswordLinkIssued struct {
	User    Principal `wire:"1" siem:"send"`
	SignIn  SignInID  `wire:"2"`
	SHA256  []byte    `wire:"3"` // of the secret in the link, which is random and is stored nowhere
	Expires Time      `wire:"4" siem:"send"`
}

func (*PasswordLinkIssued) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByAdmin, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing,
		Sentence: "Made a link that sets the password of {{.User.Address}}",
		About:    about(func(e *PasswordLinkIssued) Principal { return e.User }),
	}
}
