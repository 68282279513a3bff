// Package usermail writes the mails that the pool sends to its users: invitations, password links, and notes about
// missed messages. None of them contains the text of a message, or the name of a room.
//
// Mails wait in one queue (queue.go), which retries them by the class of the server's answer. An invitation does not
// wait and is not retried, because the administrator is told whether it was sent. Every attempt passes delivery.go.
package usermail

import (
	"context"
	"crypto/rand"
	"log/slog"
	"mime"
	"mime/quotedprintable"
	"net/mail"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"parley/internal/base/mailerr"
	"parley/internal/text/plain"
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
	// Objection returns why no mail may be sent at present, in words for administrators. It may be nil.
	Objection func() error
	Logger    *slog.Logger // may be nil

	accepted atomic.Bool // the server has accepted a mail since the last run of the job

	mu             sync.Mutex
	queue          []*queued // oldest first
	serverFailure  failure   // the last one since the server has accepted a mail
	serverFailures int       // different queued mails that have met such a failure
	refusal        failure   // the last mail that was refused for good
}

// Invitation sends a link with which a new user sets a password.
func (s *Sender) Invitation(ctx context.Context, to, link string) error {
	err := s.send(ctx, to, "Your invitation to the chat of "+s.Organisation,
		"You have an account in the chat of "+s.Organisation+". Open this link to choose your password:",
		link,
		"The link works once, for 7 days.")
	if err != nil && mailerr.ClassOf(err) == mailerr.Temporary { // no queue repeats it, and reports it then
		s.record(to, mailerr.Permanent.Wrap(err))
	}
	return err
}

// PasswordLink answers somebody who has forgotten their password.
func (s *Sender) PasswordLink(ctx context.Context, to, account, link string) error {
	return s.send(ctx, to, "A new password for the chat of "+s.Organisation,
		"Somebody has asked for a new password for the account "+account+". Open this link to choose one:",
		link,
		"The link works once, for an hour. If you did not ask for it, do nothing: your password stays as it is.")
}

// NoPasswordLink answers somebody whose password cannot be set by mail.
func (s *Sender) NoPasswordLink(ctx context.Context, to, account string) error {
	return s.send(ctx, to, "Your password for the chat of "+s.Organisation,
		"Somebody has asked for a new password for the account "+account+".",
		"This account gets no link by mail. It has a role or a second factor, has no password yet, or signs in "+
			"through another service. Please ask an administrator.",
		"If you did not ask, do nothing: your password stays as it is.")
}

// Missed tells a user how many mentions and direct messages are unread.
func (s *Sender) Missed(ctx context.Context, to string, mentions, directMessages int) error {
	var counts []string
	if mentions > 0 {
		counts = append(counts, plain.Count(mentions, "unread mention"))
	}
	if directMessages > 0 {
		counts = append(counts, plain.Count(directMessages, "unread direct message"))
	}
	summary := strings.Join(counts, " and ")
	return s.send(ctx, to, summary+" in the chat of "+s.Organisation,
		"You have "+summary+":",
		s.PageURL()+"/#/unread",
		"To stop these mails, open Account and then Notifications in the chat.")
}

func (s *Sender) compose(recipient, subject string, paragraphs []string) []byte {
	_, domain, _ := strings.Cut(s.From, "@")
	var message strings.Builder
	for _, field := range [][2]string{
		{"From", (&mail.Address{Name: s.Organisation, Address: s.From}).String()},
		{"To", recipient},
		{"Subject", mime.QEncoding.Encode("utf-8", subject)},
		{"Date", time.Now().Format(time.RFC1123Z)},
		{"Message-ID", "<" + rand.Text() + "@" + domain + ">"},
		{"Auto-Submitted", "auto-generated"}, // RFC 3834: no automatic replies
		{"MIME-Version", "1.0"},
		{"Content-Type", "text/plain; charset=utf-8"},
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
