package apiclient

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"syscall"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/base/class"
	"parley/projections/chat"
)

// ErrUnavailable says that no node could handle the request now: none answered, or none knows a leader.
var ErrUnavailable = errors.New("not available")

// ErrBroken is the ErrUnavailable of a node that ended its answer too early. What it was asked for may have been done.
var ErrBroken = fmt.Errorf("%w", ErrUnavailable)

// errNotNow is the ErrUnavailable of nodes that answer, but cannot handle the request now.
var errNotNow = fmt.Errorf("%w", ErrUnavailable)

// busy is the errNotNow of nodes of which one is too busy and has done nothing.
type busy struct {
	error
	pause time.Duration // that it asks for
}

func (b busy) Unwrap() error { return b.error }

// ErrUntrusted says that no node that answers has a certificate that is trusted.
var ErrUntrusted = errors.New("certificate not trusted")

// ErrElsewhere says that a node has the admin API on another port.
var ErrElsewhere = errors.New("the admin API is on another port")

// otherNode is the advice for a node that does not answer.
func (c *Client) otherNode() string {
	if len(c.names) < 2 {
		return "start the node and try again, or name another one with --server URL"
	}
	return "start the node and try again, or name another one with --server: " + strings.Join(c.names, ", ")
}

// isOtherProtocol recognises the errors of a request to a node's port for SIP or for other nodes. Packages http and tls
// do not export their types.
func isOtherProtocol(err error) bool {
	return strings.Contains(err.Error(), "malformed HTTP") || strings.Contains(err.Error(), "remote error: tls: ")
}

const notHTTPS = "this port is not for HTTPS; use the one of listen.https in the configuration of the node"

// unavailable is the reason why one node cannot handle the request now.
type unavailable struct {
	host, why string
	answered  bool
	timeout   bool          // it has neither answered nor refused
	pause     time.Duration // for which a busy node asks
}

func (u *unavailable) Error() string { return u.host + ": " + u.why }

// summary lists the reasons, each one once.
func summary(failed []*unavailable) string {
	var out []string
	for i, f := range failed {
		hosts := []string{f.host}
		first := true
		for j, g := range failed {
			if g.why == f.why && j != i {
				first = first && j > i
				hosts = append(hosts, g.host)
			}
		}
		if first {
			out = append(out, strings.Join(hosts, ", ")+": "+f.why)
		}
	}
	return strings.Join(out, "; ")
}

// explainUnknown returns an error with advice if a node has refused a request because it does not know its route, one
// of its parameters or one of its fields. Otherwise it returns nil.
func explainUnknown(host string, p *adminapi.Problem) error {
	var unknown string
	switch p.Cause {
	case chat.CauseUnknownRoute:
		unknown = "this request (" + p.Detail + ")"
	case chat.CauseUnknownField:
		unknown = fmt.Sprintf("the field %q of this request", p.Subject)
	case chat.CauseUnknownParameter:
		unknown = fmt.Sprintf("the parameter %q of this request", p.Subject)
	default:
		return nil
	}
	return class.Errorf(p, "the node at %s does not know %s; it probably runs an older version than this program: "+
		"see 'parley manual operate/upgrade'", host, unknown)
}

func (c *Client) classify(base string, err error) error {
	if cert, untrusted := errors.AsType[*tls.CertificateVerificationError](err); untrusted {
		return fmt.Errorf("%s: %w: %w; %s", base, ErrUntrusted, cert.Err, c.adviceOnCertificate(cert.Err))
	}
	if request, ok := errors.AsType[*url.Error](err); ok {
		err = request.Err
	}
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" {
		err = op.Err // the message already has the address
	}
	if sys, ok := errors.AsType[*os.SyscallError](err); ok {
		err = sys.Err
	}
	why := err.Error()
	if errors.As(err, new(tls.RecordHeaderError)) || errors.Is(err, http.ErrSchemeMismatch) {
		why = notHTTPS
	}
	network, ok := errors.AsType[net.Error](err)
	timeout := ok && network.Timeout() || errors.Is(err, syscall.EHOSTUNREACH) // nobody answered the address lookup
	return &unavailable{host: strings.TrimPrefix(base, "https://"), why: why, timeout: timeout}
}

// adviceOnCertificate says what to do about the fault of a node's certificate.
func (c *Client) adviceOnCertificate(fault error) string {
	invalid, isInvalid := errors.AsType[x509.CertificateInvalidError](fault)
	switch {
	case isInvalid && invalid.Reason == x509.Expired:
		return "make new ones with `parley pool renew` and copy them to the nodes"
	case errors.As(fault, new(x509.HostnameError)):
		return "if the node has moved, make a new one with `parley pool renew` and copy it to the node"
	case c.dir != "":
		return "the node does not belong to the pool in " + c.dir +
			". If the pool was restored from a backup, use the directory of the new pool"
	}
	return "put the pool's ca.pem into the directory of the credential, or use --dir"
}
