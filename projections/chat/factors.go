package chat

import (
	"math/bits"
	"slices"
	"time"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/roles"
)

// Second factors. Their secrets are sealed, so a node checks a code or a signature. The leader decides the rest:
// whether a sign-in needs a factor, whether a code was used before, and whether the user has guessed too often.

// Rules about second factors.
const (
	RuleSecondFactor = "I3" // whoever has enrolled a second factor must show one
	RuleFactorOnce   = "I4" // a code, or the answer of a passkey, works once
	RuleCodePause    = "I5" // after several wrong codes, codes are refused for a while
	RuleFactorNeeded = "I6" // where the pool requires it, a role needs a second factor
)

// Limits of second factors.
const (
	MaxFactors    = 20 // of one user, without the recovery codes
	RecoveryCodes = 10 // in one set

	freeWrongCodes   = 5
	firstCodePause   = 5 * time.Second
	longestCodePause = 15 * time.Minute
)

// Factor is a second factor that a user has enrolled.
type Factor struct {
	event.FactorAdded
	Added    event.Time
	LastUsed event.Time // 0: never

	lastUse event.Offset
	counter uint64 // the last event.FactorUsed.Counter; of recovery codes, a bit for each used one
}

// CodesLeft returns how many of a set of recovery codes are unused.
func (f *Factor) CodesLeft() int { return RecoveryCodes - bits.OnesCount64(f.counter) }

func (f *Factor) code(c *wire.Coder) {
	wire.Str(c, 1, &f.Factor)
	wire.Str(c, 2, &f.Type)
	wire.Str(c, 3, &f.Name)
	c.Sub(4, f.Secret.Code)
	wire.Int(c, 5, &f.Added)
	wire.Int(c, 6, &f.LastUsed)
	wire.Uint(c, 7, &f.lastUse)
	wire.Uint(c, 8, &f.counter)
}

// accepts reports whether a proof is new.
func (f *Factor) accepts(proof *FactorProof) bool {
	switch f.Type {
	case event.FactorTOTP:
		return proof.Counter > f.counter
	case event.FactorRecovery:
		return proof.Counter < RecoveryCodes && f.counter&(1<<proof.Counter) == 0
	case event.FactorPasskey:
		// Synced passkeys always count 0. A count that goes back means that a hardware key was copied.
		counted := proof.Counter > f.counter || proof.Counter == 0 && f.counter == 0
		return counted && f.lastUse <= proof.Challenged
	}
	return false
}

// enrolment has the second factors of one user. A user without any has no row.
type enrolment struct {
	user      event.Principal `wire:"1"`
	factors   []Factor        `wire:"2"`
	wrong     int             `wire:"3"` // refusals since the last accepted factor
	lastWrong event.Time      `wire:"4"`
}

func (e *enrolment) key() event.Principal { return e.user }

// find returns nil if there is no such factor.
func (e *enrolment) find(id event.FactorID) *Factor {
	for i := range e.factors {
		if e.factors[i].Factor == id {
			return &e.factors[i]
		}
	}
	return nil
}

// devices counts the factors other than recovery codes.
func (e *enrolment) devices() int {
	n := 0
	for i := range e.factors {
		if e.factors[i].Type != event.FactorRecovery {
			n++
		}
	}
	return n
}

// checkPause refuses during the pause after a wrong code. The pause doubles with each further one.
func (e *enrolment) checkPause(now event.Time) error {
	if e.wrong < freeWrongCodes {
		return nil
	}
	pause := min(firstCodePause<<min(e.wrong-freeWrongCodes, 10), longestCodePause)
	left := time.Duration(e.lastWrong-now) + pause
	if left <= 0 {
		return nil
	}
	seconds := uint32((left + time.Second - 1) / time.Second)
	refusal := Refuse(CodeTooFast, "too many wrong codes: try again in %d s", seconds).Breaks(RuleCodePause, e.user)
	refusal.RetryAfter = seconds
	return refusal
}

// factorRule is the row of a pool that requires a second factor for all roles.
type factorRule struct {
	since event.Time `wire:"1"`
}

// FactorProof is a second factor that a node has checked.
//
//wiregen:method code
type FactorProof struct {
	Type       event.FactorType `wire:"1"` // empty: none was shown
	Factor     event.FactorID   `wire:"2"`
	Counter    uint64           `wire:"3"` // as in event.FactorUsed
	Challenged event.Offset     `wire:"4"` // the end of the log when the challenge for a passkey was made
}

// NewFactor is a factor in a command.
type NewFactor event.FactorAdded

