package browser

import (
	"errors"
	"net/http"
	"time"

	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/signin"
	"parley/webfront/browser/view"
)

func (f *Front) newAuth() *signin.Service {
	c := &f.cfg
	return signin.New(signin.Config{
		Node: c.Node, Pool: f.commands, Guard: c.Guard, Vault: c.Vault, Logger: c.Logger, SignIns: c.SignIns,
		Admission: c.Admission, Attempts: c.Attempts, OtherAttempts: c.OtherAttempts, Unchallenged: c.Unchallenged,
		Trial:    c.Trial,
		Provider: c.Provider, CallbackPath: CallbackPath, Tickets: c.Tickets, CreateAccounts: c.CreateAccounts,
		PublicURL: c.PublicURL, DigestMD5: c.DigestMD5, Now: c.Now, Lifetime: c.SignInLifetime,
		CheckSignOn: f.CheckSignOn, CheckCapacity: f.checkCapacity, CheckLeaver: c.CheckLeaver,
	})
}

// signInRoutes are for browsers that have not signed in yet.
func (f *Front) signInRoutes(mux *routes) {
	if f.cfg.Provider != nil {
		mux.HandleFunc("GET "+providerPath, f.auth.GoToProvider)
		mux.HandleFunc("GET "+CallbackPath, f.auth.ComeFromProvider)
		mux.HandleFunc("POST "+logoutPath, func(w http.ResponseWriter, r *http.Request) {
			if err := f.auth.LogOutByProvider(w, r); err != nil {
				f.fail(w, r, err)
			}
		})
	}
	for path, signIn := range map[string]func(http.ResponseWriter, *http.Request) error{
		"/session":          f.thenAnswerMe(f.signInWithPassword),
		"/session/kerberos": f.thenAnswerMe(f.auth.Negotiate),
		"/session/factor":   f.thenAnswerMe(f.auth.AnswerChallenge),
		"/session/link":     f.followLink,
		"/session/forgot":   f.forgotPassword,
	} {
		mux.HandleFunc("POST "+Prefix+path, func(w http.ResponseWriter, r *http.Request) {
			var err error
			forGuests := (path == "/session" || path == "/session/link") && f.cfg.Pool.State().HasGuests()
			if path != "/session/factor" && !forGuests { // a factor also finishes a single sign-on
				err = f.auth.CheckWithoutProvider(r, "", event.DoorPage)
			}
			if err == nil {
				err = signIn(w, r)
			}
			if err != nil {
				f.fail(w, r, err)
			}
		})
	}
	mux.HandleFunc("GET "+Prefix+"/session", f.offer)
	mux.HandleFunc("DELETE "+Prefix+"/session/factor", signin.CancelChallenge)
}

// Credentials are the body of a sign-in.
type Credentials struct {
	Address  string `json:"address"`
	Password string `json:"password"`
}

func (f *Front) signInWithPassword(w http.ResponseWriter, r *http.Request) (event.Principal, error) {
	var in Credentials
	if err := answer.Read(r, &in); err != nil {
		return "", err
	}
	return f.auth.WithPassword(w, r, in.Address, in.Password)
}

// thenAnswerMe returns a handler that signs a browser in and answers with its user.
func (f *Front) thenAnswerMe(
	signIn func(http.ResponseWriter, *http.Request) (event.Principal, error),
) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		user, err := signIn(w, r)
		if err != nil {
			return err
		}
		return f.answerMe(w, user)
	}
}

func (f *Front) answerMe(w http.ResponseWriter, user event.Principal) error {
	st := f.cfg.Pool.State()
	mustEnrol := st.NeedsFactorToChat(user) && len(st.Factors(user)) == 0 // whoever has a factor has just shown it
	return answer.JSON(w, http.StatusOK, signedInAs(st, user, mustEnrol))
}

// asFactorRequest adapts a handler for the user's own second factors.
func asFactorRequest(handle func(*signin.FactorRequest) error) func(*call) error {
	return func(c *call) error {
		return handle(&signin.FactorRequest{Writer: c.w, Request: c.r, SignedIn: c.in, Submit: c.do})
	}
}

