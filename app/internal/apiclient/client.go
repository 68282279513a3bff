// Package apiclient calls the admin API for the command line. It finds the nodes of the pool, probes them side by
// side, and sends each request to one node at a time until a node can handle it.
package apiclient

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"slices"
	"time"

	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/internal/base/class"
	"parley/internal/base/wait"
	"parley/log/event"
	"parley/projections/chat"
)

// busyWithin is how long a request is repeated while the nodes are busy.
const busyWithin = 10 * time.Minute

// ElectWithin is a Patience for changes that only the leader makes: a pool without a leader elects one within this time.
const ElectWithin = 5 * time.Second

// askEvery is how often a request with Patience is sent again.
const askEvery = 200 * time.Millisecond

// Timeouts. For a change, a node may wait some seconds for a leader.
const (
	dialTimeout   = 3 * time.Second
	answerTimeout = 20 * time.Second
	slowTimeout   = 5 * time.Minute
)

// maxLine limits a line of a stream in bytes: an event with a long message and its RTF must fit.
const maxLine = 16 << 20

// maxProblem limits the answer to a refused request in bytes: an import of a million rows may have an error for each row.
const maxProblem = 512 << 20

// Client is a connection to the nodes of one pool.
type Client struct {
	warn  func(text string)
	force func(effects []string) error
	urls  []string // URLs of the nodes, in the order in which they are preferred
	dir   string   // of the pool, if the nodes were found there
	names []string // of all nodes in dir
	token string
	http  *http.Client

	slow, unlimited *http.Client // see patientClient

	// before has the URL of listen.https for that of listen.admin. A node that has not restarted since it got the setting answers there.
	before map[string]string

	directory *pooldir.Pool // in which the members of the pool are remembered; nil: nowhere

	addresses      map[string]string // URLs of all nodes in dir by name, also of those that Options.Server excludes
	oneServer      bool              // Options.Server is set
	acceptsUnready bool              // see AcceptUnready
	node           event.NodeID      // see OfNode and StayWith
	memory         *memory
	pace           pace

	purpose string // as in the options
	broken  error  // see Failing
}

// Request is one request to the API.
type Request struct {
	Method string
	Path   []string // path segments after the API's prefix, not escaped
	Query  url.Values
	Body   any    // JSON; nil: none
	Slow   bool   // it may take minutes
	Key    string // idempotency key, so that a change takes effect once even if several nodes get it

	// Unlimited makes Do wait for the answer for as long as the node gives signs of life. It is for work whose time
	// grows with the log, and which the node abandons if the client hangs up.
	Unlimited bool
	// KeepAlive makes Do ask for empty lines until the answer, so that no proxy closes the request as idle. The route
	// must have adminapi.KeepAliveParam.
	KeepAlive bool

	// Patience is how long the request is repeated while the nodes answer, but none can handle it, for example because the leadership
	// changes. Only for requests that may take effect twice.
	Patience time.Duration

	// Upload opens the body of a request that is too large for memory. It is called for each node that is tried.
	Upload func() (io.ReadCloser, error)
	// Unconfirmed, if set, is called with the nodes that did not show a change yet when it was answered, and the reasons.
	Unconfirmed func(nodes string)
	// More, if set, is called with each value of adminapi.MoreHeader.
	More func(next string)

	thorough bool // a read that waits for the timelines of all nodes as long as a change does
}

