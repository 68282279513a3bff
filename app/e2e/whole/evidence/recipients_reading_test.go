package evidence

import (
	"fmt"
	"net/http"
	"regexp"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

// The types of clients that get messages.
const (
	chatClient = "SIP chat client"
	softphone  = "softphone"
	webClient  = "web client"
	botClient  = "bot"
)

var clientTypes = []string{chatClient, softphone, webClient, botClient}

// A listener is a client that is in a room.
type listener struct {
	clientType string
	inbox      *pooltest.Inbox
}

var messageWord = regexp.MustCompile(`word\d+x`)

// noteSent notes the messages in a text that a client of a person got.
func (m *recipientModel) noteSent(p *person, how, sent string) {
	for _, word := range messageWord.FindAllString(sent, -1) {
		p.received[m.byWord[word]] = "got by " + how
	}
}

// browserOf returns the browser of a person. The pool may have refused its sign-in.
func (m *recipientModel) browserOf(p *person) *pooltest.Client {
	if p.browser == nil {
		p.browser = m.watched(m.pool.Browser(nil))
		p.browser.SignIn(p.name, pooltest.Password)
	}
	return p.browser
}

// inBrowser sends a request of the web client, and notes the messages in the answer.
func (m *recipientModel) inBrowser(p *person, format string, args ...any) pooltest.Reply {
	request := fmt.Sprintf(format, args...)
	reply := m.browserOf(p).Send(request)
	m.noteSent(p, request, reply.Text)
	return reply
}

// botOf returns a bot of a person. The pool may have refused its token.
func (m *recipientModel) botOf(p *person, room *chatRoom) *pooltest.Client {
	bot, reply := m.pool.Bot(nil, p.name+"@"+pooltest.Domain, pooltest.Password, room.id)
	m.expectAnswer("a request for a bot's token", reply)
	return m.watched(bot)
}

// connect lets a client enter a room, and with catchUp ask for its last messages. The pool may refuse both.
func (m *recipientModel) connect(p *person, clientType string, room *chatRoom, catchUp bool) (inbox *pooltest.Inbox) {
	switch clientType {
	case chatClient:
		inbox = m.connectChatClient(p, room, catchUp)
	case softphone:
		inbox = m.connectSoftphone(p, room, catchUp)
	case webClient:
		inbox = m.browserOf(p).Listen("/events?room=" + room.id)
		if catchUp {
			m.inBrowser(p, "GET /rooms/%s/history?limit=2", room.id)
		}
	case botClient:
		path := "/messages?with=reactions"
		if catchUp {
			path += fmt.Sprint("&after=", max(m.lastID(room), 2)-2)
		}
		inbox = m.botOf(p, room).Listen(path)
	}
	p.listeners = append(p.listeners, listener{clientType, inbox})
	return inbox
}

func (m *recipientModel) connectChatClient(p *person, room *chatRoom, catchUp bool) *pooltest.Inbox {
	device := m.pool.Device(m.pool.Nodes[0], siptest.Options{User: p.name})
	if !device.Registered || !device.OpenChat() {
		return device.Received
	}
	device.Try(xccos.CmdJoin, &xccos.Data{Rooms: []xccos.ChanID{{Domain: pooltest.Domain, Value: room.id}}})
	if catchUp {
		rooms := []xccos.ChanIB{{URI: pooltest.RoomURI(room.id)}}
		device.Try(xccos.CmdBCContext, &xccos.Data{Chans: rooms, Context: &xccos.BCQ{Last: &xccos.Count{N: 2}}})
	}
	return device.Received
}

// connectSoftphone types commands into instant messages to the address of a room.
func (m *recipientModel) connectSoftphone(p *person, room *chatRoom, catchUp bool) *pooltest.Inbox {
	device := m.pool.Device(m.pool.Nodes[0], siptest.Options{User: p.name})
	commands := []string{"join"}
	if catchUp {
		commands = append(commands, "last 2")
	}
	for _, command := range commands {
		if !device.Registered || device.Message(pooltest.RoomAddress(room.id), command) != http.StatusOK {
			break
		}
		device.ExpectRequest("MESSAGE") // the answer to the command
	}
	return device.Received
}

// goOffline closes the clients of a person, and notes what they got.
func (m *recipientModel) goOffline(p *person) {
	for _, l := range p.listeners {
		l.inbox.Close()
		m.noteSent(p, l.clientType, l.inbox.Take())
	}
	p.listeners = nil
}

// browse asks for something that may show messages, without entering a room.
func (m *recipientModel) browse(p *person, room *chatRoom) {
	base, id := "/rooms/"+room.id, 1+m.random.Uint64N(m.lastID(room)+1)
	paths := []string{
		"/me", "/mentions", "/threads", "/rooms", "/messages?text=news&limit=2", base,
		base + "/history?limit=1",
		fmt.Sprintf("%s/history?limit=1&before=%d", base, id),
		fmt.Sprintf("%s/posts?ids=%d", base, id),
		fmt.Sprintf("%s/posts/%d/thread", base, id),
	}
	if m.random.IntN(len(paths)) > 0 {
		m.inBrowser(p, "GET %s", pooltest.Pick(m.random, paths))
		return
	}
	bot := m.botOf(p, room)
	for _, path := range []string{"/pins", fmt.Sprint("/history?ids=", id)} {
		m.noteSent(p, "a bot's "+path, bot.Do("GET %s", path).Text)
	}
}