// Offer says how a client can sign in.
type Offer struct {
	Domain string   `json:"domain"`
	Me     *view.Me `json:"me,omitempty"` // the browser has signed in
	// SignIn is the id of that sign-in.
	SignIn event.SignInID `json:"sign_in,omitempty"`
	// Challenge says that the browser has passed the first step of a sign-in, and must show a second factor.
	Challenge *signin.Challenge `json:"challenge,omitempty"`
	// Users can sign in without a password. Only clients on the sandbox's own host are told.
	Users []view.Person `json:"users,omitempty"`
	// Kerberos says that a browser can sign in with its ticket.
	Kerberos bool `json:"kerberos,omitempty"`
	// Provider is the name of another service through which users can sign in.
	Provider string `json:"provider,omitempty"`
	Said     string `json:"said,omitempty"` // why the last sign-in through the provider failed
	// ProviderOnly says that there is no other way to sign in.
	ProviderOnly bool `json:"provider_only,omitempty"`
	// Guests says that guests sign in with a password despite ProviderOnly.
	Guests bool `json:"guests,omitempty"`
	// PublicURL is the address of the page for everybody. A sign-in through the provider begins and ends there.
	PublicURL string      `json:"public_url,omitempty"`
	Pools     []OtherPool `json:"other_pools,omitempty"`
	// Organisation is the name of those who run the pool; empty: it is not set.
	Organisation string `json:"organisation,omitempty"`

	// Mail says that the pool sends invitations and password links, and MissedMail that it tells of missed messages.
	Mail       bool `json:"mail,omitempty"`
	MissedMail bool `json:"missed_mail,omitempty"`
	// Console and Client are Config.Console and Config.ClientVersion.
	Console string `json:"console,omitempty"`
	Client  string `json:"client,omitempty"`
	// SignInEnds is when the browser must sign in again, and WarnFrom when its user should learn of that.
	SignInEnds *time.Time `json:"sign_in_ends,omitempty"`
	WarnFrom   *time.Time `json:"warn_from,omitempty"`
	// SignOutStops names the device passwords that signing out would suspend.
	SignOutStops []string `json:"sign_out_stops,omitempty"`
	// NeedsFactor says that the sign-in becomes a fresh one if its user enrols a second factor now.
	NeedsFactor bool `json:"needs_factor,omitempty"`
	// NoSIP says that no SIP device can sign in.
	NoSIP bool `json:"no_sip,omitempty"`
}

// OtherPool is another pool of the organisation, with accounts and rooms of its own.
type OtherPool struct {
	Name string `json:"name"`
	URL  string `json:"url"` // of its page
}

func (f *Front) offer(w http.ResponseWriter, r *http.Request) {
	st := f.cfg.Pool.State()
	o := Offer{Domain: st.Domain(), Kerberos: f.cfg.Tickets != nil, Said: signin.Said(w, r), PublicURL: f.auth.PublicURL(r), Pools: f.cfg.OtherPools,
		Organisation: f.cfg.Organisation}
	o.Mail, o.MissedMail = f.cfg.Mail != nil, f.mailer != nil
	o.Console, o.Client = f.cfg.Console, f.cfg.ClientVersion
	o.NoSIP = f.cfg.NoSIP != nil && f.cfg.NoSIP()
	if f.cfg.Provider != nil {
		o.Provider = f.cfg.Provider.Name()
	}
	if st.SingleSignOnOnly() {
		o.ProviderOnly, o.Kerberos, o.Guests = true, false, st.HasGuests()
	}
	c := &call{front: f, w: w, r: r}
	switch err := f.authenticate(c, signin.CookieOf(r)); {
	case err == nil:
		st = f.cfg.Pool.State()
		me := signedInAs(st, c.ticket.User, st.AwaitsFactor(&c.in))
		o.Me, o.SignIn = &me, c.in.SignIn
		if c.in.Expires != 0 {
			ends, warnFrom := f.auth.End(&c.in)
			o.SignInEnds, o.WarnFrom = new(ends.UTC()), new(warnFrom.UTC())
		}
		if !st.AwaitsFactor(&c.in) {
			o.SignOutStops = f.devicesStoppedBy(st, &c.in)
		}
		o.NeedsFactor = c.in.FreshButForFactor(f.auth.Now())
	case errors.Is(err, chat.ErrUnavailable):
		f.fail(w, r, err)
		return
	}
	o.Challenge = f.auth.OfferChallenge(r)
	if f.auth.Unchallenged(r) && !o.ProviderOnly {
		for u := range st.Users() {
			if len(o.Users) == 10 {
				break
			}
			if st.Enabled(u.URI) {
				o.Users = append(o.Users, view.PersonOf(st, u.URI))
			}
		}
	}
	_ = answer.JSON(w, http.StatusOK, o)
}

// endSignIn ends the sign-in of a request on all nodes, with its streams and its sessions in rooms.
func (c *call) endSignIn() error {
	cmd := &chat.SignOut{User: c.in.User, ID: string(c.in.SignIn)}
	if _, err := c.do(cmd, event.CommandID{}); err != nil && !errors.Is(err, chat.ErrNotFound) {
		return err
	}
	return nil
}

func (c *call) signOut() error {
	if c.in.Push != "" { // so that it gets no last push; a failure must not keep the user from signing out
		_, _ = c.do(&chat.SubscribePush{SignIn: c.in.SignIn}, event.CommandID{})
	}
	if err := c.endSignIn(); err != nil {
		return err
	}
	http.SetCookie(c.w, signin.Cookie(c.r, "", -1))
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}

// Paths of a sign-in through a provider. The provider knows the last two.
const (
	providerPath = Prefix + "/provider"
	CallbackPath = Prefix + "/provider/done"
	logoutPath   = Prefix + "/provider/logout"
)
