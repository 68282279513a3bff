package sipfront_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"parley/internal/rules/received"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

var interruptionSeeds = flag.Uint64("interruptions", 20, "seeds that TestInterruptions tries")

// Alice has a softphone and Pidgin on two nodes. Bob writes to her and in a room, while her devices write, sleep, lose
// their answers, restart and change their addresses, and nodes are drained and killed. Each device is judged by itself.
// The seed fixes the steps, but not how they interleave with the work of the fronts.
func TestInterruptions(t *testing.T) {
	for seed := range *interruptionSeeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			m := newInterruptions(t, seed)
			for range 60 {
				m.step()
			}
			m.finish()
		})
	}
}

type interruptions struct {
	*server // n1, for Bob's browser
	random  *rand.Rand
	rooms   []event.RoomID // the lobby and the direct conversation
	nodes   [2]*mortalNode
	devices [2]*modelDevice
	lost    []*modelConnection // the server may still take them for alive
	readers sync.WaitGroup

	mu      sync.Mutex
	posted  []modelMessage // the text of each has its index
	answers []modelAnswer
}

// modelAnswer is a message of Alice.
type modelAnswer struct {
	from   *modelConnection
	room   event.RoomID
	posted int // how many messages Bob had written before
}

type modelMessage struct {
	room event.RoomID
	id   uint64
}

// mortalNode is the pool for a front whose process can die.
type mortalNode struct {
	*pool
	front *sipfront.Front
	addr  string
	id    event.NodeID
	dead  atomic.Bool
}

func (n *mortalNode) Submit(r chat.Request, done func(chat.Outcome, error)) {
	if n.dead.Load() {
		go done(chat.Outcome{}, chat.Refuse(chat.CodeUnavailable, "the node is dead"))
		return
	}
	n.pool.Submit(r, done)
}

type modelDevice struct {
	pidgin     bool
	address    int
	connection *modelConnection

	// guarded by the model's lock; messages are named by their index in posted
	shown    map[int]bool // at any time
	inWindow map[int]bool
	notices  []string
}

type modelConnection struct {
	*wire
	node      *mortalNode
	mute      atomic.Bool // its answers are lost
	deaf      bool        // it gets nothing; guarded by the model's lock
	shown     map[int]bool
	responses chan *siptest.Message

	from, agent, dialog string // header lines, and the To value of Pidgin's dialog
	seq                 int
}

func newInterruptions(t *testing.T, seed uint64) *interruptions {
	m := &interruptions{server: serveDirect(t, true), random: rand.New(rand.NewPCG(seed, 0))}
	t.Cleanup(m.readers.Wait)
	m.rooms = []event.RoomID{m.id(lobby), m.conversation("bob", "alice")}
	m.byWeb("bob", &chat.Join{Rooms: m.rooms})
	first := m.messenger("alice", "first", "")
	first.write(lobbyAddress, "join")
	m.ofKind(event.KindSettingPublished).Await(1)
	m.awaitDelivery("alice", m.rooms[0], 0)
	first.conn.Close()
	for i := range m.nodes {
		m.start(i)
		m.devices[i] = &modelDevice{pidgin: i == 0, shown: map[int]bool{}, inWindow: map[int]bool{}}
	}
	for _, d := range m.devices {
		m.connect(d)
	}
	return m
}

func (m *interruptions) start(i int) {
	n := &mortalNode{pool: m.pool, id: event.NodeID(fmt.Sprint("n", i+2))}
	origin := chat.Origin{By: event.NodePrincipal(n.id), Node: n.id}.AsPool()
	if _, err := m.run(origin, &chat.StartNode{Version: "test"}); err != nil {
		m.t.Fatal(err)
	}
	serving := m.serveThrough(n, n.id, withSite)
	n.front, n.addr = serving.front, serving.addr
	m.nodes[i] = n
}

func (m *interruptions) step() {
	d, i := m.devices[m.random.IntN(2)], m.random.IntN(2)
	switch action := m.random.IntN(24); {
	case action < 7:
		m.post(m.rooms[i], 1+m.random.IntN(2))
	case action < 8:
		m.post(m.rooms[i], 40) // more than a small gap, also after what Pidgin asks for
	case action < 10:
		d.connection.mute.Store(true)
	case action < 13:
		m.sleep(d)
	case action < 16:
		d.address += i
		m.connect(d)
	case action < 17:
		for _, c := range m.lost {
			c.conn.Close()
		}
	case action < 18:
		m.nodes[i].front.FlushReceipts()
	case action < 19:
		m.drain(i)
	case action < 20:
		m.kill(i)
	case action < 23:
		m.answer(d, m.rooms[i])
	default:
		m.restart(d)
	}
	time.Sleep(time.Duration(m.random.IntN(3)) * time.Millisecond)
}

