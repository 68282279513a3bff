package adminapi

import (
	"parley/internal/admin/objects"
	"parley/log/event"
	"parley/projections/chat/roles"
)

// Self describes the caller.
type Self struct {
	Admin event.Principal `json:"admin"`
	Roles []string        `json:"roles"`
	May   []roles.Action  `json:"may" doc:"actions that these roles allow"`

	Format string `json:"format,omitempty" doc:"format of the data that the pool writes, such as 0.8"`
}

// Admin is an administrator with roles and allowed actions.
type Admin struct {
	Admin      event.Principal `json:"admin" doc:"admin:NAME, or the address of an account"`
	Roles      []string        `json:"roles" doc:"such as administrator, auditor or compliance-officer"`
	Tokens     int             `json:"tokens" doc:"number of valid tokens that the pool has issued"`
	Configured bool            `json:"configured" doc:"has a credential in the configuration of the node that answers"`

	Disabled bool `json:"disabled,omitempty" doc:"the account is disabled or kept out by a policy"`
}

// AdminChange is the body of PATCH /admins/{admin}.
type AdminChange struct {
	Roles *objects.ListChange `json:"roles,omitempty" doc:"names of roles"`
}

// Token is an issued token without its secret.
type Token struct {
	Token       event.TokenID   `json:"token" doc:"GUID of the token"`
	Admin       event.Principal `json:"admin"`
	Roles       []string        `json:"roles" doc:"of the administrator"`
	Description string          `json:"description"`
	Expires     string          `json:"expires" doc:"empty: never"`
	Expired     bool            `json:"expired"`
	IssuedAt    string          `json:"issued_at"`
	IssuedBy    event.Principal `json:"issued_by"`
	Revision    event.Offset    `json:"revision"`
	Parent      event.TokenID   `json:"parent,omitempty" doc:"the token that it was issued with, and ends with"`
}

// OwnToken is the body of POST /self/tokens. As with TokenChange, the caller makes the token.
type OwnToken struct {
	SHA256      string `json:"sha256" doc:"SHA-256 of the token in hex"`
	Minutes     uint32 `json:"minutes,omitempty" doc:"how long it is valid, at most 1440; default: 480"`
	Description string `json:"description,omitempty"`
}

// TokenChange is the body of POST. The caller makes the token, of at least 256 random bits, and sends only its hash. So
// the token is stored nowhere, and a lost answer does no harm.
type TokenChange struct {
	Admin       *string  `json:"admin,omitempty" doc:"NAME or admin:NAME, or the address of an account; required"`
	Roles       []string `json:"roles,omitempty" doc:"roles to add to those of the administrator"`
	SHA256      *string  `json:"sha256,omitempty" doc:"SHA-256 of the token in hex; required"`
	Expires     *string  `json:"expires,omitempty" doc:"RFC 3339; absent: never"`
	Description *string  `json:"description,omitempty"`
	objects.Seen
}

// FactorRule is the answer to /second-factor.
type FactorRule struct {
	Required    bool              `json:"required" doc:"accounts with a role need a second factor to use the console"`
	Enrolled    []event.Principal `json:"enrolled" doc:"accounts with a role and a passkey or an authenticator app"`
	NotEnrolled []event.Principal `json:"not_enrolled" doc:"the other accounts with a role"`
	LockedOut   []string          `json:"locked_out,omitempty" doc:"who can neither show nor enrol one, and why"`

	Everybody bool `json:"everybody" doc:"all people need a second factor, in every client"`

	// These are filled if the rule is for everybody, or the request asks for them.
	MustEnrol  []event.Principal `json:"must_enrol,omitempty" doc:"people without a known second factor"`
	LoseSIP    []event.Principal `json:"lose_sip,omitempty" doc:"people whose SIP devices need new passwords"`
	LoseTokens []event.Principal `json:"lose_tokens,omitempty" doc:"people whose tokens stop until they enrol"`
}

// EnrolmentLink is the answer to POST /users/{user}/second-factor-link.
type EnrolmentLink struct {
	User    event.Principal `json:"user"`
	Link    string          `json:"link" doc:"shown only here; the pool keeps a hash"`
	Expires string          `json:"expires"`
}