func (f *NewFactor) code(c *wire.Coder) {
	wire.Str(c, 1, &f.Factor)
	wire.Str(c, 2, &f.Type)
	wire.Str(c, 3, &f.Name)
	c.Sub(4, f.Secret.Code)
}

func (f *NewFactor) check(types ...event.FactorType) error {
	if f.Factor == "" || len(f.Secret.Sealed) == 0 || !slices.Contains(types, f.Type) {
		return Refuse(CodeInvalid, "internal error: the second factor lacks its id, its type or its secret")
	}
	return checkLine("the name of the second factor", f.Name, MaxClientBytes)
}

// AddFactor enrols a passkey or an authenticator app for By, who has just shown that it works. The first one also
// stores the recovery codes, and ends the user's other browser sign-ins that had no second factor.
type AddFactor struct {
	SignIn   event.SignInID `wire:"1"` // of the browser that asks
	Factor   NewFactor      `wire:"2"`
	Counter  uint64         `wire:"3"` // as in event.FactorUsed
	Recovery NewFactor      `wire:"4"`
}

// RenewRecoveryCodes replaces the recovery codes of By.
type RenewRecoveryCodes struct {
	SignIn   event.SignInID `wire:"1"` // of the browser that asks
	Recovery NewFactor      `wire:"2"`
}

// RemoveFactor removes a passkey or an authenticator app of By. The recovery codes go with the last one.
type RemoveFactor struct {
	SignIn event.SignInID `wire:"1"` // of the browser that asks
	Factor event.FactorID `wire:"2"`
}

// RecordRefusedFactor records and counts a second factor of By that was wrong or used before. During a pause it is
// refused as a right code is, so guesses that are sent together reveal nothing.
type RecordRefusedFactor event.FactorRefused

// Code implements Command.
func (m *RecordRefusedFactor) Code(c *wire.Coder) {
	wire.Str(c, 1, &m.Door)
	wire.Str(c, 2, &m.Cause)
	wire.Str(c, 3, &m.Address)
}

// ResetFactors removes all second factors of a user, and ends the user's browser sign-ins.
type ResetFactors struct {
	User event.Principal `wire:"1"`
}

// SetFactorRule says whether accounts with a role need a second factor to use the console.
type SetFactorRule struct {
	Required bool `wire:"1"`
}

func refuseWithoutFactor(user event.Principal) error {
	return Refuse(CodeForbidden, "%s has a second factor, and must use it", user.Address()).
		Breaks(RuleSecondFactor, user)
}

// checkFactor refuses a sign-in that lacks a second factor or repeats one. SIP has no way to show a factor.
func (d *decider) checkFactor(c *SignIn) error {
	enrolled, proof := d.s.enrolments.Get(d.By), &c.Factor
	switch {
	case proof.Type == "" && (enrolled == nil || c.Door == event.DoorSIP):
		return nil
	case proof.Type == "":
		return refuseWithoutFactor(d.By)
	case proof.Type == event.FactorProvider && c.Door == event.DoorProvider:
		// The service's factor is that of its user, and only the binding says that this is the account's owner.
		if enrolled != nil && d.s.bindings.Get(d.By) == nil {
			return refuseWithoutFactor(d.By)
		}
		return nil
	case enrolled == nil || enrolled.find(proof.Factor) == nil:
		return Refuse(CodeConflict, "this second factor has just been removed: sign in again")
	}
	factor := enrolled.find(proof.Factor)
	if factor.Type != event.FactorPasskey { // it cannot be guessed, so wrong codes do not lock its owner out
		if err := enrolled.checkPause(d.env.At); err != nil {
			return err
		}
	}
	switch {
	case factor.accepts(proof):
		return nil
	case factor.Type == event.FactorPasskey:
		return Refuse(CodeForbidden, "this answer of the passkey was used before, or comes from a copy: sign in again").
			Breaks(RuleFactorOnce, d.By)
	}
	return Refuse(CodeForbidden, "this code was used before: each code works once").Breaks(RuleFactorOnce, d.By)
}

// ownEnrolment returns the caller's factors, if the caller's sign-in may change them.
func (d *decider) ownEnrolment(id event.SignInID) (enrolment, error) {
	if _, err := d.actor(); err != nil {
		return enrolment{}, err
	}
	in := d.s.signIn(d.By, id)
	if in == nil || !in.InBrowser() {
		return enrolment{}, Refuse(CodeForbidden, "the sign-in has ended: sign in again").Breaks(RuleEnded, d.By)
	}
	if d.s.LacksFactor(in) {
		return enrolment{}, refuseWithoutFactor(d.By)
	}
	enrolled, _ := d.s.enrolments.Value(d.By)
	return enrolled, nil
}

