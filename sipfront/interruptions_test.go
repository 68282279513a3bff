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

	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront"
	"parley/sipfront/siptest"
	"parley/sipfront/xccos"
)

var interruptionSeeds = flag.Uint64("interruptions", 20, "seeds that TestInterruptions tries")

// Alice has a softphone and Pidgin on two nodes. Bob writes to her and in a room, while her devices sleep, lose their
// answers and change their addresses, and nodes are drained and killed. The seed fixes the steps, but not how they
// interleave with the work of the fronts.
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
	notices []string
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
	shown      map[int]bool // by the index in posted
}

type modelConnection struct {
	*wire
	node      *mortalNode
	mute      atomic.Bool // its answers are lost
	deaf      bool        // it gets nothing; guarded by the model's lock
	responses chan *siptest.Message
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
		m.devices[i] = &modelDevice{pidgin: i == 0, shown: map[int]bool{}}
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
	switch action := m.random.IntN(20); {
	case action < 7:
		m.post(m.rooms[i], 1+m.random.IntN(2))
	case action < 8:
		m.post(m.rooms[0], 30) // more than Pidgin asks for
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
	default:
		m.kill(i)
	}
	time.Sleep(time.Duration(m.random.IntN(3)) * time.Millisecond)
}

func (m *interruptions) post(room event.RoomID, count int) {
	for range count {
		id := m.byWeb("bob", &chat.Post{Room: room, Text: fmt.Sprintf("order %d.", len(m.posted))}).MessageID
		m.posted = append(m.posted, modelMessage{room, id})
	}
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
	c := &modelConnection{wire: (&server{pool: m.pool, addr: n.addr}).wire(), node: n,
		responses: make(chan *siptest.Message, 10)}
	d.connection = c
	from, agent := "From: <"+aliceURI+">;tag=t", "User-Agent: phone"
	if d.pidgin {
		from, agent = fmt.Sprintf("%s;epid=pc%d", from, d.address), sipe
	}
	ask := func(request string) *siptest.Message {
		c.send("%s", change(request, "From", from))
		response := <-c.responses
		if response == nil || response.Status() != 200 {
			m.t.Fatalf("%s has got %v", request, response)
		}
		return response
	}
	m.readers.Go(func() { m.read(d, c) })
	contact := fmt.Sprintf(`Contact: <sip:alice@192.0.2.1>;+sip.instance="<phone%d>"`, d.address)
	ask(request("REGISTER", aliceURI, 1, "", agent, contact))
	if d.pidgin {
		to := ask(request("INVITE", poolURI, 1, "", agent)).Header("To")
		envelope := m.random.IntN(1 << 40)
		ask(inDialog(to, "INFO", 2, strings.Replace(joinBody(envelope, lobby), "cmd:join", "cmd:bjoin", 1)))
		<-c.responses // the reply to the join
		query := `<chanib uri="` + lobby + `"/><bcq><last cnt="25"/></bcq>`
		ask(inDialog(to, "INFO", 3, command(envelope+1, xccos.CmdBCContext, query)))
	}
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
	gapNotice  = regexp.MustCompile(`\[parley\] (\d+) messages? (?:is|are) not shown.*#([-\w]+)/(\d+)`)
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
		if d.shown[index] && match[1] == "" {
			m.t.Errorf("%q appears again without a mark, in %s", match[0], body)
		}
		d.shown[index] = true
	}
	m.notices = append(m.notices, gapNotice.FindAllString(body, -1)...)
	return true
}

func (m *interruptions) isCounted(message modelMessage) bool {
	return slices.ContainsFunc(m.notices, func(notice string) bool {
		match := gapNotice.FindStringSubmatch(notice)
		count, _ := strconv.ParseUint(match[1], 10, 64)
		first, _ := strconv.ParseUint(match[3], 10, 64)
		return match[2] == string(message.room) && first <= message.id && message.id < first+count
	})
}

// finish lets one device catch up, and compares the screens with the log.
func (m *interruptions) finish() {
	d := m.devices[m.random.IntN(2)]
	m.connect(d)
	for _, id := range m.rooms {
		room, _ := m.State().Room(id)
		m.awaitMark("alice", id, "the device has caught up", func(mark chat.Mark) bool {
			d.connection.node.front.FlushReceipts()
			return max(mark.Position.Next, 1) > room.LastMessage
		})
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for index, message := range m.posted {
		switch {
		case m.devices[0].shown[index] || m.devices[1].shown[index]:
		case !m.isCounted(message):
			m.t.Errorf("%+v is neither shown nor counted in %q", message, m.notices)
		case slices.Contains(m.certainlyShown(aliceURI, message.room), message.id):
			m.t.Errorf("the log says that %+v has arrived, but no device has its text", message)
		}
	}
}
