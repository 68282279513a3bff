package chat

import (
	"crypto/sha256"
	"fmt"
	"iter"
	"slices"
	"strconv"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/table"
)

// Limits of the sign-ins of one user.
const (
	MaxBrowsers    = 50 // the oldest ends when there is another one
	MaxBotTokens   = 1000
	MaxConnections = 1000 // by SIP
)

// Limits of the commands about sign-ins.
const (
	MaxClientBytes = 200  // of a user agent, and of a network address
	MaxClosed      = 1000 // in one CloseSignIns
	MaxAttempts    = 200  // in one RecordRefusedSignIns
)

// Rules about sign-ins.
const (
	RuleEnded = "I1" // what was proven before a user's access ended counts no more
	RuleBound = "I2" // an account is bound to one subject of one issuer
)

// SignedIn is a sign-in that has not ended, but may have expired: a cookie, the token of a bot, or a SIP device.
type SignedIn struct {
	event.SignedIn
	User   event.Principal
	Node   event.NodeID // at which it began
	Since  event.Time
	Offset event.Offset // of the event that began it
	// Proof is set if the sign-in is stored as a setting: see SignInSetting.
	Proof string
	// SecondFactor says that the user has shown one.
	SecondFactor bool
	// Push is the Web Push subscription of the sign-in, if it has one. Read it with State.PushSubscriptions.
	Push string `json:"-"`
}

// Expired reports whether the sign-in is too old at a time.
func (x *SignedIn) Expired(at event.Time) bool { return x.Expires != 0 && x.Expires <= at }

func (x *SignedIn) code(c *wire.Coder) {
	wire.Str(c, 1, &x.User)
	wire.Str(c, 2, &x.SignIn)
	wire.Str(c, 3, &x.Door)
	wire.Str(c, 4, &x.Scheme)
	wire.Str(c, 5, &x.Endpoint)
	wire.Str(c, 6, &x.ForRoom)
	c.Bytes(7, &x.SHA256)
	wire.Int(c, 8, &x.Expires)
	wire.Str(c, 9, &x.Address)
	wire.Str(c, 10, &x.Client)
	wire.Str(c, 11, &x.Node)
	wire.Int(c, 12, &x.Since)
	wire.Uint(c, 13, &x.Offset)
	wire.Str(c, 14, &x.Proof)
	c.Bool(15, &x.SecondFactor)
	wire.Str(c, 16, &x.Push)
}

func (x *SignedIn) hint() uint64 { return table.Hint(string(x.User), skipScheme) }

func (x *SignedIn) parts() []string { return []string{string(x.User), string(x.SignIn)} }

func signInsByUser(a, b *SignedIn) bool {
	if a.User != b.User {
		return a.User < b.User
	}
	return a.SignIn < b.SignIn
}

// Binding says who alone can sign in to an account through OpenID Connect.
//
//wiregen:method code
type Binding struct {
	User    event.Principal `wire:"1"`
	Issuer  string          `wire:"2"`
	Subject string          `wire:"3"`
	Since   event.Time      `wire:"4"`
}

// SignInIDOf returns the id of a sign-in for a random number.
func SignInIDOf(random uint64) event.SignInID { return event.SignInID(fmt.Sprintf("%016x", random)) }

// signInNumber is the reverse of SignInIDOf.
func signInNumber(id event.SignInID) (n uint64, ok bool) {
	n, err := strconv.ParseUint(string(id), 16, 64)
	return n, err == nil && SignInIDOf(n) == id
}

// SignIn records that By has signed in on Origin.Endpoint. The caller has checked the credentials against the state at
// Origin.Proven.
type SignIn struct {
	ID      event.SignInID `wire:"1"`
	Door    event.Door     `wire:"2"`
	Scheme  string         `wire:"3"`
	Room    event.RoomID   `wire:"4"`
	SHA256  []byte         `wire:"5"`
	Expires event.Time     `wire:"6"`
	Address string         `wire:"7"`
	Client  string         `wire:"8"`
	Issuer  string         `wire:"9"` // with event.DoorProvider
	Subject string         `wire:"10"`
	Factor  FactorProof    `wire:"11"`
}

