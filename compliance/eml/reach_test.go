package eml_test

import (
	"errors"
	"testing"

	"parley/compliance"
	"parley/compliance/adaptertest"
	"parley/compliance/eml"
)

func TestProbeAsksForTheRecipientsAndSendsNothing(t *testing.T) {
	for _, refused := range []string{"", "EHLO", "MAIL", "RCPT"} {
		box := adaptertest.NewMailbox(t)
		box.Before = func(command string, _ int) error {
			if command == refused || command == "HELO" {
				return errors.New("refused")
			}
			return nil
		}
		server := compliance.MailServer{Address: box.Addr, NoTLS: true}
		adapter := eml.NewSMTP(eml.SMTPConfig{Server: server, To: []string{"journal@contoso.test"}})
		err := adapter.ProbeServer(t.Context(), "sip:parley@contoso.test")
		if (err == nil) != (refused == "") || len(box.Lines("DATA")) > 0 {
			t.Errorf("the server refuses %q: %v, after %q", refused, err, box.Lines(""))
		}
	}
}
