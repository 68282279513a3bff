package chat

import (
	"iter"
	"slices"
	"strings"
	"unicode/utf8"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/registry"
	"parley/projections/chat/roles"
)

// ChangeAdmin sets the roles of an administrator ("admin:NAME", or the account of a user).
type ChangeAdmin struct {
	Admin event.Principal `wire:"1"`
	Roles roles.Set       `wire:"2"`
}

// RecordRead records that an administrator is about to read data of others. What names the right that is used, Filter the
// query.
type RecordRead struct {
	What     string
	Filter   string
	OnlyRoom event.RoomID // as in the event; since format 0.3
	Purpose  string       // the same
	Shown    *[]event.Hit // the same; nil: not listed. A pointer, so that commands can be compared

	Disclosed *event.Disclosure // as in the event; since format 0.4
}

func (m *RecordRead) Code(c *wire.Coder) {
	wire.Str(c, 1, &m.What)
	wire.Str(c, 2, &m.Filter)
	wire.Str(c, 3, &m.OnlyRoom)
	wire.Str(c, 4, &m.Purpose)
	listed := m.Shown != nil
	if c.Bool(5, &listed); listed {
		if m.Shown == nil {
			m.Shown = new([]event.Hit)
		}
		wire.Subs(c, 6, m.Shown, (*event.Hit).Code)
	}
	wire.Optional(c, 7, &m.Disclosed, (*event.Disclosure).Code)
}

// RecordRefusal records that a rule has stopped an administrator.
type RecordRefusal struct {
	What    string       `wire:"1"` // the right that the request needs
	Room    event.RoomID `wire:"2"` // that the refusal is about, if any
	Rule    string       `wire:"3"`
	Reason  string       `wire:"4"`
	Request string       `wire:"5"` // method, path and query
}

// IssueToken lets an administrator use the admin API with a token of 256 random bits. The pool gets only its SHA-256. An
// empty Token gets a new id.
type IssueToken struct {
	Token       event.TokenID   `wire:"1"`
	Admin       event.Principal `wire:"2"` // "admin:NAME", or the account of a user
	SHA256      []byte          `wire:"3"`
	Expires     event.Time      `wire:"4"` // 0: never
	Description string          `wire:"5"`
	Roles       roles.Set       `wire:"6"` // given to the administrator in addition to the present ones
}

// RevokeToken ends a token.
type RevokeToken struct {
	Token event.TokenID `wire:"1"`
}

const (
	MaxTokens      = 1000
	maxFilterBytes = 4096      // of a recorded query
	maxReadBytes   = 256 << 10 // of the query of a read, since format 0.3: thousands of names
	tokenHashBytes = 32
)

// adminPrefix begins the names of administrators without an account.
const adminPrefix = "admin:"

// checkAdmin refuses a principal that cannot be an administrator.
func (d *decider) checkAdmin(what string, p event.Principal) error {
	if name, ok := strings.CutPrefix(string(p), adminPrefix); ok {
		return checkTitle("administrator", name, MaxNameCharacters)
	}
	if d.s.dir.User(p) == nil {
		return Refuse(CodeNotFound, "cannot %s: %q is neither \"admin:NAME\" nor the account of a user", what, p).About(p)
	}
	return nil
}

func (d *decider) changeAdmin(c *ChangeAdmin) (Decision, error) {
	if err := d.checkAdmin("change the roles of the administrator", c.Admin); err != nil {
		return Decision{}, err
	}
	if d.s.reg.Admin(c.Admin) == c.Roles {
		return Decision{}, nil
	}
	return d.one("", &event.AdminChanged{Admin: c.Admin, Roles: c.Roles.Names()}, Result{})
}

func (d *decider) recordRead(c *RecordRead) (Decision, error) {
	if err := checkTitle("request", c.What, MaxNameCharacters); err != nil {
		return Decision{}, err
	}
	most := maxFilterBytes
	if d.s.Uses(event.Format03) {
		most = maxReadBytes
	}
	if err := checkLine("the query of the request", c.Filter, most); err != nil {
		return Decision{}, err
	}
	if err := checkLine("the purpose", c.Purpose, MaxDescriptionBytes); err != nil {
		return Decision{}, err
	}
	if err := checkDisclosure(c.Disclosed); err != nil {
		return Decision{}, err
	}
	read := &event.AdminRead{What: c.What, Filter: c.Filter, OnlyRoom: c.OnlyRoom, Purpose: c.Purpose,
		Listed: c.Shown != nil, Disclosed: c.Disclosed}
	out := Decision{Events: []event.Draft{d.draft("", read)}}
	if c.Shown != nil && len(*c.Shown) > 0 {
		out.Events = append(out.Events, d.draft("", &event.MessagesShown{Shown: *c.Shown}))
	}
	return out, nil
}

// checkDisclosure refuses the texts of a Disclosure that the log cannot store. scope may be nil.
func checkDisclosure(scope *event.Disclosure) error {
	if scope == nil {
		return nil
	}
	if len(scope.Words) > maxReadBytes || !utf8.ValidString(scope.Words) {
		return Refuse(CodeInvalid, "the words to find are not UTF-8, or have more than %d bytes", maxReadBytes)
	}
	if err := checkLine("the name in the request", scope.Name, maxFilterBytes); err != nil {
		return err
	}
	return checkTitle("route", scope.Route, MaxNameCharacters)
}

