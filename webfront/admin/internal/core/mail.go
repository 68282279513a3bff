package core

import (
	"net/http"

	"parley/internal/front/usermail"
	"parley/log/event"
)

// MailRecipient returns a user's mailbox with the user's language, or else with that of the caller.
func (a *Server) MailRecipient(r *http.Request, user event.Principal, mailbox string) usermail.Recipient {
	st := a.Pool.State()
	fallback := usermail.RequesterLanguage(r.Header.Get("Accept-Language"), st.Preferences(CallerOf(r).Who))
	return usermail.To(mailbox, st.Preferences(user), fallback)
}
