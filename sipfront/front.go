// Package sipfront is the SIP front end of a node. It turns requests of clients into commands for the pool, and events
// of the pool into messages for clients.
//
// Each flow (connection) has one reader goroutine that handles its requests in order (package flow). The flows are
// divided among a few shards, each of which runs one goroutine. The shards handle everything that goes from the log to
// clients: they know which dialogs get the messages of a room, and send the replies of each dialog in the order of its
// commands. The front end keeps no state that must survive a crash: sessions are events in the log, and after a crash
// the pool ends them with one node_lost event.
//
// Experiments with pidgin-sipe, the only open-source client, showed what clients need at each step and which messages
// they cannot handle. Such facts are marked "seen of pidgin-sipe". docs/spec/protocol.md describes the wire
// format.
package sipfront

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/time/rate"

	"parley/internal/base/panics"
	"parley/internal/base/shortage"
	"parley/internal/front/people"
	"parley/log/event"
	"parley/projections/chat"
	"parley/sipfront/commands"
	"parley/sipfront/flow"
	"parley/sipfront/internal/notifier"
	"parley/sipfront/internal/override"
	"parley/sipfront/internal/pacing"
	"parley/sipfront/internal/receipts"
	"parley/sipfront/internal/refusals"
	"parley/sipfront/signin"
	"parley/sipfront/udp"
)

// Keys of log attributes.
const (
	keyPeer   = "peer"
	keyReason = "reason"
	keyError  = "error"
)

// Front is the SIP server of one node.
type Front struct {
	cfg     Config
	backend Backend
	texts   *override.Submitter // for commands with a text that a content policy can warn of
	log     *slog.Logger
	flows   *flow.Server
	parser  *sip.Parser
	metrics *metrics
	report  *refusals.Reporter
	signin  *signin.Server
	load    *load
	waiting pacing.Budget // of the requests that are slowed down

	listeners []*listener
	shards    []*shard
	answers   *mailbox[answer] // final answers to posts; the backend's goroutine does not send them
	ledger    *ledger
	notifier  *notifier.Notifier
	signIns   signIns
	farewells farewells
	wasCutOff bool // at the last sweep; guarded by sweeping
	receipts  *receipts.Recorder
	warnings  struct{ certificate, assertion, call, unlistedProxy rate.Sometimes }
	reader    readers
	desk      commands.Desk
	people    people.Index
	instant   *instantConfig

	deviceChecks   rate.Sometimes
	suspensions    suspensions
	signOnWarnings deviceMemory[event.Time]   // the end of a single sign-on
	noticesShown   deviceMemory[event.Offset] // the version of the notice of monitoring

	clockAhead atomic.Int64 // nanoseconds by which tests move the check of a request's sign-in into the future

	sweeping panics.PlainMutex
	udpMu    panics.Mutex
	udp      []*udp.Server

	nextFlow    atomic.Uint64
	incarnation atomic.Uint64 // of this node; 0 while the pool does not regard it as running
	draining    atomic.Bool
	dialogs     atomic.Int64
	ctx         context.Context // context for reads of the backend
	cancel      context.CancelFunc
	stop        chan struct{}
	stopOnce    sync.Once
	wg          sync.WaitGroup // goroutines of the front
	backlogs    sync.WaitGroup // those that work off what clients have asked for
}

// listener is a Listener with its bound socket.
type listener struct {
	Listener
	tcp  net.Listener
	udp  net.PacketConn
	addr net.Addr
}

