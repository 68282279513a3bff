package browser

import (
	"errors"
	"net/http"

	"parley/internal/front/answer"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/browser/internal/commands"
	"parley/webfront/browser/internal/signin"
	"parley/webfront/browser/view"
)

// linked is the body of a request with a link that an administrator has made. Without a password it only asks whose link it is.
type linked struct {
	Link     string  `json:"link"`
	Password *string `json:"password"`
}

var errLink = &chat.Refusal{Code: chat.CodeNotFound, Text: "this link has been used or has expired"}

// followLink sets a user's password, and signs the browser in. The leader refuses a second use, because the first has ended all that
// was proven before it (rule I1).
func (f *Front) followLink(w http.ResponseWriter, r *http.Request) error {
	var in linked
	if err := answer.Read(r, &in); err != nil {
		return err
	}
	c := &call{front: f, w: w, r: r, link: true}
	err := f.authenticate(c, in.Link)
	st := f.cfg.Pool.State()
	link, still := c.ticket.SignInAt(st, c.front.auth.Now())
	still = still && !c.ticket.Shared().IsOutdatedLink(st, &link)
	if errors.Is(err, signin.ErrSignIn) || err == nil && !still {
		f.cfg.SignIns.Refused(event.DoorLink, event.CauseWrong, c.ticket.User, r.RemoteAddr)
		return errLink
	}
	if err != nil {
		return err
	}
	account, _ := st.User(c.in.User)
	if in.Password == nil {
		return answer.JSON(w, http.StatusOK, struct {
			view.Person
			Nameless bool `json:"nameless,omitempty"` // as in Me
		}{view.PersonOf(st, account.URI), chat.CheckNameless(st, account.URI) == nil})
	}
	if err := f.setPassword(w, r, st, account.URI, *in.Password); !commands.Breaks(err, chat.RuleEnded) {
		return err
	}
	return errLink
}
