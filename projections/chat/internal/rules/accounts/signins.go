package accounts

import (
	"crypto/sha256"
	"slices"
	"strconv"

	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat/internal/refusal"
	"parley/projections/chat/internal/rules"
	"parley/projections/chat/internal/state"
)

// Limits of the commands about sign-ins.
const (
	MaxClientBytes = 200  // of a user agent, and of a network address
	MaxClosed      = 1000 // in one CloseSignIns
	MaxAttempts    = 200  // in one RecordRefusedSignIns
)

// Rules about sign-ins.
const (
	RuleEnded = "I1" // the rule for ended sign-ins and tokens
	RuleBound = "I2" // the rule for the binding to single sign-on
)

// signInNumber is the reverse of SignInIDOf.
func signInNumber(id event.SignInID) (n uint64, ok bool) {
	n, err := strconv.ParseUint(string(id), 16, 64)
	return n, err == nil && state.SignInIDOf(n) == id
}

// SignIn records that By has signed in on Origin.Endpoint. The caller has checked the credentials against the state at
// Origin.Proven.
type SignIn struct {
	ID      event.SignInID    `wire:"1"`
	Door    event.Door        `wire:"2"`
	Scheme  string            `wire:"3"`
	Room    event.RoomID      `wire:"4"`
	SHA256  []byte            `wire:"5"`
	Expires event.Time        `wire:"6"`
	Address string            `wire:"7"`
	Client  string            `wire:"8"`
	Issuer  string            `wire:"9"` // with event.DoorProvider
	Subject string            `wire:"10"`
	Factor  state.FactorProof `wire:"11"`

	// With event.DoorProvider:
	RefreshToken []byte        `wire:"12"` // encrypted
	Renewal      state.Renewal `wire:"13"`

	Groups chatcmd.GroupsClaim `wire:"22"` // with event.DoorProvider
}

// SignOut ends a sign-in of a user, or one of the user's tokens for the admin API. Without an ID it ends all. Users
// can sign out only themselves.
type SignOut struct {
	User event.Principal `wire:"1"`
	ID   string          `wire:"2"`
}

// CloseSignIns ends sign-ins whose connections have ended. It skips those that have ended before.
type CloseSignIns struct {
	SignIns []SignOut `wire:"1"`
}

// RecordRefusedSignIns records sign-ins that Origin.Node has refused between two times.
type RecordRefusedSignIns struct {
	First, Last event.Time       `wire:"1,2"`
	Attempts    []event.Attempts `wire:"3"`
}

// UnbindAccount undoes the binding of an account. Its password, sign-ins and tokens end, because the provider may have
// refused their owner. Before format 0.8, only the sign-ins through OpenID Connect end.
type UnbindAccount struct {
	User event.Principal `wire:"1"`
}

func (c *SignIn) check() error {
	_, valid := signInNumber(c.ID)
	switch c.Door {
	case event.DoorPage, event.DoorProvider:
		valid = valid && len(c.SHA256) == sha256.Size && c.Room == "" && c.Expires != 0
	case event.DoorBot:
		valid = valid && len(c.SHA256) == sha256.Size && (c.Room == "" || event.IsGUID(string(c.Room)))
	case event.DoorSIP:
		valid = valid && len(c.SHA256) == 0 && c.Room == ""
	default:
		valid = false
	}
	valid = valid && (!c.Groups.Present || c.Door == event.DoorProvider)
	if provided := c.Door == event.DoorProvider; !valid || provided != (c.Issuer != "") || provided != (c.Subject != "") {
		return refusal.Refuse(refusal.CodeInvalid, "internal error: the sign-in lacks what its door needs")
	}
	for _, text := range []string{c.Scheme, c.Address, c.Client} {
		if err := rules.CheckLine("the description of the client", text, MaxClientBytes); err != nil {
			return err
		}
	}
	if err := rules.CheckLine("the issuer", c.Issuer, rules.MaxPrincipalBytes); err != nil {
		return err
	}
	return rules.CheckLine("the subject", c.Subject, rules.MaxPrincipalBytes)
}

