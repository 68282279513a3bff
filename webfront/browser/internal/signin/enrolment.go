package signin

import (
	"cmp"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/factors"
)

// Users list, enrol and remove their own second factors. Each change needs a fresh sign-in, so that neither a stolen
// cookie nor an unattended browser is enough.

// enrolmentLife leaves time to install an app.
const enrolmentLife = 20 * time.Minute

// FactorRequest is a request of a user who has signed in, about their second factors.
type FactorRequest struct {
	Writer   http.ResponseWriter
	Request  *http.Request
	SignedIn chat.SignedIn
	// Submit gives a command to the pool in the name of that sign-in.
	Submit func(chat.Command, event.CommandID) (chat.Outcome, error)
}

// OwnFactors is the answer to GET /me/factors.
type OwnFactors struct {
	Factors       []ownFactor `json:"factors"`
	RecoveryCodes int         `json:"recovery_codes"`       // that are unused
	Required      bool        `json:"required"`             // the pool requires a factor of the user
	NeedsLink     bool        `json:"needs_link,omitempty"` // enrolling needs an administrator's link
}

type ownFactor struct {
	ID       event.FactorID   `json:"id"`
	Type     event.FactorType `json:"type"`
	Name     string           `json:"name"`
	Added    time.Time        `json:"added"`
	LastUsed time.Time        `json:"last_used"`
}

// enrolment is what the browser keeps, sealed, between the two requests that add a factor.
type enrolment struct {
	AppKey  string
	Passkey *factors.Registration // nil: it is an app
	Link    event.SignInID        `json:",omitempty"`
}

// EnrolmentBegun is the answer to POST /me/factors/begin.
type EnrolmentBegun struct {
	Token   string            `json:"token"`
	App     *factors.AppSetup `json:"app,omitempty"`
	Passkey any               `json:"passkey,omitempty"` // the options for navigator.credentials.create
}

// enrolmentAnswer is the body of POST /me/factors.
type enrolmentAnswer struct {
	factorAnswer
	Token string `json:"token"`
	Name  string `json:"name"`
}

// RecoveryCodes are shown once. The list is empty if the user keeps the earlier ones.
type RecoveryCodes struct {
	Codes []string `json:"recovery_codes"`
}

// ListFactors answers with the second factors of the user.
func (s *Service) ListFactors(c *FactorRequest) error {
	st := s.cfg.Pool.State()
	own := OwnFactors{Factors: []ownFactor{}, Required: st.NeedsFactor(c.SignedIn.User)}
	own.NeedsLink = c.SignedIn.FreshButForFactor(s.Now())
	for _, x := range st.Factors(c.SignedIn.User) {
		if x.Type == event.FactorRecovery {
			own.RecoveryCodes = x.CodesLeft()
		} else {
			own.Factors = append(own.Factors, ownFactor{x.Factor, x.Type, x.Name, x.Added.UTC(), x.LastUsed.UTC()})
		}
	}
	return answer.JSON(c.Writer, http.StatusOK, own)
}

func (s *Service) mayChangeFactors(c *FactorRequest) error {
	if !c.SignedIn.Fresh(s.Now()) {
		return chat.RefuseStale(c.SignedIn.User, "a change of second factors")
	}
	return nil
}

// enrolmentPurpose binds the token of an enrolment to the sign-in that has begun it.
func (c *FactorRequest) enrolmentPurpose() string {
	return "enrolment " + string(c.SignedIn.SignIn) + " " + string(c.SignedIn.User)
}

