package company

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"parley/log/event"
	"parley/webfront/browser"
)

// tab is the chat page in a browser: one connection with HTTP/2, which has the stream of events and the requests.
type tab struct {
	user    event.Principal
	tls     *tls.Config
	cookies []*http.Cookie // outlive connections

	ctx   context.Context
	conn  *http.ClientConn
	base  string
	heard func(message)
	lost  func()
}

func (t *tab) signIn(ctx context.Context, at Node, heard func(message), lost func()) (err error) {
	t.ctx, t.base, t.heard, t.lost = ctx, "https://"+at.HTTPS+browser.Prefix, heard, lost
	transport := &http.Transport{TLSClientConfig: t.tls.Clone(), ForceAttemptHTTP2: true, TLSHandshakeTimeout: answerWithin, ResponseHeaderTimeout: answerWithin}
	if t.conn, err = transport.NewClientConn(ctx, "https", at.HTTPS); err != nil {
		return err
	}
	if t.cookies != nil {
		return t.ask(http.MethodGet, "/session", nil, nil)
	}
	return t.ask(http.MethodPost, "/session", browser.Credentials{Address: t.user.Address(), Password: Password}, nil)
}

// open sends a request, and returns the body of a successful answer.
func (t *tab) open(ctx context.Context, method, path string, in any) (io.ReadCloser, error) {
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
	if resp.StatusCode == http.StatusServiceUnavailable || resp.StatusCode == http.StatusTooManyRequests {
		return nil, busyFor(resp.Header.Get("Retry-After"))
	}
	problem, _ := io.ReadAll(resp.Body) // the status is enough
	return nil, fmt.Errorf("%s %s of %s: %s: %s", method, r.URL.Path, t.user, resp.Status, problem)
}

// ask sends a request, and decodes its answer into out unless that is nil.
func (t *tab) ask(method, path string, in, out any) error {
	ctx, cancel := context.WithTimeout(t.ctx, answerWithin+time.Second)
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

func (t *tab) join(rooms []int, had func(int) uint64) (unread []int, err error) {
	query := url.Values{"room": each(rooms, func(r int) string { return string(RoomID(r)) })}
	body, err := t.open(t.ctx, http.MethodGet, "/events?"+query.Encode(), nil)
	if err != nil {
		return nil, err
	}
	stream := bufio.NewReaderSize(body, 512)
	state, err := next(stream, "state")
	if err != nil {
		return nil, err
	}
	newest := map[int]uint64{}
	for _, r := range state.Rooms {
		newest[roomOf(string(r.ID))] = r.Last
	}
	for _, room := range rooms {
		if last, listed := newest[room]; !listed || last > had(room) { // open rooms are not in the list
			unread = append(unread, room)
		}
	}
	go func(heard func(message), lost func()) {
		defer lost()
		for told, err := next(stream, "message"); err == nil; told, err = next(stream, "message") {
			heard(message{roomOf(string(told.Room)), told.Message.ID, told.Message.Text})
		}
	}(t.heard, t.lost)
	return unread, nil
}

// next returns the next event of a type. It does not decode the others, which would cost as much time as the node needs for them.
func next(stream *bufio.Reader, kind string) (*browser.Told, error) {
	for begins := []byte(`data: {"type":"` + kind + `"`); ; {
		line, err := stream.ReadBytes('\n')
		if err != nil {
			return nil, err
		}
		if bytes.HasPrefix(line, begins) {
			told := new(browser.Told)
			return told, json.Unmarshal(line[len("data: "):], told)
		}
	}
}

func (t *tab) history(room int, after uint64) (out []message, err error) {
	from := fmt.Sprintf("after=%d&limit=%d", after, page)
	if after == 0 { // would mean the newest
		from = fmt.Sprintf("before=%d&limit=%d", page+1, page)
	}
	var h browser.History
	err = t.ask(http.MethodGet, "/rooms/"+string(RoomID(room))+"/history?"+from, nil, &h)
	for _, m := range h.Messages {
		out = append(out, message{room, m.ID, m.Text})
	}
	return out, err
}

func (t *tab) post(key, room int, text string) error {
	return t.ask(http.MethodPost, "/rooms/"+string(RoomID(room))+"/posts", browser.Post{Key: strconv.Itoa(key), Text: text}, nil)
}

func (t *tab) search(room int, word string) error {
	return t.ask(http.MethodGet, "/messages?"+url.Values{"room": {string(RoomID(room))}, "text": {word}}.Encode(), nil, nil)
}

func (t *tab) refresh() error { return nil }

func (t *tab) hangUp() {
	if t.conn != nil {
		_ = t.conn.Close() // ends the stream; the node may have closed it already
	}
}