// New binds the listeners and starts the shards. Connections are accepted only after Serve is called. To end what New
// has started, Serve or Drain must be called.
func New(cfg Config, b Backend) (*Front, error) {
	cores := runtime.GOMAXPROCS(0)
	cfg.defaults(cores)
	f := &Front{cfg: cfg, backend: b, texts: override.New(b.Submit, time.Now),
		log: cfg.Logger, parser: sip.NewParser(), metrics: newMetrics(),
		answers: newMailbox[answer](), reader: readers{max: cfg.HistoryConcurrency}, stop: make(chan struct{})}
	f.ctx, f.cancel = context.WithCancel(context.Background())
	f.report = f.newReporter()
	f.deviceChecks.Interval = deviceCheckEvery
	f.parser.MaxMessageLength = flow.MaxMessage
	var err error
	if f.signin, err = signin.New(signin.Config{Schemes: cfg.Authentication, Host: cfg.Host, Vault: cfg.Vault, Guard: cfg.Guard, Tickets: cfg.Tickets, MD5: cfg.MD5, Logger: cfg.Logger}); err != nil {
		return nil, err
	}
	f.flows = flow.NewServer(cfg.Limits, (*handler)(f))
	f.ledger = newLedger(f)
	f.receipts = receipts.NewRecorder(b, cfg.Node, f.log)
	f.instant = f.newInstantConfig()
	f.notifier = notifier.New(notifier.Config{State: b.State, Window: cfg.PresenceWindow, Busy: cfg.Admission.Busy})
	f.farewells.waiting, f.farewells.newest = map[proxyName]farewell{}, map[proxyName]*flow.Conn{}
	f.desk = commands.Desk{Pool: b, Files: cfg.Files, DisplayName: cfg.DisplayName, RoomPages: cfg.RoomPages,
		ChatURI: f.chatURI, Logger: f.log, Context: f.ctx, Read: f.reader.run, SubmitText: f.texts.Submit}
	for _, limit := range []*rate.Sometimes{
		&f.warnings.certificate, &f.warnings.assertion, &f.warnings.call, &f.warnings.unlistedProxy,
	} {
		limit.Interval = time.Minute
	}
	f.load = newLoad(cfg.DeliveriesPerSec)
	f.metrics.gauges(f)
	for _, l := range cfg.Listeners {
		if err := f.bind(l); err != nil {
			f.unbind()
			f.cancel()
			return nil, err
		}
	}
	st := b.State()
	f.noteIncarnation(st)
	for i := 0; i < max(1, min(cores, 8)); i++ {
		f.shards = append(f.shards, newShard(f, st))
	}
	f.wg.Add(len(f.shards) + 2)
	for _, s := range f.shards {
		go s.run()
	}
	go f.answerPosts()
	go f.tick()
	f.wg.Go(func() { f.notifier.Run(f.stop) })
	return f, nil
}

func (f *Front) bind(l Listener) error {
	b := &listener{Listener: l}
	switch l.Network {
	case "tcp", "tls":
		if b.tcp = l.Bound; b.tcp == nil {
			ln, err := net.Listen("tcp", l.Addr)
			if err != nil {
				return fmt.Errorf("listen for SIP clients (%s): %w", l.Setting, err)
			}
			b.tcp = ln
		}
		b.tcp = shortage.Listener(b.tcp, f.log)
		if l.Proxies != nil {
			b.tcp = l.Proxies.Listener(b.tcp)
		}
		b.addr = b.tcp.Addr()
	case "udp":
		pc, err := net.ListenPacket("udp", l.Addr)
		if err != nil {
			return fmt.Errorf("listen for SIP clients (%s): %w", l.Setting, err)
		}
		b.udp, b.addr = pc, pc.LocalAddr()
	default:
		return fmt.Errorf("listen for SIP clients (%s): the network is %q; use tcp, tls or udp", l.Setting, l.Network)
	}
	f.listeners = append(f.listeners, b)
	return b.check(b.addr)
}

func (f *Front) unbind() {
	for _, l := range f.listeners {
		if l.tcp != nil {
			l.tcp.Close() //nolint:errcheck // it is closed even after an error
		}
		if l.udp != nil {
			l.udp.Close() //nolint:errcheck // the same
		}
	}
}

// Addrs returns the bound addresses in the order of Config.Listeners.
func (f *Front) Addrs() []net.Addr {
	var all []net.Addr
	for _, l := range f.listeners {
		all = append(all, l.addr)
	}
	return all
}

