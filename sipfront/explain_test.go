package sipfront_test

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log/slog"
	"net"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/internal/front/siptrace"
	"parley/sipfront"
	"parley/sipfront/siptest"
)

// transcript collects the server log or a trace.
type transcript struct {
	t    testing.TB
	mu   sync.Mutex
	text strings.Builder
}

func (x *transcript) Write(b []byte) (int, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.text.Write(b)
}

func (x *transcript) String() string {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.text.String()
}

func (x *transcript) await(pattern string) {
	x.t.Helper()
	wanted := regexp.MustCompile(pattern)
	for deadline := time.Now().Add(30 * time.Second); !wanted.MatchString(x.String()); {
		if time.Now().After(deadline) {
			x.t.Fatalf("no %s in\n%s", pattern, x)
		}
		time.Sleep(2 * time.Millisecond)
	}
}

func (x *transcript) lacks(pattern string) {
	x.t.Helper()
	if found := regexp.MustCompile(`(?i).*(`+pattern+`).*`).FindAllString(x.String(), 20); found != nil {
		x.t.Errorf("%s is in\n%s", pattern, strings.Join(found, "\n"))
	}
}

// trace starts a trace. each is called before a record is written.
func (s *server) trace(r siptrace.Request, each func(siptrace.Record)) *transcript {
	x := &transcript{t: s.t}
	r.Seconds = 600
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	s.t.Cleanup(running.Wait)
	s.t.Cleanup(cancel)
	running.Go(func() {
		request := siptrace.NodeRequest{Request: r, Key: make([]byte, siptrace.KeyBytes)}
		err := s.front.Trace(ctx, request, func(record siptrace.Record) error {
			if each != nil {
				each(record)
			}
			_, err := io.WriteString(x, record.String())
			return err
		})
		fmt.Fprintln(x, err)
	})
	x.await("started")
	return x
}

// explaining returns a server that challenges, with listeners for TCP, TLS and UDP, and its log at the default level.
func explaining(t *testing.T) (*server, *transcript) {
	log := &transcript{t: t}
	cert, _ := certificate(t)
	return signed(t, func(c *sipfront.Config) {
		c.Logger = slog.New(slog.NewTextHandler(log, nil))
		c.Listeners = append(c.Listeners,
			sipfront.Listener{Network: "tls", Addr: "127.0.0.1:0",
				TLS: &tls.Config{Certificates: []tls.Certificate{cert}}},
			sipfront.Listener{Network: "udp", Addr: "127.0.0.1:0"})
	}), log
}

func (s *server) failHandshake(conf *tls.Config) {
	s.t.Helper()
	if c, err := tls.Dial("tcp", s.addrs[1].String(), conf); err == nil {
		c.Close()
		s.t.Fatal("the handshake has succeeded")
	}
}

func TestRefusalsAreLogged(t *testing.T) {
	s, log := explaining(t)
	for _, addr := range s.addrs[:2] { // probes of a load balancer
		c, err := net.Dial("tcp", addr.String())
		if err != nil {
			t.Fatal(err)
		}
		c.Close()
	}
	alice := s.client("alice", byNTLM)
	eventually(t, "the probes have ended", func() bool {
		open, _ := s.front.Connections()
		refused, _ := findMetric(t, s.front, "parley_sip_flows_refused_total")
		return open == 1 && refused == 1
	})
	log.lacks("peer=")

	const peer = ` peer=127\.0\.0\.1:\d+ transport=T.. `
	s.failHandshake(&tls.Config{ServerName: "zanzibar.test"})
	log.await(`handshake of a SIP client failed"` + peer + `cause=tls_alert .*bad certificate`)
	s.failHandshake(&tls.Config{MinVersion: tls.VersionTLS10, MaxVersion: tls.VersionTLS10})
	log.await(`cause=tls_failed .*unsupported versions: \[301\]`)

	s.dial("bob", func(o *siptest.Options) { o.Password = "zanzibar" }).Register()
	log.await(`sign-in failed"` + peer + `cause=bad_credentials user=sip:bob@contoso.test request=REGISTER`)
	s.dial("zanzibar").Register()
	log.await(`cause=bad_credentials request=REGISTER`)

	alice.Do(siptest.Request{Method: "REFER"})
	log.await(`request was refused"` + peer + `cause=method user=sip:alice@contoso.test request=REFER detail="405`)
	alice.Post(lobby, "zanzibar") // the answer comes from the pool
	log.await(`cause=status_403 user=sip:alice@contoso.test request=INFO detail="403 Not Joined"`)
	alice.InDialog("INFO", nil, []byte(command(91, "cmd:getfoo", "")))
	log.await(`XCCOS command was refused"` + peer + `cause=ERROR_MSG_NOT_SUPPORTED .* request=cmd:getfoo`)
	alice.InDialog("INFO", nil, []byte(command(92, "zanzibar\u009b2J", "")))
	log.await(`cause=ERROR_MSG_NOT_SUPPORTED .* request=other`)
	alice.TryJoin("00000000-0000-4000-8000-00000000dead")
	log.await(`cause=ERROR_NO_SUCH_NODE .* request=cmd:join detail=404`)
	alice.Unsigned(true)
	alice.Do(siptest.Request{Method: "SUBSCRIBE"})
	log.await(`message was dropped"` + peer + `cause=bad_signature`)

	s.wire().send("zanzibar \x1b[2J\r\n\r\n")
	log.await(`cause=malformed request=other detail="400 Malformed Request Line"`)
	half := s.wire()
	half.send("zanzibar zanzibar")
	half.conn.Close()
	log.await(`closed for a fault"` + peer + `cause=half_message`)

	alice.Unsigned(false)
	alice.Do(siptest.Request{Method: "REFER"})
	s.failHandshake(&tls.Config{ServerName: "zanzibar.test"})
	eventually(t, "a second handshake is counted", func() bool {
		return metric(t, s.front, "parley_sip_flows_refused_total") == 4
	})
	s.front.SweepAt(time.Now().Add(time.Minute))
	log.await(`not logged.* cause=tls_alert count=1`)
	log.lacks("zanzibar|\x1b|\u009b")
}

