package signin

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"time"

	"context"

	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/commands"
	"parley/webfront/internal/tickets"
)

// Ticket is the content of the cookie.
type Ticket struct {
	User  event.Principal
	Token string
	At    event.Offset // of the sign-in: a node that is behind waits for it
}

// Shared returns the ticket as package tickets writes and hashes it.
func (t *Ticket) Shared() tickets.Ticket {
	return tickets.Ticket{User: t.User, Token: t.Token, At: t.At}
}

// ID returns the id of the sign-in.
func (t *Ticket) ID() event.SignInID { return t.Shared().ID() }

// SignIn returns the sign-in that the ticket is for, if it has neither ended nor expired.
func (t *Ticket) SignIn(st *chat.State) (chat.SignedIn, bool) {
	return t.SignInAt(st, event.Time(time.Now().UnixNano()))
}

// SignInAt is SignIn at a time.
func (t *Ticket) SignInAt(st *chat.State, now event.Time) (chat.SignedIn, bool) {
	in, ok := t.find(st, now)
	return in, ok && st.CheckSignIn(&in, now) == nil
}

// find is SignInAt, but also returns a sign-in that waits for the provider, or a token that is suspended.
func (t *Ticket) find(st *chat.State, now event.Time) (chat.SignedIn, bool) {
	in, ok := st.SignInFrom(t.User, t.ID())
	if !ok || !hmac.Equal(in.SHA256, t.Shared().Sum()) || in.Expired(now) {
		return in, false
	}
	if st.LacksFactor(&in) || in.Door == event.DoorEnrolment || st.CheckGuestDate(in.User, now) != nil {
		return in, false
	}
	// Version 0.2 also stored a sign-in whose password was replaced after it was checked. Later ones have no proof.
	account, _ := st.User(in.User)
	return in, in.Proof == "" || in.Proof == t.Proof(&account.Secret)
}

// Proof returns what stands for the password in a sign-in that is stored as a setting.
func (t *Ticket) Proof(s *event.Secret) string {
	mac := hmac.New(sha256.New, []byte(t.Token))
	mac.Write(s.Sealed)
	mac.Write(s.HA1SHA256)
	return hex.EncodeToString(mac.Sum(nil)[:16])
}

// String returns the content of the cookie.
func (t *Ticket) String() string { return t.Shared().String() }

// ParseTicket reads the content of a cookie, or a token.
func ParseTicket(s string) (Ticket, bool) {
	t, ok := tickets.Parse(s)
	return Ticket{t.User, t.Token, t.At}, ok
}

// ErrSignIn refuses a request without a valid sign-in.
var ErrSignIn = &chat.Refusal{Code: answer.CodeUnauthenticated, Text: "sign in first"}

// ErrSuspended is in the refusal of a person's token that needs a single sign-on, and of a bot's token that a policy
// or an information barrier has suspended.
var ErrSuspended = errors.New("suspended")

// elsewhere reports whether a sign-in is later than the end of the log: it is one of another pool under the same host name, or
// the pool was restored from a backup since.
func (s *Service) elsewhere(ctx context.Context, t *Ticket) bool {
	ctx, cancel := context.WithTimeout(ctx, commands.AnswerWithin)
	defer cancel()
	end := s.cfg.Pool.LogEnd(ctx, t.User)
	return end != 0 && end < t.At
}

// Authenticate returns the ticket in a credential, and its sign-in. link says that it must be the ticket of a link to
// set a password; otherwise it must not. A ticket that can be parsed is also returned with an error.
func (s *Service) Authenticate(ctx context.Context, credential string, link bool) (Ticket, chat.SignedIn, error) {
	t, ok := ParseTicket(credential)
	if !ok {
		return Ticket{}, chat.SignedIn{}, ErrSignIn
	}
	behind, cancel := context.WithTimeout(ctx, commands.CatchUp)
	defer cancel()
	if err := s.cfg.Pool.Reach(behind, t.At); err != nil {
		if s.elsewhere(ctx, &t) {
			return t, chat.SignedIn{}, ErrSignIn
		}
		return t, chat.SignedIn{}, err
	}
	st := s.cfg.Pool.State()
	in, ok := t.find(st, s.Now())
	if !ok || (in.Door == event.DoorLink) != link || isRefusedForGood(st, &in) {
		return t, chat.SignedIn{}, ErrSignIn
	}
	if err := s.cfg.CheckSignOn(ctx, &in); err != nil {
		return t, chat.SignedIn{}, err
	}
	st = s.cfg.Pool.State()
	if in, ok = t.SignInAt(st, s.Now()); !ok {
		if suspension := st.CheckSignIn(&in, s.Now()); suspension != nil && in.Door == event.DoorBot {
			return t, chat.SignedIn{}, errors.Join(suspension, ErrSuspended)
		}
		return t, chat.SignedIn{}, ErrSignIn
	}
	t.User = in.User
	return t, in, st.CheckOpen(in.User)
}

// isRefusedForGood reports whether no answer of the provider would make a cookie work. Its use must not keep a single
// sign-on alive.
func isRefusedForGood(st *chat.State, in *chat.SignedIn) bool {
	if in.Door != event.DoorPage {
		return false
	}
	byOwnPassword := chat.SignInCredential(in.Scheme) == chat.CredentialOwnPassword
	return st.CheckWithoutProvider(in.User, in.Door) != nil || byOwnPassword && st.CheckOwnPassword(in.User) != nil
}

// Now returns the time by which sign-ins begin and end: that of the pool, so that one wrong clock changes neither.
func (s *Service) Now() event.Time {
	if s.cfg.Now == nil {
		return event.Time(time.Now().UnixNano())
	}
	return s.cfg.Now()
}
