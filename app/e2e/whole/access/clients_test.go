package access

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"parley/app/e2e/whole/internal/pooltest"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

// chatClientKinds are the ways in which a chat client signs in.
var chatClientKinds = []string{"Digest", "NTLM", "Kerberos", "Digest through a proxy", "NTLM through a proxy"}

// pushedToSoftphone matches the posts and notices that a softphone gets. All authors have the display name Writer.
var pushedToSoftphone = regexp.MustCompile(
	`^(Writer|You are no longer|An information barrier|This room is no longer|\[parley\])`)

// chatService is where a softphone asks about no particular room.
const chatService = "sip:parley@" + pooltest.Domain

// A subscription is an inbox for new messages, with what the audit log calls its device.
type subscription struct {
	inbox    *pooltest.Inbox
	node     string
	endpoint string // the beginning of its sessions' endpoints; empty: it follows the audit log
}

// clients are one client of each kind for one account. A client whose sign-in was refused tries all the same.
type clients struct {
	*scenario
	label    string // for messages
	account  string
	password string
	node     *pooltest.Node

	chat         map[string]*pooltest.ChatClient // by kind
	softphone    *pooltest.Softphone
	browser      *pooltest.Client
	roomBot      *pooltest.Client // with a token for the scenario's room
	accountBot   *pooltest.Client // with a token for all rooms
	auditor      *pooltest.Client // of the admin API
	auditorToken string           // its id

	softphoneID   string                     // its epid
	subscriptions []subscription             // of the SIP clients, and of all streams so far
	streams       map[string]*pooltest.Inbox // the newest one of each path
	routes        map[*pooltest.Inbox]string // of the listeners that have filled the inboxes
}

// connect signs the scenario's user in on all clients.
func (s *scenario) connect(label string, node *pooltest.Node) *clients {
	return s.connectAs(label, s.name, pooltest.Password, node)
}

func (s *scenario) connectAs(label, account, password string, node *pooltest.Node) *clients {
	s.t.Helper()
	if s.proxy == nil {
		s.startProxy()
	}
	c := &clients{
		scenario: s, label: label, account: account, password: password, node: node,
		chat: map[string]*pooltest.ChatClient{}, streams: map[string]*pooltest.Inbox{},
		routes: map[*pooltest.Inbox]string{},
	}
	c.awaitEndOfThrottling()
	c.connectSIPClients()

	c.browser = s.watched(s.pool.Browser(node))
	c.browser.SignIn(c.address(), password)
	c.roomBot, _ = c.askForBotToken(s.room)
	c.accountBot, _ = c.askForBotToken("")

	token := rand.Text()
	c.auditor = s.watched(s.pool.WithToken(pooltest.AdminAPI, token).On(node))
	issued := s.watched(s.officer).On(node).Do(`POST /admin-tokens {"admin":%q,"sha256":"%x"}`,
		c.address(), sha256.Sum256([]byte(token)))
	if issued.OK() {
		c.auditorToken = pooltest.Decode[struct{ Token string }](s.t, issued).Token
	}
	return c
}

// watched returns a copy of a client whose requests and streams all pass expectAnswer.
func (s *scenario) watched(client *pooltest.Client) *pooltest.Client {
	watched := *client
	watched.Observe, watched.RepeatsOnlyWhenBusy = s.expectAnswer, s.isUndisturbed
	return &watched
}

// expectAnswer keeps a broken connection or a server error from passing as a refusal, or as an answer without content.
func (s *scenario) expectAnswer(request string, reply pooltest.Reply) {
	if reply.Failed() {
		s.t.Errorf("%.300s has failed: %v", request, reply)
	}
}

// startProxy connects a proxy to the last node. The writer is in the room through it, so the room's messages pass the
// proxy's connection even while the user may not get them.
func (s *scenario) startProxy() {
	s.t.Helper()
	s.proxy = s.pool.Proxy(s.pool.Nodes[len(s.pool.Nodes)-1], s.name, pushedToSoftphone)
	writer := s.pool.ChatClient(s.proxy.Node, siptest.Options{Addr: s.proxy.Addr, User: s.fill("{writer}")})
	writer.Join(s.roomURI())
	if err := writer.Err(); err != nil {
		s.t.Fatal(err)
	}
}

// awaitEndOfThrottling keeps earlier clients from locking these ones out. Their passwords count as guesses while the
// account is missing or has another password, and each node keeps its count until somebody signs in there.
func (c *clients) awaitEndOfThrottling() {
	c.t.Helper()
	hasGuesses := func(node *pooltest.Node) bool {
		return strings.Contains(c.officer.On(node).Do("GET /node/guesses").Text, `"`+c.principal()+`"`)
	}
	if !slices.ContainsFunc(c.pool.Nodes, hasGuesses) {
		return
	}
	for _, node := range c.pool.Nodes {
		pooltest.Until(c.t, "the end of login throttling", func() bool {
			return c.pool.Browser(node).SignIn(c.address(), c.password).Status != http.StatusTooManyRequests
		})
	}
}