// SignIn decides a sign-in whose credentials the caller has checked.
//
// Rule I2: An account is [bound to one person](../administer/single-sign-on.md#follow-changes-of-name) at the single
// sign-on provider, and that person to one account.
func (d Decider) SignIn(c *SignIn) (out rules.Decision, err error) {
	if err := c.check(); err != nil {
		return rules.Decision{}, err
	}
	if _, err := d.Actor(); err != nil {
		return rules.Decision{}, err
	}
	if err := d.checkBotSignIn(c); err != nil {
		return rules.Decision{}, err
	}
	if _, twice := d.State.SignIn(d.By, c.ID); twice {
		return rules.Decision{}, refusal.Refuse(refusal.CodeConflict, "%s has a sign-in with the id %s already", d.By, c.ID)
	}
	if c.Door == event.DoorSIP {
		if err := d.AtHome(); err != nil { // nobody would end it
			return rules.Decision{}, err
		}
	}
	if c.Door == event.DoorProvider {
		if out.Events, err = d.binding(d.By, c.Issuer, c.Subject); err != nil {
			return rules.Decision{}, err
		}
	}
	if c.Door == event.DoorPage || c.Door == event.DoorBot { // the SIP front ends its own sign-ins
		if err := d.State.CheckCredential(d.By, state.SignInCredential(c.Scheme), c.Door, d.Env.At); err != nil {
			return rules.Decision{}, err
		}
	}
	if c.Scheme == "kerberos" && d.missedPasswordChange() {
		return rules.Decision{}, refuseOldPassword(d.By)
	}
	if err := d.checkFactor(c); err != nil {
		return rules.Decision{}, err
	}
	if d.isOutdated(d.By, c.Groups, c.Groups.AsOf) { // it may have waited minutes for the second factor
		return rules.Decision{}, refusal.Refuse(refusal.CodeForbidden,
			"the groups of %s have just been changed: sign in again", d.By).Breaks(RuleEnded, d.By)
	}
	oldest, err := d.State.Displaced(d.By, c.Door, d.Env.At)
	if err != nil {
		return rules.Decision{}, err
	}
	if oldest != "" {
		out.Events = d.endSignIn(out.Events, d.State.FindSignIn(d.By, oldest), event.SignOutOldest)
	}
	if out.Events, err = d.followClaim(out.Events, d.By, c.Groups, true); err != nil {
		return rules.Decision{}, err
	}
	out.Events = append(out.Events, d.Draft("", &event.SignedIn{SignIn: c.ID, Door: c.Door, Scheme: c.Scheme, Endpoint: d.Endpoint,
		ForRoom: c.Room, SHA256: c.SHA256, Expires: c.Expires, Address: c.Address, Client: c.Client}))
	if proof := c.Factor; proof.Type != "" {
		used := &event.FactorUsed{SignIn: c.ID, Factor: proof.Factor, Type: proof.Type, Counter: proof.Counter}
		out.Events = append(out.Events, d.Draft("", used))
	}
	confirmed, err := d.firstConfirmation(c)
	if err != nil {
		return rules.Decision{}, err
	}
	out.Events = append(out.Events, confirmed...)
	return out, nil
}

// missedPasswordChange reports whether a node has checked the user's credential before it knew of a new password in
// the directory.
func (d Decider) missedPasswordChange() bool {
	account := d.State.Dir.User(d.By)
	return account != nil && d.Proven != 0 && d.Proven < account.PasswordNoticed
}

func refuseOldPassword(user event.Principal) error {
	return refusal.Refuse(refusal.CodeForbidden,
		"the password of %s has just been changed: sign in again", user).Breaks(RuleEnded, user)
}

// endSignIn adds the events that end one sign-in and its sessions in rooms.
func (d Decider) endSignIn(events []event.Draft, x *state.SignedIn, why event.SignOutReason) []event.Draft {
	if x.Proof != "" { // it is stored as a setting
		instance, _ := signInNumber(x.SignIn)
		events = append(events, d.settingRemoved(x.User, instance))
	}
	events = append(events, d.Draft("", &event.SignedOut{User: x.User, SignIn: x.SignIn, Reason: why}))
	for in := range d.State.SessionsOf(x.User) {
		if in.Endpoint == x.Endpoint && (x.Door != event.DoorSIP || in.Node == x.Node) {
			events = append(events, d.Parted(&in, event.PartSignedOut))
		}
	}
	return events
}

