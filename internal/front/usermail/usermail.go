// Package usermail writes the mails that the pool sends to its users: invitations, password links, and notes about
// missed and reported messages. None of them contains the text of a message, or the name of a room.
// Each text passes Recipient.say, and has an entry in translations.go.
//
// Mails wait in one queue (queue.go), which retries them by the class of the server's answer. Every attempt passes
// delivery.go. A node that cannot connect to the server sends through another node (route.go). A mailbox that the
// server refuses is noted on its account (mailboxes.go).
package usermail

import (
	"cmp"
	"context"
	"crypto/rand"
	"log/slog"
	"mime"
	"mime/quotedprintable"
	"net/mail"
	"strings"
	"sync/atomic"
	"time"

	"parley/internal/base/mailerr"
	"parley/internal/base/panics"
)

// Sender sends mails through one mail server. Set the exported fields before its first use.
type Sender struct {
	From         string // an address
	Organisation string
	// PageURL returns the address of the web client, without the last slash. It must not come from a request, or
	// whoever asks for a password link could choose where it leads.
	PageURL func() string
	// Deliver returns errors with a mailerr.Class.
	Deliver func(ctx context.Context, from, to string, message []byte) error
	// Probe connects and signs in to the server, and sends nothing. It may be nil without ProbeJob and Detour.
	Probe func(ctx context.Context) error
	// Detour returns a way through another node that has just reached the same server, or nil. It may be nil.
	Detour func(ctx context.Context) Delivery
	// Objection returns why no mail may be sent at present, in words for administrators. It may be nil.
	Objection func() error
	Logger    *slog.Logger // may be nil
	Accounts  *Accounts    // may be nil

	accepted atomic.Bool // the server has accepted a mail since the last run of the job

	mu             panics.Mutex
	queue          []*queued // oldest first
	serverFailure  failure   // the last one since the server has accepted a mail
	serverFailures int       // different queued mails that have met such a failure
	refusal        failure   // the last mail that was refused for good, or because of its mailbox
	refused        []string  // the first recipients that were refused for good since the server has accepted a mail

	acceptedAt    time.Time // when the server last accepted a mail
	postponement  failure   // the last one since then
	postponements int       // their number

	noConnection  failure       // until a probe succeeds
	mailWasCutOff bool          // a mail has met that failure, and not only a probe
	reconnected   chan struct{} // wakes ProbeJob
}

// SendInvitation sends a link with which a new user sets a password.
func (s *Sender) SendInvitation(ctx context.Context, to Recipient, link string) error {
	paragraphs := []string{
		to.say("You have an account in the chat of %s. Open this link to choose your password:", s.Organisation),
	}
	if to.Guest.HasPassword {
		paragraphs = []string{
			to.say("You are a guest in the chat of %s. Sign in with your password:", s.Organisation),
			s.PageURL() + "/",
			to.say("If you have forgotten it, open this link to choose a new one:"),
		}
	}
	paragraphs = append(paragraphs, link, to.say("The link works once, for 7 days."))
	if to.Guest.Inviter != "" {
		paragraphs = append(paragraphs, to.say("Invited by: %s", to.Guest.Inviter))
	}
	if len(to.Guest.Rooms) > 0 {
		paragraphs = append(paragraphs, to.say("Your rooms: %s", strings.Join(to.Guest.Rooms, ", ")))
	}
	if to.Guest.Until != 0 {
		end := to.Guest.Until.UTC().Format("2006-01-02 15:04")
		paragraphs = append(paragraphs, to.say("Your access as a guest ends at %s UTC.", end))
	}
	return s.invite(ctx, to, paragraphs...)
}

// SendProviderInvitation sends a link that begins a single sign-on.
func (s *Sender) SendProviderInvitation(ctx context.Context, to Recipient, provider, link string) error {
	return s.invite(ctx, to,
		to.say("You have an account in the chat of %s. Open this link to sign in with %s:", s.Organisation, provider),
		link)
}

// invite takes a refusal to relay as final, unlike other mails, because the administrator can act on it.
func (s *Sender) invite(ctx context.Context, to Recipient, paragraphs ...string) error {
	err := s.send(ctx, to, to.say("Your invitation to the chat of %s", s.Organisation), paragraphs...)
	if mailerr.ClassOf(err) == mailerr.Temporary && !mailerr.IsPostponed(err) {
		err = mailerr.Permanent.Wrap(err)
		s.record(to.Address, err)
		s.noteOnAccounts(ctx, to.Address, err)
	}
	return err
}

