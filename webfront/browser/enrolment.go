package browser

import (
	"cmp"
	"errors"
	"net/http"
	"strings"
	"time"

	"parley/internal/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/factors"
)

// Users list, enrol and remove their own second factors. Each change needs a fresh sign-in, so that neither a stolen
// cookie nor an unattended browser is enough.

// enrolmentLife leaves time to install an app.
const enrolmentLife = 20 * time.Minute

// ownFactors is the answer to GET /me/factors.
type ownFactors struct {
	Factors       []ownFactor `json:"factors"`
	RecoveryCodes int         `json:"recovery_codes"` // that are unused
	Required      bool        `json:"required"`       // the user has a role, and the pool requires a factor for it
}

type ownFactor struct {
	ID       event.FactorID   `json:"id"`
	Type     event.FactorType `json:"type"`
	Name     string           `json:"name"`
	Added    time.Time        `json:"added"`
	LastUsed time.Time        `json:"last_used"`
}

// enrolment is what the browser keeps, sealed, between the two requests that add a factor. One field is set.
type enrolment struct {
	AppKey  string
	Passkey *factors.Registration
}

// enrolmentBegun is the answer to POST /me/factors/begin.
type enrolmentBegun struct {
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

// recoveryCodes are shown once. The list is empty if the user keeps the earlier ones.
type recoveryCodes struct {
	Codes []string `json:"recovery_codes"`
}

func (c *call) listFactors() error {
	st := c.front.cfg.Pool.State()
	own := ownFactors{Factors: []ownFactor{}, Required: st.NeedsFactor(c.in.User)}
	for _, x := range st.Factors(c.in.User) {
		if x.Type == event.FactorRecovery {
			own.RecoveryCodes = x.CodesLeft()
		} else {
			own.Factors = append(own.Factors, ownFactor{x.Factor, x.Type, x.Name, x.Added.UTC(), x.LastUsed.UTC()})
		}
	}
	return answer.JSON(c.w, http.StatusOK, own)
}

func (c *call) mayChangeFactors() error {
	if err := c.front.cfg.Pool.State().CheckFormat(&event.FactorAdded{}); err != nil {
		return err
	}
	if !c.in.Fresh(event.Time(time.Now().UnixNano())) {
		return chat.RefuseStale(c.in.User, "a change of second factors")
	}
	return nil
}

// enrolmentPurpose binds the token of an enrolment to the sign-in that has begun it.
func (c *call) enrolmentPurpose() string {
	return "enrolment " + string(c.in.SignIn) + " " + string(c.in.User)
}

func (c *call) beginFactor() error {
	var asked struct {
		Type event.FactorType `json:"type"`
	}
	if err := answer.Read(c.r, &asked); err != nil {
		return err
	}
	if err := c.mayChangeFactors(); err != nil {
		return err
	}
	st, keeper := c.front.cfg.Pool.State(), c.front.keeper()
	if err := st.CheckFirstFactor(&c.in); err != nil {
		return err
	}
	person := personOf(st, c.in.User)
	var kept enrolment
	var begun enrolmentBegun
	var err error
	switch asked.Type {
	case event.FactorTOTP:
		begun.App = new(factors.AppSetup)
		*begun.App, err = factors.NewAppSetup("parley "+st.Domain(), person.Address)
		kept.AppKey = begun.App.Key
	case event.FactorPasskey:
		owner := factors.Owner{Handle: []byte(st.People().ID(c.in.User)), Address: person.Address, Name: person.Name}
		origin := cmp.Or(c.r.Header.Get("Origin"), "https://"+c.r.Host) // a proxy may change Host
		begun.Passkey, kept.Passkey, err = keeper.BeginPasskey(origin, owner, st.Factors(c.in.User))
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
	return answer.JSON(c.w, http.StatusOK, begun)
}

func (c *call) addFactor() error {
	var shown enrolmentAnswer
	if err := answer.Read(c.r, &shown); err != nil {
		return err
	}
	keeper, name := c.front.keeper(), strings.TrimSpace(shown.Name)
	kept, err := factors.Redeem[enrolment](keeper, c.enrolmentPurpose(), shown.Token, time.Now())
	if err != nil {
		return chat.Refuse(chat.CodeConflict, "this setup has expired: begin again")
	}
	add, wrong := &chat.AddFactor{SignIn: c.in.SignIn}, errWrongCode
	if kept.Passkey == nil {
		add.Factor, add.Counter, err = keeper.EnrolApp(name, kept.AppKey, shown.Code, time.Now())
	} else {
		wrong = errWrongPasskey
		add.Factor, add.Counter, err = keeper.EnrolPasskey(name, kept.Passkey, shown.Passkey)
	}
	if errors.Is(err, factors.ErrWrong) {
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
	return c.storeWithCodes(add, recovery.Factor, codes)
}

func (c *call) renewRecoveryCodes() error {
	if err := c.mayChangeFactors(); err != nil {
		return err
	}
	codes, recovery, err := c.front.keeper().NewRecoveryCodes()
	if err != nil {
		return err
	}
	return c.storeWithCodes(&chat.RenewRecoveryCodes{SignIn: c.in.SignIn, Recovery: recovery}, recovery.Factor, codes)
}

// storeWithCodes gives a command that has new recovery codes, and shows them if the leader has stored them.
func (c *call) storeWithCodes(cmd chat.Command, set event.FactorID, codes []string) error {
	if _, err := c.do(cmd, event.CommandID{}); err != nil {
		return err
	}
	shown := recoveryCodes{Codes: []string{}}
	for _, x := range c.front.cfg.Pool.State().Factors(c.in.User) {
		if x.Factor == set {
			shown.Codes = codes
		}
	}
	return answer.JSON(c.w, http.StatusOK, shown)
}

func (c *call) removeFactor() error {
	if err := c.mayChangeFactors(); err != nil {
		return err
	}
	remove := &chat.RemoveFactor{SignIn: c.in.SignIn, Factor: event.FactorID(c.r.PathValue("id"))}
	if _, err := c.do(remove, event.CommandID{}); err != nil {
		return err
	}
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}