// settingRemoved returns the event that removes the setting in which release 0.2 stored a sign-in.
func (d Decider) settingRemoved(user event.Principal, instance uint64) event.Draft {
	e := d.Draft("", &event.SettingRemoved{Category: state.SignInSetting, Instance: instance})
	e.By = user
	return e
}

func (d Decider) SignOut(c *SignOut) (rules.Decision, error) {
	if !d.Trusted && c.User != d.By {
		return rules.Decision{}, refusal.Refuse(refusal.CodeForbidden, "%s may not sign out somebody else", d.By).Breaks(state.RuleRole, d.By)
	}
	if d.State.Dir.User(c.User) == nil {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "cannot sign out: there is no user %q", c.User).About(c.User)
	}
	if c.ID == "" { // Decide adds what follows from it
		return d.One("", &event.SignedOut{User: c.User, Reason: event.SignOutAsked}, rules.Result{})
	}
	if x := d.State.FindSignIn(c.User, event.SignInID(c.ID)); x != nil {
		return rules.Decision{Events: d.endSignIn(nil, x, event.SignOutAsked)}, nil
	}
	if t, ok := d.State.Reg.Token(event.TokenID(c.ID)); ok && t.Admin == c.User {
		return d.RevokeToken(&RevokeToken{Token: t.ID})
	}
	return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound, "cannot sign out: %s has no sign-in with the id %q", c.User, c.ID).About(c.User)
}

// CloseSignIns leaves the sessions in rooms to the front: the device may have them on a new connection by now.
func (d Decider) CloseSignIns(c *CloseSignIns) (out rules.Decision, err error) {
	if len(c.SignIns) > MaxClosed {
		return rules.Decision{}, refusal.Refuse(refusal.CodeTooLarge, "cannot end %d sign-ins in one command; the maximum is %d", len(c.SignIns), MaxClosed)
	}
	ended := map[[2]string]bool{}
	for _, o := range c.SignIns {
		key := [2]string{string(o.User), o.ID}
		if x := d.State.FindSignIn(o.User, event.SignInID(o.ID)); x != nil && x.Door == event.DoorSIP && !ended[key] {
			ended[key] = true
			e := d.Draft("", &event.SignedOut{User: x.User, SignIn: x.SignIn, Reason: event.SignOutClosed})
			e.By = x.User
			out.Events = append(out.Events, e)
		}
	}
	return out, nil
}

func (d Decider) RecordRefusedSignIns(c *RecordRefusedSignIns) (rules.Decision, error) {
	if len(c.Attempts) > MaxAttempts {
		return rules.Decision{}, refusal.Refuse(refusal.CodeTooLarge, "cannot record %d kinds of refused sign-ins in one event; the maximum is %d", len(c.Attempts), MaxAttempts)
	}
	ev := &event.SignInsRefused{First: c.First, Last: c.Last, Attempts: slices.Clone(c.Attempts)}
	for i := range ev.Attempts {
		a := &ev.Attempts[i]
		if err := rules.CheckLine("the description of a refused sign-in", string(a.Door)+string(a.Cause)+a.Address, MaxClientBytes); err != nil {
			return rules.Decision{}, err
		}
		if d.State.Dir.User(a.User) == nil { // people type passwords into the field for the name
			a.User = ""
		}
		ev.Count += a.Count
	}
	if ev.Count == 0 {
		return rules.Decision{}, nil
	}
	return d.One("", ev, rules.Result{})
}

func (d Decider) UnbindAccount(c *UnbindAccount) (rules.Decision, error) {
	if d.State.Bindings.Get(c.User) == nil {
		return rules.Decision{}, refusal.Refuse(refusal.CodeNotFound,
			"cannot undo the binding: %s has no account, or none that is bound to single sign-on",
			c.User.Address()).About(c.User)
	}
	out, err := d.One("", &event.AccountUnbound{User: c.User}, rules.Result{})
	if d.State.Uses(event.Format08) {
		out.Events = append(out.Events, d.Draft("", &event.SignedOut{User: c.User, Reason: event.SignOutUnbound}))
		return out, err
	}
	for x := range d.State.SignIns(c.User) {
		if x.Door == event.DoorProvider || x.NeedsProvider {
			out.Events = d.endSignIn(out.Events, &x, event.SignOutUnbound)
		}
	}
	return out, err
}
