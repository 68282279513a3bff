package browser

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"net"
	"net/http"
	"strings"
	"time"

	"parley/internal/access/signins"
	"parley/internal/admission"
	"parley/internal/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/tickets"
)

// A sign-in is in the room state (chat.SignedIn), so every node knows it, and its end signs the browser out everywhere. The log
// has the hash of the token only.
const signInLife = 30 * 24 * time.Hour

// ticket is the content of the cookie.
type ticket struct {
	user  event.Principal
	token string
	at    event.Offset // of the sign-in: a node that is behind waits for it
}

func (t *ticket) shared() tickets.Ticket {
	return tickets.Ticket{User: t.user, Token: t.token, At: t.at}
}

func (t *ticket) id() event.SignInID { return t.shared().ID() }

// signIn returns the sign-in that the ticket is for, if it has neither ended nor expired.
func (t *ticket) signIn(st *chat.State) (chat.SignedIn, bool) {
	in, ok := st.SignInFrom(t.user, t.id())
	if !ok || !hmac.Equal(in.SHA256, t.shared().Sum()) || in.Expired(event.Time(time.Now().UnixNano())) {
		return in, false
	}
	if st.LacksFactor(&in) {
		return in, false
	}
	// A leader of version 0.2 also stores a sign-in whose password was replaced after it was checked.
	account, _ := st.User(in.User)
	return in, in.Proof == "" || in.Proof == t.proof(&account.Secret)
}

// proof returns what stands for the password in a sign-in that is stored as a setting.
func (t *ticket) proof(s *event.Secret) string {
	mac := hmac.New(sha256.New, []byte(t.token))
	mac.Write(s.Sealed)
	mac.Write(s.HA1SHA256)
	return hex.EncodeToString(mac.Sum(nil)[:16])
}

func (t *ticket) String() string { return t.shared().String() }

func parseTicket(s string) (ticket, bool) {
	t, ok := tickets.Parse(s)
	return ticket{t.User, t.Token, t.At}, ok
}

// cookie returns the cookie of a sign-in. The name with __Host- keeps other hosts and plain HTTP away from it; browsers
// accept it over TLS only.
func cookie(r *http.Request, value string, life time.Duration) *http.Cookie {
	return cookieFor(r, "parley", value, life)
}

const securePrefix = "__Host-"

func cookieFor(r *http.Request, name, value string, life time.Duration) *http.Cookie {
	c := &http.Cookie{Name: name, Value: value, Path: "/", HttpOnly: true, SameSite: http.SameSiteLaxMode, MaxAge: int(life / time.Second)}
	if life < 0 {
		c.MaxAge = -1
	}
	if r.TLS != nil {
		c.Name, c.Secure = securePrefix+name, true
	}
	return c
}

func notEnabled(user event.Principal) error {
	return chat.Refuse(chat.CodeForbidden, "%s may not use persistent chat: ask an administrator", user.Address()).Breaks("R15", user)
}

// Offer says how a client can sign in.
type Offer struct {
	Domain string `json:"domain"`
	Me     *Me    `json:"me,omitempty"` // the browser has signed in
	// SignIn is the id of that sign-in.
	SignIn event.SignInID `json:"sign_in,omitempty"`
	// Challenge says that the browser has passed the first step of a sign-in, and must show a second factor.
	Challenge *Challenge `json:"challenge,omitempty"`
	// Users can sign in without a password. Only clients on the sandbox's own host are told.
	Users []Person `json:"users,omitempty"`
	// Kerberos says that a browser can sign in with its ticket.
	Kerberos bool `json:"kerberos,omitempty"`
	// Provider is the name of another service through which users can sign in.
	Provider string `json:"provider,omitempty"`
	Said     string `json:"said,omitempty"` // why the last sign-in through the provider failed
	// PublicURL is the address of the page for everybody. A sign-in through the provider begins and ends there.
	PublicURL string      `json:"public_url,omitempty"`
	Pools     []OtherPool `json:"other_pools,omitempty"`
	// Organisation is the name of those who run the pool; empty: it is not set.
	Organisation string `json:"organisation,omitempty"`
}

// OtherPool is another pool of the organisation, with accounts and rooms of its own.
type OtherPool struct {
	Name string `json:"name"`
	URL  string `json:"url"` // of its page
}

func (f *Front) offer(w http.ResponseWriter, r *http.Request) {
	st := f.cfg.Pool.State()
	o := Offer{Domain: st.Domain(), Kerberos: f.cfg.Tickets != nil, Said: said(w, r), PublicURL: f.publicURL(r), Pools: f.cfg.OtherPools,
		Organisation: f.cfg.Organisation}
	if f.cfg.Provider != nil {
		o.Provider = f.cfg.Provider.Name()
	}
	c := &call{front: f, w: w, r: r}
	switch err := f.authenticate(c, cookieOf(r)); {
	case err == nil:
		me := meOf(st, c.ticket.user)
		o.Me, o.SignIn = &me, c.in.SignIn
	case errors.Is(err, chat.ErrUnavailable):
		f.fail(w, r, err)
		return
	}
	o.Challenge = f.offerChallenge(r)
	if f.unchallenged(r) {
		for u := range st.Users() {
			if len(o.Users) < 10 && st.Enabled(u.URI) {
				o.Users = append(o.Users, personOf(st, u.URI))
			}
		}
	}
	_ = answer.JSON(w, http.StatusOK, o)
}