func (m *interruptions) post(room event.RoomID, count int) {
	for range count {
		id := m.byWeb("bob", &chat.Post{Room: room, Text: fmt.Sprintf("order %d.", len(m.posted))}).MessageID
		m.posted = append(m.posted, modelMessage{room, id})
	}
}

// answer lets Alice write on a device. Its connection may be dead.
func (m *interruptions) answer(d *modelDevice, room event.RoomID) {
	c := d.connection
	m.answers = append(m.answers, modelAnswer{c, room, len(m.posted)})
	switch {
	case room != m.rooms[0]:
		c.try(c.request("MESSAGE", addressOf("bob"), "Done", "Content-Type: text/plain"))
	case d.pidgin:
		c.try(c.inDialog(postBody(m.random.IntN(1<<40), lobby, aliceURI, "Done")))
	default:
		c.try(c.request("MESSAGE", lobbyAddress, "Done", "Content-Type: text/plain"))
	}
}

// restart lets a client sign off and start again. Pidgin's windows are empty then.
func (m *interruptions) restart(d *modelDevice) {
	d.connection.try(d.connection.request("REGISTER", aliceURI, "", "Contact: *", "Expires: 0"))
	m.sleep(d)
	if d.pidgin {
		m.mu.Lock()
		clear(d.inWindow)
		m.mu.Unlock()
	}
	m.connect(d)
}

func (c *modelConnection) request(method, uri, body string, lines ...string) string {
	c.seq++
	return change(request(method, uri, c.seq, body, append(lines, c.agent)...), "From", c.from)
}

func (c *modelConnection) inDialog(body string) string {
	return change(c.request("INFO", poolURI, body), "To", "To: "+c.dialog)
}

// try sends a request, and returns its response, or nil if the connection has ended.
func (c *modelConnection) try(request string) *siptest.Message {
	if _, err := c.conn.Write([]byte(request)); err != nil {
		return nil
	}
	return <-c.responses
}

func (m *interruptions) sleep(d *modelDevice) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if d.connection != nil {
		d.connection.deaf = true
		m.lost = append(m.lost, d.connection)
	}
}

func (m *interruptions) drain(i int) {
	if err := m.nodes[i].front.Drain(m.t.Context()); err != nil {
		m.t.Fatal(err)
	}
	m.start(i)
}

func (m *interruptions) kill(i int) {
	m.nodes[i].dead.Store(true)
	m.nodes[i].front.Kill()
	for _, d := range m.devices {
		if d.connection.node == m.nodes[i] && m.random.IntN(2) == 0 { // before the pool knows of the death
			m.connectTo(d, m.nodes[1-i])
		}
	}
	m.start(i)
}

func (m *interruptions) connect(d *modelDevice) { m.connectTo(d, m.nodes[m.random.IntN(2)]) }

func (m *interruptions) connectTo(d *modelDevice, n *mortalNode) {
	m.sleep(d)
	c := &modelConnection{wire: (&server{pool: m.pool, addr: n.addr}).wire(), node: n, shown: map[int]bool{},
		responses: make(chan *siptest.Message, 10), from: "From: <" + aliceURI + ">;tag=t", agent: "User-Agent: phone"}
	d.connection = c
	if d.pidgin {
		c.from, c.agent = fmt.Sprintf("%s;epid=pc%d", c.from, d.address), sipe
	}
	c.seq = m.random.IntN(1 << 30) // the Call-ID is always the same, so an equal CSeq would make a request a repetition
	ask := func(request string) *siptest.Message {
		response := c.try(request)
		if response == nil || response.Status() != 200 {
			m.t.Fatalf("%s has got %v", request, response)
		}
		return response
	}
	m.readers.Go(func() { m.read(d, c) })
	contact := fmt.Sprintf(`Contact: <sip:alice@192.0.2.1>;+sip.instance="<%s>"`, d.endpoint())
	ask(c.request("REGISTER", aliceURI, "", contact))
	if d.pidgin {
		c.dialog = ask(c.request("INVITE", poolURI, "")).Header("To")
		envelope := m.random.IntN(1 << 40)
		ask(c.inDialog(strings.Replace(joinBody(envelope, lobby), "cmd:join", "cmd:bjoin", 1)))
		<-c.responses // the reply to the join
		query := `<chanib uri="` + lobby + `"/><bcq><last cnt="25"/></bcq>`
		ask(c.inDialog(command(envelope+1, xccos.CmdBCContext, query)))
	}
}