// BeginFactor answers with what an app or a passkey needs to be set up.
func (s *Service) BeginFactor(c *FactorRequest) error {
	var asked struct {
		Type event.FactorType `json:"type"`
		Link string           `json:"link"` // what follows #enrol= in an administrator's link
	}
	if err := answer.Read(c.Request, &asked); err != nil {
		return err
	}
	var kept enrolment
	var err error
	if asked.Link == "" {
		err = s.mayEnrol(c)
	} else {
		kept.Link, err = s.checkEnrolmentLink(c, asked.Link)
	}
	if err != nil {
		return err
	}
	st, keeper := s.cfg.Pool.State(), s.keeper()
	address := c.SignedIn.User.Address()
	account, _ := st.User(c.SignedIn.User)
	var begun EnrolmentBegun
	switch asked.Type {
	case event.FactorTOTP:
		begun.App = new(factors.AppSetup)
		*begun.App, err = factors.NewAppSetup("parley "+st.Domain(), address)
		kept.AppKey = begun.App.Key
	case event.FactorPasskey:
		owner := factors.Owner{
			Handle:  []byte(st.People().ID(c.SignedIn.User)),
			Address: address,
			Name:    cmp.Or(account.Info.DisplayName, address),
		}
		origin := cmp.Or(c.Request.Header.Get("Origin"), "https://"+c.Request.Host) // a proxy may change Host
		begun.Passkey, kept.Passkey, err = keeper.BeginPasskey(origin, owner, st.Factors(c.SignedIn.User))
	default:
		err = chat.Refuse(chat.CodeInvalid, "the type of a second factor is passkey or totp, not %q", asked.Type)
	}
	if err != nil {
		return err
	}
	begun.Token, err = factors.Issue(keeper, c.enrolmentPurpose(), kept, time.Now().Add(enrolmentLife))
	if err != nil {
		return err
	}
	return answer.JSON(c.Writer, http.StatusOK, begun)
}

// AddFactor stores the factor whose setup BeginFactor has begun.
func (s *Service) AddFactor(c *FactorRequest) error {
	var shown enrolmentAnswer
	if err := answer.Read(c.Request, &shown); err != nil {
		return err
	}
	keeper, name := s.keeper(), strings.TrimSpace(shown.Name)
	kept, err := factors.Redeem[enrolment](keeper, c.enrolmentPurpose(), shown.Token, time.Now())
	if err != nil {
		return chat.Refuse(chat.CodeConflict, "this setup has expired: begin again")
	}
	add, wrong := &chat.AddFactor{SignIn: c.SignedIn.SignIn, Link: kept.Link}, errWrongCode
	if kept.Passkey == nil {
		add.Factor, add.Counter, err = keeper.EnrolApp(name, kept.AppKey, shown.Code, time.Now())
	} else {
		wrong = errWrongPasskey
		add.Factor, add.Counter, err = keeper.EnrolPasskey(name, kept.Passkey, shown.Passkey)
	}
	if errors.Is(err, factors.ErrWrong) {
		s.cfg.Logger.Info("a new second factor was refused",
			slog.String("user", string(c.SignedIn.User)), slog.String("error", err.Error()))
		return wrong
	}
	if err != nil {
		return err
	}
	codes, recovery, err := keeper.NewRecoveryCodes()
	if err != nil {
		return err
	}
	add.Recovery = recovery
	return s.storeWithCodes(c, add, recovery.Factor, codes)
}

// RenewRecoveryCodes replaces the recovery codes, and answers with the new ones.
func (s *Service) RenewRecoveryCodes(c *FactorRequest) error {
	if err := s.mayChangeFactors(c); err != nil {
		return err
	}
	codes, recovery, err := s.keeper().NewRecoveryCodes()
	if err != nil {
		return err
	}
	renew := &chat.RenewRecoveryCodes{SignIn: c.SignedIn.SignIn, Recovery: recovery}
	return s.storeWithCodes(c, renew, recovery.Factor, codes)
}

// storeWithCodes gives a command that has new recovery codes, and shows them if the leader has stored them.
func (s *Service) storeWithCodes(c *FactorRequest, cmd chat.Command, set event.FactorID, codes []string) error {
	if _, err := c.Submit(cmd, event.CommandID{}); err != nil {
		return err
	}
	shown := RecoveryCodes{Codes: []string{}}
	for _, x := range s.cfg.Pool.State().Factors(c.SignedIn.User) {
		if x.Factor == set {
			shown.Codes = codes
		}
	}
	return answer.JSON(c.Writer, http.StatusOK, shown)
}

// RemoveFactor removes the factor that the path names.
func (s *Service) RemoveFactor(c *FactorRequest) error {
	if err := s.mayChangeFactors(c); err != nil {
		return err
	}
	remove := &chat.RemoveFactor{SignIn: c.SignedIn.SignIn, Factor: event.FactorID(c.Request.PathValue("id"))}
	if _, err := c.Submit(remove, event.CommandID{}); err != nil {
		return err
	}
	c.Writer.WriteHeader(http.StatusNoContent)
	return nil
}
