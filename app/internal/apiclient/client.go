// Package apiclient calls the admin API for the command line. It finds the nodes of the pool, and tries them in turn until
// a node can handle the request.
package apiclient

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/internal/base/class"
	"parley/internal/base/wait"
	"parley/internal/text/userinput"
	"parley/projections/chat"
	"parley/webfront/admin"
	"parley/webfront/answer"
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

// busyWithin is how long a request is repeated while the nodes are busy.
const busyWithin = 10 * time.Minute

// ElectWithin is a Patience for changes that only the leader makes: a pool without a leader elects one within this time.
const ElectWithin = 5 * time.Second

// askEvery is how often a request with Patience is sent again.
const askEvery = 200 * time.Millisecond

// ErrUntrusted says that no node that answers has a certificate that is trusted.
var ErrUntrusted = errors.New("certificate not trusted")

// ErrElsewhere says that a node has the admin API on another port.
var ErrElsewhere = errors.New("the admin API is on another port")

// Timeouts. For a change, a node may wait some seconds for a leader.
const (
	dialTimeout   = 3 * time.Second
	answerTimeout = 20 * time.Second
	// A stream may search a long log before its first line.
	streamTimeout = 5 * time.Minute
)

// maxLine limits a line of a stream in bytes: an event with a long message and its RTF must fit.
const maxLine = 16 << 20

// maxProblem limits the answer to a refused request in bytes: an import of a million rows may have an error for each row.
const maxProblem = 512 << 20

// Client is a connection to the nodes of one pool.
type Client struct {
	warn  func(text string)
	urls  []string // URLs of the nodes, in the order in which they are tried
	dir   string   // of the pool, if the nodes were found there
	names []string // of all nodes in dir
	token string
	http  *http.Client
	slow  *http.Client // for streams

	// before has the URL of listen.https for that of listen.admin. A node that has not restarted since it got the setting answers there.
	before map[string]string

	askAgainWithin time.Duration // see sendUntilServed

	credentials string // as in the options
	purpose     string // the same
	broken      error  // see Failing
}

// nodeName matches the names that pool init gives.
var nodeName = regexp.MustCompile(`^n[0-9]+$`)

// Options say where the pool is, and how to sign in.
type Options struct {
	Warn        func(text string) // gets the warnings of nodes about requests; may be nil
	Server      string            // URL or HOST:PORT; with Dir it can also be the name of a node
	Before      string            // HOST:PORT of listen.https, if Server is the address in listen.admin
	Credentials string            // file with an admin token
	Dir         string            // directory of a sandbox or of pool init
	Purpose     string            // of the reads, for their records; may be empty
}

// New finds the nodes and the credential.
func New(o Options) (*Client, error) {
	c := &Client{dir: o.Dir, credentials: o.Credentials, purpose: o.Purpose, warn: o.Warn, before: map[string]string{}}
	c.askAgainWithin = askAgainWithin
	caFile := ""
	if o.Dir != "" {
		p, err := pooldir.Open(o.Dir)
		if err != nil {
			return nil, err
		}
		if o.Credentials == "" {
			o.Credentials = p.Token()
		}
		caFile = p.CA()
		for _, n := range p.Nodes {
			cfg, err := n.Load(nil)
			if err != nil {
				return nil, err
			}
			if cfg.Listen.HTTPS != "" {
				c.names = append(c.names, n.ID)
			}
			if cfg.Listen.HTTPS != "" && (o.Server == "" || o.Server == n.ID) {
				u := "https://" + Reachable(cfg.AdminAPI())
				if c.urls = append(c.urls, u); cfg.Listen.Admin != "" {
					c.before[u] = "https://" + Reachable(cfg.Reached(cfg.Listen.HTTPS))
				}
			}
		}
	}
	// A name such as n9 is a mistyped node, and must not be looked up in DNS. Other words may be hosts.
	if len(c.urls) == 0 && len(c.names) > 0 && nodeName.MatchString(o.Server) {
		return nil, fmt.Errorf("the pool in %s has no node %q with an HTTPS address; use one of %s, or https://HOST:PORT", o.Dir, o.Server, strings.Join(c.names, ", "))
	}
	if o.Server != "" && len(c.urls) == 0 {
		u, err := serverURL(o.Server)
		if err != nil {
			return nil, err
		}
		if c.urls = []string{u}; o.Before != "" {
			c.before[u] = "https://" + o.Before
		}
	}
	if len(c.urls) == 0 {
		return nil, fmt.Errorf("no node in %s has an HTTPS address; set listen.https in its configuration", o.Dir)
	}
	if o.Credentials == "" {
		return nil, errors.New("no credential; give one with --credentials FILE, or the pool's directory with --dir DIR")
	}
	var err error
	if c.token, err = readToken(o.Credentials); err != nil {
		return nil, err
	}
	if caFile == "" { // a copied credential has the pool's CA next to it; a public certificate needs none
		if f := filepath.Join(filepath.Dir(o.Credentials), pooldir.CAFile); fileExists(f) {
			caFile = f
		}
	}
	trust, err := pki.Client(caFile)
	if err != nil {
		return nil, err
	}
	c.http, c.slow = newHTTP(trust, answerTimeout), newHTTP(trust, streamTimeout)
	return c, nil
}

