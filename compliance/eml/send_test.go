package eml_test

import (
	"errors"
	"strings"
	"testing"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/eml"
	"parley/internal/base/mailerr"
)

func TestSendSaysWhomARefusalConcerns(t *testing.T) {
	for _, c := range []struct {
		command, answer string
		want            mailerr.Class
	}{
		{"RCPT", "550 5.1.1 Recipient address rejected: User unknown in relay recipient table", mailerr.Permanent},
		{"RCPT", "550 5.4.1 Recipient address rejected: Access denied", mailerr.Permanent},
		{"RCPT", "550 <storage@mail.test>: mailbox unavailable", mailerr.Permanent},
		{"RCPT", "552 5.2.2 over quota", mailerr.Permanent},
		{"DATA", "554 5.7.1 spam", mailerr.Permanent},
		{"RCPT", "450 4.2.0 greylisted", mailerr.Temporary},
		{"RCPT", "454 4.7.1 Relay access denied", mailerr.Temporary},
		{"DATA", "451 4.3.0 try again", mailerr.Temporary},
		{"RCPT", "554 5.7.1 Relay access denied", mailerr.Temporary},
		{"RCPT", "550 relay not permitted", mailerr.Temporary},
		{"RCPT", "550 5.1.0 Sender address rejected: User unknown", mailerr.Server},
		{"RCPT", "530 Must issue a STARTTLS command first", mailerr.Server},
		{"RCPT", "421 4.3.2 shutting down", mailerr.Server},
		{"MAIL", "452 4.3.1 Insufficient system storage", mailerr.Server},
		{"MAIL", "550 5.1.1 unknown", mailerr.Server},
		{"DATA", "554 5.2.252 SendAsDenied", mailerr.Server},
	} {
		box := adaptertest.NewMailbox(t)
		box.Before = func(command string, _ int) error {
			if command == c.command {
				return errors.New(c.answer)
			}
			return nil
		}
		server := compliance.MailServer{Address: box.Addr, NoTLS: true}
		err := eml.Send(t.Context(), server, "chat@mail.test", "storage@mail.test", []byte("Subject: a\r\n\r\nb\r\n"))
		if got := mailerr.ClassOf(err); err == nil || got != c.want {
			t.Errorf("%s, %s: %v has the class %d, want %d", c.command, c.answer, err, got, c.want)
		}
		if mailerr.IsNoConnection(err) || mailerr.IsOfMailbox(err) != (c.answer == "450 4.2.0 greylisted") {
			t.Errorf("%s, %s: the error has the wrong marks", c.command, c.answer)
		}
		if mailerr.IsPostponed(err) != (c.answer[0] == '4') {
			t.Errorf("%s, %s: postponed is %v", c.command, c.answer, mailerr.IsPostponed(err))
		}
	}
}

func TestOnlyInternationalMailDeclaresSMTPUTF8(t *testing.T) {
	for _, c := range []struct {
		to, subject, text string
		declares          bool
	}{
		{"ann@mail.test", "a", "b", false},
		{"ann@mail.test", "a", "Grüße", false},
		{"jörg@mail.test", "a", "b", true},
		{"ann@mail.test", "Grüße", "b", true},
	} {
		box := adaptertest.NewMailbox(t)
		box.Before = func(command string, _ int) error {
			if command == "EHLO" {
				return errors.New("250-mailbox\r\n250 SMTPUTF8")
			}
			return nil
		}
		server := compliance.MailServer{Address: box.Addr, NoTLS: true}
		mail := []byte("Subject: " + c.subject + "\r\n\r\n" + c.text + "\r\n")
		err := eml.Send(t.Context(), server, "chat@mail.test", c.to, mail)
		if got := strings.Join(box.Lines("MAIL"), ""); err != nil || strings.Contains(got, "SMTPUTF8") != c.declares {
			t.Errorf("%+v: %q, %v", c, got, err)
		}
	}
}

func TestProbeSendsNoMail(t *testing.T) {
	box := adaptertest.NewMailbox(t)
	err := eml.Probe(t.Context(), compliance.MailServer{Address: box.Addr, NoTLS: true})
	if err != nil || len(box.Lines("MAIL")) > 0 || len(box.Lines("QUIT")) != 1 {
		t.Errorf("%v after the commands %q", err, box.Lines(""))
	}
	if eml.Probe(t.Context(), compliance.MailServer{Address: box.Addr}) == nil {
		t.Error("a server without STARTTLS passes")
	}
}

func TestSendSaysThatItHasNoConnection(t *testing.T) {
	server := compliance.MailServer{Address: "127.0.0.1:1", NoTLS: true}
	err := eml.Send(t.Context(), server, "chat@mail.test", "ann@mail.test", nil)
	if !mailerr.IsNoConnection(err) || mailerr.ClassOf(err) != mailerr.Server {
		t.Errorf("%v has the class %d", err, mailerr.ClassOf(err))
	}
}