// SignOut ends a sign-in of a user, or one of the user's tokens for the admin API. Without an ID it ends all. Users can sign
// out only themselves.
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

// UnbindAccount undoes the binding of an account, and ends its sign-ins through OpenID Connect.
type UnbindAccount struct {
	User event.Principal `wire:"1"`
}

func (c *SignIn) check() error {
	_, valid := signInNumber(c.ID)
	switch c.Door {
	case event.DoorPage, event.DoorProvider:
		valid = valid && len(c.SHA256) == sha256.Size && c.Room == "" && c.Expires != 0
	case event.DoorBot:
		valid = valid && len(c.SHA256) == sha256.Size && event.IsGUID(string(c.Room))
	case event.DoorSIP:
		valid = valid && len(c.SHA256) == 0 && c.Room == ""
	default:
		valid = false
	}
	if provided := c.Door == event.DoorProvider; !valid || provided != (c.Issuer != "") || provided != (c.Subject != "") {
		return Refuse(CodeInvalid, "internal error: the sign-in lacks what its door needs")
	}
	for _, text := range []string{c.Scheme, c.Address, c.Client} {
		if err := checkLine("the description of the client", text, MaxClientBytes); err != nil {
			return err
		}
	}
	if err := checkLine("the issuer", c.Issuer, MaxPrincipalBytes); err != nil {
		return err
	}
	return checkLine("the subject", c.Subject, MaxPrincipalBytes)
}

func (d *decider) signIn(c *SignIn) (out Decision, err error) {
	if err := c.check(); err != nil {
		return Decision{}, err
	}
	if _, err := d.actor(); err != nil {
		return Decision{}, err
	}
	if _, twice := d.s.SignIn(d.By, c.ID); twice {
		return Decision{}, Refuse(CodeConflict, "%s has a sign-in with the id %s already", d.By, c.ID)
	}
	if c.Door == event.DoorSIP {
		if err := d.atHome(); err != nil { // nobody would end it
			return Decision{}, err
		}
	}
	if c.Door == event.DoorProvider {
		switch b := d.s.bindings.Get(d.By); {
		case b == nil:
			out.Events = append(out.Events, d.draft("", &event.AccountBound{User: d.By, Issuer: c.Issuer, Subject: c.Subject}))
		case b.Issuer != c.Issuer || b.Subject != c.Subject:
			return Decision{}, Refuse(CodeForbidden, "the account %s belongs to another user of the sign-in service: ask an administrator", d.By.Address()).Breaks(RuleBound, d.By)
		}
	}
	if err := d.checkFactor(c); err != nil {
		return Decision{}, err
	}
	oldest, err := d.s.Displaced(d.By, c.Door, d.env.At)
	if err != nil {
		return Decision{}, err
	}
	if oldest != "" {
		out.Events = d.endSignIn(out.Events, d.s.signIn(d.By, oldest), event.SignOutOldest)
	}
	out.Events = append(out.Events, d.draft("", &event.SignedIn{SignIn: c.ID, Door: c.Door, Scheme: c.Scheme, Endpoint: d.Endpoint,
		ForRoom: c.Room, SHA256: c.SHA256, Expires: c.Expires, Address: c.Address, Client: c.Client}))
	if proof := c.Factor; proof.Type != "" {
		used := &event.FactorUsed{SignIn: c.ID, Factor: proof.Factor, Type: proof.Type, Counter: proof.Counter}
		out.Events = append(out.Events, d.draft("", used))
	}
	return out, nil
}

// Displaced returns the sign-in that has to end for another one at a door, if any, or a refusal if the user can have no more.
func (s *State) Displaced(user event.Principal, door event.Door, at event.Time) (event.SignInID, error) {
	browser := func(d event.Door) bool { return d == event.DoorPage || d == event.DoorProvider }
	var oldest SignedIn
	var useless event.SignInID // a token for a removed room
	n := 0
	for x := range s.SignIns(user) {
		if (x.Door == door || browser(x.Door) && browser(door)) && !x.Expired(at) {
			if n++; n == 1 || x.Offset < oldest.Offset {
				oldest = x
			}
			if door == event.DoorBot && s.rooms.Get(x.ForRoom) == nil {
				useless = x.SignIn
			}
		}
	}
	switch {
	case useless != "" && n >= MaxBotTokens:
		return useless, nil
	case door == event.DoorBot && n >= MaxBotTokens:
		return "", Refuse(CodeTooLarge, "%s has %d tokens, which is the maximum: revoke one", user.Address(), n)
	case door == event.DoorSIP && n >= MaxConnections:
		return "", Refuse(CodeTooLarge, "%s has signed in with %d SIP devices, which is the maximum", user.Address(), n)
	case browser(door) && n >= MaxBrowsers:
		return oldest.SignIn, nil
	}
	return "", nil
}