func newHTTP(trust *tls.Config, answer time.Duration) *http.Client {
	return &http.Client{
		Transport: &http.Transport{
			DialContext:           (&net.Dialer{Timeout: dialTimeout}).DialContext,
			TLSClientConfig:       trust,
			TLSHandshakeTimeout:   dialTimeout,
			MaxIdleConnsPerHost:   16, // for requests side by side: a handshake costs more than most of them
			ResponseHeaderTimeout: answer,
			ExpectContinueTimeout: answer, // a node can refuse an upload before it is sent
		},
		// A node before version 0.4 redirects a change of the membership to the leader. That is safe: the address
		// comes from a node with a trusted certificate, and the leader needs one too.
		CheckRedirect: func(r *http.Request, via []*http.Request) error {
			if len(via) > 3 {
				return errors.New("the request was redirected more than three times")
			}
			if r.URL.Scheme != "https" {
				return fmt.Errorf("the request was redirected to %s, which is not an HTTPS address", r.URL)
			}
			r.Header.Set("Authorization", via[0].Header.Get("Authorization"))
			return nil
		},
	}
}

func fileExists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

// Reachable turns an address to listen on into an address to call: a wildcard address becomes one of this machine.
func Reachable(addr string) string {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return addr
	}
	if ip := net.ParseIP(host); host == "" || ip != nil && ip.IsUnspecified() {
		host = "127.0.0.1"
	}
	return net.JoinHostPort(host, port)
}

func serverURL(s string) (string, error) {
	if !strings.Contains(s, "://") {
		s = "https://" + s
	}
	u, err := url.Parse(s)
	if err != nil || u.Scheme != "https" || u.Host == "" || (u.Path != "" && u.Path != "/") {
		return "", fmt.Errorf("%q is not the URL of an admin API; use https://HOST:PORT", s)
	}
	return "https://" + u.Host, nil
}

func readToken(file string) (string, error) {
	text, err := userinput.File(file)
	if err != nil {
		return "", fmt.Errorf("read credential: %w", err)
	}
	t := userinput.Trim(text)
	if t == "" || strings.ContainsAny(t, " \t\r\n") {
		return "", fmt.Errorf("read credential %s: the file must have one admin token, and nothing else", file)
	}
	return t, nil
}

// Request is one request to the API.
type Request struct {
	Method string
	Path   []string // path segments after the API's prefix, not escaped
	Query  url.Values
	Body   any    // JSON; nil: none
	Slow   bool   // it may take minutes
	Key    string // idempotency key, so that a change takes effect once even if several nodes get it

	// Patience is how long the request is repeated while the nodes answer, but none can handle it, for example because the leadership
	// changes. Only for requests that may take effect twice.
	Patience time.Duration

	// Upload opens the body of a request that is too large for memory. It is called for each node that is tried.
	Upload func() (io.ReadCloser, error)
	// Unconfirmed, if set, is called with the nodes that did not show a change yet when it was answered, and the reasons.
	Unconfirmed func(nodes string)
}

