package event

import "parley/log/wire"

// TokenID is the GUID that names a token of an administrator, in the same form as RoomID. It is not the token itself.
type TokenID string

// AdminRead says that administrator Meta.By read data of others: events, messages, an export. It covers all that is
// within its Scope of the events before it. A request that goes on to later messages is recorded again before it gets
// them.
//
//wiregen:kind 42
type AdminRead struct {
	What   string `siem:"send"` // the action, as in package projections/chat/roles: "log.read"
	Filter string // body: the query, such as "kind=posted&room=Lobby"; it may contain message text

	// the query is about the messages of this room, whatever it calls the room
	OnlyRoom RoomID `json:",omitempty" since:"v0.3" siem:"send"`

	Purpose string `json:",omitempty" since:"v0.3"` // body: why, in the administrator's words
	// the answer had no messages but those in the MessagesShown that follows, if one does
	Listed bool `json:",omitempty" since:"v0.3" siem:"send"`

	// Disclosed is nil before format 0.4; see Scope. It is a pointer so that events can be compared.
	Disclosed *Disclosure `json:",omitempty" since:"v0.4" siem:"send"`

	Credential Credential `json:",omitzero" since:"v0.5" siem:"send"`
	Address    string     `json:",omitempty" since:"v0.5" siem:"send"` // body: the client's network address
}

// Credential says with what an administrator has authenticated. It has no secret.
//
//wiregen:method Code
type Credential struct {
	Type     CredentialType `wire:"1" siem:"send"`
	Token    TokenID        `wire:"2" json:",omitempty" siem:"send"`
	IssuedBy Principal      `wire:"3" json:",omitempty" siem:"send"` // the token, or the first of its parents
	SignIn   SignInID       `wire:"4" json:",omitempty" siem:"send"`
}

// CredentialType is a way to authenticate to the admin API.
type CredentialType string

// The types of credentials.
const (
	CredentialToken      CredentialType = "token"      // that the pool has issued
	CredentialConfigured CredentialType = "configured" // a token in the configuration file of Meta.Node
	CredentialConsole    CredentialType = "console"    // the sign-in of a browser
)

func (*AdminRead) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicLooks | TopicReads, Content: ContentSearch,
		Body:  ErasableBody,
		Reads: Yes, Writes: No, Erases: No, ChangesState: No, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsAnyRoom | RevealsHolds | RevealsSupervision, Sentence: SentenceInCode,
	}
}

// MessagesShown lists the messages whose texts administrator Meta.By got by the AdminRead just before it.
//
//wiregen:kind 159
type MessagesShown struct {
	Shown []Hit `wire:"1" siem:"send"`
	// Items are the review items that were displayed. With a report Shown is empty, to protect the reporter.
	Items []ReviewItem `wire:"2" json:",omitempty" since:"v0.5" siem:"send"`
	// Excerpts are the files of which the administrator got an excerpt. Shown may be empty then.
	Excerpts []FileHit `wire:"3" json:",omitempty" since:"v0.7" siem:"send"`
}

func (*MessagesShown) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByOtherEvent, About: nobody, Topics: NoTopic, Content: NoContent, Body: NoBody,
		Reads: Yes, Writes: No, Erases: No, ChangesState: No, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsSupervision, Sentence: SentenceFromName,
	}
}

// ReasonGiven says why administrator Meta.By made a change. It is the last event of that command.
//
//wiregen:kind 158
type ReasonGiven struct {
	Reason string `wire:"1" hidden:"body"`
}

func (*ReasonGiven) traits() KindTraits {
	return KindTraits{
		Since: "v0.3", CausedBy: ByOtherEvent, About: nobody, Topics: NoTopic, Content: NoContent, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: No, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsAnyRoom | RevealsHolds | RevealsSupervision, Sentence: SentenceFromName,
	}
}

// AdminRefused says that administrator Meta.By tried what a rule forbids: a role is missing, or a legal hold keeps the
// messages. Nothing else was changed. The same attempt is recorded once an hour.
//
//wiregen:kind 46
type AdminRefused struct {
	What    string `wire:"1" siem:"send"`   // the action, as in package projections/chat/roles: "message.remove"
	Rule    string `wire:"2" siem:"send"`   // the rule (docs/reference/rules.md): "H1"
	Reason  string `wire:"3" hidden:"body"` // as the administrator was told; it has no message text
	Request string `wirebody:"1"`           // body: method, path and query; it may contain message text
}

func (*AdminRefused) traits() KindTraits {
	return KindTraits{
		Since: "v0.2", CausedBy: ByAdmin, About: nobody, Topics: TopicRefusals, Content: ContentSearch,
		Body:  ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: No, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsAnyRoom | RevealsHolds | RevealsSupervision,
		Sentence: "Was refused: {{or .Reason .What}}",
	}
}

// TokenIssued gives an administrator a token for the admin API.
//
//wiregen:kind 43
type TokenIssued struct {
	Token       TokenID   `wire:"1" siem:"send"`
	Admin       Principal `wire:"2" siem:"send"`
	SHA256      []byte    `wire:"3"`             // of the token, which has 256 random bits and is stored nowhere
	Expires     Time      `wire:"4" siem:"send"` // 0: never
	Description string    `wire:"5" hidden:"body"`
	// Parent is the token with which the owner has issued this one. This one ends no later.
	Parent TokenID `wire:"6" json:",omitempty" since:"v0.5" siem:"send"`
}

func (*TokenIssued) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicRoles, Content: NoContent, Body: ErasableBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: Yes,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: "Issued a token for {{name .Admin}}",
		Reason: "{{.Description}}",
	}
}

// TokenRevoked ends a token.
//
//wiregen:kind 44
type TokenRevoked struct {
	Token TokenID `wire:"1" siem:"send"`
}

func (*TokenRevoked) traits() KindTraits {
	return KindTraits{
		Since: "v0.1", CausedBy: ByAdmin, About: nobody, Topics: TopicRoles, Content: NoContent, Body: NoBody,
		Reads: No, Writes: No, Erases: No, ChangesState: Yes, ChangesAccess: No, MayNeedApproval: No,
		SecurityEvent: Yes, Reveals: RevealsNothing, Sentence: SentenceInCode,
	}
}

func (e *AdminRead) code(c *wire.Coder) {
	wire.Str(c, 1, &e.What)
	wire.Str(c, 2, &e.OnlyRoom)
	c.Bool(3, &e.Listed)
	wire.Optional(c, 4, &e.Disclosed, (*Disclosure).code)
	c.Sub(5, e.Credential.Code)
}

func (e *AdminRead) codeBody(c *wire.Coder) {
	wire.Str(c, 1, &e.Filter)
	wire.Str(c, 2, &e.Purpose)
	wire.Optional(c, 3, &e.Disclosed, (*Disclosure).codeBody)
	wire.Str(c, 4, &e.Address)
}
