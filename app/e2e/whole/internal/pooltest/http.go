package pooltest

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"regexp"
	"strings"
	"testing"
	"time"
)

// The beginnings of the paths of the HTTP APIs.
const (
	AdminAPI = "/api/v1"
	WebAPI   = "/chat/v1"
	BotAPI   = "/bots/v1"
)

// A Reply is the answer to an HTTP request.
type Reply struct {
	Status int // 0: there was no complete answer, and Text says why
	Header http.Header
	Text   string
}

// OK reports whether the request has succeeded.
func (r Reply) OK() bool { return r.Status/100 == 2 }

// Failed reports whether the connection or the node has failed. That is neither a success nor a refusal.
func (r Reply) Failed() bool { return r.Status == 0 || r.Status >= http.StatusInternalServerError }

func (r Reply) String() string { return fmt.Sprintf("%d %.600s", r.Status, strings.TrimSpace(r.Text)) }

// Decode returns the JSON document of a successful answer.
func Decode[T any](t testing.TB, r Reply) (document T) {
	t.Helper()
	if err := json.Unmarshal([]byte(r.Text), &document); err != nil || !r.OK() {
		t.Fatalf("cannot decode the answer %v: %v", r, err)
	}
	return document
}

// DecodeLines returns the values of a text that has one JSON document in each line.
func DecodeLines[T any](t testing.TB, text string) (values []T) {
	t.Helper()
	for line := range strings.Lines(text) {
		if strings.TrimSpace(line) != "" {
			values = append(values, Decode[T](t, Reply{Status: http.StatusOK, Text: line}))
		}
	}
	return values
}

// A Client sends requests to one HTTP API of a pool. A request is written "METHOD PATH BODY", where the path omits the
// API's prefix and the body is optional.
type Client struct {
	Node          *Node  // nil, or while that node is down: the first running node
	Prefix        string // such as WebAPI
	Authorization string
	Cookies       http.CookieJar

	// RepeatsOnlyWhenBusy is for a pool that nothing disturbs. Status 503 is then the final answer, unless the node
	// sheds load, as it may on a busy machine.
	RepeatsOnlyWhenBusy bool
	// Observe, unless nil, is called with each request and its answer, and for each stream that does not open.
	Observe func(request string, reply Reply)

	pool *Pool
}

// Admin returns a client of the admin API, for the administrator in the nodes' configuration.
func (p *Pool) Admin() *Client { return p.WithToken(AdminAPI, p.Token) }

// WithToken returns a client that sends a bearer token to the admin API or the bots' API.
func (p *Pool) WithToken(prefix, token string) *Client {
	return &Client{pool: p, Prefix: prefix, Authorization: "Bearer " + token}
}

// WithPassword returns a client of the bots' API that sends a user's password, as is needed to ask for a token.
func (p *Pool) WithPassword(user, password string) *Client {
	credentials := base64.StdEncoding.EncodeToString([]byte(user + ":" + password))
	return &Client{pool: p, Prefix: BotAPI, Authorization: "Basic " + credentials}
}

// NewAdmin issues a token, and returns its client. An administrator who is not a user needs roles.
func (p *Pool) NewAdmin(name string, roles ...string) *Client {
	p.t.Helper()
	token := rand.Text()
	fields := fmt.Sprintf(`"admin":%q,"sha256":"%x"`, name, sha256.Sum256([]byte(token)))
	if len(roles) > 0 {
		fields += `,"roles":["` + strings.Join(roles, `","`) + `"]`
	}
	p.Admin().Must("POST /admin-tokens {%s}", fields)
	return p.WithToken(AdminAPI, token)
}

// Browser returns a client of the web client's API that has not signed in.
func (p *Pool) Browser(node *Node) *Client {
	cookies, err := cookiejar.New(nil)
	if err != nil {
		p.t.Fatal(err)
	}
	return &Client{pool: p, Node: node, Prefix: WebAPI, Cookies: cookies}
}

// SignIn signs a browser in. The node may refuse that.
func (c *Client) SignIn(user, password string) Reply {
	return c.Do(`POST /session {"address":%q,"password":%q}`, user, password)
}

// SignedIn returns the browser of a user with the usual Password. It waits for the end of login throttling.
func (p *Pool) SignedIn(user string) *Client {
	p.t.Helper()
	browser := p.Browser(nil)
	var reply Reply
	Until(p.t, "the end of login throttling", func() bool {
		reply = browser.SignIn(user, Password)
		return reply.Status != http.StatusTooManyRequests
	})
	if !reply.OK() {
		p.t.Fatalf("%s cannot sign in: %v", user, reply)
	}
	return browser
}

// Bot asks for a token with a user's password, and returns its client. Without a room, the token is for all rooms. If
// the node refuses the token, the client has none.
func (p *Pool) Bot(node *Node, user, password, room string) (*Client, Reply) {
	bot := p.WithPassword(user, password).On(node)
	path := "/token"
	if room != "" {
		path = "/rooms/" + room + "/token"
	}
	reply := bot.Do("POST %s", path)
	bot.Authorization = ""
	if reply.OK() {
		bot.Authorization = "Bearer " + Decode[struct{ Token string }](p.t, reply).Token
	}
	return bot, reply
}

