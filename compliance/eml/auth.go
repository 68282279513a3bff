package eml

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/smtp"
	"slices"
	"strings"

	"parley/compliance"
)

// signIn signs in with a mechanism that the server offers. The connection must be encrypted.
func signIn(ctx context.Context, c *smtp.Client, server *compliance.MailServer) error {
	if server.User == "" {
		return nil
	}
	_, list := c.Extension("AUTH")
	offers := func(mechanism string) bool { return slices.Contains(strings.Fields(strings.ToUpper(list)), mechanism) }
	if server.Token != nil {
		if !offers("XOAUTH2") {
			return fmt.Errorf("the server offers %q, and a token needs XOAUTH2; set password_file instead", list)
		}
		token, err := server.Token(ctx)
		if err != nil {
			return err
		}
		// A server that refuses the token first sends the details, and wants an empty line.
		return c.Auth(clientFirst("XOAUTH2", "user="+server.User+"\x01auth=Bearer "+token+"\x01\x01", ""))
	}
	password, err := server.Password()
	switch {
	case err != nil:
		return err
	case offers("PLAIN") || list == "": // some servers take what they do not announce
		return c.Auth(clientFirst("PLAIN", "\x00"+server.User+"\x00"+password))
	case offers("LOGIN"): // servers word their two questions differently
		return c.Auth(&script{"LOGIN", nil, []string{server.User, password}})
	}
	return fmt.Errorf("the server offers %q, and a password needs PLAIN or LOGIN; for XOAUTH2 set oauth or token_file", list)
}

// maxCommand is the length of a command line that all servers take, with its line end (RFC 5321 section 4.5.3.1.4).
const maxCommand = 512

// clientFirst returns a mechanism that begins with a response of the client. If that would make the command AUTH too
// long, it is sent on a line of its own, after the server's empty challenge (RFC 4954 section 4).
func clientFirst(name, response string, later ...string) *script {
	if len("AUTH "+name+" \r\n")+base64.StdEncoding.EncodedLen(len(response)) > maxCommand {
		return &script{name, nil, append([]string{response}, later...)}
	}
	return &script{name, []byte(response), later}
}

// script is a mechanism whose answers do not depend on the questions.
type script struct {
	name    string
	initial []byte
	answers []string
}

func (s *script) Start(*smtp.ServerInfo) (string, []byte, error) { return s.name, s.initial, nil }

func (s *script) Next(_ []byte, more bool) ([]byte, error) {
	if !more {
		return nil, nil
	}
	if len(s.answers) == 0 {
		return nil, errors.New("the server asks more questions than " + s.name + " has")
	}
	answer := append([]byte{}, s.answers[0]...) // nil would end the exchange
	s.answers = s.answers[1:]
	return answer, nil
}
