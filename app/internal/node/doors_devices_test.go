package node

import (
	"archive/zip"
	"bufio"
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/testutil/kdcmock"
	"parley/log/event"
	"parley/projections/chat/passwords"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
	"parley/webfront/browser"
)

// patience is how long a device waits for what must come.
const patience = time.Minute

var xccosDevices = []string{"Digest", "NTLM", "Kerberos", "Digest through a proxy", "NTLM through a proxy"}

// A visitor is the user of a scene on one device of each kind. Those that were refused at the sign-in try all the same.
type visitor struct {
	*scene
	name           string
	node           *Node
	sip            map[string]*sipDevice
	phone          *phone
	cookies        http.CookieJar
	bot            string // token
	token, tokenID string // for the admin API

	streams map[string]*inbox
	hears   map[string]*inbox // by the route of an ear
	deaf    [][2]string       // routes of ears, each with a mark that it must not get
	closers []func()

	botAccount string // a token for all rooms
}

func (s *scene) visitor(name string, node int, password string) *visitor {
	if s.proxy == "" {
		s.openProxy(s.nodes[2])
	}
	v := &visitor{scene: s, name: name, node: s.nodes[node], sip: map[string]*sipDevice{}, streams: map[string]*inbox{}, hears: map[string]*inbox{}, token: rand.Text()}
	s.t.Cleanup(v.close)
	// Passwords of an account that does not exist count as guesses. They must not keep the next visitor out.
	source := passwords.Source("127.0.0.1", true, s.user)
	until(s.t, "the end of the pause for guesses", func() bool {
		return !slices.ContainsFunc(s.nodes, func(n *Node) bool { return n.guard.Pause(s.user, source, time.Now()) > 0 })
	})
	defer func() {
		for _, n := range s.nodes {
			n.guard.Right(s.user, source, time.Now())
		}
	}()
	dial := func(o siptest.Options, box *inbox, proxy bool) *siptest.Client {
		o.Addr, o.User, o.Password, o.Timeout = v.node.Addresses().SIP, s.user.Address(), password, 5*patience
		o.Epid = strings.ToLower(rand.Text()[:10])
		box.endpoint, box.node = o.Epid, v.node.id
		if proxy {
			o.Addr, box.node = s.proxy, s.nodes[2].id
		}
		c := siptest.Dial(o)
		v.closers = append(v.closers, c.Close)
		c.Register()
		c.ClearErr()
		return c
	}
	for _, kind := range xccosDevices {
		d := new(sipDevice)
		o := siptest.Options{NTLM: strings.HasPrefix(kind, "NTLM"), OnInfo: d.info}
		if kind == "Kerberos" {
			o.Kerberos = s.ticket
		}
		d.Client = dial(o, &d.live, strings.HasSuffix(kind, "proxy"))
		d.Invite("sip:parley@" + doorsDomain)
		v.sip[kind] = d
	}
	v.phone = new(phone)
	v.phone.begin(dial(siptest.Options{}, &v.phone.live, false))

	v.cookies = s.signIn(v.node, s.user.Address(), password)
	var got struct{ Token string }
	_ = json.Unmarshal([]byte(s.request(v.node, nil, "", "POST", browser.BotPrefix+"/rooms/{room}/token", "", "Authorization", s.basic(password)).text), &got)
	v.bot, got.Token = got.Token, ""
	issued := s.request(v.node, nil, "", "POST", browser.BotPrefix+"/token", "", "Authorization", s.basic(password))
	_ = json.Unmarshal([]byte(issued.text), &got) // a refused visitor has no token
	v.botAccount, got.Token = got.Token, ""
	_ = json.Unmarshal([]byte(s.request(v.node, nil, s.boss, "POST", adminapi.Prefix+"/admin-tokens",
		fmt.Sprintf(`{"admin":%q,"sha256":"%x"}`, s.user.Address(), sha256.Sum256([]byte(v.token)))).text), &got)
	v.tokenID = got.Token
	return v
}

// basic returns the credentials with which the user asks for a bot's token.
func (s *scene) basic(password string) string {
	return "Basic " + base64.StdEncoding.EncodeToString([]byte(s.user.Address()+":"+password))
}

