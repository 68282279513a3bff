package core

import (
	"net/http"

	"parley/internal/front/usermail"
	"parley/log/event"
)

// MailRecipient returns a user's mailbox with the user's language, or else with that of the caller.
func (a *Server) MailRecipient(r *http.Request, user event.Principal, mailbox string) usermail.Recipient {
	return usermail.To(mailbox, a.Pool.State().Preferences(user), a.CallerLanguage(r))
}

// CallerLanguage returns the language of the caller, for mails to people who have none of their own.
func (a *Server) CallerLanguage(r *http.Request) usermail.Language {
	return usermail.RequesterLanguage(r.Header.Get("Accept-Language"), a.Pool.State().Preferences(CallerOf(r).Who))
}
