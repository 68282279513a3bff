package browser

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"time"

	"parley/internal/base/mailerr"
	"parley/internal/base/panics"
	"parley/internal/front/access/signins"
	"parley/internal/front/access/whois"
	"parley/internal/front/answer"
	"parley/internal/front/usermail"
	"parley/internal/rules/chatcmd"
	"parley/log/event"
	"parley/projections/chat"
	"parley/webfront/internal/tickets"
)

// Limits of "Forgot password" on one node.
const (
	resetsPerClient  = 10               // requests in an hour from one network address
	resetsPerAccount = 3                // mails in an hour
	resetKeptFor     = 15 * time.Minute // while the mail fails
	resetLinkLife    = time.Hour
)

// hourlyCounts counts requests by key, and begins anew each hour. The zero value is ready.
type hourlyCounts struct {
	mu     panics.Mutex
	began  time.Time
	counts map[string]int
}

// allow counts a request, and reports whether it is within a limit.
func (h *hourlyCounts) allow(key string, limit int, now time.Time) bool {
	const maxKeys = 100_000
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.counts == nil || now.Sub(h.began) >= time.Hour {
		h.began, h.counts = now, map[string]int{}
	}
	if h.counts[key] >= limit || h.counts[key] == 0 && len(h.counts) == maxKeys {
		return false
	}
	h.counts[key]++
	return true
}

// forgotPassword takes a request for a password link. It answers before it looks for the account, so that neither the
// answer nor its time reveals who has one.
func (f *Front) forgotPassword(w http.ResponseWriter, r *http.Request) error {
	var in struct {
		Address string `json:"address"`
	}
	if err := answer.Read(r, &in); err != nil {
		return err
	}
	typed := strings.TrimSpace(in.Address)
	switch {
	case f.cfg.Mail == nil:
		return chat.Refuse(chat.CodeUnsupported, "this server sends no mail: ask an administrator for a password link")
	case f.cfg.Mail.Check() != nil:
		return chat.Refuse(chat.CodeUnsupported,
			"this server sends no mail at present: ask an administrator for a password link")
	case typed == "" || len(typed) > maxAddressBytes:
		return chat.Refuse(chat.CodeInvalid, "enter the address of your account, or your mail address")
	case !f.resetsByClient.allow(signins.Address(r.RemoteAddr), resetsPerClient, time.Now()):
		return chat.Refuse(answer.CodeTooMany, "too many requests for a password link: try again in an hour")
	}
	language := usermail.RequesterLanguage(r.Header.Get("Accept-Language"), event.Preferences{})
	lookUp := func(context.Context) error {
		f.queuePasswordLinks(typed, language)
		return nil
	}
	if f.cfg.Mail.Enqueue(usermail.Mail{Urgent: true, KeepFor: resetKeptFor, Send: lookUp}) != nil {
		return chat.Refuse(chat.CodeUnavailable, "too many requests for a password link are waiting: try again")
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

// queuePasswordLinks queues a mail for each account that a visitor may mean.
func (f *Front) queuePasswordLinks(typed string, language usermail.Language) {
	for _, u := range accountsReachedBy(f.cfg.Pool.State(), typed) {
		if !f.resetsByAccount.allow(string(u.URI), resetsPerAccount, time.Now()) {
			continue
		}
		reset := &resetMail{front: f, user: u.URI, to: u.Info.Email, language: language}
		if err := f.cfg.Mail.Enqueue(usermail.Mail{Urgent: true, KeepFor: resetKeptFor, Send: reset.send}); err != nil {
			f.cfg.Logger.Warn("a user has asked for a password link, which could not be sent",
				slog.String("user", string(u.URI)), slog.String("error", err.Error()))
		}
	}
}

// accountsReachedBy returns the enabled accounts with a mail address that a typed text may mean. A former address is
// enough if nobody has it now, because the link goes to the account's present mailbox.
func accountsReachedBy(st *chat.State, typed string) (found []*chat.User) {
	const maxAccounts = 5 // that share a mailbox
	if !strings.Contains(typed, "@") {
		typed += "@" + st.Domain()
	}
	matches := whois.Find(st, whois.Clues{Addresses: []string{typed, event.UserPrincipal(typed).Address()}})
	matches = slices.DeleteFunc(matches, func(m whois.Match) bool { return st.Directory().User(m.User).Info.Bot })
	meant := matches.By(whois.ByAddress, whois.ByMail)
	if len(meant) == 0 {
		meant = matches.By(whois.ByFormerAddress)
	}
	for _, user := range meant {
		if u := st.Directory().User(user); u.Info.Email != "" && st.Enabled(user) && len(found) < maxAccounts {
			found = append(found, u)
		}
	}
	return found
}

// resetMail is the answer to "Forgot password" for one account.
type resetMail struct {
	front  *Front
	user   event.Principal
	to     string
	ticket *tickets.Ticket // nil until the link is issued; all attempts send the same link

	language usermail.Language // of the visitor
}

// send is usermail.Mail.Send.
func (m *resetMail) send(ctx context.Context) error {
	mail, pool := m.front.cfg.Mail, m.front.cfg.Pool
	st := pool.State()
	u, _ := st.User(m.user)
	if !st.Enabled(m.user) || u.Info.Email != m.to {
		return nil
	}
	to := usermail.To(m.to, st.Preferences(m.user), m.language)
	if !st.MayResetPassword(&u) {
		return mail.SendNoPasswordLink(ctx, to, m.user.Address())
	}
	if m.ticket == nil {
		err := m.issueLink(ctx)
		if errors.Is(err, chat.ErrConflict) { // another mail has a link that was just issued
			return nil
		}
		if err != nil {
			return mailerr.Temporary.Wrap(fmt.Errorf("issue a password link: %w", err))
		}
	}
	if _, works := pool.State().SignIn(m.user, m.ticket.ID()); !works {
		return nil
	}
	return mail.SendPasswordLink(ctx, to, m.user.Address(), m.ticket.Link(mail.PageURL()))
}

func (m *resetMail) issueLink(ctx context.Context) error {
	f, ticket := m.front, tickets.NewLink(m.user, m.to)
	reset := &chatcmd.ResetPassword{To: m.to, Link: chatcmd.PasswordLink{
		User: m.user, SignIn: ticket.ID(), SHA256: ticket.Sum(), Expires: f.auth.Now() + event.Time(resetLinkLife),
	}}
	out, err := f.commands.Give(ctx, chat.Origin{By: event.NodePrincipal(f.cfg.Node), Node: f.cfg.Node}.AsPool(), reset)
	if err != nil {
		return err
	}
	ticket.At = out.Offset
	m.ticket = &ticket
	return nil
}