// Do sends the request to the first node that can handle it, and decodes the answer into out. It skips nodes that do
// not answer or know no leader. The error is an *admin.Problem, or of class ErrUnavailable.
func (c *Client) Do(ctx context.Context, r Request, out any) error {
	h := c.http
	if r.Slow {
		h = c.slow
	}
	return c.try(ctx, h, r, func(resp *http.Response) error {
		if out == nil {
			return nil
		}
		if err := json.NewDecoder(resp.Body).Decode(out); err != nil {
			return fmt.Errorf("read the answer of %s: %w", resp.Request.URL.Host, err)
		}
		return nil
	})
}

// Status asks for the status of all nodes. A node that is cut off, or does not belong to the pool, knows no leader: then
// the answer of one that knows it is taken, if there is one.
func (c *Client) Status(ctx context.Context) (all []admin.NodeStatus, err error) {
	r := Get(nil, "status")
	led := func(all []admin.NodeStatus) bool {
		return slices.ContainsFunc(all, func(n admin.NodeStatus) bool { return n.State == admin.StateLeader })
	}
	if err := c.Do(ctx, r, &all); err != nil || led(all) || len(c.urls) == 1 {
		return all, err
	}
	answers := make([][]admin.NodeStatus, len(c.urls))
	var wg sync.WaitGroup
	for i := range c.urls {
		one := *c
		one.urls = c.urls[i : i+1]
		wg.Go(func() {
			if one.Do(ctx, r, &answers[i]) != nil {
				answers[i] = nil // it is down: the others say so
			}
		})
	}
	wg.Wait()
	if i := slices.IndexFunc(answers, led); i >= 0 {
		return answers[i], nil
	}
	// A node with an empty disk knows only the founders, and not the nodes that have the data.
	return slices.MaxFunc(append([][]admin.NodeStatus{all}, answers...), func(a, b []admin.NodeStatus) int { return cmp.Compare(len(a), len(b)) }), nil
}

// Stream sends the request and calls line for each line of the answer, without its line end. It returns a problem in
// the stream as an error.
func (c *Client) Stream(ctx context.Context, r Request, line func([]byte) error) error {
	return c.try(ctx, c.slow, r, func(resp *http.Response) error {
		s := bufio.NewScanner(resp.Body)
		s.Buffer(nil, maxLine)
		for s.Scan() {
			if bytes.HasPrefix(s.Bytes(), []byte(`{"problem":`)) {
				var v struct {
					Problem *admin.Problem `json:"problem"`
				}
				if err := json.Unmarshal(s.Bytes(), &v); err != nil {
					return fmt.Errorf("read the answer of %s: %w", resp.Request.URL.Host, err)
				}
				return v.Problem
			}
			if err := line(s.Bytes()); err != nil {
				return err
			}
		}
		if err := s.Err(); err != nil && ctx.Err() == nil {
			return class.Errorf(ErrBroken, "the connection to %s broke: %w", resp.Request.URL.Host, err)
		}
		c.passWarnings(resp.Trailer)
		return ctx.Err()
	})
}

func (c *Client) passWarnings(h http.Header) {
	for _, text := range h.Values(admin.WarningHeader) {
		if c.warn != nil {
			c.warn(text)
		}
	}
}

// Download sends the request and copies the answer, which is a file, to w.
func (c *Client) Download(ctx context.Context, r Request, w io.Writer) error {
	return c.try(ctx, c.slow, r, func(resp *http.Response) error {
		_, err := io.Copy(w, resp.Body)
		if _, local := errors.AsType[*os.PathError](err); err != nil && !local && ctx.Err() == nil {
			return class.Errorf(ErrBroken, "the answer of %s broke off; if the node ended it, its log says why: %w", resp.Request.URL.Host, err)
		}
		return err
	})
}

func (c *Client) try(ctx context.Context, h *http.Client, r Request, use func(*http.Response) error) error {
	if c.broken != nil {
		return c.broken
	}
	for began, told := time.Now(), false; ; {
		err := c.tryOnce(ctx, h, r, use)
		patience, pause := r.Patience, askEvery
		if b, ok := errors.AsType[busy](err); ok {
			if patience, pause = busyWithin, b.pause; !told && c.warn != nil {
				c.warn("the pool is busy, and people who are chatting go first: waiting")
			}
			told = true
		}
		if !errors.Is(err, errNotNow) || time.Since(began) >= patience || wait.Sleep(ctx, pause) != nil {
			return err
		}
	}
}

