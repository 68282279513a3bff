package eml

import (
	"context"
	"crypto/tls"
	"encoding/base64"
	"encoding/pem"
	"net"
	"net/http/httptest"
	"net/textproto"
	"strings"
	"testing"

	"parley/compliance"
)

// answerSignIn is a server up to the sign-in. It returns the mechanism, and what the client has said in it.
func answerSignIn(conn net.Conn, conf *tls.Config, implicit bool, mechanisms string) (heard string) {
	defer conn.Close()
	if implicit {
		conn = tls.Server(conn, conf)
	}
	c := textproto.NewConn(conn)
	ask := func(line string) string {
		_ = c.PrintfLine("%s", line)
		line, _ = c.ReadLine()
		return line
	}
	hear := func(encoded string) {
		b, _ := base64.StdEncoding.DecodeString(encoded)
		heard += " " + strings.NewReplacer("\x00", "^@", "\x01", "^A").Replace(string(b))
	}
	if ask("220 ready"); !implicit {
		ask("250-hello\r\n250 STARTTLS")
		_ = c.PrintfLine("220 go on")
		c = textproto.NewConn(tls.Server(conn, conf))
		_, _ = c.ReadLine()
	}
	command := ask("250-hello\r\n250 AUTH " + mechanisms)
	words := strings.Fields(command)
	if len(words) < 2 || len(command+"\r\n") > 512 {
		return ""
	}
	if len(words) == 2 && words[1] != "LOGIN" {
		words = append(words, ask("334 "))
	}
	if heard = words[1]; heard == "LOGIN" {
		hear(ask("334 VXNlcm5hbWU6"))
		hear(ask("334 UGFzc3dvcmQ6"))
	} else if hear(words[2]); strings.Contains(heard, "expired") && ask("334 e30=") == "" {
		ask("535 5.7.3 not accepted")
		return heard
	}
	_ = c.PrintfLine("235 ok")
	return heard
}

func TestSignIn(t *testing.T) {
	web := httptest.NewTLSServer(nil) // for its certificate
	defer web.Close()
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: web.Certificate().Raw})
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	long := strings.Repeat("t", 1600)
	for _, c := range []struct {
		address                     string
		implicit                    bool
		offers, token, heard, fails string
	}{
		{"example.com:587", false, "LOGIN PLAIN", "", "PLAIN ^@u^@secret", ""},
		{"example.com:587", false, "LOGIN XOAUTH2", "", "LOGIN u secret", ""},
		{"example.com:465", false, "LOGIN XOAUTH2", "t", "XOAUTH2 user=u^Aauth=Bearer t^A^A", ""},
		{"example.com:2465", true, "login", "", "LOGIN u secret", ""},
		{"example.com:587", false, "XOAUTH2", "expired", "XOAUTH2 user=u^Aauth=Bearer expired^A^A", "5.7.3"},
		{"example.com:587", false, "XOAUTH2", long, "XOAUTH2 user=u^Aauth=Bearer " + long + "^A^A", ""},
		{"example.com:587", false, "XOAUTH2", long + "expired",
			"XOAUTH2 user=u^Aauth=Bearer " + long + "expired^A^A", "5.7.3"},
		{"example.com:587", false, "XOAUTH2", "", "", "token_file"},
		{"example.com:587", false, "PLAIN", "t", "", "password_file"},
		{"other.test:465", false, "LOGIN", "", "", "certificate"},
	} {
		server := compliance.MailServer{Address: c.address, ImplicitTLS: c.implicit, User: "u",
			CA: func() ([]byte, error) { return ca, nil }, Password: func() (string, error) { return "secret", nil }}
		if c.token != "" {
			server.Token = func(context.Context) (string, error) { return c.token, nil }
		}
		heard := make(chan string)
		go func() {
			if conn, err := ln.Accept(); err == nil {
				heard <- answerSignIn(conn, web.TLS, c.implicit || strings.HasSuffix(c.address, ":465"), c.offers)
			}
		}()
		a := NewSMTP(SMTPConfig{Server: server})
		a.dial = func(context.Context, string) (net.Conn, error) { return net.Dial("tcp", ln.Addr().String()) }
		conn, err := a.connect(t.Context())
		if got := <-heard; got != c.heard || (err != nil) != (c.fails != "") || err != nil && !strings.Contains(err.Error(), c.fails) {
			t.Errorf("%+v: the server heard %q; %v", c, got, err)
		}
		if err == nil {
			conn.conn.Close()
		}
	}
}
