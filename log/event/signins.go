package event

// SignInID names a sign-in of a user with 16 hexadecimal digits. It is no secret.
type SignInID string

// Door is the way by which a client comes in.
type Door string

// The doors.
const (
	DoorPage     Door = "page"     // the chat page, with a password or a Kerberos ticket
	DoorProvider Door = "provider" // the chat page, through OpenID Connect
	DoorBot      Door = "bot"      // a token for one room
	DoorSIP      Door = "sip"
	DoorAdmin    Door = "admin" // the admin API
	DoorLink     Door = "link"  // a link that lets a user set a password, and nothing else
)

// SignedIn says that Meta.By has signed in, or has got a token for a room.
//
// A sign-in ends with SignedOut, and without an event of its own when it expires, when its account gets a password or is
// removed, and when the account or a policy takes persistent chat from the user. One by SIP also ends with the incarnation of
// the node Meta.Node.
type SignedIn struct {
	SignIn SignInID `wire:"1"`
	Door   Door     `wire:"2"`
	// of SIP, with the transport, as in "digest/udp": digest, ntlm, kerberos, asserted:FRONT-END, or none on a listener
	// without challenges. At other doors bind, kerberos or empty
	Scheme   string   `wire:"3"`
	Endpoint Endpoint `wire:"4"`     // that its joins, posts and reads have
	ForRoom  RoomID   `wire:"5"`     // of a token
	SHA256   []byte   `wire:"6"`     // of the secret in a cookie or token, which is random and is stored nowhere
	Expires  Time     `wire:"7"`     // 0: never
	Address  string   `wirebody:"1"` // body: the client's network address
	Client   string   `wirebody:"2"` // body: the user agent
}

// SignedOut ends a sign-in of User.
type SignedOut struct {
	User   Principal     `wire:"1"`
	SignIn SignInID      `wire:"2"` // empty: all
	Reason SignOutReason `wire:"3"`
}

// SignOutReason says why a sign-in has ended.
type SignOutReason string

// The reasons.
const (
	SignOutAsked   SignOutReason = "asked"   // by Meta.By
	SignOutClosed  SignOutReason = "closed"  // the connection or the registration has ended
	SignOutOldest  SignOutReason = "oldest"  // the user has signed in with too many browsers
	SignOutUnbound SignOutReason = "unbound" // it came through a service to which the account is no longer bound
)

// SignInsRefused sums up the sign-ins that the node Meta.Node has refused since its last event of this kind.
type SignInsRefused struct {
	Count    uint64     `wire:"1"`
	First    Time       `wire:"2"`     // by the node's clock
	Last     Time       `wire:"3"`     // by the node's clock
	Attempts []Attempts `wirebody:"1"` // body: their counts add up to Count
}

// Attempts counts refused sign-ins that are alike.
type Attempts struct {
	User    Principal `wire:"1"` // empty: the name was no account, or there were too many accounts to list
	Door    Door      `wire:"2"`
	Cause   Cause     `wire:"3"`
	Address string    `wire:"4"` // of the client; empty: there were too many to list
	Count   uint64    `wire:"5"`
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
)

// AccountBound says who alone can sign in to an account through OpenID Connect.
type AccountBound struct {
	User    Principal `wire:"1"`
	Issuer  string    `wirebody:"1"`
	Subject string    `wirebody:"2"`
}

// AccountUnbound undoes AccountBound. The next sign-in through OpenID Connect binds the account again.
type AccountUnbound struct {
	User Principal `wire:"1"`
}

// PasswordLinkIssued says that whoever has a link may set the password of User. The link replaces an earlier one, and ends as a
// sign-in does, so it works once.
type PasswordLinkIssued struct {
	User    Principal `wire:"1"`
	SignIn  SignInID  `wire:"2"`
	SHA256  []byte    `wire:"3"` // of the secret in the link, which is random and is stored nowhere
	Expires Time      `wire:"4"`
}

// Kind implements Event.
func (*PasswordLinkIssued) Kind() Kind { return KindPasswordLinkIssued }

func (*SignedIn) Kind() Kind       { return KindSignedIn }
func (*SignedOut) Kind() Kind      { return KindSignedOut }
func (*SignInsRefused) Kind() Kind { return KindSignInsRefused }
func (*AccountBound) Kind() Kind   { return KindAccountBound }
func (*AccountUnbound) Kind() Kind { return KindAccountUnbound }