// endSignIn adds the events that end one sign-in and its sessions in rooms.
func (d *decider) endSignIn(events []event.Draft, x *SignedIn, why event.SignOutReason) []event.Draft {
	if x.Proof != "" {
		instance, _ := signInNumber(x.SignIn)
		events = append(events, d.settingRemoved(x.User, instance))
	}
	if d.s.Uses(event.Format03) {
		events = append(events, d.draft("", &event.SignedOut{User: x.User, SignIn: x.SignIn, Reason: why}))
	}
	for in := range d.s.SessionsOf(x.User) {
		if in.Endpoint == x.Endpoint && (x.Door != event.DoorSIP || in.Node == x.Node) {
			events = append(events, d.parted(&in, event.PartSignedOut))
		}
	}
	return events
}

func (d *decider) signOut(c *SignOut) (Decision, error) {
	if !d.Trusted && c.User != d.By {
		return Decision{}, Refuse(CodeForbidden, "%s may not sign out somebody else", d.By).Breaks(RuleRole, d.By)
	}
	if d.s.dir.User(c.User) == nil {
		return Decision{}, Refuse(CodeNotFound, "cannot sign out: there is no user %q", c.User).About(c.User)
	}
	if c.ID == "" {
		var out Decision
		if d.s.Uses(event.Format03) {
			out.Events = append(out.Events, d.draft("", &event.SignedOut{User: c.User, Reason: event.SignOutAsked}))
			return out, nil // Decide adds what follows from it
		}
		return out, d.endAccess(&out, []event.Principal{c.User})
	}
	if x := d.s.signIn(c.User, event.SignInID(c.ID)); x != nil {
		return Decision{Events: d.endSignIn(nil, x, event.SignOutAsked)}, nil
	}
	if t, ok := d.s.reg.Token(event.TokenID(c.ID)); ok && t.Admin == c.User {
		return d.revokeToken(&RevokeToken{Token: t.ID})
	}
	return Decision{}, Refuse(CodeNotFound, "cannot sign out: %s has no sign-in with the id %q", c.User, c.ID).About(c.User)
}

// closeSignIns leaves the sessions in rooms to the front: the device may have them on a new connection by now.
func (d *decider) closeSignIns(c *CloseSignIns) (out Decision, err error) {
	if len(c.SignIns) > MaxClosed {
		return Decision{}, Refuse(CodeTooLarge, "cannot end %d sign-ins in one command; the maximum is %d", len(c.SignIns), MaxClosed)
	}
	ended := map[*SignedIn]bool{}
	for _, o := range c.SignIns {
		if x := d.s.signIn(o.User, event.SignInID(o.ID)); x != nil && x.Door == event.DoorSIP && !ended[x] {
			ended[x] = true
			e := d.draft("", &event.SignedOut{User: x.User, SignIn: x.SignIn, Reason: event.SignOutClosed})
			e.By = x.User
			out.Events = append(out.Events, e)
		}
	}
	return out, nil
}

func (d *decider) recordRefusedSignIns(c *RecordRefusedSignIns) (Decision, error) {
	if len(c.Attempts) > MaxAttempts {
		return Decision{}, Refuse(CodeTooLarge, "cannot record %d kinds of refused sign-ins in one event; the maximum is %d", len(c.Attempts), MaxAttempts)
	}
	ev := &event.SignInsRefused{First: c.First, Last: c.Last, Attempts: slices.Clone(c.Attempts)}
	for i := range ev.Attempts {
		a := &ev.Attempts[i]
		if err := checkLine("the description of a refused sign-in", string(a.Door)+string(a.Cause)+a.Address, MaxClientBytes); err != nil {
			return Decision{}, err
		}
		if d.s.dir.User(a.User) == nil { // people type passwords into the field for the name
			a.User = ""
		}
		ev.Count += a.Count
	}
	if ev.Count == 0 {
		return Decision{}, nil
	}
	return d.one("", ev, Result{})
}