// host returns the address of the client's host.
func host(r *http.Request) (name string, loopback bool) {
	name, _, err := net.SplitHostPort(r.RemoteAddr)
	if err != nil {
		name = r.RemoteAddr
	}
	ip := net.ParseIP(name)
	return name, ip.IsLoopback()
}

// unchallenged reports whether a client needs no password. Other hosts do, also behind a proxy on this one, and so do pages
// that reach this host under another name.
func (f *Front) unchallenged(r *http.Request) bool {
	_, loopback := host(r)
	name := r.Host
	if h, _, err := net.SplitHostPort(name); err == nil {
		name = h
	}
	ip := net.ParseIP(strings.Trim(name, "[]"))
	return f.cfg.Unchallenged && loopback && r.Header.Get("Forwarded") == "" && r.Header.Get("X-Forwarded-For") == "" &&
		(name == "localhost" || ip.IsLoopback())
}

// Credentials are the body of a sign-in.
type Credentials struct {
	Address  string `json:"address"`
	Password string `json:"password"`
}

func (f *Front) signIn(w http.ResponseWriter, r *http.Request) error {
	var in Credentials
	if err := answer.Read(r, &in); err != nil {
		return err
	}
	st := f.cfg.Pool.State()
	user, scheme, err := f.identify(w, r, st, event.DoorPage, in.Address, in.Password)
	if err != nil {
		return err
	}
	if err := f.start(w, r, st, user, &chat.SignIn{Door: event.DoorPage, Scheme: scheme}); err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, meOf(f.cfg.Pool.State(), user))
}

// start signs a browser in. Its user was identified against the state st. If the user must also show a second factor,
// the browser gets a challenge instead, and the error is that of chat.RuleSecondFactor.
func (f *Front) start(w http.ResponseWriter, r *http.Request, st *chat.State, user event.Principal, in *chat.SignIn) error {
	in.Expires = event.Time(time.Now().Add(signInLife).UnixNano())
	t, err := f.begin(r, st, user, in)
	if breaks(err, chat.RuleSecondFactor) {
		return cmp.Or(f.setChallenge(w, r, st, &t, in), err)
	}
	if err != nil {
		return err
	}
	http.SetCookie(w, cookie(r, t.String(), signInLife))
	dropChallenge(w, r)
	return nil
}

// begin completes and stores a sign-in of a user who was identified against the state st, and returns its ticket.
func (f *Front) begin(r *http.Request, st *chat.State, user event.Principal, in *chat.SignIn) (ticket, error) {
	t := ticket{user: user, token: tickets.New(user).Token}
	if !st.Enabled(user) {
		f.cfg.SignIns.Refused(in.Door, event.CauseNotEnabled, user, r.RemoteAddr)
		return t, notEnabled(user)
	}
	// withFactor has waited already. If a right code waited twice, the delay would reveal it during a pause.
	if in.Factor.Factor == "" {
		if err := f.wait(r, admission.SignIn, 1); err != nil {
			return t, err
		}
	}
	in.ID, in.SHA256, in.Address, in.Client = t.id(), t.shared().Sum(), signins.Address(r.RemoteAddr), signins.Client(r.UserAgent())
	o := f.origin(&device{key: key{user, chat.EndpointOf(in.Door, in.ID)}})
	o.Proven = st.Offset()
	account, _ := st.User(user)
	first, cmd, err := st.SignInCommands(user, in, t.proof(&account.Secret), event.Time(time.Now().UnixNano()))
	if err != nil {
		return t, err
	}
	for _, c := range first {
		if _, err := f.give(r.Context(), o, c); err != nil && !errors.Is(err, chat.ErrNotFound) {
			return t, err
		}
	}
	out, err := f.give(r.Context(), o, cmd)
	for f.spared(r.Context(), user, err) {
		out, err = f.give(r.Context(), o, cmd)
	}
	t.at = out.Offset
	switch {
	case breaks(err, chat.RuleBound):
		f.cfg.SignIns.Refused(in.Door, event.CauseOtherSubject, user, r.RemoteAddr)
	case breaks(err, chat.RuleEnded):
		f.cfg.SignIns.Refused(in.Door, event.CauseWrong, user, r.RemoteAddr)
		err = &chat.Refusal{Code: answer.CodeUnauthenticated, Text: "the account has just been changed: sign in again"}
	case errors.Is(err, chat.ErrTooLarge) && cmd != chat.Command(in):
		err = chat.Refuse(chat.CodeTooLarge, "%s has %d sign-ins, tokens and other settings, which is the maximum: revoke a token, or stop following a room", user.Address(), chat.MaxSettings)
	}
	return t, err
}

// breaks reports whether an error is a refusal by a rule.
func breaks(err error, rule string) bool {
	var ref *chat.Refusal
	return errors.As(err, &ref) && ref.Rule == rule
}

// endSignIn ends the sign-in of a request on all nodes, with its streams and its sessions in rooms.
func (c *call) endSignIn() error {
	f := c.front
	cmd := f.cfg.Pool.State().SignOutCommand(c.in.User, c.in.SignIn)
	if _, err := c.do(cmd, event.CommandID{}); err != nil && !errors.Is(err, chat.ErrNotFound) {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.endSessions(c.device, event.PartSignedOut) // a pool before format 0.3 leaves them
	return nil
}

func (c *call) signOut() error {
	if err := c.endSignIn(); err != nil {
		return err
	}
	http.SetCookie(c.w, cookie(c.r, "", -1))
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}
