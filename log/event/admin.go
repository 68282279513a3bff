package event

import "parley/log/wire"

// TokenID is the GUID that names a token of an administrator, in the same form as RoomID. It is not the token itself.
type TokenID string

// AdminRead says that administrator Meta.By read data of others: events, messages, an export. It covers all that is
// within its Scope of the events before it. A request that goes on to later messages is recorded again before it gets
// them.
type AdminRead struct {
	What   string // the action, as in package projections/chat/roles: "log.read"
	Filter string // body: the query, such as "kind=posted&room=Lobby"; it may contain message text

	OnlyRoom RoomID `json:",omitempty" since:"v0.3"` // the query is about the messages of this room, whatever it calls the room

	Purpose string `json:",omitempty" since:"v0.3"` // body: why, in the administrator's words
	Listed  bool   `json:",omitempty" since:"v0.3"` // the answer had no messages but those in the MessagesShown that follows, if one does

	// Disclosed is nil before format 0.4; see Scope. It is a pointer so that events can be compared.
	Disclosed *Disclosure `json:",omitempty" since:"v0.4"`
}

// MessagesShown lists the messages whose texts administrator Meta.By got by the AdminRead just before it.
type MessagesShown struct {
	Shown []Hit `wire:"1"`
}

// ReasonGiven says why administrator Meta.By made a change. It is the last event of that command.
type ReasonGiven struct {
	Reason string `wire:"1" hidden:"body"`
}

// AdminRefused says that administrator Meta.By tried what a rule forbids: a role is missing, or a legal hold keeps the
// messages. Nothing else was changed. The same attempt is recorded once an hour.
type AdminRefused struct {
	What    string `wire:"1"`               // the action, as in package projections/chat/roles: "message.remove"
	Rule    string `wire:"2"`               // the rule (docs/rules.md): "H1"
	Reason  string `wire:"3" hidden:"body"` // as the administrator was told; it has no message text
	Request string `wirebody:"1"`           // body: method, path and query; it may contain message text
}

// TokenIssued gives an administrator a token for the admin API.
type TokenIssued struct {
	Token       TokenID   `wire:"1"`
	Admin       Principal `wire:"2"`
	SHA256      []byte    `wire:"3"` // of the token, which has 256 random bits and is stored nowhere
	Expires     Time      `wire:"4"` // 0: never
	Description string    `wire:"5" hidden:"body"`
}

// TokenRevoked ends a token.
type TokenRevoked struct {
	Token TokenID `wire:"1"`
}

func (*AdminRead) Kind() Kind     { return KindAdminRead }
func (*AdminRefused) Kind() Kind  { return KindAdminRefused }
func (*MessagesShown) Kind() Kind { return KindMessagesShown }
func (*ReasonGiven) Kind() Kind   { return KindReasonGiven }
func (*TokenIssued) Kind() Kind   { return KindTokenIssued }
func (*TokenRevoked) Kind() Kind  { return KindTokenRevoked }

func (e *AdminRead) code(c *wire.Coder) {
	wire.Str(c, 1, &e.What)
	wire.Str(c, 2, &e.OnlyRoom)
	c.Bool(3, &e.Listed)
	wire.Optional(c, 4, &e.Disclosed, (*Disclosure).code)
}

func (e *AdminRead) codeBody(c *wire.Coder) {
	wire.Str(c, 1, &e.Filter)
	wire.Str(c, 2, &e.Purpose)
	wire.Optional(c, 3, &e.Disclosed, (*Disclosure).codeBody)
}