func (d *decider) addFactor(c *AddFactor) (Decision, error) {
	enrolled, err := d.ownEnrolment(c.SignIn)
	if err != nil {
		return Decision{}, err
	}
	if err := c.Factor.check(event.FactorPasskey, event.FactorTOTP); err != nil {
		return Decision{}, err
	}
	if enrolled.find(c.Factor.Factor) != nil {
		return Decision{}, Refuse(CodeConflict, "this second factor is enrolled already")
	}
	if enrolled.devices() >= MaxFactors {
		return Decision{}, Refuse(CodeTooLarge, "you have %d second factors, which is the maximum", MaxFactors)
	}
	used := &event.FactorUsed{SignIn: c.SignIn, Factor: c.Factor.Factor, Type: c.Factor.Type, Counter: c.Counter}
	events := []event.Draft{d.draft("", new(event.FactorAdded(c.Factor))), d.draft("", used)}
	if enrolled.devices() > 0 {
		return Decision{Events: events}, nil
	}
	if err := d.s.CheckFirstFactor(d.s.signIn(d.By, c.SignIn)); err != nil {
		return Decision{}, err
	}
	if err := c.Recovery.check(event.FactorRecovery); err != nil {
		return Decision{}, err
	}
	events = append(events, d.draft("", new(event.FactorAdded(c.Recovery))))
	for in := range d.s.SignIns(d.By) {
		if in.InBrowser() && !in.SecondFactor && in.SignIn != c.SignIn {
			events = d.endSignIn(events, &in, event.SignOutFactors)
		}
	}
	return Decision{Events: events}, nil
}

// CheckFirstFactor refuses a sign-in that may not enrol its user's first factor. Whoever meets the pool's requirement
// through single sign-on never enrols, so their password would otherwise be enough for their role for ever.
func (s *State) CheckFirstFactor(in *SignedIn) error {
	first := s.enrolments.Get(in.User) == nil
	if first && s.NeedsFactor(in.User) && s.bindings.Get(in.User) != nil && in.Door != event.DoorProvider {
		const text = "your account uses single sign-on: sign in that way to set up your first second factor"
		return Refuse(CodeForbidden, text).Breaks(RuleFactorNeeded, in.User)
	}
	return nil
}

func (d *decider) renewRecoveryCodes(c *RenewRecoveryCodes) (Decision, error) {
	enrolled, err := d.ownEnrolment(c.SignIn)
	if err != nil {
		return Decision{}, err
	}
	if enrolled.devices() == 0 {
		return Decision{}, Refuse(CodeConflict, "add a passkey or an authenticator app first")
	}
	if err := c.Recovery.check(event.FactorRecovery); err != nil {
		return Decision{}, err
	}
	return d.one("", new(event.FactorAdded(c.Recovery)), Result{})
}

func (d *decider) removeFactor(c *RemoveFactor) (Decision, error) {
	enrolled, err := d.ownEnrolment(c.SignIn)
	if err != nil {
		return Decision{}, err
	}
	if factor := enrolled.find(c.Factor); factor == nil || factor.Type == event.FactorRecovery {
		return Decision{}, Refuse(CodeNotFound, "you have no such passkey or authenticator app")
	}
	last := enrolled.devices() == 1
	if last && d.s.NeedsFactor(d.By) {
		return Decision{}, Refuse(CodeConflict, "your role needs a second factor: add another one first").
			Breaks(RuleFactorNeeded, d.By)
	}
	var out Decision
	for _, factor := range enrolled.factors {
		if last || factor.Factor == c.Factor {
			out.Events = append(out.Events, d.draft("", &event.FactorRemoved{Factor: factor.Factor, Type: factor.Type}))
		}
	}
	return out, nil
}

func (d *decider) recordRefusedFactor(c *RecordRefusedFactor) (Decision, error) {
	enrolled := d.s.enrolments.Get(d.By)
	if enrolled == nil {
		return Decision{}, Refuse(CodeConflict, "%s has no second factor: sign in without one", d.By.Address())
	}
	if err := enrolled.checkPause(d.env.At); err != nil {
		return Decision{}, err
	}
	if err := checkLine("the refused factor", string(c.Door)+string(c.Cause)+c.Address, MaxClientBytes); err != nil {
		return Decision{}, err
	}
	return d.one("", new(event.FactorRefused(*c)), Result{})
}