func (c *Client) tryOnce(ctx context.Context, h *http.Client, r Request, use func(*http.Response) error) error {
	var body []byte
	if r.Body != nil {
		var err error
		if body, err = json.Marshal(r.Body); err != nil {
			return err
		}
	}
	var failed []*unavailable
	var unfit error // other nodes may have a certificate that is trusted, or the API at the known address
	for _, base := range c.urls {
		resp, err := c.sendUntilServed(ctx, h, base, r, body)
		if err == nil {
			err = use(resp)
			resp.Body.Close() //nolint:errcheck // the body was read, or is not needed
			return err
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
		var u *unavailable
		switch {
		case errors.Is(err, ErrUntrusted) || errors.Is(err, ErrElsewhere):
			unfit = err
			continue
		case !errors.As(err, &u):
			return err
		}
		failed = append(failed, u)
	}
	if i := slices.IndexFunc(failed, func(u *unavailable) bool { return u.pause > 0 }); i >= 0 {
		return busy{class.Errorf(errNotNow, "no node can do this now: %s", summary(failed)), failed[i].pause}
	}
	if len(c.urls) == 1 && len(failed) == 1 && failed[0].answered {
		return class.Errorf(errNotNow, "%s cannot do this now: %s; `parley pool status` shows the nodes", failed[0].host, failed[0].why)
	}
	if slices.ContainsFunc(failed, func(u *unavailable) bool { return u.answered }) {
		return class.Errorf(errNotNow, "no node can do this now: %s; `parley pool status` shows the nodes", summary(failed))
	}
	if unfit != nil {
		return unfit
	}
	if len(c.urls) == 1 && failed[0].why == notHTTPS {
		return class.Errorf(ErrUnavailable, "%s: %s", failed[0].host, notHTTPS)
	}
	if len(c.urls) == 1 && otherProtocol.MatchString(failed[0].why) {
		return class.Errorf(ErrUnavailable, "%s does not answer as the admin API does: %s; check that this is the "+
			"port of listen.https or listen.admin, and try again", failed[0].host, failed[0].why)
	}
	if len(c.urls) == 1 {
		return class.Errorf(ErrUnavailable, "%s does not answer: %s; %s", failed[0].host, failed[0].why, c.otherNode())
	}
	return class.Errorf(ErrUnavailable, "no node answers: %s; start the pool, or try again when a majority of its voters runs", summary(failed))
}

// otherNode is the advice for a node that does not answer.
func (c *Client) otherNode() string {
	if len(c.names) < 2 {
		return "start the node and try again, or name another one with --server URL"
	}
	return "start the node and try again, or name another one with --server: " + strings.Join(c.names, ", ")
}

// otherProtocol matches the errors of a request to a node's port for SIP or for other nodes.
var otherProtocol = regexp.MustCompile(`malformed HTTP|remote error: tls: `)

const notHTTPS = "this port is not for HTTPS; use the one of listen.https in the configuration of the node"

// unavailable is the reason why one node cannot handle the request now.
type unavailable struct {
	host, why string
	answered  bool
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

// sendToNode is send, also to the address that the node had before listen.admin.
func (c *Client) sendToNode(ctx context.Context, h *http.Client, base string, r Request, body []byte) (*http.Response, error) {
	resp, err := c.send(ctx, h, base, r, body)
	silent := func(err error) bool {
		u, ok := errors.AsType[*unavailable](err)
		return ok && !u.answered
	}
	if before := c.before[base]; before != "" && silent(err) {
		if resp, err := c.send(ctx, h, before, r, body); !silent(err) && !errors.Is(err, ErrElsewhere) {
			return resp, err
		}
	}
	return resp, err
}

// errNoInPath says that a node is older than version 0.4, and takes names only in the path.
var errNoInPath = errors.New("the node does not know the parameter " + answer.InPath)

// send sends the request to one address. It returns only successful answers; the caller must close the body.
func (c *Client) send(ctx context.Context, h *http.Client, base string, r Request, body []byte) (*http.Response, error) {
	resp, err := c.roundTrip(ctx, h, base, namesInQuery(r), body)
	if errors.Is(err, errNoInPath) {
		return c.roundTrip(ctx, h, base, r, body)
	}
	return resp, err
}

// namesInQuery moves the names that a proxy may refuse or rewrite from the path of a request into its query.
func namesInQuery(r Request) Request {
	query := url.Values{}
	maps.Copy(query, r.Query)
	r.Path, r.Query = slices.Clone(r.Path), query
	for i, name := range r.Path {
		if answer.UnsafeInPath(name) {
			r.Path[i] = answer.Placeholder
			query.Add(answer.InPath, name)
		}
	}
	return r
}

// roundTrip is send for a request as it is.
func (c *Client) roundTrip(ctx context.Context, h *http.Client, base string, r Request,
	body []byte) (*http.Response, error) {
	segments := make([]string, len(r.Path))
	for i, s := range r.Path {
		segments[i] = answer.EscapeSegment(s)
	}
	u := base + admin.Prefix + "/" + strings.Join(segments, "/")
	if c.purpose != "" && r.Method == http.MethodGet {
		query := url.Values{"purpose": {c.purpose}}
		maps.Copy(query, r.Query)
		r.Query = query
	}
	if len(r.Query) > 0 {
		u += "?" + r.Query.Encode()
	}
	var content io.Reader = bytes.NewReader(body)
	if r.Upload != nil {
		file, err := r.Upload()
		if err != nil {
			return nil, err
		}
		content = file // the transport closes it
	}
	req, err := http.NewRequestWithContext(ctx, r.Method, u, content)
	if err != nil {
		return nil, err
	}
	if r.Upload != nil {
		req.Header.Set("Content-Type", "application/x-ndjson")
		req.Header.Set("Expect", "100-continue")
	}
	req.Header.Set("Authorization", "Bearer "+c.token)
	if body != nil {
		req.Header.Set("Content-Type", "application/json")
	}
	if r.Key != "" {
		req.Header.Set(admin.KeyHeader, r.Key)
	}
	resp, err := h.Do(req)
	if err != nil {
		return nil, c.classify(base, err)
	}
	if resp.StatusCode < 300 {
		c.passWarnings(resp.Header)
		if nodes := resp.Header.Get(admin.UnconfirmedHeader); nodes != "" && r.Unconfirmed != nil {
			r.Unconfirmed(nodes)
		}
		return resp, nil
	}
	defer resp.Body.Close() //nolint:errcheck // the body was read
	p := &admin.Problem{}
	if err := json.NewDecoder(io.LimitReader(resp.Body, maxProblem)).Decode(p); err != nil || p.Detail == "" {
		if resp.StatusCode == http.StatusRequestEntityTooLarge {
			return nil, fmt.Errorf("%s answered %s: a proxy limits the size of requests; name a node itself with --server, or see docs/moving-in.md", base, resp.Status)
		}
		if resp.StatusCode >= http.StatusBadGateway && resp.StatusCode <= http.StatusGatewayTimeout {
			why := "a proxy answered " + resp.Status + " in the place of a node"
			return nil, &unavailable{host: req.URL.Host, why: why, answered: true}
		}
		return nil, fmt.Errorf("%s answered %s, which is not an answer of the admin API; give the HTTPS address of a node (listen.https)", base, resp.Status)
	}
	if errors.Is(p, chat.ErrUnavailable) {
		return nil, &unavailable{req.URL.Host, p.Detail, true, time.Duration(p.RetryAfter) * time.Second}
	}
	if strings.HasSuffix(p.Detail, ` has no parameter "`+answer.InPath+`"`) { // the text of all versions
		return nil, errNoInPath
	}
	if err := explainOlderNode(req.URL.Host, p); err != nil {
		return nil, err
	}
	if p.Detail == admin.Elsewhere {
		return nil, class.Errorf(ErrElsewhere, "%s: %s, with which the node was started", req.URL.Host, p.Detail)
	}
	if p.Status == http.StatusUnauthorized {
		return nil, class.Errorf(p, "%s does not accept the credential: it is unknown, expired or revoked; give another one with --credentials FILE", base)
	}
	return nil, p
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
	if errors.As(err, new(tls.RecordHeaderError)) || strings.Contains(why, "HTTP response to HTTPS client") {
		why = notHTTPS
	}
	if failed != asked {
		silent := &unavailable{asked, "the request is for " + failed + ", which does not answer: " + why, true, 0}
		if unsent {
			return deadEnd{silent}
		}
		return silent
	}
	return &unavailable{asked, why, false, 0}
}