func (v *visitor) close() {
	for _, c := range v.closers {
		c()
	}
	v.closers = nil
}

// An inbox has what a device is sent without asking.
type inbox struct {
	endpoint string // how that of its sessions begins; empty: it follows the log
	node     event.NodeID

	mu    sync.Mutex
	text  []byte
	ended bool
}

func (b *inbox) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.text = append(b.text, p...)
	return len(p), nil
}

func (b *inbox) take() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	text := string(b.text)
	b.text = nil
	return text
}

func (b *inbox) await(text string) bool {
	for late := time.Now().Add(patience); time.Now().Before(late); time.Sleep(5 * time.Millisecond) {
		b.mu.Lock()
		has, ended := bytes.Contains(b.text, []byte(text)), b.ended
		b.mu.Unlock()
		if has || ended {
			return has
		}
	}
	return false
}

// sipDevice is a client that knows rooms.
type sipDevice struct {
	*siptest.Client
	live, replies inbox
}

func (d *sipDevice) info(body []byte) {
	box := &d.live
	if bytes.Contains(body, []byte("<rpl ")) || bytes.Contains(body, []byte("<err ")) {
		box = &d.replies
	}
	_, _ = box.Write(body)
}

// command returns the bytes of the reply, or why there is none.
func (d *sipDevice) command(env uint64, id string, data *xccos.Data) string {
	d.ClearErr()
	m := d.InDialog("INFO", []string{"Content-Type: text/plain"}, xccos.AppendClient(nil, env, xccos.Item{Kind: xccos.Cmd, ID: id, Data: data}))
	if m == nil || m.Status() != 200 {
		return fmt.Sprint(m, d.Err())
	}
	d.ReplyTo(env)
	return d.replies.take()
}

// phone is an ordinary SIP client.
type phone struct {
	*siptest.Client
	live    inbox
	answers chan string
}

var unasked = regexp.MustCompile(`^(Writer|You are no longer|An information barrier|This room is no longer|\[parley\])`)

func (p *phone) begin(c *siptest.Client) {
	p.Client, p.answers = c, make(chan string, 100)
	go func() {
		defer close(p.answers)
		for m := c.ExpectRequest("MESSAGE"); m != nil; m = c.ExpectRequest("MESSAGE") {
			if unasked.Match(m.Body) {
				_, _ = p.live.Write(m.Body)
			} else {
				p.answers <- string(m.Body)
			}
		}
	}()
}

// say types a command, and returns the answer.
func (p *phone) say(room, text string) string {
	m := p.Do(siptest.Request{Method: "MESSAGE", URI: room, Headers: []string{"Content-Type: text/plain"}, Body: []byte(text)})
	if m == nil || m.Status() != 200 {
		return fmt.Sprint(m, p.Err())
	}
	return <-p.answers
}

func (s *scene) ticket(service string) ([]byte, siptest.Keys) {
	return kdcmock.Token(s.t, s.keytab, s.names["{user}"], doorsRealm, service)
}

// openProxy puts all its clients on one connection to a node. The writer is there too, and so is an impostor, who gets every message
// that belongs to no dialog.
func (s *scene) openProxy(n *Node) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		s.t.Fatal(err)
	}
	up, err := net.Dial("tcp", n.Addresses().SIP)
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { ln.Close(); up.Close() })
	var calls sync.Map // connections of clients by Call-ID; "": the first one
	each := func(c net.Conn, pass func(*siptest.Message)) {
		defer c.Close()
		for r, pongs := bufio.NewReader(c), 0; ; {
			m, err := siptest.ReadMessage(r, &pongs)
			if err != nil {
				return
			}
			pass(m)
		}
	}
	go each(up, func(m *siptest.Message) {
		to, ok := calls.Load(m.Header("Call-ID"))
		if !ok {
			to, _ = calls.Load("")
		}
		_, _ = io.WriteString(to.(net.Conn), m.String())
	})
	go func() {
		for c, err := ln.Accept(); err == nil; c, err = ln.Accept() {
			calls.LoadOrStore("", c)
			go each(c, func(m *siptest.Message) {
				if m.Status() == 0 {
					calls.Store(m.Header("Call-ID"), c)
					m.Lines = append([]string{"Via: SIP/2.0/TCP " + up.LocalAddr().String() + ";branch=z9hG4bK" + rand.Text()}, m.Lines...)
				}
				_, _ = io.WriteString(up, m.String())
			})
		}
	}()
	s.proxy, s.impostor = ln.Addr().String(), new(phone)
	s.impostor.begin(siptest.Dial(siptest.Options{Addr: s.proxy, User: s.user.Address(), Timeout: 5 * patience}))
	s.t.Cleanup(s.impostor.Close)
	writer := siptest.Dial(siptest.Options{Addr: s.proxy, User: s.names["{writer}"] + "@" + doorsDomain, Password: firstPassword, Timeout: patience}).SignIn()
	s.t.Cleanup(writer.Close)
	if writer.Join(s.uri); writer.Err() != nil {
		s.t.Fatal(writer.Err())
	}
}