// FactorsReset is the answer to DELETE /users/{user}/second-factors.
type FactorsReset struct {
	User   event.Principal `json:"user"`
	Offset event.Offset    `json:"offset"`
}

// GrantPolicy is the body of POST /policies/grant (Grant-CsPersistentChatPolicy).
type GrantPolicy struct {
	Users  []string `json:"users,omitempty" doc:"at least one user, group or unit is required"`
	Policy *string  `json:"policy" doc:"name of a policy for users; null revokes the grants"`
	Groups []string `json:"groups,omitempty" doc:"the policy applies to their members, at any depth"`
	Units  []string `json:"units,omitempty" doc:"organisational units; the policy applies to users in and below them"`
}

// Granted is the answer to POST /policies/grant.
type Granted struct {
	Users  []event.Principal `json:"users"`
	Policy event.Scope       `json:"policy"`
	Offset event.Offset      `json:"offset"`
	Groups []event.Principal `json:"groups,omitempty"`
	Units  []event.Principal `json:"units,omitempty"`
}

// SignIn is a sign-in, a token or a connection of a user.
type SignIn struct {
	ID       string         `json:"id"`
	Door     event.Door     `json:"door" doc:"page, provider, bot, sip, admin, link or device (password)"`
	Scheme   string         `json:"scheme" doc:"of SIP: digest, ntlm, kerberos or none, and the transport, such as digest/tcp. At other doors bind if a directory has checked the password, or kerberos"`
	Address  string         `json:"address" doc:"of the client when it signed in; empty if the pool did not record it"`
	Client   string         `json:"client" doc:"the user agent; of a token for this API the description, if the caller may read administrators"`
	Endpoint event.Endpoint `json:"endpoint" doc:"that its joins, posts and reads have in the log"`
	Node     event.NodeID   `json:"node" doc:"at which it signed in"`
	Since    string         `json:"since"`
	Expires  string         `json:"expires" doc:"empty: never"`
	Room     string         `json:"room" doc:"name of the room of a bot's token; its GUID if the room was removed"`
}

// SignedOut is the answer to DELETE /users/{user}/sign-ins.
type SignedOut struct {
	User   event.Principal `json:"user"`
	Ended  string          `json:"ended" doc:"what has ended, in words"`
	Offset event.Offset    `json:"offset"`
}

// SignedOutAll is the answer to DELETE /sign-ins.
type SignedOutAll struct {
	Users  int          `json:"users" doc:"how many accounts were signed out"`
	Offset event.Offset `json:"offset"`
}

// Unbound is the answer to DELETE /users/{user}/binding.
type Unbound struct {
	User   event.Principal `json:"user"`
	Offset event.Offset    `json:"offset"`
}

// PasswordLink is the answer to POST /users/{user}/password-link.
type PasswordLink struct {
	User    event.Principal `json:"user"`
	Link    string          `json:"link" doc:"shown only here; the pool keeps a hash"`
	Expires string          `json:"expires"`

	MailedTo string `json:"mailed_to,omitempty" doc:"the mail server has taken the link for this address"`
}

// BotToken is a token of a bot, without its secret.
type BotToken struct {
	User    event.Principal `json:"user"`
	ID      string          `json:"id" doc:"among the sign-ins of the user"`
	Room    string          `json:"room" doc:"name; empty: the room was removed"`
	RoomID  event.RoomID    `json:"room_id"`
	Since   string          `json:"since"`
	Address string          `json:"address" doc:"of the client that asked for it"`
	Client  string          `json:"client" doc:"its user agent"`

	IssuedBy event.Principal `json:"issued_by,omitempty" doc:"the administrator who got it"`
}

// Condition is one of the conditions for entering a room, or the result of all.
type Condition struct {
	Check string              `json:"check" doc:"account, policy, allowed, denied, room, member, wall; the last one is result"`
	OK    bool                `json:"ok"`
	Text  string              `json:"text"`
	Rule  string              `json:"rule,omitempty"`
	Chain []objects.WhoObject `json:"chain,omitempty" doc:"the groups and units that lead from the user to the entry of a list, which is last"`
}
