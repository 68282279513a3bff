package realclient

import (
	"bufio"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/md5"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"flag"
	"fmt"
	"math/big"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

var kamailio = flag.Bool("kamailio", false, "chat through Kamailio too (Debian packages kamailio, kamailio-tls-modules, baresip, linphone-cli)")

const (
	frontName = "front.contoso.test"
	secret    = "Geheim-1"
)

// Two users with two devices each chat through Kamailio with the recipe of the manual, while a node is killed and while all
// are restarted. A device that does not get a post has been told, and is back after it has done what it was told.
func TestKamailio(t *testing.T) {
	if !*kamailio {
		t.Skip("only with -kamailio: make peers")
	}
	t.Run("dead node", deadNode)
	t.Run("last node", lastNode)
	t.Run("proxy", func(t *testing.T) { behindKamailio(t, false) })
	t.Run("registrar", func(t *testing.T) { behindKamailio(t, true) })
}

// A sign-in for which only a dead node is left gets 503, also before a probe has found that node dead.
func deadNode(t *testing.T) {
	dir := t.TempDir()
	front := node{SIP: fmt.Sprint("127.0.0.1:", freePort(t)), SIPS: fmt.Sprint("127.0.0.1:", freePort(t))}
	selfSigned(t, dir)
	if err := os.Link(filepath.Join(dir, "front.pem"), filepath.Join(dir, "ca.pem")); err != nil {
		t.Fatal(err)
	}
	p := &pool{dir: dir, nodes: []node{{SIPS: fmt.Sprint("127.0.0.1:", freePort(t))}}}
	p.startKamailio(t, dir, front, false)
	if status, err := ask(front, "REGISTER"); status != 503 {
		t.Errorf("the answer is %d, not 503: %v", status, err)
	}
}

// A phone whose node has died is told once, also if it answers the notice with a receipt, as Linphone does, and no node is left.
func lastNode(t *testing.T) {
	dir := t.TempDir()
	front := node{SIP: fmt.Sprint("127.0.0.1:", freePort(t)), SIPS: fmt.Sprint("127.0.0.1:", freePort(t))}
	selfSigned(t, dir)
	p := founded(t, 1, "", filepath.Join(dir, "pool"))
	probe(t, 200, p.nodes...)
	p.startKamailio(t, dir, front, false)
	probe(t, 200, front)
	c, err := net.Dial("tcp", front.SIP)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	_ = c.SetDeadline(time.Now().Add(waitTime))
	request(c, "REGISTER")
	notices, lines := 0, bufio.NewScanner(c)
	for notices < 2 && lines.Scan() {
		switch line := lines.Text(); {
		case strings.HasPrefix(line, "SIP/2.0 401 "): // the phone has its node
			p.nodes[0].kill()
		case strings.Contains(line, "MESSAGE sip:"):
			notices++
			request(c, "MESSAGE")
		}
	}
	if notices != 1 || os.IsTimeout(lines.Err()) {
		t.Errorf("%d notices, not one and then the end of the connection: %v", notices, lines.Err())
	}
}

// request sends a request of alice without credentials.
func request(c net.Conn, method string) {
	fmt.Fprintf(c, "%s sip:contoso.test SIP/2.0\r\nVia: SIP/2.0/TCP %s;branch=z9hG4bK%s\r\nFrom: <sip:alice@contoso.test>;tag=1\r\n"+
		"To: <sip:alice@contoso.test>\r\nCall-ID: %[3]s\r\nCSeq: 1 %[1]s\r\nContent-Length: 0\r\n\r\n", method, c.LocalAddr(), rand.Text())
}

// ask sends a request on a new connection, and returns the status of the answer.
func ask(at node, method string) (status int, err error) {
	c, err := net.Dial("tcp", at.SIP)
	if err != nil {
		return 0, err
	}
	defer c.Close()
	_ = c.SetDeadline(time.Now().Add(waitTime))
	request(c, method)
	_, err = fmt.Fscanf(c, "SIP/2.0 %d", &status)
	return status, err
}

// probe waits until nodes answer OPTIONS with a status: 200 if they take clients, else 503.
func probe(t *testing.T, want int, nodes ...node) {
	t.Helper()
	for _, n := range nodes {
		await(t, fmt.Sprint(n.Node, " answers ", want), func() bool {
			status, _ := ask(n, "OPTIONS")
			return status == want
		})
	}
}

// avoidElections keeps the leader on a busy machine, because a node without a leader sends clients away.
func avoidElections(t *testing.T) {
	for _, timer := range []string{"HEARTBEAT_TIMEOUT", "ELECTION_TIMEOUT", "LEADER_LEASE"} {
		t.Setenv("PARLEY_RAFT_"+timer, "2s")
	}
}

func behindKamailio(t *testing.T, asserting bool) {
	dir := t.TempDir()
	front := node{SIP: fmt.Sprint("127.0.0.1:", freePort(t)), SIPS: fmt.Sprint("127.0.0.1:", freePort(t))}
	selfSigned(t, dir)
	asserts, atPool, scheme := "[]", secret, `"scheme":"ntlm/tls"`
	if asserting {
		asserts, atPool, scheme = "[contoso.test]", "", `"scheme":"asserted:`+frontName+`/tls"`
	}
	avoidElections(t)
	p := founded(t, 3, "", filepath.Join(dir, "pool"),
		fmt.Sprintf("front_ends: [{name: %s, ca_file: %q, address: %q, asserts: %s}]", frontName, filepath.Join(dir, "front.pem"), front.SIPS, asserts))
	p.furnish(t, func(string) string { return atPool })
	p.admin(t, "user", "new", "carol", "--password", secret)
	p.admin(t, "category", "set", "Work", "--allowed-members-add", "carol")
	probe(t, 200, p.nodes...)
	p.admin(t, "pool", "servers", "set", "--active-servers-set", "n1") // all four devices will lose their node
	probe(t, 503, p.nodes[1:]...)
	p.startKamailio(t, dir, front, asserting)

	room := p.address(t, "Hall")
	baresip, says := startBaresip(t, "bob", secret, front.SIP, room)
	linphone := startLinphone(t, "bob", secret, front.SIP)
	all := []*device{p.sipeOn(t, "desk", front, "tcp"), p.sipeOn(t, "laptop", front, "tls"), phone(t, baresip, says),
		phone(t, linphone, func(text string) { linphone.write("chat " + room + " " + text) })}
	p.talk(t, all)
	p.admin(t, "pool", "servers", "set", "--active-servers-set", "n1,n2,n3")
	probe(t, 200, p.nodes...)

	p.nodes[0].kill()
	p.recover(t, "a killed node", all)
	p.serve(t, filepath.Join(p.dir, "n1", "parley.yaml"))
	await(t, "the pool is whole, and restarts", func() bool {
		out, err := p.command(p.parley, "pool", "restart", "--dir", p.dir).CombinedOutput()
		if err != nil && !strings.Contains(string(out), "nothing was restarted") {
			t.Fatalf("%v: %s", err, out)
		}
		return err == nil
	})
	p.recover(t, "a rolling restart", all)

	signIns := p.audited(t, "--user", "alice", "--kind", "signed_in")
	signIns.Where(func(line string) bool { return strings.Contains(line, scheme) }).Await(6)
}

// device is a client as its user sees it.
type device struct {
	name     string
	screen   func() string
	say      func(string)
	notice   string // what it shows when it has lost its rooms
	noticed  int    // how often the user has seen that
	comeBack func()
}

func (d *device) shows(text string) bool { return strings.Contains(d.screen(), text) }
func (d *device) told() bool             { return strings.Count(d.screen(), d.notice) > d.noticed }

func await(t *testing.T, what string, is func() bool) {
	t.Helper()
	for end := time.Now().Add(waitTime); !is(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("waited in vain until %s", what)
		}
	}
}

