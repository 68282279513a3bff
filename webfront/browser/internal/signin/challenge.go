package signin

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"time"

	"parley/internal/front/access/signins"
	"parley/internal/front/admission"
	"parley/internal/front/answer"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/commands"
	"parley/webfront/internal/factors"
)

// The second step of a sign-in. After the first, the browser of a user with a second factor has only a sealed
// challenge, which is good for nothing but this step.

const (
	challengeCookie = "parley-challenge"
	challengeLife   = 5 * time.Minute

	// A provider's refresh token is encrypted already, so it waits in a cookie of its own.
	refreshCookie = "parley-refresh"

	// CodeHeader has a one-time code or recovery code in the request for a bot's token.
	CodeHeader = "Parley-Code"
)

var (
	errChallengeExpired = chat.Refuse(answer.CodeUnauthenticated, "this sign-in has expired: sign in again")
	errWrongCode        = chat.Refuse(chat.CodeForbidden, "the code is wrong")
	errWrongPasskey     = chat.Refuse(chat.CodeForbidden, "the passkey is not accepted")
)

// firstStep is the content of the challenge's cookie.
type firstStep struct {
	User            event.Principal
	Door            event.Door
	Scheme          string
	Issuer, Subject string
	Proven          event.Offset // of the state against which the step was checked
	At              event.Offset // the end of the log when the leader asked for a factor
	Nonce           string       // for a passkey to sign

	Command event.CommandID `json:",omitzero"` // as for startOnce

	Groups     chatcmd.GroupsClaim `json:",omitzero"`
	Renewal    chat.Renewal
	RefreshSum []byte // SHA-256 of the refresh token in refreshCookie; empty: there is none
}

// Challenge says how a browser can finish its sign-in. A recovery code is always possible.
type Challenge struct {
	Address  string            `json:"address"`
	App      bool              `json:"app"` // the user has an authenticator app
	Nonce    string            `json:"nonce"`
	Passkeys []factors.Offered `json:"passkeys"`
}

// factorAnswer is a code, or the JSON form of a PublicKeyCredential.
type factorAnswer struct {
	Code    string          `json:"code"`
	Passkey json.RawMessage `json:"passkey"`
}

func (s *Service) keeper() factors.Keeper { return factors.Keeper{Vault: s.cfg.Vault} }

// setChallenge lets a browser go on with a sign-in that the leader has refused for the lack of a second factor.
func (s *Service) setChallenge(
	w http.ResponseWriter, r *http.Request, st *chat.State, t *Ticket, in *chat.SignIn, id event.CommandID,
) error {
	step := firstStep{
		User: t.User, Door: in.Door, Scheme: in.Scheme, Issuer: in.Issuer, Subject: in.Subject, Groups: in.Groups,
		Proven: st.Offset(), At: max(st.Offset(), t.At), Command: id,
		Nonce: base64.RawURLEncoding.EncodeToString([]byte(rand.Text())),
	}
	step.Renewal = chat.Renewal{Session: in.Renewal.Session, RefreshSeconds: in.Renewal.RefreshSeconds}
	if len(in.RefreshToken) > 0 {
		sum, text := sha256.Sum256(in.RefreshToken), base64.RawURLEncoding.EncodeToString(in.RefreshToken)
		step.RefreshSum = sum[:]
		setLongCookie(w, r, refreshCookie, text, challengeLife)
	}
	token, err := factors.Issue(s.keeper(), challengeCookie, step, time.Now().Add(challengeLife))
	if err != nil {
		return err
	}
	setLongCookie(w, r, challengeCookie, token, challengeLife)
	return nil
}

func dropChallenge(w http.ResponseWriter, r *http.Request) {
	setLongCookie(w, r, challengeCookie, "", -1)
	setLongCookie(w, r, refreshCookie, "", -1)
}

// refreshTokenOf returns the token that belongs to a first step. A browser cannot leave it out to escape renewals.
func refreshTokenOf(r *http.Request, step *firstStep) ([]byte, error) {
	if len(step.RefreshSum) == 0 {
		return nil, nil
	}
	sealed, err := base64.RawURLEncoding.DecodeString(longCookie(r, refreshCookie))
	if sum := sha256.Sum256(sealed); err != nil || !bytes.Equal(sum[:], step.RefreshSum) {
		return nil, errChallengeExpired
	}
	return sealed, nil
}

// CancelChallenge ends a sign-in that waits for a second factor.
func CancelChallenge(w http.ResponseWriter, r *http.Request) {
	dropChallenge(w, r)
	w.WriteHeader(http.StatusNoContent)
}

// firstStepOf returns the step that the browser has passed, and a state in which it still counts.
func (s *Service) firstStepOf(r *http.Request) (firstStep, *chat.State, error) {
	step, err := factors.Redeem[firstStep](s.keeper(), challengeCookie, longCookie(r, challengeCookie), time.Now())
	if err != nil {
		return step, nil, errChallengeExpired
	}
	behind, cancel := context.WithTimeout(r.Context(), commands.CatchUp)
	defer cancel()
	if err := s.cfg.Pool.Reach(behind, step.At); err != nil {
		return step, nil, err
	}
	st := s.cfg.Pool.State()
	if st.Ended(step.User, step.Proven) || len(st.Factors(step.User)) == 0 {
		return step, nil, errChallengeExpired
	}
	return step, st, nil
}