// unreadable matches the pseudonym of a word that the trace does not know.
const unreadable = `word-[0-9a-f]{8}|SIP/2\.0 \d+ \[text\]`

func TestTraceOfASignInIsReadable(t *testing.T) {
	s, _ := explaining(t)
	bob := s.client("bob")
	bob.Join(lobby)
	x := s.trace(siptrace.Request{User: aliceURI}, nil)
	s.failHandshake(&tls.Config{ServerName: "zanzibar.test"})
	x.await(`refused TLS host-\w+:\d+ \(user unknown\): .*bad certificate`)

	alice := s.client("alice", byNTLM)
	for _, event := range []string{"vnd-microsoft-roaming-self", "vnd-microsoft-roaming-contacts", "presence"} {
		alice.Do(siptest.Request{Method: "SUBSCRIBE", Headers: []string{"Event: " + event}})
	}
	alice.List("")
	alice.Join(lobby)
	alice.Post(lobby, "zanzibar")
	bob.Do(siptest.Request{Method: "REFER"})
	bob.Post(lobby, "zanzibar again")
	alice.Expect(lobby, "zanzibar again")
	alice.History(lobby, 5)
	alice.Do(siptest.Request{Method: "PRACK"})
	check(t, alice, bob)
	alice.Close()
	x.await(`closed TCP host-\w+:\d+: peer`)
	for _, pattern := range []string{`received TCP .*\nREGISTER sip:host-`, `sent TCP .*\nSIP/2.0 401 Unauthorized`,
		`gssapi-data="\[secret\]"`, `name="EnablePersistentChat">true<`, `m=message`, `id="rpl:join"`,
		`<resp code="200">SUCCESS_OK<`, `sent .*\nINFO (.+\n)+\n.*\n <grpchat `, `<chat>\[text\]<`,
		`refused TCP .*: PRACK 405 Method Not Allowed \(method\)`} {
		x.await(pattern)
	}
	x.lacks(unreadable)
	x.lacks(`zanzibar|alice|bob|contoso|lobby|127\.0\.0\.1|REFER sip|ignored: (element|attribute|command)`)
}

func TestTraceSelectsOneUserOrAddress(t *testing.T) {
	s, dial := peers(t, func(*sipfront.Config) {})
	ofUser := s.trace(siptrace.Request{User: aliceURI}, nil)
	ofHost := s.trace(siptrace.Request{Address: "127.0.0.1"}, nil)
	behind := s.trace(siptrace.Request{Address: "192.0.2.2"}, nil)
	options := func(user string, seq int) string {
		return change(request("OPTIONS", poolURI, seq, ""), "From", "From: <sip:"+user+">;tag=1")
	}
	ask := func(w *wire, request string) {
		w.send("%s", request)
		w.answer()
	}

	for seq, user := range map[int]string{10: "alice", 20: "bob"} {
		w := s.wire()
		ask(w, options("192.0.2.9:5061", seq)) // before the connection has named its user
		ask(w, options(user+"@"+domain, seq+1))
	}
	proxy := s.wire()
	for n, user := range []string{"carol", "alice", "bob"} {
		via := fmt.Sprintf("Via: SIP/2.0/TCP proxy.test, SIP/2.0/TCP 10.0.0.1;received=192.0.2.%d", n)
		ask(proxy, change(options(user+"@"+domain, 30+n), "Via", via))
	}
	u, over := dial()
	u.send(over(options("alice@"+domain, 40)))
	u.next("SIP/2.0 200")
	ask(proxy, options("bob@"+domain, 50))

	for x, want := range map[*transcript][]int{ofUser: {10, 11, 31, 40}, behind: {32, 50},
		ofHost: {10, 11, 20, 21, 30, 31, 32, 40, 50}} {
		for _, seq := range want {
			x.await(fmt.Sprintf(`received .*\n(.+\n)+CSeq: %d `, seq))
			x.await(fmt.Sprintf(`sent .*\n(.+\n)+CSeq: %d `, seq))
		}
		if got := strings.Count(x.String(), "CSeq: "); got != 2*len(want) {
			t.Errorf("%d messages, want the requests and answers %v:\n%s", got, want, x)
		}
	}
	ofUser.await("sent UDP")
}

func TestStalledTraceHoldsUpNoClient(t *testing.T) {
	const requests = 2500
	s := serve(t, nil)
	stalled := make(chan struct{})
	var mu sync.Mutex
	accounted := 0
	s.trace(siptrace.Request{User: aliceURI}, func(r siptrace.Record) {
		if r.Kind == siptrace.Started || r.Kind == siptrace.Alive {
			return
		}
		<-stalled
		mu.Lock()
		defer mu.Unlock()
		accounted += max(r.Count, 1)
	})
	resume := sync.OnceFunc(func() { close(stalled) })
	defer resume()
	w := s.wire()
	for seq := range requests {
		w.send("%s", request("OPTIONS", poolURI, seq+1, ""))
		w.want(200)
	}
	resume()
	eventually(t, "each message is written or counted", func() bool {
		mu.Lock()
		defer mu.Unlock()
		return accounted == 2*requests
	})
}
