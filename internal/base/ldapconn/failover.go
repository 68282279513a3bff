package ldapconn

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/go-ldap/ldap/v3"

	"parley/internal/base/class"
	"parley/internal/base/panics"
)

// Replicas are the servers of one directory, with the account that reads it.
type Replicas struct {
	URLs     []string      // in the order of preference
	CA       []byte        // as in Server
	Timeout  time.Duration // as in Server
	BindDN   string
	Password string
	Outages  *Outages // nil: every call begins with the first server
}

// ErrAnswerLost is for work that must not be repeated: its server has become unavailable, but may have done it.
var ErrAnswerLost = errors.New("the answer of the directory is lost")

// Use connects to a server, binds, and calls work. If the server is unavailable, also in the middle of work, Use starts
// again at the next one. Any other error is final: a refused password that went to each server would count each time.
func (r Replicas) Use(ctx context.Context, work func(*Conn) error) error {
	var failures []string
	for _, url := range r.Outages.order(r.URLs, time.Now()) {
		err := r.useServer(ctx, url, work)
		lost := errors.Is(err, ErrAnswerLost)
		if !lost && !Unavailable(err) {
			r.Outages.end(url)
			return err
		}
		if ctx.Err() == nil {
			r.Outages.record(url)
		}
		if lost || len(r.URLs) == 1 {
			return err
		}
		failures = append(failures, err.Error())
		if ctx.Err() != nil {
			break
		}
	}
	return class.Errorf(ErrUnreachable, "no server of the directory is available: %s", strings.Join(failures, "; "))
}

func (r Replicas) useServer(ctx context.Context, url string, work func(*Conn) error) error {
	c, err := Dial(ctx, Server{URL: url, CA: r.CA, Timeout: r.Timeout})
	if err != nil {
		return err
	}
	defer c.Close()
	err = c.Bind(r.BindDN, r.Password)
	if ldap.IsErrorAnyOf(err, ldap.LDAPResultOperationsError, ldap.LDAPResultUnwillingToPerform, ldap.LDAPResultOther) {
		return class.Errorf(ErrUnreachable, "%w", err) // the server is out of order
	}
	if err != nil {
		return err
	}
	return work(c)
}

// Unavailable reports whether an error concerns one server, so that another server of the directory may do better.
func Unavailable(err error) bool {
	return errors.Is(err, ErrUnreachable) || errors.Is(err, ErrCertificate)
}

// retryAfter is how long a server that was unavailable is asked last.
const retryAfter = time.Minute

// Outages remembers which servers were unavailable, so that callers do not all wait for a server that hangs.
// A nil *Outages remembers nothing.
type Outages struct {
	mu    panics.Mutex
	until map[string]time.Time // by URL
}

func (o *Outages) record(url string) {
	if o == nil {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.until == nil {
		o.until = map[string]time.Time{}
	}
	o.until[url] = time.Now().Add(retryAfter)
}

func (o *Outages) end(url string) {
	if o == nil {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	delete(o.until, url)
}

// order moves the unavailable servers to the end. Once in retryAfter, one caller gets such a server in its usual place,
// and so finds out whether it is back.
func (o *Outages) order(urls []string, now time.Time) []string {
	if o == nil {
		return urls
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	var first, last []string
	for _, url := range urls {
		until, unavailable := o.until[url]
		if now.Before(until) {
			last = append(last, url)
			continue
		}
		if unavailable {
			o.until[url] = now.Add(retryAfter)
		}
		first = append(first, url)
	}
	return slices.Concat(first, last)
}
