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

func (c *Client) classify(base string, err error) error {
	if errors.Is(err, errRedirected) {
		return errRedirected
	}
	var cert *tls.CertificateVerificationError
	untrusted := errors.As(err, &cert)
	var ue *url.Error
	asked := strings.TrimPrefix(base, "https://")
	failed := asked
	if errors.As(err, &ue) {
		to, e := url.Parse(ue.URL)
		if e == nil && to.Host != "" && (untrusted || errors.As(err, new(*net.OpError))) {
			failed = to.Host
		}
		err = ue.Err
	}
	if untrusted {
		advice := "put the pool's ca.pem into the directory of the credential, or use --dir"
		invalid := x509.CertificateInvalidError{}
		switch {
		case errors.As(cert.Err, &invalid) && invalid.Reason == x509.Expired:
			advice = "make new ones with `parley pool renew` and copy them to the nodes"
		case errors.As(cert.Err, new(x509.HostnameError)):
			advice = "if the node has moved, make a new one with `parley pool renew` and copy it to the node"
		case c.dir == "" && failed != asked:
			advice = "nodes before version 0.4 do not pass requests on: use --dir, " +
				"or add the pool's CA to the ca.pem next to the credential"
		case c.dir != "":
			advice = "the node does not belong to the pool in " + c.dir + ". If the pool was restored from a backup, use the directory of the new pool"
		}
		if failed != asked {
			return deadEnd{fmt.Errorf("%s redirects the request to https://%s: %w: %w; %s",
				base, failed, ErrUntrusted, cert.Err, advice)}
		}
		return fmt.Errorf("%s: %w: %v; %s", base, ErrUntrusted, cert.Err, advice)
	}
	var op *net.OpError
	unsent := errors.As(err, &op) && op.Op == "dial"
	if unsent {
		err = op.Err // the message already has the address
	}
	var sys *os.SyscallError
	if errors.As(err, &sys) {
		err = sys.Err
	}
	why := err.Error()
	if errors.As(err, new(tls.RecordHeaderError)) || errors.Is(err, http.ErrSchemeMismatch) {
		why = notHTTPS
	}
	if failed != asked {
		why = "the request is for " + failed + ", which does not answer: " + why
		silent := &unavailable{host: asked, why: why, answered: true}
		if unsent {
			return deadEnd{silent}
		}
		return silent
	}
	network, ok := errors.AsType[net.Error](err)
	timeout := ok && network.Timeout() || errors.Is(err, syscall.EHOSTUNREACH) // nobody answered the address lookup
	return &unavailable{host: asked, why: why, timeout: timeout}
}