// On returns a client with the same credentials for another node.
func (c *Client) On(node *Node) *Client {
	other := *c
	other.Node = node
	return &other
}

// Do formats a request, sends it, and reads the answer.
func (c *Client) Do(format string, args ...any) Reply {
	c.pool.t.Helper()
	return c.Send(fmt.Sprintf(format, args...))
}

// Must is Do, and ends the test unless the request succeeds.
func (c *Client) Must(format string, args ...any) Reply {
	c.pool.t.Helper()
	request := fmt.Sprintf(format, args...)
	reply := c.Send(request)
	if !reply.OK() {
		c.pool.t.Fatalf("%.300s: %v", request, reply)
	}
	return reply
}

// Send sends a request with further headers, each a name and a value, and reads the answer. As the manual tells
// programs to do, it repeats the request after status 503, with the same idempotency key. It confirms a loss that the
// pool has refused. An answer that takes longer than Patience has Status 0.
func (c *Client) Send(request string, headers ...string) Reply {
	c.pool.t.Helper()
	if c.Prefix != WebAPI {
		headers = append([]string{"Idempotency-Key", rand.Text()}, headers...)
	}
	reply := c.repeatWhileUnavailable(func() Reply { return c.SendOnce(request, headers...) })
	if strings.Contains(reply.Text, `"code":"needs_force"`) && c.pool.confirmsLoss() {
		method, path, body := SplitRequest(request)
		path, query, _ := strings.Cut(path, "?")
		forced := fmt.Sprintf("%s %s?force=true&%s %s", method, path, query, body)
		reply = c.repeatWhileUnavailable(func() Reply { return c.SendOnce(forced, headers...) })
	}
	if c.Observe != nil {
		c.Observe(request, reply)
	}
	return reply
}

// overloaded finds the reasons of a 503 that a busy machine can cause.
var overloaded = regexp.MustCompile("server is busy|could not be recorded in time|stopped waiting")

func (c *Client) repeatWhileUnavailable(send func() Reply) (reply Reply) {
	Within(Patience, func() bool {
		reply = send()
		shedsLoad := overloaded.MatchString(reply.Text)
		return reply.Status != http.StatusServiceUnavailable || c.RepeatsOnlyWhenBusy && !shedsLoad
	})
	return reply
}

// SendOnce is Send without repetitions, for a test that expects status 503. It does not call Observe.
func (c *Client) SendOnce(request string, headers ...string) Reply {
	ctx, cancel := context.WithTimeout(context.Background(), Patience)
	defer cancel()
	response, err := c.open(ctx, request, headers...)
	if err != nil {
		return Reply{Text: err.Error()}
	}
	return readReply(response)
}

// SplitRequest returns the parts of "METHOD PATH BODY".
func SplitRequest(request string) (method, path, body string) {
	method, rest, _ := strings.Cut(request, " ")
	path, body, _ = strings.Cut(rest, " ")
	return method, path, body
}

// open sends a request once, and leaves the body of the answer to the caller.
func (c *Client) open(ctx context.Context, request string, headers ...string) (*http.Response, error) {
	node := c.Node
	if running := c.pool.Running(); len(running) == 0 {
		return nil, fmt.Errorf("no node runs for %.100s", request)
	} else if node == nil || !node.Running() {
		node = running[0]
	}
	method, path, body := SplitRequest(request)
	r, err := http.NewRequestWithContext(ctx, method, "https://"+node.HTTPS+c.Prefix+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", "application/json")
	if c.Authorization != "" {
		r.Header.Set("Authorization", c.Authorization)
	}
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	client := http.Client{Transport: c.pool.transport, Jar: c.Cookies, CheckRedirect: keepRedirect}
	return client.Do(r)
}

// keepRedirect makes a redirect the answer to a request.
func keepRedirect(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

// Listen opens a stream, which stays open until the test ends or its Inbox is closed. Like Send, it repeats the request
// after status 503. If the stream does not open, Observe gets the reply, and the Inbox has its text and has ended.
func (c *Client) Listen(path string) *Inbox {
	c.pool.t.Helper()
	inbox, request := new(Inbox), "GET "+path
	reply := c.repeatWhileUnavailable(func() Reply { return c.streamInto(inbox, request) })
	if reply.Status == http.StatusOK {
		return inbox
	}
	if c.Observe != nil {
		c.Observe(request, reply)
	}
	_, _ = inbox.Write([]byte(reply.Text)) // an Inbox takes everything
	inbox.end()
	return inbox
}

// streamInto sends a request once. With status 200 the body goes on arriving in the inbox; any other reply is complete.
func (c *Client) streamInto(inbox *Inbox, request string) Reply {
	response, err := c.open(context.Background(), request)
	if err != nil {
		return Reply{Text: err.Error()}
	}
	if response.StatusCode != http.StatusOK {
		deadline := time.AfterFunc(Patience, func() { response.Body.Close() })
		defer deadline.Stop()
		return readReply(response)
	}
	copied := make(chan struct{})
	go func() {
		defer close(copied)
		defer inbox.end()
		_, _ = io.Copy(inbox, response.Body) // closing the stream causes an error
	}()
	inbox.close = func() {
		response.Body.Close()
		<-copied
	}
	c.pool.t.Cleanup(inbox.Close)
	return Reply{Status: http.StatusOK, Header: response.Header}
}
