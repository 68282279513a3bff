package admin

import (
	"net/http"

	"parley/internal/front/usermail"
	"parley/log/event"
	"parley/webfront/admin/internal/core"
)

// recipient returns a user's mailbox with the user's language, or else with that of the caller.
func (a *API) recipient(r *http.Request, user event.Principal, mailbox string) usermail.Recipient {
	st := a.Pool.State()
	fallback := usermail.RequesterLanguage(r.Header.Get("Accept-Language"), st.Preferences(core.CallerOf(r).Who))
	return usermail.To(mailbox, st.Preferences(user), fallback)
}
