package mailforward

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"parley/internal/front/usermail"
)

func TestWhichRequestsAreSent(t *testing.T) {
	const mail = `{"server":"mx:25","from":"chat@mail.test","to":"ann@mail.test","message":"aGk="}`
	node := &tls.ConnectionState{VerifiedChains: [][]*x509.Certificate{{}}}
	for name, c := range map[string]struct {
		from      *tls.ConnectionState
		body      string
		objection error
		isSent    bool
	}{
		"of a node":             {node, mail, nil, true},
		"without a certificate": {new(tls.ConnectionState), mail, nil, false},
		"for another server":    {node, strings.Replace(mail, "mx:25", "mx:587", 1), nil, false},
		"in a restored pool":    {node, mail, errors.New("a copy"), false},
		"cut short":             {node, mail[:30], nil, false},
	} {
		isSent := false
		sender := &usermail.Sender{From: "chat@mail.test", Objection: func() error { return c.objection }}
		sender.Deliver = func(context.Context, string, string, []byte) error {
			isSent = true
			return nil
		}
		r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, Path, strings.NewReader(c.body))
		r.TLS = c.from
		(&Forwarder{Server: "mx:25", Sender: sender}).ServeHTTP(httptest.NewRecorder(), r)
		if isSent != c.isSent {
			t.Errorf("%s: sent is %v", name, isSent)
		}
	}
}
