package state

import (
	"iter"
	"math/bits"
	"slices"
	"time"

	"parley/log/event"
	"parley/log/wire"
	"parley/projections/chat/internal/refusal"
)

// Second factors. Their secrets are sealed, so a node checks a code or a signature. The leader decides the rest:
// whether a sign-in needs a factor, whether a code was used before, and whether the user has guessed too often.

// Rules about second factors.
const (
	RuleSecondFactor = "I3" // the rule for enrolled factors
	RuleFactorOnce   = "I4" // the rule for reused codes
	RuleCodePause    = "I5" // the rule for wrong codes
	RuleFactorNeeded = "I6" // the rule for required factors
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

// FactorAccepts reports whether a proof is new.
func FactorAccepts(f *Factor, proof *FactorProof) bool {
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

// Enrolment has the second factors of one user. A user without any has no row.
type Enrolment struct {
	user      event.Principal `wire:"1"`
	Factors   []Factor        `wire:"2"`
	wrong     int             `wire:"3"` // refusals since the last accepted factor
	lastWrong event.Time      `wire:"4"`
}

func (e *Enrolment) key() event.Principal { return e.user }

// Find returns nil if there is no such factor.
func (e *Enrolment) Find(id event.FactorID) *Factor {
	for i := range e.Factors {
		if e.Factors[i].Factor == id {
			return &e.Factors[i]
		}
	}
	return nil
}

// Devices counts the factors other than recovery codes.
func (e *Enrolment) Devices() int {
	n := 0
	for i := range e.Factors {
		if e.Factors[i].Type != event.FactorRecovery {
			n++
		}
	}
	return n
}

// CheckPause refuses during the pause after a wrong code. The pause doubles with each further one.
//
// Rule I5: Repeated [wrong codes](../administer/second-factor.md#wrong-and-reused-codes) cause a delay.
func (e *Enrolment) CheckPause(now event.Time) error {
	if e.wrong < freeWrongCodes {
		return nil
	}
	pause := min(firstCodePause<<min(e.wrong-freeWrongCodes, 10), longestCodePause)
	left := time.Duration(e.lastWrong-now) + pause
	if left <= 0 {
		return nil
	}
	seconds := uint32((left + time.Second - 1) / time.Second)
	refused := refusal.Refuse(refusal.CodeTooFast, "too many wrong codes: try again in %d s", seconds).
		Breaks(RuleCodePause, e.user)
	refused.RetryAfter = seconds
	return refused
}

// factorRule is the row of a pool that requires a second factor for all roles.
type factorRule struct {
	since     event.Time `wire:"1"`
	everybody bool       `wire:"2"` // also of people without a role
}

// FactorProof is a second factor that a node has checked.
type FactorProof struct {
	Type       event.FactorType `wire:"1"` // empty: none was shown
	Factor     event.FactorID   `wire:"2"`
	Counter    uint64           `wire:"3"` // as in event.FactorUsed
	Challenged event.Offset     `wire:"4"` // the end of the log when the challenge for a passkey was made
}

// CheckFirstFactor refuses a sign-in that may not enrol its user's first factor. Whoever meets the pool's requirement
// through single sign-on never enrols, so their password would otherwise be enough for their role for ever.
func (s *State) CheckFirstFactor(in *SignedIn) error {
	first := s.Enrolments.Get(in.User) == nil
	if first && s.NeedsFactor(in.User) && s.Bindings.Get(in.User) != nil && in.Door != event.DoorProvider {
		const text = "your account uses single sign-on: sign in that way to set up your first second factor"
		return refusal.Refuse(refusal.CodeForbidden, text).Breaks(RuleFactorNeeded, in.User)
	}
	return nil
}

// foldFactor folds the events of second factors.
func (s *State) foldFactor(e *event.Envelope, save Saver) error {
	switch v := e.Event.(type) {
	case *event.FactorRuleSet:
		if v.Required {
			s.factorRule.Put(save, &factorRule{since: e.At, everybody: v.Everybody})
		} else {
			s.factorRule.Remove(save, "")
		}
		return nil
	case *event.EnrolmentLinkIssued:
		return s.enrolmentLinkIssued(e, v, save)
	case *event.FactorsReset:
		s.Enrolments.Remove(save, v.User)
		return nil
	}
	user := s.Dir.User(e.By)
	if user == nil {
		return contradiction("there is no user %s", e.By)
	}
	enrolled, _ := s.Enrolments.Value(e.By)
	enrolled.user = user.URI
	enrolled.Factors = slices.Clone(enrolled.Factors) // clones of the state share the old list
	switch v := e.Event.(type) {
	case *event.FactorAdded:
		enrolled.Factors = slices.DeleteFunc(enrolled.Factors, func(f Factor) bool {
			return f.Type == event.FactorRecovery && v.Type == event.FactorRecovery
		})
		enrolled.Factors = append(enrolled.Factors, Factor{FactorAdded: *v, Added: e.At})
	case *event.FactorRemoved:
		enrolled.Factors = slices.DeleteFunc(enrolled.Factors, func(f Factor) bool { return f.Factor == v.Factor })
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
	if len(enrolled.Factors) == 0 {
		s.Enrolments.Remove(save, e.By)
	} else {
		s.Enrolments.Put(save, &enrolled)
	}
	return nil
}

func (s *State) enrolmentLinkIssued(e *event.Envelope, v *event.EnrolmentLinkIssued, save Saver) error {
	account := s.Dir.User(v.User)
	if account == nil {
		return contradiction("there is no user %s", v.User)
	}
	link := event.SignedIn{SignIn: v.SignIn, Door: event.DoorEnrolment, SHA256: v.SHA256, Expires: v.Expires}
	s.dropSignIns(save, account.URI, func(x *SignedIn) bool { return x.Door == link.Door })
	s.signIns.Put(save, &SignedIn{SignedIn: link, User: account.URI, Node: e.Node, Since: e.At, Offset: e.Offset})
	return nil
}

func (e *Enrolment) noteUse(at *event.Envelope, used *event.FactorUsed) {
	factor := e.Find(used.Factor)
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
		if enrolled, ok := s.Enrolments.Value(v.User); ok {
			s.Enrolments.Remove(save, v.User)
			enrolled.user = v.To
			s.Enrolments.Put(save, &enrolled)
		}
	case *event.UserRemoved:
		s.Enrolments.Remove(save, v.User)
	}
}

// Factors returns the second factors of a user, oldest first, to be read only.
func (s *State) Factors(user event.Principal) []Factor {
	enrolled, _ := s.Enrolments.Value(user)
	return enrolled.Factors
}

// AllFactors returns the second factors of all users, by user, to be read only.
func (s *State) AllFactors() iter.Seq2[event.Principal, *Factor] {
	return func(yield func(event.Principal, *Factor) bool) {
		s.Enrolments.Scan(func(enrolled *Enrolment) bool {
			for i := range enrolled.Factors {
				if !yield(enrolled.user, &enrolled.Factors[i]) {
					return false
				}
			}
			return true
		})
	}
}

// LacksFactor reports whether a browser has signed in without the second factor that its user has enrolled.
func (s *State) LacksFactor(in *SignedIn) bool {
	return in.InBrowser() && !in.SecondFactor && s.Enrolments.Get(in.User) != nil
}

// FactorRequired reports whether the pool requires a second factor for all roles.
func (s *State) FactorRequired() bool { return s.factorRule.Len() > 0 }

// NeedsFactor reports whether the pool requires a second factor of a user, because of a role or of everybody.
//
// Rule I6: If the pool requires a second factor, an account with a role cannot use the console without a factor, and
// cannot remove its last factor. An account that is bound to single sign-on needs single sign-on or an administrator's
// link to enrol its first factor. If [everybody needs a
// factor](../administer/second-factor.md#require-a-second-factor-of-everybody), this applies to all people and clients.
func (s *State) NeedsFactor(user event.Principal) bool {
	return s.NeedsFactorToChat(user) || s.FactorRequired() && s.Reg.Admin(user) != 0
}