func (d *modelDevice) endpoint() event.Endpoint {
	if d.pidgin {
		return event.Endpoint(fmt.Sprint("pc", d.address))
	}
	return event.Endpoint(fmt.Sprint("phone", d.address))
}

func (m *interruptions) read(d *modelDevice, c *modelConnection) {
	defer c.conn.Close()
	defer close(c.responses)
	for {
		message, err := siptest.ReadMessage(c.r, &c.pongs)
		if err != nil {
			return
		}
		if message.Status() == 0 && m.show(d, c, string(message.Body)) && !c.mute.Load() {
			_, _ = c.conn.Write([]byte(responseTo(message, 200))) // the next read fails too
		}
		if message.Status() != 0 || strings.Contains(string(message.Body), "rpl:bjoin") {
			c.responses <- message
		}
	}
}

var (
	shownOrder = regexp.MustCompile(`(\[Possible repeat\] )?order (\d+)\.`)
	gapNotice  = regexp.MustCompile(`\[parley\] (?:At least )?(\d+) (?:direct )?messages? .*#([-\w]+)/(\d+)`)
)

// show puts a request on the screen of a device, and reports whether the device has got it.
func (m *interruptions) show(d *modelDevice, c *modelConnection, body string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if c.deaf {
		return false
	}
	for _, match := range shownOrder.FindAllStringSubmatch(body, -1) {
		index, _ := strconv.Atoi(match[2])
		if d.inWindow[index] && match[1] == "" {
			m.t.Errorf("%q appears again without a mark, in %s", match[0], body)
		}
		d.shown[index], d.inWindow[index], c.shown[index] = true, true, true
	}
	d.notices = append(d.notices, gapNotice.FindAllString(body, -1)...)
	return true
}

// counted returns the unread messages that the notices of a device count. Each notice links to its first message.
func (m *interruptions) counted(d *modelDevice) map[int]bool {
	counted := map[int]bool{}
	for _, notice := range d.notices {
		match := gapNotice.FindStringSubmatch(notice)
		left, _ := strconv.Atoi(match[1])
		first, _ := strconv.ParseUint(match[3], 10, 64)
		for index, message := range m.posted {
			if left > 0 && string(message.room) == match[2] && message.id >= first && !m.isRead(message) {
				counted[index] = true
				left--
			}
		}
	}
	return counted
}

func (m *interruptions) isRead(message modelMessage) bool {
	mark := m.State().Mark(aliceURI, message.room)
	return mark.HasSeen(message.id)
}

// finish lets both devices catch up, and compares each screen with the log.
func (m *interruptions) finish() {
	for _, d := range m.devices {
		m.connect(d)
		for _, room := range m.rooms {
			m.post(room, 1) // the position passes it only after all earlier messages
			last := m.posted[len(m.posted)-1].id
			m.awaitMark("alice", room, "the device has caught up", func(mark chat.Mark) bool {
				d.connection.node.front.FlushReceipts()
				return chat.PositionsOf(&mark).Of(received.DeviceOf(d.endpoint())).Next > last
			})
		}
		m.checkScreen(d)
	}
	m.checkLog()
}

func (m *interruptions) checkScreen(d *modelDevice) {
	m.mu.Lock()
	defer m.mu.Unlock()
	counted := m.counted(d)
	for index, message := range m.posted {
		if !d.shown[index] && !counted[index] && !m.isRead(message) {
			m.t.Errorf("%s has neither shown %+v nor counted it in %q", d.endpoint(), message, d.notices)
		}
	}
}

func (m *interruptions) checkLog() {
	m.mu.Lock()
	defer m.mu.Unlock()
	for index, message := range m.posted {
		isAnswered := func(a modelAnswer) bool {
			return a.room == message.room && index < a.posted && a.from.shown[index]
		}
		if m.isRead(message) && !slices.ContainsFunc(m.answers, isAnswered) {
			m.t.Errorf("%+v has become read, but no sign-in that has shown it has written afterwards", message)
		}
		isShown := m.devices[0].shown[index] || m.devices[1].shown[index]
		if !isShown && slices.Contains(m.certainlyShown(aliceURI, message.room), message.id) {
			m.t.Errorf("the log says that %+v has arrived, but no device has its text", message)
		}
	}
}
