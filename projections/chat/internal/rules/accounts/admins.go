package accounts

import (
	"slices"
	"strings"
	"unicode/utf8"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/rules/pool"
	"parley/projections/chat/internal/state"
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
	OnlyRoom event.RoomID // as in the event
	Purpose  string       // the same
	Shown    *[]event.Hit // the same; nil: not listed. A pointer, so that commands can be compared

	Credential event.Credential // as in the event
	Address    string           // the same

	Disclosed *event.Disclosure // as in the event

	Items *[]event.ReviewItem // the review items that are displayed

	Excerpts *[]event.FileHit // the files of which excerpts are shown
}

func (m *RecordRead) Code(c *wire.Coder) {
	wire.Str(c, 1, &m.What)
	wire.Str(c, 2, &m.Filter)
	wire.Str(c, 3, &m.OnlyRoom)
	wire.Str(c, 4, &m.Purpose)
	c.Sub(20, m.Credential.Code)
	wire.Str(c, 21, &m.Address)
	listed := m.Shown != nil
	if c.Bool(5, &listed); listed {
		if m.Shown == nil {
			m.Shown = new([]event.Hit)
		}
		wire.Subs(c, 6, m.Shown, (*event.Hit).Code)
	}
	wire.Optional(c, 7, &m.Disclosed, (*event.Disclosure).Code)
	wire.Optional(c, 15, &m.Items, func(items *[]event.ReviewItem, c *wire.Coder) {
		wire.Subs(c, 1, items, (*event.ReviewItem).Code)
	})
	wire.Optional(c, 22, &m.Excerpts, func(files *[]event.FileHit, c *wire.Coder) {
		wire.Subs(c, 1, files, (*event.FileHit).Code)
	})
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

// RevokeToken ends a token, and those that its owner has issued with it.
type RevokeToken struct {
	Token event.TokenID `wire:"1"`
}

const (
	MaxTokens      = 1000
	maxFilterBytes = 4096      // of a recorded query
	maxReadBytes   = 256 << 10 // of the query of a read: thousands of names
	TokenHashBytes = 32
)

// adminPrefix begins the names of administrators without an account.
const adminPrefix = "admin:"

// CheckAdmin refuses a principal that cannot be an administrator.
func (d Decider) CheckAdmin(what string, p event.Principal) error {
	if name, ok := strings.CutPrefix(string(p), adminPrefix); ok {
		return rules.CheckTitle("administrator", name, rules.MaxNameCharacters)
	}
	if d.State.Dir.User(p) == nil {
		return refusal.Refuse(refusal.CodeNotFound, "cannot %s: %q is neither \"admin:NAME\" nor the account of a user", what, p).About(p)
	}
	return nil
}

func (d Decider) ChangeAdmin(c *ChangeAdmin) (rules.Decision, error) {
	if err := d.CheckAdmin("change the roles of the administrator", c.Admin); err != nil {
		return rules.Decision{}, err
	}
	if d.State.Reg.Admin(c.Admin) == c.Roles {
		return rules.Decision{}, nil
	}
	return d.One("", &event.AdminChanged{Admin: c.Admin, Roles: c.Roles.Names()}, rules.Result{})
}

func (d Decider) RecordRead(c *RecordRead) (rules.Decision, error) {
	if err := rules.CheckTitle("request", c.What, rules.MaxNameCharacters); err != nil {
		return rules.Decision{}, err
	}
	if err := rules.CheckLine("the query of the request", c.Filter, maxReadBytes); err != nil {
		return rules.Decision{}, err
	}
	if err := rules.CheckLine("the purpose", c.Purpose, rules.MaxDescriptionBytes); err != nil {
		return rules.Decision{}, err
	}
	if err := rules.CheckLine("the network address", c.Address, rules.MaxNameBytes); err != nil {
		return rules.Decision{}, err
	}
	if err := checkDisclosure(c.Disclosed); err != nil {
		return rules.Decision{}, err
	}
	read := &event.AdminRead{What: c.What, Filter: c.Filter, OnlyRoom: c.OnlyRoom, Purpose: c.Purpose,
		Listed: c.Shown != nil, Disclosed: c.Disclosed, Credential: c.Credential, Address: c.Address}
	out := rules.Decision{Events: []event.Draft{d.Draft("", read)}}
	var shown event.MessagesShown
	if c.Shown != nil {
		shown.Shown = *c.Shown
	}
	if c.Items != nil {
		shown.Items = *c.Items
	}
	if c.Excerpts != nil {
		shown.Excerpts = *c.Excerpts
	}
	if len(shown.Shown) > 0 || len(shown.Items) > 0 || len(shown.Excerpts) > 0 {
		out.Events = append(out.Events, d.Draft("", &shown))
	}
	return out, nil
}

// checkDisclosure refuses the texts of a Disclosure that the log cannot store. scope may be nil.
func checkDisclosure(scope *event.Disclosure) error {
	if scope == nil {
		return nil
	}
	if len(scope.Words) > maxReadBytes || !utf8.ValidString(scope.Words) {
		return refusal.Refuse(refusal.CodeInvalid,
			"the words to find are not UTF-8, or have more than %d bytes", maxReadBytes)
	}
	if err := rules.CheckLine("the name in the request", scope.Name, maxFilterBytes); err != nil {
		return err
	}
	return rules.CheckTitle("route", scope.Route, rules.MaxNameCharacters)
}

// WithReason adds the reason of an administrator to a decision that changes something.
func (d Decider) WithReason(out rules.Decision) (rules.Decision, error) {
	if d.Reason == "" || !d.Trusted {
		return out, nil
	}
	if err := rules.CheckLine("the reason", d.Reason, rules.MaxDescriptionBytes); err != nil {
		return rules.Decision{}, err
	}
	if len(out.Events) > 0 {
		out.Events = append(out.Events, d.Draft(out.Events[len(out.Events)-1].Room, &event.ReasonGiven{Reason: d.Reason}))
	}
	return out, nil
}

func (d Decider) RecordRefusal(c *RecordRefusal) (rules.Decision, error) {
	if err := rules.CheckTitle("action", c.What, rules.MaxNameCharacters); err != nil {
		return rules.Decision{}, err
	}
	if err := rules.CheckTitle("rule", c.Rule, rules.MaxNameCharacters); err != nil {
		return rules.Decision{}, err
	}
	if err := rules.CheckLine("the refused request", c.Request, maxFilterBytes); err != nil {
		return rules.Decision{}, err
	}
	if err := rules.CheckLine("the reason of the refusal", c.Reason, maxFilterBytes); err != nil {
		return rules.Decision{}, err
	}
	return d.One(c.Room, &event.AdminRefused{What: c.What, Rule: c.Rule, Reason: c.Reason, Request: c.Request}, rules.Result{})
}

// IssueToken issues a token that depends on no other.
func (d Decider) IssueToken(c *IssueToken) (rules.Decision, error) { return d.issueToken(c, "") }

func (d Decider) issueToken(c *IssueToken, parent event.TokenID) (rules.Decision, error) {
	if d.missedPasswordChange() {
		return rules.Decision{}, refuseOldPassword(d.By)
	}
	if err := d.CheckAdmin("issue the token", c.Admin); err != nil {
		return rules.Decision{}, err
	}
	if err := rules.CheckLine("the description of the token", c.Description, rules.MaxDescriptionBytes); err != nil {
		return rules.Decision{}, err
	}
	raw, err := d.FreshID("issue the token", string(c.Token))
	if err != nil {
		return rules.Decision{}, err
	}
	if len(c.SHA256) != TokenHashBytes {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "cannot issue the token: its hash has %d bytes instead of the %d of SHA-256", len(c.SHA256), TokenHashBytes).About(c.Admin)
	}
	if c.Expires != 0 && c.Expires <= d.Env.At {
		return rules.Decision{}, refusal.Refuse(refusal.CodeInvalid, "cannot issue the token: it would expire at %s, which is in the past", refusal.ToSecond(c.Expires)).About(c.Admin)
	}
	id, n := event.TokenID(raw), 0
	for t := range d.State.Reg.Tokens() {
		if n++; t.ID == id || slices.Equal(t.SHA256, c.SHA256) {
			return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "cannot issue the token: it exists already; make another one").Breaks("R12", c.Admin)
		}
	}
	if n >= MaxTokens {
		return rules.Decision{}, refusal.Refuse(refusal.CodeTooLarge, "cannot issue the token: there are %d already, which is the maximum; revoke one first", n)
	}
	out := rules.Decision{Result: rules.Result{Token: id}}
	if has := d.State.Reg.Admin(c.Admin); has|c.Roles != has {
		out.Events = append(out.Events, d.Draft("", &event.AdminChanged{Admin: c.Admin, Roles: (has | c.Roles).Names()}))
	}
	out.Events = append(out.Events, d.Draft("", &event.TokenIssued{
		Token: id, Admin: c.Admin, SHA256: c.SHA256, Expires: c.Expires, Description: c.Description, Parent: parent,
	}))
	return out, nil
}

