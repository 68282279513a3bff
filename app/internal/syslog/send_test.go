package syslog

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net"
	"testing"
	"time"

	"parley/app/internal/pki"
	"parley/compliance"
)

// listen returns the address of a receiver that passes each connection to serve, and closes it then.
func listen(t *testing.T, serve func(net.Conn)) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return // the test has ended
			}
			serve(conn)
			_ = conn.Close()
		}
	}()
	return listener.Addr().String()
}

// certificates returns the settings of a receiver on 127.0.0.1, and of a sender that trusts it.
func certificates(t *testing.T) (server, client *tls.Config) {
	t.Helper()
	ca, err := pki.NewCA("contoso.test", time.Now(), "127.0.0.1", "siem")
	if err != nil {
		t.Fatal(err)
	}
	certificate, key, err := ca.Issue("siem", []string{"127.0.0.1"}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	pair, err := tls.X509KeyPair(certificate, key)
	if err != nil {
		t.Fatal(err)
	}
	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM(ca.CertPEM())
	return &tls.Config{Certificates: []tls.Certificate{pair}}, &tls.Config{RootCAs: trusted}
}

func TestDeliveryNeedsAnAnsweredClose(t *testing.T) {
	const short, long = 20 * time.Millisecond, time.Minute
	batch := bytes.Repeat([]byte("record\n"), 1000)
	server, client := certificates(t)
	strict := server.Clone()
	strict.ClientAuth = tls.RequireAnyClientCert
	// The receivers ignore errors: the result of the sender is what counts.
	readAll := func(c net.Conn) { _, _ = io.Copy(io.Discard, c) }
	readAllWith := func(config *tls.Config) func(net.Conn) {
		return func(c net.Conn) { readAll(tls.Server(c, config)) }
	}
	for _, test := range []struct {
		name             string
		serve            func(net.Conn)
		tls              *tls.Config
		linger, patience time.Duration
		succeeds         bool
	}{
		{"reads to the end", readAll, nil, short, long, true},
		{"reads to the end of TLS", readAllWith(server), client, short, long, true},
		{"closes at once", func(net.Conn) {}, nil, long, long, false},
		{"dies with all records in memory", func(c net.Conn) {
			_, _ = io.CopyN(io.Discard, c, int64(len(batch)))
		}, nil, long, long, false},
		{"stalls, and closes with unread records", func(c net.Conn) {
			_, _ = io.CopyN(io.Discard, c, 10)
			time.Sleep(10 * short)
		}, nil, short, long, false},
		{"stalls, and ends TLS with unread records", func(c net.Conn) {
			secured := tls.Server(c, server)
			_ = secured.Handshake()
			time.Sleep(10 * short)
			_ = secured.Close()
		}, client, short, long, false},
		{"never answers", func(net.Conn) { <-t.Context().Done() }, nil, short, short, false},
		{"is not trusted", readAllWith(server), &tls.Config{RootCAs: x509.NewCertPool()}, short, long, false},
		{"wants a client certificate", readAllWith(strict), client, long, long, false},
		{"expects TLS", readAllWith(server), nil, long, long, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			to := receiver{linger: test.linger, patience: test.patience}
			to.SyslogServer = compliance.SyslogServer{Address: listen(t, test.serve)}
			if test.tls != nil {
				to.TLS = func() (*tls.Config, error) { return test.tls.Clone(), nil }
			}
			if err := to.send(t.Context(), batch); (err == nil) != test.succeeds {
				t.Errorf("error: %v; want success: %v", err, test.succeeds)
			}
		})
	}
}