func (d *decider) unbindAccount(c *UnbindAccount) (Decision, error) {
	if d.s.bindings.Get(c.User) == nil {
		return Decision{}, Refuse(CodeNotFound, "cannot undo the binding: %q is no account that is bound to a user of a sign-in service", c.User).About(c.User)
	}
	out, err := d.one("", &event.AccountUnbound{User: c.User}, Result{})
	for x := range d.s.SignIns(c.User) {
		if x.Door == event.DoorProvider {
			out.Events = d.endSignIn(out.Events, &x, event.SignOutUnbound)
		}
	}
	return out, err
}

// foldSignIn folds the events of sign-ins and bindings. The end of a sign-in that the state lacks is no contradiction: an
// erased change of an account counts as a new password, and may have ended it.
func (s *State) foldSignIn(e *event.Envelope, save Saver) error {
	switch v := e.Event.(type) {
	case *event.SignedIn:
		u := s.dir.User(e.By)
		if u == nil {
			return contradiction("there is no user %s", e.By)
		}
		s.dropSignIns(save, e.By, func(x *SignedIn) bool { return x.Expired(e.At) })
		s.signIns.Put(save, &SignedIn{SignedIn: *v, User: u.URI, Node: e.Node, Since: e.At, Offset: e.Offset})
	case *event.SignedOut:
		if x := s.signIn(v.User, v.SignIn); x != nil {
			s.signIns.Drop(save, x)
		}
	case *event.PasswordLinkIssued:
		return s.foldPasswordLink(e, v, save)
	case *event.AccountBound:
		s.bindings.Put(save, &Binding{User: v.User, Issuer: v.Issuer, Subject: v.Subject, Since: e.At})
	case *event.AccountUnbound:
		s.bindings.Remove(save, v.User)
	}
	return nil
}

func (s *State) dropSignIns(save Saver, user event.Principal, which func(*SignedIn) bool) {
	for _, x := range slices.Collect(s.SignIns(user)) {
		if which(&x) {
			s.signIns.Drop(save, &x)
		}
	}
}

// dropConnections ends the SIP sign-ins of a node.
func (s *State) dropConnections(save Saver, node event.NodeID) {
	var gone []*SignedIn
	s.signIns.Scan(func(x *SignedIn) bool {
		if x.Door == event.DoorSIP && x.Node == node {
			gone = append(gone, x)
		}
		return true
	})
	for _, x := range gone {
		s.signIns.Drop(save, x)
	}
}

func (s *State) signIn(user event.Principal, id event.SignInID) *SignedIn {
	return s.signIns.Get(&SignedIn{User: user, SignedIn: event.SignedIn{SignIn: id}})
}

// SignIn returns a sign-in that has not ended. It may have expired.
func (s *State) SignIn(user event.Principal, id event.SignInID) (SignedIn, bool) {
	if x := s.signIn(user, id); x != nil {
		return *x, true
	}
	return SignedIn{}, false
}

// SignIns returns the sign-ins of a user that have not ended, by id. Some may have expired.
func (s *State) SignIns(user event.Principal) iter.Seq[SignedIn] {
	return func(yield func(SignedIn) bool) {
		s.signIns.From(&SignedIn{User: user}, func(x *SignedIn) bool { return x.User == user && yield(*x) })
	}
}

// BotTokens returns the tokens that users have for rooms, by user. Some may have expired.
func (s *State) BotTokens() iter.Seq[SignedIn] {
	return func(yield func(SignedIn) bool) {
		s.signIns.Scan(func(x *SignedIn) bool { return x.Door != event.DoorBot || yield(*x) })
	}
}

// Binding returns the binding of an account.
func (s *State) Binding(user event.Principal) (Binding, bool) { return s.bindings.Value(user) }