func (d Decider) RevokeToken(c *RevokeToken) (rules.Decision, error) {
	if _, ok := d.State.Reg.Token(c.Token); !ok {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "cannot revoke the token: there is none with the id %q", c.Token)
	}
	return rules.Decision{Events: d.revocations(c.Token), Result: rules.Result{Token: c.Token}}, nil
}

// SparesAdmins refuses a change of an administrator's account by somebody who may not give roles: with a new password they
// could take over the account and its roles, and with a policy they could lock its owner out.
func (d Decider) SparesAdmins(c rules.Command) error {
	if !rules.LacksRight(&d.Origin, roles.AdminChange) {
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
	case *chatcmd.IssueEnrolmentLink:
		touched = []event.Principal{c.User}
	case *chatcmd.IssueBotToken:
		touched = []event.Principal{c.User}
	case *UnbindAccount:
		touched = []event.Principal{c.User}
	case *pool.GrantPolicy:
		touched = c.Users
	case *ImportDirectory:
		for i := range c.Rows {
			touched = append(touched, event.UserPrincipal(c.Rows[i].Address), d.State.PeopleTable.Account(event.UserID(c.Rows[i].ID)))
		}
	}
	for _, p := range touched {
		if d.State.Reg.Admin(p) != 0 {
			return refusal.Refuse(refusal.CodeForbidden, "%s may not change the account of administrator %s: %s", d.By, p, roles.Needs(roles.AdminChange)).Breaks(state.RuleRole, p)
		}
	}
	return nil
}