// Do sends the request to the first node that can handle it, and decodes the answer into out. It skips nodes that do
// not answer or know no leader. The error is an *adminapi.Problem, or of class ErrUnavailable.
func (c *Client) Do(ctx context.Context, r Request, out any) error {
	if r.KeepAlive {
		return c.doKeptAlive(ctx, r, out)
	}
	h := c.http
	if r.Slow || r.Unlimited {
		h = c.patientClient(r)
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

// patientClient returns the HTTP client for a request that may take minutes. A read has no time limit while its node
// gives signs of life: its time can grow with the audit log, and the next node would only start the same work again.
func (c *Client) patientClient(r Request) *http.Client {
	if r.Unlimited || r.Method == http.MethodGet {
		return c.unlimited
	}
	return c.slow
}

// Stream sends the request and calls line for each line of the answer, without its line end. It returns a problem in
// the stream as an error.
func (c *Client) Stream(ctx context.Context, r Request, line func([]byte) error) error {
	return c.try(ctx, c.patientClient(r), r, func(resp *http.Response) error {
		s := bufio.NewScanner(resp.Body)
		s.Buffer(nil, maxLine)
		s.Split(func(data []byte, atEOF bool) (int, []byte, error) {
			return bufio.ScanLines(data, atEOF && s.Err() == nil) // half a line would hide why the answer broke off
		})
		for s.Scan() {
			if bytes.HasPrefix(s.Bytes(), []byte(`{"problem":`)) {
				var v struct {
					Problem adminapi.Problem `json:"problem"`
				}
				if err := json.Unmarshal(s.Bytes(), &v); err != nil {
					return fmt.Errorf("read the answer of %s: %w", resp.Request.URL.Host, err)
				}
				return &v.Problem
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
	for _, text := range h.Values(adminapi.WarningHeader) {
		if c.warn != nil {
			c.warn(text)
		}
	}
}

// Download sends the request and copies the answer, which is a file, to w.
func (c *Client) Download(ctx context.Context, r Request, w io.Writer) error {
	return c.try(ctx, c.patientClient(r), r, func(resp *http.Response) error {
		var end zipEnd
		_, err := io.Copy(w, io.TeeReader(resp.Body, &end))
		if problem := end.problem(); problem != nil && resp.Header.Get("Content-Type") == "application/zip" {
			return fmt.Errorf("the download broke off: %w", problem)
		}
		if _, local := errors.AsType[*os.PathError](err); err != nil && !local && ctx.Err() == nil {
			return class.Errorf(ErrBroken, "the answer of %s broke off; if the node ended it, its log says why: %w", resp.Request.URL.Host, err)
		}
		return err
	})
}

// try sends a request, and again with force=true once its losses are confirmed. The parameter is never sent unasked,
// because nodes of 0.7 refuse it.
func (c *Client) try(ctx context.Context, h *http.Client, r Request, use func(*http.Response) error) error {
	err := c.tryPatiently(ctx, h, r, use)
	problem, refused := errors.AsType[*adminapi.Problem](err)
	if !refused || problem.Code != string(chat.CodeNeedsForce) || c.force == nil {
		return err
	}
	if err := c.force(problem.Effects); err != nil {
		return err
	}
	query := url.Values{}
	maps.Copy(query, r.Query)
	query.Set("force", "true")
	r.Query = query
	return c.tryPatiently(ctx, h, r, use)
}

func (c *Client) tryPatiently(ctx context.Context, h *http.Client, r Request, use func(*http.Response) error) error {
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
	var unfit error
	for base, err := range c.currentCandidates(ctx, h, r) {
		var resp *http.Response
		if err == nil {
			resp, err = c.sendToNode(ctx, h, base, r, body)
		}
		if ctx.Err() == nil {
			c.memory.record(base, err)
		}
		if err == nil {
			err = use(resp)
			resp.Body.Close() //nolint:errcheck // the body was read, or is not needed
			if hang, ok := errors.AsType[silence](err); ok {
				host := resp.Request.URL.Host
				c.memory.record(base, &unavailable{host: host})
				return class.Errorf(ErrBroken, "%s has stopped answering: %v; %s", host, hang, c.otherNode())
			}
			return err
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
		var u *unavailable
		switch {
		case isUnfit(err):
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
	if len(c.urls) == 1 && isOtherProtocol(failed[0]) {
		return class.Errorf(ErrUnavailable, "%s does not answer as the admin API does: %s; check that this is the "+
			"port of listen.https or listen.admin, and try again", failed[0].host, failed[0].why)
	}
	if len(c.urls) == 1 {
		return class.Errorf(ErrUnavailable, "%s does not answer: %s; %s", failed[0].host, failed[0].why, c.otherNode())
	}
	return class.Errorf(ErrUnavailable, "no node answers: %s; start the pool, or try again when a majority of its voters runs", summary(failed))
}