// withReason adds the reason of an administrator to a decision that changes something.
func (d *decider) withReason(out Decision) (Decision, error) {
	if d.Reason == "" || !d.Trusted {
		return out, nil
	}
	if err := checkLine("the reason", d.Reason, MaxDescriptionBytes); err != nil {
		return Decision{}, err
	}
	if len(out.Events) > 0 {
		out.Events = append(out.Events, d.draft(out.Events[len(out.Events)-1].Room, &event.ReasonGiven{Reason: d.Reason}))
	}
	return out, nil
}

func (d *decider) recordRefusal(c *RecordRefusal) (Decision, error) {
	if err := checkTitle("action", c.What, MaxNameCharacters); err != nil {
		return Decision{}, err
	}
	if err := checkTitle("rule", c.Rule, MaxNameCharacters); err != nil {
		return Decision{}, err
	}
	if err := checkLine("the refused request", c.Request, maxFilterBytes); err != nil {
		return Decision{}, err
	}
	if err := checkLine("the reason of the refusal", c.Reason, maxFilterBytes); err != nil {
		return Decision{}, err
	}
	return d.one(c.Room, &event.AdminRefused{What: c.What, Rule: c.Rule, Reason: c.Reason, Request: c.Request}, Result{})
}

func (d *decider) issueToken(c *IssueToken) (Decision, error) {
	if err := d.checkAdmin("issue the token", c.Admin); err != nil {
		return Decision{}, err
	}
	if err := checkLine("the description of the token", c.Description, MaxDescriptionBytes); err != nil {
		return Decision{}, err
	}
	raw, err := d.freshID("issue the token", string(c.Token))
	if err != nil {
		return Decision{}, err
	}
	if len(c.SHA256) != tokenHashBytes {
		return Decision{}, Refuse(CodeInvalid, "cannot issue the token: its hash has %d bytes instead of the %d of SHA-256", len(c.SHA256), tokenHashBytes).About(c.Admin)
	}
	if c.Expires != 0 && c.Expires <= d.env.At {
		return Decision{}, Refuse(CodeInvalid, "cannot issue the token: it would expire at %s, which is in the past", toSecond(c.Expires)).About(c.Admin)
	}
	id, n := event.TokenID(raw), 0
	for t := range d.s.reg.Tokens() {
		if n++; t.ID == id || slices.Equal(t.SHA256, c.SHA256) {
			return Decision{}, Refuse(CodeConflict, "cannot issue the token: it exists already; make another one").Breaks("R12", c.Admin)
		}
	}
	if n >= MaxTokens {
		return Decision{}, Refuse(CodeTooLarge, "cannot issue the token: there are %d already, which is the maximum; revoke one first", n)
	}
	out := Decision{Result: Result{Token: id}}
	if has := d.s.reg.Admin(c.Admin); has|c.Roles != has {
		out.Events = append(out.Events, d.draft("", &event.AdminChanged{Admin: c.Admin, Roles: (has | c.Roles).Names()}))
	}
	out.Events = append(out.Events, d.draft("", &event.TokenIssued{Token: id, Admin: c.Admin, SHA256: c.SHA256, Expires: c.Expires, Description: c.Description}))
	return out, nil
}

func (d *decider) revokeToken(c *RevokeToken) (Decision, error) {
	if _, ok := d.s.reg.Token(c.Token); !ok {
		return Decision{}, Refuse(CodeNotFound, "cannot revoke the token: there is none with the id %q", c.Token)
	}
	return d.one("", &event.TokenRevoked{Token: c.Token}, Result{Token: c.Token})
}

// sparesAdmins refuses a change of an administrator's account by somebody who may not give roles: with a new password they
// could take over the account and its roles.
func (d *decider) sparesAdmins(c Command) error {
	if !d.lacksRight(roles.AdminChange) {
		return nil
	}
	var touched []event.Principal
	switch c := c.(type) {
	case *ChangeUser:
		touched = []event.Principal{c.User}
	case *RemoveUser:
		touched = []event.Principal{c.User}
	case *SignOut:
		touched = []event.Principal{c.User}
	case *IssuePasswordLink:
		touched = []event.Principal{c.User}
	case *UnbindAccount:
		touched = []event.Principal{c.User}
	case *ImportDirectory:
		for i := range c.Rows {
			touched = append(touched, event.UserPrincipal(c.Rows[i].Address), d.s.people.Account(event.UserID(c.Rows[i].ID)))
		}
	}
	for _, p := range touched {
		if d.s.reg.Admin(p) != 0 {
			return Refuse(CodeForbidden, "%s may not change the account of administrator %s: %s", d.By, p, roles.Needs(roles.AdminChange)).Breaks(RuleRole, p)
		}
	}
	return nil
}

// AdminRoles returns the roles of an administrator ("admin:NAME", or the account of a user).
func (s *State) AdminRoles(p event.Principal) roles.Set { return s.reg.Admin(p) }

// Admins returns all administrators, by name.
func (s *State) Admins() iter.Seq[registry.Admin] { return s.reg.Admins() }

// AdminTokens returns the tokens of the administrators, by id.
func (s *State) AdminTokens() iter.Seq[registry.Token] { return s.reg.Tokens() }

// AdminToken returns a token.
func (s *State) AdminToken(id event.TokenID) (registry.Token, bool) { return s.reg.Token(id) }
