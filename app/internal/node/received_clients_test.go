package node

import (
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
	"parley/webfront/browser"
)

// The types of clients that get messages.
const (
	chatClient  = "SIP chat client"
	plainClient = "plain SIP client"
	webClient   = "web client"
	botClient   = "bot"
)

var clientTypes = []string{chatClient, plainClient, webClient, botClient}

// An employee is a person of the office, with the clients that are online now.
type employee struct {
	name     string // the present one
	hold     string
	side     event.Side // of the information barrier; 0: none
	disabled bool

	cookies     http.CookieJar // nil: not signed in
	connections []*connection

	received map[*memo]string // how a client got a message, or why it was addressed to the person
}

// A connection is a client that listens to a room.
type connection struct {
	clientType string
	sent       *inbox // all that the node has sent to it
	close      func()
}

var memoWord = regexp.MustCompile(`memo\d+x`)

// noteSent notes the messages in some bytes that a client of a person got.
func (o *office) noteSent(p *employee, how, sent string) {
	for _, word := range memoWord.FindAllString(sent, -1) {
		p.received[o.byWord[word]] = "got by " + how
	}
}

// page sends a request of the web client.
func (o *office) page(p *employee, method, path, body string) reply {
	answer := o.request(o.node, o.cookiesOf(p), "", method, browser.Prefix+path, body)
	o.noteSent(p, method+" "+path, answer.text)
	return answer
}

func (o *office) cookiesOf(p *employee) http.CookieJar {
	if p.cookies == nil {
		p.cookies = o.signIn(o.node, p.name, firstPassword)
	}
	return p.cookies
}

// botToken returns a token for a bot of a person, or "" if the node refuses it.
func (o *office) botToken(p *employee, room *officeRoom) string {
	as := scene{user: event.UserPrincipal(p.name + "@" + doorsDomain)}
	path := browser.BotPrefix + "/rooms/" + string(room.id) + "/token"
	var issued browser.Token
	if answer := o.request(o.node, nil, "", "POST", path, "", "Authorization", as.basic(firstPassword)); answer.ok() {
		o.decode(answer, &issued)
	}
	return issued.Token
}

func (r reply) ok() bool { return r.status < http.StatusMultipleChoices }

// connect lets a client enter a room, and with catchUp ask for its last messages. The node may refuse both.
func (o *office) connect(p *employee, clientType string, room *officeRoom, catchUp bool) *connection {
	c := &connection{clientType: clientType, sent: new(inbox)}
	p.connections = append(p.connections, c)
	switch clientType {
	case chatClient:
		o.connectChatClient(p, c, room, catchUp)
	case plainClient:
		o.connectPlainClient(p, c, room, catchUp)
	case webClient:
		c.read(o.send(o.node, o.cookiesOf(p), "", "GET", browser.Prefix+"/events?room="+string(room.id), ""))
		if catchUp {
			o.page(p, "GET", "/rooms/"+string(room.id)+"/history?limit=2", "")
		}
	case botClient:
		path := browser.BotPrefix + "/messages?with=reactions"
		if catchUp {
			path += fmt.Sprint("&after=", max(o.lastID(room), 2)-2)
		}
		c.read(o.send(o.node, nil, o.botToken(p, room), "GET", path, ""))
	}
	return c
}

// read copies a stream until the connection is closed.
func (c *connection) read(stream *http.Response) {
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_, _ = io.Copy(c.sent, stream.Body) // it ends with an error when it is closed
	}()
	c.close = func() {
		_ = stream.Body.Close()
		<-ended
	}
}

func (o *office) dial(p *employee, onInfo func([]byte)) *siptest.Client {
	client := siptest.Dial(siptest.Options{
		Addr: o.node.Addresses().SIP, User: p.name + "@" + doorsDomain, Password: firstPassword,
		Epid: strings.ToLower(rand.Text()[:10]), Timeout: 5 * patience, OnInfo: onInfo,
	})
	client.Register()
	return client
}

func (o *office) connectChatClient(p *employee, c *connection, room *officeRoom, catchUp bool) {
	client := o.dial(p, func(body []byte) { _, _ = c.sent.Write(body) })
	c.close = client.Close
	client.Invite("sip:parley@" + doorsDomain)
	client.Command(xccos.CmdJoin, &xccos.Data{Rooms: []xccos.ChanID{{Domain: doorsDomain, Value: string(room.id)}}})
	if catchUp {
		rooms := []xccos.ChanIB{{URI: chat.RoomURI(doorsDomain, room.id)}}
		client.Command(xccos.CmdBCContext, &xccos.Data{Chans: rooms, Context: &xccos.BCQ{Last: &xccos.Count{N: 2}}})
	}
}

// connectPlainClient types commands into instant messages to the address of a room.
func (o *office) connectPlainClient(p *employee, c *connection, room *officeRoom, catchUp bool) {
	client := o.dial(p, nil)
	c.close = client.Close
	commands := []string{"join"}
	if catchUp {
		commands = append(commands, "last 2")
	}
	for _, command := range commands {
		answer := client.Do(siptest.Request{
			Method: "MESSAGE", URI: chat.RoomAddress(doorsDomain, room.id),
			Headers: []string{"Content-Type: text/plain"}, Body: []byte(command),
		})
		if answer == nil || answer.Status() != http.StatusOK {
			return
		}
		if m := client.ExpectRequest("MESSAGE"); m != nil {
			_, _ = c.sent.Write(m.Body)
		}
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for m := client.ExpectRequest("MESSAGE"); m != nil; m = client.ExpectRequest("MESSAGE") {
			_, _ = c.sent.Write(m.Body)
		}
	}()
	c.close = func() {
		client.Close()
		<-ended
	}
}

// goOffline closes the clients of a person, and notes what they got.
func (o *office) goOffline(p *employee) {
	for _, c := range p.connections {
		c.close()
		o.noteSent(p, c.clientType, c.sent.take())
	}
	p.connections = nil
}

// browse asks for something that may show messages, without entering a room.
func (o *office) browse(p *employee, room *officeRoom) {
	base, id := "/rooms/"+string(room.id), 1+o.random.Uint64N(o.lastID(room)+1)
	paths := []string{
		"/me", "/mentions", "/threads", "/rooms", "/messages?text=news&limit=2", base,
		base + "/history?limit=1",
		fmt.Sprintf("%s/history?limit=1&before=%d", base, id),
		fmt.Sprintf("%s/posts?ids=%d", base, id),
		fmt.Sprintf("%s/posts/%d/thread", base, id),
	}
	if o.random.IntN(len(paths)) > 0 {
		o.page(p, "GET", pick(o.random, paths), "")
		return
	}
	token := o.botToken(p, room)
	for _, path := range []string{"/pins", fmt.Sprint("/history?ids=", id)} {
		o.noteSent(p, "a bot's "+path, o.request(o.node, nil, token, "GET", browser.BotPrefix+path, "").text)
	}
}
