package refusals

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"
)

func TestNoiseHidesNoOtherPeerOrCause(t *testing.T) {
	var out strings.Builder
	began := time.Unix(0, 0)
	l := New(slog.New(slog.NewTextHandler(&out, nil)), began)
	expect := func(lines int, text string) {
		t.Helper()
		if got := strings.Count(out.String(), text); got != lines {
			t.Errorf("%d lines with %q, want %d:\n%s", got, text, lines, &out)
		}
	}
	for i := range 1000 {
		l.Add(Refusal{Message: "m", Cause: "same", Peer: fmt.Sprint("192.0.2.1:", i)})
		l.Add(Refusal{Message: "m", Cause: "varied", Peer: "192.0.2.1:1", User: fmt.Sprint(i)})
		l.Add(Refusal{Message: "m", Cause: "everybody", Peer: fmt.Sprintf("[2001:db8::%d]:1", i)})
	}
	expect(1, "cause=same")
	expect(maxOfHostInCause, "cause=varied")
	expect(maxOfCause, "cause=everybody")
	l.Add(Refusal{Message: "m", Cause: "varied", Peer: "192.0.2.2:1"})
	l.Add(Refusal{Message: "m", Cause: "rare", Peer: "192.0.2.1:1"})
	expect(1, "peer=192.0.2.2:1 cause=varied")
	expect(1, "cause=rare")
	if b := l.budgets[cause{"m", "everybody"}]; len(b.written)+len(b.ofHost) > 2*maxOfCause {
		t.Errorf("it remembers %d lines and %d hosts", len(b.written), len(b.ofHost))
	}

	l.Tick(began.Add(period - 1))
	expect(0, "count=")
	l.Tick(began.Add(period))
	expect(3, "count=")
	expect(1, "cause=same count=999")
	expect(1, "cause=everybody count=970")
	l.Add(Refusal{Message: "m", Cause: "same", Peer: "192.0.2.1:1"})
	expect(2, "cause=same\n")
}

func TestHandshakeHasNoTextOfThePeer(t *testing.T) {
	for err, want := range map[error]string{
		io.EOF: "tls_closed",
		&net.OpError{Op: "local error", Err: tls.AlertError(20)}:                    "may not trust",
		&net.OpError{Op: "remote error", Err: tls.AlertError(48)}:                   "unknown certificate authority",
		errors.New("tls: client offered only unsupported versions: [302 301]"):      "versions: [302 301]",
		errors.New(`tls: client requested unsupported protocols (["Zanzibar"])`):    "unsupported protocols",
		errors.New(`tls: failed to parse client certificate: x509: "Zanzibar"`):     "parse client certificate",
		errors.New(`acme: host Zanzibar is not configured`):                         "tls_failed",
		fmt.Errorf("%w", tls.RecordHeaderError{Msg: "Zanzibar is not a handshake"}): "not_tls",
	} {
		cause, detail := Handshake(err)
		if got := cause + " " + detail; !strings.Contains(got, want) || strings.Contains(got, "Zanzibar") {
			t.Errorf("%v: %s", err, got)
		}
	}
}

func TestErrorsAmongAnswers(t *testing.T) {
	answer := func(status, method string) string {
		return "SIP/2.0 " + status + "\r\nCSeq: 1 " + method + "\r\nContent-Length: 0\r\n\r\n"
	}
	all := answer("200 OK", "INFO") + answer("401 Unauthorized", "REGISTER") + answer("403 Not Joined", "INFO") +
		answer("503 Service Unavailable", "OPTIONS") + answer("400 Malformed XCCOS: Zanzibar", "INFO") +
		answer("403 The User Name Is zanzibar", "REGISTER") + answer("501 Not Implemented", "NEGOTIATE")
	var got []string
	for _, m := range Errors([]byte(all), "") {
		got = append(got, Status(m))
	}
	if want := "403 Not Joined, 400 Malformed XCCOS, 403"; strings.Join(got, ", ") != want {
		t.Errorf("%q", got)
	}
	if len(Errors([]byte(answer("401 Unauthorized", "REGISTER")), "bad_credentials")) != 1 {
		t.Error("a challenge after a wrong password is no refusal")
	}
}
