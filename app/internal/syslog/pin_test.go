package syslog

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"

	"parley/compliance"
	"parley/compliance/adaptertest"
)

// deliverTo sends one record with some options.
func deliverTo(t *testing.T, env compliance.Env, words string) error {
	t.Helper()
	made, err := Kind.New(env, compliance.NewOptions(options(strings.Fields(words)...)))
	if err != nil {
		t.Fatal(err)
	}
	w, marks := adaptertest.Scene()
	cut, run := adaptertest.Cut(t, w, "siem", marks.Directory, marks.Talk)
	_, err = made.Deliver(t.Context(), cut, run)
	return err
}

// Appliances often come with a self-signed certificate that has only a common name.
func TestPinnedCertificate(t *testing.T) {
	public, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{Subject: pkix.Name{CommonName: "*"}}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, public, key)
	if err != nil {
		t.Fatal(err)
	}
	config := &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{certificate}, PrivateKey: key}}}
	pin, other := fingerprint(sha256.Sum256(certificate)), fingerprint{1}
	for words, want := range map[string]string{
		"tls=true":                                                          "--option fingerprint=" + pin.String(),
		"tls=true fingerprint=" + other.String():                            "has the fingerprint " + pin.String(),
		"tls=true fingerprint=" + pin.String():                              "<nil>",
		"server=siem fingerprint=" + other.String():                         "has the fingerprint " + pin.String(),
		fmt.Sprintf("server=siem fingerprint=%s,sha-256:%x", other, pin[:]): "<nil>",
	} {
		t.Run(words, func(t *testing.T) {
			t.Parallel()
			address := listen(t, func(c net.Conn) { _, _ = io.Copy(io.Discard, tls.Server(c, config)) })
			env := compliance.Env{SyslogServer: func(string) (compliance.SyslogServer, error) {
				settings := func() (*tls.Config, error) { return &tls.Config{}, nil }
				return compliance.SyslogServer{Address: address, TLS: settings}, nil
			}}
			if !strings.HasPrefix(words, "server") {
				words += " address=" + address
			}
			if err := deliverTo(t, env, words); !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("%v, want %q", err, want)
			}
		})
	}
}

func TestClosedConnectionNamesTheOtherFraming(t *testing.T) {
	for framing, other := range map[string]string{"newline": "octet-counting", "octet-counting": "newline"} {
		address := listen(t, func(c net.Conn) { _, _ = io.CopyN(io.Discard, c, 1) })
		err := deliverTo(t, compliance.Env{}, "address="+address+" framing="+framing)
		if !strings.Contains(fmt.Sprint(err), "--option framing="+other) {
			t.Errorf("%s: %v", framing, err)
		}
	}
}