// Serve accepts connections until ctx ends or Drain is called. If ctx ends without Drain, the connections are closed
// at once, and the pool ends their sessions later. The backend must call Applied before Serve is called.
func (f *Front) Serve(ctx context.Context) error {
	// Events between New and now may not have reached Applied. No client can have missed them yet, but the replies to
	// commands without an event wait for the head of the log.
	st := f.backend.State()
	f.noteIncarnation(st)
	for _, s := range f.shards {
		s.after(0, func(s *shard) {
			if st.Offset() > s.applied {
				s.applied, s.state = st.Offset(), st
			}
		})
	}
	errs := make(chan error, len(f.listeners))
	for _, l := range f.listeners {
		go func() {
			if l.udp != nil {
				errs <- f.serveUDP(l)
				return
			}
			conf := l.TLS
			if l.Network == "tcp" {
				conf = nil
			} else if len(f.cfg.FrontEnds) > 0 || conf.ClientAuth == tls.VerifyClientCertIfGiven { // a proxy shows its own, listed or not
				conf = askingAnybody(conf)
			}
			err := f.flows.Serve(l.tcp, tlsFloor(conf), l)
			if errors.Is(err, flow.ErrStopped) { // the front was stopped before this listener began
				err = nil
			}
			errs <- err
		}()
	}
	var all error
	for range f.listeners {
		select {
		case err := <-errs:
			if err != nil {
				all = errors.Join(all, err)
				f.close() // without this listener the node would still look healthy
			}
		case <-ctx.Done():
			f.close()
			all = errors.Join(all, <-errs)
		}
	}
	select {
	case <-f.stop: // Drain or close has finished
	case <-ctx.Done():
		f.close()
	}
	// After Serve has returned, nothing is submitted any more, because the backend may be closed.
	last, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	if err := f.flows.Wait(last); err != nil {
		all = errors.Join(all, fmt.Errorf("some connections did not end: %w", err))
	}
	f.wg.Wait()
	for _, s := range f.udp { // after the last sweep
		s.Flows.Wait()
	}
	f.backlogs.Wait()
	f.reader.wait()
	f.report.Flush(time.Now())
	if all != nil {
		return fmt.Errorf("cannot go on serving SIP clients: %w", all)
	}
	return nil
}

// close stops everything without notifying the clients.
func (f *Front) close() {
	f.draining.Store(true)
	f.flows.StopAccepting()
	f.unbind()
	for _, c := range f.conns() {
		c.Close(flow.ClosedShutdown)
	}
	f.halt()
}

// conns returns all flows.
func (f *Front) conns() []*flow.Conn {
	all := f.flows.Conns()
	f.udpMu.Lock()
	defer f.udpMu.Unlock()
	for _, s := range f.udp {
		all = append(all, s.Flows.Conns()...)
	}
	return all
}

func (f *Front) serveUDP(l *listener) error {
	flows := flow.NewDatagrams(f.cfg.Limits, (*handler)(f))
	s := udp.New(udp.Config{Conn: l.udp, App: l, Flows: flows, Patience: f.cfg.AnswerTimeout,
		Refused: (*handler)(f).Refused, Explain: (*handler)(f), Panics: f.cfg.Panics})
	f.udpMu.Lock()
	f.udp = append(f.udp, s)
	f.udpMu.Unlock()
	return s.Serve()
}

// halt stops the goroutines of the front.
func (f *Front) halt() {
	f.stopOnce.Do(func() {
		close(f.stop)
		f.cancel()
		for _, s := range f.shards {
			s.inbox.Close()
		}
		f.answers.Close()
	})
}

// Drain stops the service of the node. It accepts no more connections, ends the sessions of the node's users, sends
// the queues and closes the connections. The closes are spread over some seconds, so that the clients do not all sign
// in at another node at the same time. Clients reconnect by themselves after a closed connection, but not after a BYE
// (seen of pidgin-sipe). Those that cannot see the connection close get a goodbye first.
func (f *Front) Drain(ctx context.Context) error {
	f.draining.Store(true)
	f.flows.StopAccepting()
	f.receipts.Flush() // in one command, and not in one for each user
	parted := f.ledger.partAll(event.PartNodeStopped)
	for _, l := range f.listeners {
		if l.udp != nil {
			l.udp.Close() //nolint:errcheck // it is closed even after an error
		}
	}
	conns := f.conns()
	spread := min(time.Duration(len(conns))*500*time.Microsecond, 5*time.Second)
	var err error
	for i, c := range conns {
		c.Finish(flow.ClosedShutdown)
		if i%256 == 255 && err == nil {
			select {
			case <-time.After(spread * 256 / time.Duration(len(conns))):
			case <-ctx.Done():
				err = ctx.Err()
			}
		}
	}
	if err == nil {
		err = f.flows.Wait(ctx)
	}
	select {
	case <-parted:
	case <-ctx.Done():
		err = errors.Join(err, ctx.Err())
	}
	f.close()
	if err != nil {
		return fmt.Errorf("cannot move all SIP clients to other nodes: %w", err)
	}
	return nil
}