// onHost returns the pool for pidgin-sipe on another computer. That client derives its epid from the host's name.
func (p *pool) onHost(t *testing.T, host string) *pool {
	on := *p
	on.client = filepath.Join(t.TempDir(), host)
	script := fmt.Sprintf("#!/bin/sh\nexec unshare -ru sh -c 'hostname %s && exec \"$@\"' sh %s \"$@\"\n", host, p.client)
	if err := os.WriteFile(on.client, []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	return &on
}

// sipeOn starts pidgin-sipe for alice on a computer of its own.
func (p *pool) sipeOn(t *testing.T, host string, front node, transport string) *device {
	c := p.onHost(t, host).signIn(t, "alice", front, transport, "-p", secret, "-i")
	c.rooms()
	c.Join("Hall")
	return &device{name: host, notice: "\nsigned-off", say: func(text string) { c.Send("say " + text) },
		screen: func() string {
			c.mu.Lock()
			defer c.mu.Unlock()
			return strings.Join(c.all, "\n")
		},
		comeBack: c.connectAgain}
}

// connectAgain does what Pidgin does by itself: it connects again after each network error, and only then.
func (c *Client) connectAgain() {
	c.t.Helper()
	for end := time.Now().Add(waitTime); time.Now().Before(end); time.Sleep(time.Second) {
		c.mark()
		c.Send("connect")
		if c.Expect(`^(signed-on$|error\tconnection\tnetwork\t)`) == "signed-on" {
			return
		}
	}
	c.t.Fatalf("%s is refused again and again", c.name)
}

// phone brings an ordinary client into the room.
func phone(t *testing.T, c *peer, say func(string)) *device {
	d := &device{name: c.name, notice: "has lost you", say: say, screen: c.out.String}
	d.comeBack = func() {
		before := strings.Count(d.screen(), "Here: ")
		var asked time.Time
		await(t, d.name+" is in the room", func() bool {
			if time.Since(asked) > 6*time.Second { // it does not send while it connects
				say("join")
				asked = time.Now()
			}
			return strings.Count(d.screen(), "Here: ") > before
		})
	}
	d.comeBack()
	return d
}

// talk lets each device post, and all others read it.
func (p *pool) talk(t *testing.T, all []*device) {
	t.Helper()
	for _, from := range all {
		text := p.word() + " from " + from.name
		from.say(text)
		for _, to := range all {
			await(t, to.name+" shows "+text, func() bool { return to == from || to.shows(text) })
		}
	}
}

// recover posts until all devices read a post. One that does not must have been told.
func (p *pool) recover(t *testing.T, after string, all []*device) {
	t.Helper()
	for _, d := range all {
		await(t, d.name+" is told of "+after, d.told)
	}
	p.admin(t, "room", "set", "Hall", "--description", "after "+after) // it waits for a leader
	probe(t, 200, p.nodes[1])
	carol := p.signIn(t, "carol", p.nodes[1], "tcp", "-p", secret)
	carol.rooms()
	carol.Join("Hall")
	for round, deaf := 0, true; deaf; round++ {
		if deaf = false; round > 5 {
			t.Fatalf("after %s the devices are put out again and again", after)
		}
		for _, d := range all {
			if d.told() {
				d.noticed = strings.Count(d.screen(), d.notice)
				d.comeBack()
			}
		}
		text := p.word() + " after " + after
		carol.Send("say " + text)
		for _, d := range all {
			await(t, d.name+" shows "+text+", or is told", func() bool { return d.shows(text) || d.told() })
			deaf = deaf || d.told()
		}
	}
	carol.Quit()
	p.talk(t, all)
}

// selfSigned writes the certificate and the key of the front end.
func selfSigned(t *testing.T, dir string) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	c := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour), DNSNames: []string{frontName}}
	c.Subject.CommonName = frontName
	cert, err := x509.CreateCertificate(rand.Reader, c, c, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	write(t, dir, "front.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert})))
	write(t, dir, "front-key.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})))
}

func write(t *testing.T, dir, name, text string) {
	if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// startKamailio runs the recipe without a change.
func (p *pool) startKamailio(t *testing.T, dir string, front node, asserting bool) {
	for name, from := range map[string]string{"kamailio.cfg": "../../cmd/packaging/kamailio.cfg", "pool-ca.pem": filepath.Join(p.dir, "ca.pem")} {
		b, err := os.ReadFile(from)
		if err != nil {
			t.Fatal(err)
		}
		write(t, dir, name, string(b))
	}
	nodes, users := "", "id(int,auto) username(string) domain(string) ha1(string) ha1b(string)\n"
	for _, n := range p.nodes {
		nodes += "1 sip:" + n.SIPS + ";transport=tls\n"
	}
	for i, u := range []string{"alice", "bob"} {
		ha1 := func(login string) [16]byte { return md5.Sum([]byte(login + ":contoso.test:" + secret)) }
		users += fmt.Sprintf("%d:%s:contoso.test:%x:%x\n", i+1, u, ha1(u), ha1(u+"@contoso.test"))
	}
	write(t, dir, "nodes.list", nodes)
	write(t, dir, "subscriber", users)
	write(t, dir, "version", "table_name(string) table_version(int)\nsubscriber:7\n")
	args := []string{"-DD", "-E", "-m", "128", "-N", "2", "-Y", dir, "-w", dir, "-f", filepath.Join(dir, "kamailio.cfg"),
		"-A", "TCP_SOCKET=tcp:" + front.SIP, "-A", "TLS_SOCKET=tls:" + front.SIPS, "-A", `SUBSCRIBERS="text://` + dir + `"`}
	if asserting {
		args = append(args, "-A", "ASSERT")
	}
	cmd, log := exec.Command("kamailio", args...), new(tail)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = log, log, stopTime
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_, _ = cmd.Process.Signal(syscall.SIGTERM), cmd.Wait()
		if t.Failed() {
			t.Logf("Kamailio wrote:\n%s", log)
		}
	})
	await(t, "Kamailio listens", func() bool {
		c, err := net.Dial("tcp", front.SIP)
		return err == nil && c.Close() == nil
	})
}