func (v *visitor) page(method, path, body string, header ...string) reply {
	return v.request(v.node, v.cookies, "", method, browser.Prefix+path, body, header...)
}

// stream opens a stream, unless the last one is still open, and waits until it is. Without a token it is one of the page.
func (v *visitor) stream(endpoint, path, token string) *inbox {
	box := v.streams[path]
	if box == nil {
		box = &inbox{endpoint: endpoint, node: v.node.id, ended: true}
		v.streams[path] = box
	}
	box.mu.Lock()
	defer box.mu.Unlock()
	if !box.ended {
		if endpoint == "web-" { // as the page does when its user opens the room again
			v.page("POST", "/rooms/{room}/enter", "")
		}
		return box
	}
	var jar http.CookieJar
	if endpoint == "web-" {
		jar = v.cookies
	}
	resp := v.send(v.node, jar, token, "GET", path, "")
	v.closers = append(v.closers, func() { resp.Body.Close() })
	if box.ended = resp.StatusCode != http.StatusOK; !box.ended {
		go func() {
			_, _ = io.Copy(box, resp.Body)
			box.mu.Lock()
			defer box.mu.Unlock()
			box.ended = true
		}()
	}
	return box
}

// catchUp returns what a program gets of the history before it only listens.
func (v *visitor) catchUp() (sent string) {
	room, _ := v.node.views.State().Room(v.room)
	resp := v.send(v.node, nil, v.bot, "GET", browser.BotPrefix+"/messages?after=0", "")
	defer resp.Body.Close()
	for lines := bufio.NewScanner(resp.Body); !strings.Contains(sent, fmt.Sprintf(`{"id":%d,`, room.LastMessage)) && lines.Scan(); {
		sent += lines.Text()
	}
	return sent
}

var encoded = regexp.MustCompile(`"(?:data|text|content)":"([A-Za-z0-9+/=]+)"`)

// inspect asks the admin API. The result also has what the answer has in base64.
func (v *visitor) inspect(path string) string {
	if strings.HasPrefix(path, "/case") || strings.HasPrefix(path, "/log/state") {
		v.replayed <- struct{}{}
		defer func() { <-v.replayed }()
	}
	return decoded(v.request(v.node, nil, v.token, "GET", adminapi.Prefix+path, "").text)
}

func decoded(text string) string {
	var out []byte
	if z, err := zip.NewReader(strings.NewReader(text), int64(len(text))); err == nil {
		for _, f := range z.File {
			b, _ := fs.ReadFile(z, f.Name)
			out = append(out, b...)
		}
		return string(out)
	}
	for line := range strings.Lines(text) {
		if piece, err := adminapi.PieceOf([]byte(strings.TrimSpace(line))); err == nil && len(piece) > 0 { // large, and too slow for a regular expression
			out = append(out, piece...)
			continue
		}
		out = append(out, line...)
		for _, m := range encoded.FindAllStringSubmatch(line, -1) {
			out, _ = base64.StdEncoding.AppendDecode(out, []byte(m[1]))
		}
	}
	return string(out)
}
