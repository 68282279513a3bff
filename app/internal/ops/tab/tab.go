// Package tab is a client that does what the chat page does in a browser, for drills and benchmarks.
package tab

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"time"

	"parley/log/event"
	"parley/webfront/browser"
	"parley/webfront/browser/pagestream"
	"parley/webfront/browser/view"
)

// Tab has one connection with HTTP/2, for the stream of events and the requests. Its sign-in outlives connections. One goroutine
// uses it at a time.
type Tab struct {
	Address, Password string
	TLS               *tls.Config
	Within            time.Duration // limits the wait for each answer
	// Busy returns the error for a refusal that asks for a pause; nil: it is like any other refusal.
	Busy func(retryAfter string) error

	cookies []*http.Cookie
	ctx     context.Context
	conn    *http.ClientConn
	base    string
}

// SignIn connects to the HTTPS port of a node, and signs in unless the pool knows an earlier sign-in. ctx limits all requests on
// this connection. Call HangUp afterwards, also after an error.
func (t *Tab) SignIn(ctx context.Context, addr string) (err error) {
	t.ctx, t.base = ctx, "https://"+addr+browser.Prefix
	transport := &http.Transport{TLSClientConfig: t.TLS.Clone(), ForceAttemptHTTP2: true, DialContext: (&net.Dialer{Timeout: t.Within}).DialContext,
		TLSHandshakeTimeout: t.Within, ResponseHeaderTimeout: t.Within}
	if t.conn, err = transport.NewClientConn(ctx, "https", addr); err != nil {
		return err
	}
	if t.cookies != nil {
		var page browser.Offer
		if err := t.Ask(http.MethodGet, "/session", nil, &page); err != nil {
			return err
		}
		if page.Me != nil {
			return t.acceptNotice(page.Me)
		}
		t.cookies = nil
	}
	var me view.Me
	credentials := browser.Credentials{Address: t.Address, Password: t.Password}
	if err := t.Ask(http.MethodPost, "/session", credentials, &me); err != nil {
		return err
	}
	return t.acceptNotice(&me)
}

// acceptNotice lets the account of a drill chat in a pool that has a notice of monitoring.
func (t *Tab) acceptNotice(me *view.Me) error {
	if !me.MustAcceptNotice {
		return nil
	}
	var notice struct {
		Version event.Offset `json:"version"`
	}
	if err := t.Ask(http.MethodGet, "/me/notice", nil, &notice); err != nil {
		return err
	}
	return t.Ask(http.MethodPut, "/me/notice", notice, nil)
}

// SignOut ends the sign-in on all nodes.
func (t *Tab) SignOut() error { return t.Ask(http.MethodDelete, "/session", nil, nil) }

// HangUp closes the connection, which ends the stream.
func (t *Tab) HangUp() {
	if t.conn != nil {
		_ = t.conn.Close() // the node may have closed it already
	}
}

// open sends a request, and returns the body of a successful answer.
func (t *Tab) open(ctx context.Context, method, path string, in any) (io.ReadCloser, error) {
	var body []byte
	if in != nil {
		var err error
		if body, err = json.Marshal(in); err != nil {
			return nil, err
		}
	}
	r, err := http.NewRequestWithContext(ctx, method, t.base+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", "application/json")
	for _, c := range t.cookies {
		r.AddCookie(c)
	}
	resp, err := t.conn.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode < 300 {
		if t.cookies == nil {
			t.cookies = resp.Cookies()
		}
		return resp.Body, nil
	}
	defer resp.Body.Close() //nolint:errcheck // it was only read
	if t.Busy != nil && (resp.StatusCode == http.StatusServiceUnavailable || resp.StatusCode == http.StatusTooManyRequests) {
		return nil, t.Busy(resp.Header.Get("Retry-After"))
	}
	problem, _ := io.ReadAll(io.LimitReader(resp.Body, 1000)) // the status is enough
	return nil, fmt.Errorf("%s %s of %s: %s: %s", method, r.URL.Path, t.Address, resp.Status, bytes.TrimSpace(problem))
}

// Ask sends a request to a path below browser.Prefix, and decodes its answer into out unless that is nil.
func (t *Tab) Ask(method, path string, in, out any) error {
	ctx, cancel := context.WithTimeout(t.ctx, t.Within+time.Second)
	defer cancel()
	body, err := t.open(ctx, method, path, in)
	if err != nil {
		return err
	}
	defer body.Close() //nolint:errcheck // it was only read
	b, err := io.ReadAll(body)
	if err != nil || out == nil {
		return err
	}
	return json.Unmarshal(b, out)
}

// Post posts a message. With the same key it posts once, on whichever nodes it is repeated.
func (t *Tab) Post(room event.RoomID, key, text string) error {
	return t.Ask(http.MethodPost, "/rooms/"+string(room)+"/posts", browser.Post{Key: key, Text: text}, nil)
}

// name is that of the tab. A sign-in has only one here.
const name = "1"

// Show opens a room, so that the stream tells who is in it.
func (t *Tab) Show(room event.RoomID) error {
	return t.Ask(http.MethodPost, "/rooms/"+string(room)+"/enter?tab="+name, nil, nil)
}

// Observe names the people on the screen, so that the stream reports their presence.
func (t *Tab) Observe(addresses []string) error {
	return t.Ask(http.MethodPut, "/presence?"+url.Values{"tab": {name}, "person": addresses}.Encode(), nil, nil)
}

// Listen enters rooms and returns the state with which their stream begins. Another goroutine then calls heard with each message,
// and lost when the stream has ended.
func (t *Tab) Listen(rooms []event.RoomID, heard func(*pagestream.Told), lost func()) (*pagestream.Told, error) {
	query := url.Values{"tab": {name}}
	for _, id := range rooms {
		query.Add("room", string(id))
	}
	body, err := t.open(t.ctx, http.MethodGet, "/events?"+query.Encode(), nil)
	if err != nil {
		return nil, err
	}
	stream := bufio.NewReaderSize(body, 512)
	late := time.AfterFunc(t.Within, func() { _ = body.Close() }) // the read fails then
	state, err := next(stream, "state")
	if late.Stop(); err != nil {
		return nil, fmt.Errorf("the stream of %s does not begin: %w", t.Address, err)
	}
	go func() {
		defer lost()
		for told, err := next(stream, "message"); err == nil; told, err = next(stream, "message") {
			heard(told)
		}
	}()
	return state, nil
}

// next returns the next event of a type. It does not decode the others, which would cost as much time as the node needs for them.
func next(stream *bufio.Reader, kind string) (*pagestream.Told, error) {
	for begins := []byte(`data: {"type":"` + kind + `"`); ; {
		line, err := stream.ReadBytes('\n')
		if err != nil {
			return nil, err
		}
		if bytes.HasPrefix(line, begins) {
			told := new(pagestream.Told)
			return told, json.Unmarshal(line[len("data: "):], told)
		}
	}
}
