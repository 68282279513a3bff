package refusals

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"
	"regexp"
	"syscall"
)

// fixedPart matches the start of an error of crypto/tls, before anything that the peer has chosen, such as a name.
var fixedPart = regexp.MustCompile(
	`^tls: (client offered only unsupported versions: \[[0-9a-f ]{0,80}\]|[A-Za-z0-9 ,'.-]+)`)

// Handshake returns the cause of a failed TLS handshake, and a sentence about it. Neither has a server name, the
// subject of a certificate, or other text of the peer.
func Handshake(err error) (cause, detail string) {
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "remote error" {
		return "tls_alert", "the client ended the handshake: " + describe(op.Err)
	}
	if _, ok := errors.AsType[tls.RecordHeaderError](err); ok {
		return "not_tls", "the client does not speak TLS on this port"
	}
	switch {
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, os.ErrDeadlineExceeded):
		return "tls_timeout", "the client did not finish the handshake in time"
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, syscall.ECONNRESET),
		errors.Is(err, syscall.EPIPE):
		return "tls_closed", "the client closed the connection; it may not trust the certificate"
	}
	return "tls_failed", describe(err)
}

func describe(err error) string {
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "local error" {
		err = op.Err
	}
	match := fixedPart.FindStringSubmatch(err.Error())
	switch {
	case match == nil:
		return "an error outside of TLS, such as a missing certificate"
	case match[1] == "bad record MAC": // what Go makes of the alert of an OpenSSL client in TLS 1.3
		return "bad record MAC; the client may not trust the certificate"
	}
	return match[1]
}
