package browser

import (
	"errors"
	"net/http"

	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/answer"
	"parley/webfront/objects"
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
	if _, still := c.ticket.signIn(st); errors.Is(err, errSignIn) || err == nil && !still {
		f.cfg.SignIns.Refused(event.DoorLink, event.CauseWrong, c.ticket.user, r.RemoteAddr)
		return errLink
	}
	if err != nil {
		return err
	}
	account, _ := st.User(c.in.User)
	if in.Password == nil {
		return answer.JSON(w, http.StatusOK, personOf(st, account.URI))
	}
	secret, err := (&objects.Env{Vault: f.cfg.Vault, DigestMD5: f.cfg.DigestMD5}).Secret(st, account.URI, *in.Password)
	if err != nil {
		return err
	}
	o := chat.Origin{By: account.URI, Node: f.cfg.Node, Trusted: true, Proven: st.Offset()}
	_, err = f.give(r.Context(), o, &chat.ChangeUser{User: account.URI, Info: account.Info, Secret: secret, Revision: account.Revision})
	if breaks(err, chat.RuleEnded) {
		return errLink
	}
	if err != nil {
		return err
	}
	st = f.cfg.Pool.State()
	if err := f.start(w, r, st, account.URI, &chat.SignIn{Door: event.DoorPage}); err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, meOf(st, account.URI))
}