// OfferChallenge returns nil if the browser has no valid challenge.
func (s *Service) OfferChallenge(r *http.Request) *Challenge {
	step, st, err := s.firstStepOf(r)
	if err != nil {
		return nil
	}
	enrolled := st.Factors(step.User)
	return &Challenge{
		Address:  step.User.Address(),
		App:      slices.ContainsFunc(enrolled, func(x chat.Factor) bool { return x.Type == event.FactorTOTP }),
		Nonce:    step.Nonce,
		Passkeys: s.keeper().OfferPasskeys(enrolled),
	}
}

// AnswerChallenge signs a browser in that shows a second factor.
func (s *Service) AnswerChallenge(w http.ResponseWriter, r *http.Request) (event.Principal, error) {
	var shown factorAnswer
	if err := answer.Read(r, &shown); err != nil {
		return "", err
	}
	if (shown.Code == "") == (shown.Passkey == nil) {
		return "", chat.Refuse(chat.CodeInvalid, "send either a code or a passkey")
	}
	step, st, err := s.firstStepOf(r)
	if err != nil {
		return "", err
	}
	in := &chat.SignIn{Door: step.Door, Scheme: step.Scheme, Issuer: step.Issuer, Subject: step.Subject}
	in.Groups = step.Groups
	in.Renewal = step.Renewal
	if in.RefreshToken, err = refreshTokenOf(r, &step); err != nil {
		return "", err
	}
	if step.Door == event.DoorProvider && s.cfg.Provider == nil { // this node has other settings
		return "", errChallengeExpired
	}
	start := func() error { return s.startOnce(w, r, st, step.User, in, step.Command) }
	if err := s.withFactor(r, st, &step, &shown, in, start); err != nil {
		return "", err
	}
	return step.User, nil
}

// BeginToken is begin for the token of a bot. A user with a second factor sends a code along with the password.
func (s *Service) BeginToken(r *http.Request, st *chat.State, user event.Principal, in *chat.SignIn) (Ticket, error) {
	var token Ticket
	issue := func() (err error) {
		token, err = s.begin(r, st, user, in, event.CommandID{})
		return err
	}
	if code := r.Header.Get(CodeHeader); code != "" && len(st.Factors(user)) > 0 {
		err := s.withFactor(r, st, &firstStep{User: user}, &factorAnswer{Code: code}, in, issue)
		return token, err
	}
	err := issue()
	if commands.Breaks(err, chat.RuleSecondFactor) {
		s.cfg.SignIns.Refused(in.Door, event.CauseNoFactor, user, r.RemoteAddr)
		const text = "%s has a second factor: send a one-time code or a recovery code in the header %s"
		err = chat.Refuse(chat.CodeForbidden, text, user.Address(), CodeHeader).Breaks(chat.RuleSecondFactor, user)
	}
	return token, err
}

// withFactor checks a second factor, adds its proof to a sign-in, and calls submit. It records each refusal.
func (s *Service) withFactor(
	r *http.Request, st *chat.State, step *firstStep, shown *factorAnswer, in *chat.SignIn, submit func() error,
) error {
	if err := s.wait(r, admission.SignIn, 1); err != nil {
		return err
	}
	var err error
	cause, wrong := event.CauseWrongCode, errWrongCode
	if shown.Passkey == nil {
		in.Factor, err = s.keeper().CheckCode(st.Factors(step.User), shown.Code, time.Now())
	} else {
		cause, wrong = event.CauseWrongPasskey, errWrongPasskey
		in.Factor, err = s.keeper().CheckPasskey(st.Factors(step.User), step.Nonce, shown.Passkey)
		in.Factor.Challenged = step.At
	}
	switch {
	case errors.Is(err, factors.ErrWrong):
		s.cfg.Logger.Info("a second factor was refused",
			slog.String("user", string(step.User)), slog.String("error", err.Error()))
		err = s.recordRefusedFactor(r, step.User, in.Door, cause, wrong)
	case err != nil:
		s.cfg.Logger.Error("a second factor cannot be checked",
			slog.String("user", string(step.User)), slog.String("error", err.Error()))
		s.cfg.SignIns.Refused(in.Door, event.CauseUnchecked, step.User, r.RemoteAddr)
		return chat.Refuse(chat.CodeUnavailable, "this server cannot check second factors: ask an administrator")
	default:
		err = submit()
		if commands.Breaks(err, chat.RuleFactorOnce) {
			err = s.recordRefusedFactor(r, step.User, in.Door, event.CauseReused, err)
		}
	}
	if commands.Breaks(err, chat.RuleCodePause) {
		s.cfg.SignIns.Refused(in.Door, event.CausePaused, step.User, r.RemoteAddr)
	}
	return err
}

// recordRefusedFactor returns the refusal once the leader has counted it, and otherwise the leader's error: a guess
// that is not counted must not be answered. It goes on if the client hangs up.
func (s *Service) recordRefusedFactor(
	r *http.Request, user event.Principal, door event.Door, cause event.Cause, refusal error,
) error {
	record := &chat.RecordRefusedFactor{Door: door, Cause: cause, Address: signins.Address(r.RemoteAddr)}
	origin := chat.Origin{By: user, Node: s.cfg.Node}
	if _, err := s.cfg.Pool.Give(context.WithoutCancel(r.Context()), origin, record); err != nil {
		return err
	}
	return refusal
}