func (d *decider) resetFactors(c *ResetFactors) (Decision, error) {
	if d.lacksRight(roles.AdminChange) && d.s.reg.Admin(c.User) != 0 {
		return Decision{}, Refuse(CodeForbidden, "%s may not reset the second factors of %s, who has a role: %s",
			d.By, c.User, roles.Needs(roles.AdminChange)).Breaks(RuleRole, c.User)
	}
	if d.s.enrolments.Get(c.User) == nil {
		return Decision{}, Refuse(CodeNotFound, "cannot reset: %q is no account with a second factor", c.User).
			About(c.User)
	}
	events := []event.Draft{d.draft("", &event.FactorsReset{User: c.User})}
	for in := range d.s.SignIns(c.User) {
		if in.InBrowser() { // the lost device may be signed in
			events = d.endSignIn(events, &in, event.SignOutFactors)
		}
	}
	return Decision{Events: events}, nil
}

func (d *decider) setFactorRule(c *SetFactorRule) (Decision, error) {
	if d.s.FactorRequired() == c.Required {
		return Decision{}, nil
	}
	return d.one("", &event.FactorRuleSet{Required: c.Required}, Result{})
}

// foldFactor folds the events of second factors.
func (s *State) foldFactor(e *event.Envelope, save Saver) error {
	switch v := e.Event.(type) {
	case *event.FactorRuleSet:
		if v.Required {
			s.factorRule.Put(save, &factorRule{since: e.At})
		} else {
			s.factorRule.Remove(save, "")
		}
		return nil
	case *event.FactorsReset:
		s.enrolments.Remove(save, v.User)
		return nil
	}
	user := s.dir.User(e.By)
	if user == nil {
		return contradiction("there is no user %s", e.By)
	}
	enrolled, _ := s.enrolments.Value(e.By)
	enrolled.user = user.URI
	enrolled.factors = slices.Clone(enrolled.factors) // clones of the state share the old list
	switch v := e.Event.(type) {
	case *event.FactorAdded:
		enrolled.factors = slices.DeleteFunc(enrolled.factors, func(f Factor) bool {
			return f.Type == event.FactorRecovery && v.Type == event.FactorRecovery
		})
		enrolled.factors = append(enrolled.factors, Factor{FactorAdded: *v, Added: e.At})
	case *event.FactorRemoved:
		enrolled.factors = slices.DeleteFunc(enrolled.factors, func(f Factor) bool { return f.Factor == v.Factor })
	case *event.FactorRefused:
		enrolled.wrong++
		enrolled.lastWrong = e.At
	case *event.FactorUsed:
		enrolled.noteUse(e, v)
		if in, ok := s.SignIn(e.By, v.SignIn); ok {
			in.SecondFactor = true
			s.signIns.Put(save, &in)
		}
	}
	if len(enrolled.factors) == 0 {
		s.enrolments.Remove(save, e.By)
	} else {
		s.enrolments.Put(save, &enrolled)
	}
	return nil
}

func (e *enrolment) noteUse(at *event.Envelope, used *event.FactorUsed) {
	factor := e.find(used.Factor)
	if factor == nil { // the single sign-on service has checked it
		return
	}
	e.wrong, e.lastWrong = 0, 0
	factor.LastUsed, factor.lastUse = at.At, at.Offset
	if factor.Type == event.FactorRecovery {
		factor.counter |= 1 << used.Counter
	} else {
		factor.counter = used.Counter
	}
}

// factorsFollowAccount moves the factors of a renamed account, and drops those of a removed one.
func (s *State) factorsFollowAccount(e event.Event, save Saver) {
	switch v := e.(type) {
	case *event.UserRenamed:
		if enrolled, ok := s.enrolments.Value(v.User); ok {
			s.enrolments.Remove(save, v.User)
			enrolled.user = v.To
			s.enrolments.Put(save, &enrolled)
		}
	case *event.UserRemoved:
		s.enrolments.Remove(save, v.User)
	}
}

// Factors returns the second factors of a user, oldest first, to be read only.
func (s *State) Factors(user event.Principal) []Factor {
	enrolled, _ := s.enrolments.Value(user)
	return enrolled.factors
}

// LacksFactor reports whether a browser has signed in without the second factor that its user has enrolled.
func (s *State) LacksFactor(in *SignedIn) bool {
	return in.InBrowser() && !in.SecondFactor && s.enrolments.Get(in.User) != nil
}

// FactorRequired reports whether the pool requires a second factor for all roles.
func (s *State) FactorRequired() bool { return s.factorRule.Len() > 0 }

// NeedsFactor reports whether that requirement applies to a user.
func (s *State) NeedsFactor(user event.Principal) bool {
	return s.FactorRequired() && s.reg.Admin(user) != 0
}