// Both answers to "Forgot password" have these sentences.
const (
	somebodyAsked = "Somebody has asked for a new password for the account %s."
	ifNotAsked    = "If you did not ask, do nothing: your password stays as it is."
)

// SendPasswordLink answers somebody who has forgotten their password.
func (s *Sender) SendPasswordLink(ctx context.Context, to Recipient, account, link string) error {
	return s.send(ctx, to, to.say("A new password for the chat of %s", s.Organisation),
		to.say(somebodyAsked, account)+" "+to.say("Open this link to choose one:"),
		link,
		to.say("The link works once, for an hour.")+" "+to.say(ifNotAsked))
}

// SendNoPasswordLink answers somebody whose password cannot be set by mail.
func (s *Sender) SendNoPasswordLink(ctx context.Context, to Recipient, account string) error {
	return s.send(ctx, to, to.say("Your password for the chat of %s", s.Organisation),
		to.say(somebodyAsked, account),
		to.say("This account gets no link by mail. It has a role, has no password yet, or signs in "+
			"through another service. Please ask an administrator."),
		to.say(ifNotAsked))
}

// SendMissed tells a user how many mentions and direct messages are unread.
func (s *Sender) SendMissed(ctx context.Context, to Recipient, mentions, directMessages int) error {
	summary := to.count(mentions, "1 unread mention", "%s unread mentions")
	direct := to.count(directMessages, "1 unread direct message", "%s unread direct messages")
	if mentions == 0 {
		summary = direct
	} else if directMessages > 0 {
		summary = to.say("%s and %s", summary, direct)
	}
	return s.send(ctx, to, to.say("%s in the chat of %s", summary, s.Organisation),
		to.say("You have %s:", summary),
		s.PageURL()+"/#/unread",
		to.say("To stop these mails, open Account and then Notifications in the chat."))
}

// SendReportsWait tells a compliance officer that reported messages wait. path leads to them, and is empty if the
// console has an address of its own. Neither the server log nor the job's state shows the attempt, because an officer
// who gets no mail is involved in a report. ProbeJob notices a server that fails.
func (s *Sender) SendReportsWait(ctx context.Context, to Recipient, path string) error {
	if err := s.Check(); err != nil {
		return mailerr.Temporary.Wrap(err)
	}
	paragraphs := []string{to.say("Reported messages wait for your review in the console.")}
	if path != "" {
		paragraphs = append(paragraphs, s.PageURL()+path)
	}
	paragraphs = append(paragraphs, to.say("You get this mail as a compliance officer. Do not forward it."))
	_, err := s.deliver(ctx, to, to.say("Reports wait in the chat of %s", s.Organisation), paragraphs)
	return err
}

func (s *Sender) compose(to Recipient, subject string, paragraphs []string) []byte {
	// An encoded Arabic subject can be too long for one line.
	subject = strings.ReplaceAll(mime.QEncoding.Encode("utf-8", subject), "?= =?", "?=\r\n =?")
	_, domain, _ := strings.Cut(s.From, "@")
	var message strings.Builder
	for _, field := range [][2]string{
		{"From", (&mail.Address{Name: s.Organisation, Address: s.From}).String()},
		{"To", to.Address},
		{"Subject", subject},
		{"Date", time.Now().Format(time.RFC1123Z)},
		{"Message-ID", "<" + rand.Text() + "@" + domain + ">"},
		{"Auto-Submitted", "auto-generated"}, // RFC 3834: no automatic replies
		{"MIME-Version", "1.0"},
		{"Content-Type", "text/plain; charset=utf-8"},
		{"Content-Language", string(cmp.Or(to.Language, english))},
		{"Content-Transfer-Encoding", "quoted-printable"},
	} {
		message.WriteString(field[0] + ": " + field[1] + "\r\n")
	}
	message.WriteString("\r\n")
	body := quotedprintable.NewWriter(&message)
	_, _ = body.Write([]byte(strings.Join(paragraphs, "\n\n") + "\n")) // a builder does not fail
	_ = body.Close()
	return []byte(message.String())
}
