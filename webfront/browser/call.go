package browser

import (
	"errors"
	"net/http"
	"net/url"
	"strings"

	"parley/internal/front/admission"
	"parley/internal/front/httpd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/signin"
)

// call is a request of a user who has signed in.
type call struct {
	front  *Front
	w      http.ResponseWriter
	r      *http.Request
	device *device
	ticket signin.Ticket
	in     chat.SignedIn  // that the ticket is for
	joined []event.RoomID // in which the request needs a session
	key    chat.Key       // that the client has sent; it goes with the command that has an id

	link bool // the ticket must be that of a link to set a password, which is good for nothing else

	beforeFactor bool // the sign-in awaits a second factor, so the route is one of routesBeforeFactor

	borrowed *chat.Session // on another node, in which that command is given; nil: the session is here
}

// signedIn lets requests with a valid sign-in through.
func (f *Front) signedIn(h func(*call) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		f.serve(&call{front: f, w: w, r: r}, event.DoorPage, signin.CookieOf(r), func(c *call) error {
			if !c.in.InBrowser() || c.anotherUser() {
				return signin.ErrSignIn
			}
			return h(c)
		})
	}
}

// inTurn returns a handler whose requests let posts go first.
func inTurn(k admission.Kind, h func(*call) error) func(*call) error {
	return func(c *call) error {
		if k == admission.Join && c.sentAs() == question { // it has had its turn on the node that asks
			return h(c)
		}
		if err := c.front.wait(c.r, k, 1); err != nil {
			return err
		}
		return h(c)
	}
}

// wait returns when the turn of a request has come, or refuses it.
func (f *Front) wait(r *http.Request, k admission.Kind, n int) error {
	return f.cfg.Admission.Wait(r.Context(), k, n, admission.Briefly)
}

// anotherUser reports whether the page was made for somebody else, who has signed in before in another tab of the same browser. The stream
// of events has the user in its address, because browsers send no headers of the page with it.
func (c *call) anotherUser() bool {
	user, err := url.PathUnescape(c.r.Header.Get("Parley-User"))
	if user == "" && strings.HasSuffix(c.r.URL.Path, "/events") {
		user = c.r.URL.Query().Get("user")
	}
	return err != nil || user != "" && user != c.ticket.User.Address()
}

// serve handles a request of a user who has signed in.
func (f *Front) serve(c *call, door event.Door, credential string, h func(*call) error) {
	w := c.w
	err := f.checkAndEnter(c, door, credential)
	if err == nil {
		defer f.exit(c.device)
		err = h(c)
	}
	if err != nil {
		f.fail(w, c.r, err)
	}
}

// checkAndEnter checks the credential of a call, and enters its device.
func (f *Front) checkAndEnter(c *call, door event.Door, credential string) error {
	err := f.authenticate(c, credential)
	if errors.Is(err, signin.ErrSignIn) && credential != "" {
		f.cfg.SignIns.Refused(door, event.CauseWrong, c.ticket.User, c.r.RemoteAddr)
	} else if errors.Is(err, signin.ErrSuspended) {
		f.cfg.SignIns.Refused(door, event.CauseSuspended, c.ticket.User, c.r.RemoteAddr)
	}
	if err != nil {
		return err
	}
	if err := c.checkGuestRoute(); err != nil {
		return err
	}
	if err := c.checkFactorPolicy(); err != nil {
		return err
	}
	if err := c.checkNotice(); err != nil {
		return err
	}
	if err := f.enter(c); err != nil {
		return err
	}
	if !c.beforeFactor {
		c.w = whileSignedIn{c.w, c.device, f.cfg.Pool}
	}
	return nil
}

// whileSignedIn is an answer that stops when its sign-in ends, however long the client takes to read it.
type whileSignedIn struct {
	http.ResponseWriter
	device *device
	pool   Pool
}

func (w whileSignedIn) Write(b []byte) (int, error) {
	if w.device.ended(w.pool.State()) {
		panic(http.ErrAbortHandler) // so the client cannot take a part of the answer for the whole
	}
	return w.ResponseWriter.Write(b)
}

// unguarded returns the request's answer, to be written also after its sign-in has ended.
func (c *call) unguarded() http.ResponseWriter {
	if guarded, ok := c.w.(whileSignedIn); ok {
		return guarded.ResponseWriter
	}
	return c.w
}

// Unwrap is for http.ResponseController.
func (w whileSignedIn) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// authenticate checks the credential of a call, and notes its ticket and sign-in.
func (f *Front) authenticate(c *call, credential string) (err error) {
	c.ticket, c.in, err = f.auth.Authenticate(c.r.Context(), credential, c.link)
	if err == nil {
		httpd.Attribute(c.r.Context(), string(c.in.User))
	}
	return err
}