// tick checks the time limits of connections, dialogs and unfinished work every 1 to 5 seconds.
func (f *Front) tick() {
	defer f.wg.Done()
	t := time.NewTicker(time.Second)
	defer t.Stop()
	for {
		select {
		case <-f.stop:
			return
		case now := <-t.C:
			f.sweep(now)
			t.Reset(sweepEvery(f.signIns.len()))
		}
	}
}

// sweepEvery returns the time between two sweeps. A sweep looks at each device, so it is rarer when there are many.
func sweepEvery(devices int) time.Duration {
	const devicesPerSecond, longest = 2000, 5
	return time.Second * time.Duration(min(max(devices/devicesPerSecond, 1), longest))
}

func (f *Front) sweep(now time.Time) {
	f.sweeping.Lock() // tests call the sweeps themselves, with their own time
	defer f.sweeping.Unlock()
	f.sweepCutOff()
	f.flows.Sweep(now)
	f.sweepUDP(now)
	f.sweepLinks(now)
	f.sweepSignIns(now)
	f.sweepDialogs(now)
	f.sweepPresence(now)
	f.farewells.sweep(now)
	f.receipts.FlushIfDue(f.signIns.len())
	f.ledger.retry()
	f.report.Tick(now)
}

// Sessions returns the number of signed-in devices.
func (f *Front) Sessions() int { return f.signIns.len() }

// Connections returns the number of open connections, and their maximum.
func (f *Front) Connections() (open, limit int) { return f.flows.Usage() }

// Collectors returns the metrics, to be registered by the caller.
func (f *Front) Collectors() []prometheus.Collector { return f.metrics.all }

// noteIncarnation stores the incarnation of this node in the pool. It is 0 while the pool regards the node as lost;
// no session can be started then.
func (f *Front) noteIncarnation(st *chat.State) {
	n, ok := st.Node(f.cfg.Node)
	if !ok || !n.Alive {
		f.incarnation.Store(0)
		return
	}
	f.incarnation.Store(uint64(n.Incarnation))
}

// origin returns the origin for commands of a dialog.
func (f *Front) origin(d *dialog) chat.Origin { return f.originOf(d.in, d.endpoint) }

// originOf returns the origin for commands of a device. The leader refuses them if the user's access has ended since the proof.
func (f *Front) originOf(in *signIn, endpoint event.Endpoint) chat.Origin {
	return chat.Origin{By: in.user, Endpoint: endpoint, Node: f.cfg.Node, Incarnation: event.Incarnation(f.incarnation.Load()), Proven: in.proven}
}

// unavailable returns why the node accepts no new work, or "".
func (f *Front) unavailable() string {
	switch {
	case f.draining.Load():
		return "draining"
	case f.incarnation.Load() == 0:
		return "not_in_pool"
	}
	if a, ok := f.backend.(Availability); ok && !a.Available() {
		return "no_leader"
	}
	return ""
}

// closedTo returns why the node accepts no new dialogs, or "".
func (f *Front) closedTo(st *chat.State) string {
	switch cause := f.unavailable(); {
	case cause != "":
		return cause
	case !f.active(st):
		return "not_active"
	case f.load.now() != loadNormal:
		return "overload"
	}
	return ""
}

// active reports whether the node accepts new connections. Administrators can select the nodes that do.
func (f *Front) active(st *chat.State) bool {
	list := st.ActiveServers()
	return len(list) == 0 || slices.Contains(list, f.cfg.Node)
}

func (f *Front) realm(st *chat.State) string {
	if f.cfg.Realm != "" {
		return f.cfg.Realm
	}
	return st.Domain()
}

// chatURI returns the URI of the chat service: the configured one, or the pool's.
func (f *Front) chatURI(st *chat.State) string {
	if f.cfg.ChatURI != "" {
		return f.cfg.ChatURI
	}
	return st.PoolURI()
}