func (c *clients) connectSIPClients() {
	newDevice := func() siptest.Options {
		return siptest.Options{User: c.account, Password: c.password, Epid: strings.ToLower(rand.Text()[:10])}
	}
	for _, kind := range chatClientKinds {
		node, options := c.node, newDevice()
		options.NTLM = strings.HasPrefix(kind, "NTLM")
		if kind == "Kerberos" {
			options.Kerberos = c.keytab.Tickets(c.t, c.account)
		}
		if strings.HasSuffix(kind, "proxy") {
			node, options.Addr = c.proxy.Node, c.proxy.Addr
		}
		c.chat[kind] = c.pool.ChatClient(node, options)
		c.subscriptions = append(c.subscriptions, subscription{c.chat[kind].Pushed, node.ID, options.Epid})
	}
	options := newDevice()
	c.softphone, c.softphoneID = c.pool.Softphone(c.node, options, pushedToSoftphone), options.Epid
	c.subscriptions = append(c.subscriptions, subscription{c.softphone.Pushed, c.node.ID, options.Epid})
}

// disconnect closes all connections.
func (c *clients) disconnect() {
	for _, client := range c.chat {
		client.Close()
	}
	c.softphone.Close()
	for _, stream := range c.streams {
		stream.Close()
	}
}

func (c *clients) address() string { return c.account + "@" + pooltest.Domain }

// principal returns what the audit log calls the account.
func (c *clients) principal() string { return pooltest.UserAddress(c.account) }

func (c *clients) askForBotToken(room string) (*pooltest.Client, pooltest.Reply) {
	bot, reply := c.pool.Bot(c.node, c.address(), c.password, room)
	c.expectAnswer("a request for a bot's token", reply)
	return c.watched(bot), reply
}

// web sends a request from the browser.
func (c *clients) web(request string, headers ...string) pooltest.Reply {
	return c.browser.Send(c.fill(request), headers...)
}

// sendTo sends a request whose path begins with the prefix of its API. The admin API gets it from the officer.
func (c *clients) sendTo(request string, headers ...string) pooltest.Reply {
	method, path, body := pooltest.SplitRequest(request)
	var client *pooltest.Client
	switch {
	case path == pooltest.BotAPI+"/rooms/{room}/token":
		_, reply := c.askForBotToken(c.room)
		return reply
	case strings.HasPrefix(path, pooltest.BotAPI+"/rooms/"):
		client = c.accountBot
	case strings.HasPrefix(path, pooltest.BotAPI):
		client = c.roomBot
	case strings.HasPrefix(path, pooltest.AdminAPI):
		client = c.watched(c.officer).On(c.node)
	case strings.HasPrefix(path, webhooks):
		client = c.watched(c.pool.Browser(c.node))
		client.Prefix = webhooks
		path = strings.Replace(path, "{token}", tokenOf(c.roomBot), 1)
	default:
		client = c.browser
	}
	return client.Send(c.fill(method+" "+strings.TrimPrefix(path, client.Prefix)+" "+body), headers...)
}

// webhooks begins the paths of incoming webhooks, which end with the token of a room's bot.
const webhooks = "/hooks"

func tokenOf(client *pooltest.Client) string {
	return strings.TrimPrefix(client.Authorization, "Bearer ")
}

// join gives the command join or bjoin for the scenario's room, and returns the reply.
func (c *clients) join(kind, command string) string {
	return c.chat[kind].Ask(command, &xccos.Data{Rooms: []xccos.ChanID{{Domain: pooltest.Domain, Value: c.room}}})
}

// openStream opens a stream unless the last one for this path is still open. endpoint is that of a subscription.
func (c *clients) openStream(client *pooltest.Client, path, endpoint string) *pooltest.Inbox {
	if !c.isOpen(path) {
		c.streams[path] = client.Listen(c.fill(path))
		c.subscriptions = append(c.subscriptions, subscription{c.streams[path], c.node.ID, endpoint})
	}
	return c.streams[path]
}

func (c *clients) isOpen(path string) bool { return c.streams[path] != nil && !c.streams[path].Ended() }

// openRoomInBrowser does what the web client does when its user opens the room, and returns the tab's stream.
func (c *clients) openRoomInBrowser() *pooltest.Inbox {
	const path = "/events?room={room}"
	if c.isOpen(path) {
		c.web("POST /rooms/{room}/enter")
	}
	return c.openStream(c.browser, path, "web-")
}

// catchUp returns the history that a bot's stream has before the new messages.
func (c *clients) catchUp() string {
	lastLine := regexp.MustCompile(fmt.Sprintf(`\{"id":%d,.*\n`, c.roomState().LastMessage))
	stream := c.roomBot.Listen("/messages?after=0")
	defer stream.Close()
	pooltest.Until(c.t, "the history in a bot's stream", func() bool {
		return stream.Ended() || lastLine.MatchString(stream.Text())
	})
	return stream.Text()
}

// takePushed returns what all clients have been sent unasked since the last call.
func (c *clients) takePushed() string {
	var all strings.Builder
	for _, s := range c.subscriptions {
		all.WriteString(s.inbox.Take())
	}
	return all.String() + c.softphone.Missed.Take()
}
