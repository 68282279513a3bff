package realclient

import (
	"bufio"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

var peers = flag.Bool("peers", false, "talk with baresip and linphonec too (Debian packages baresip, linphone-cli)")

// peer is an ordinary SIP client in a terminal.
type peer struct {
	t    *testing.T
	name string
	args []string
	dir  string
	out  *tail // of all its runs

	process *os.Process
	in      io.Writer
	ended   chan struct{}
}

// launch starts a client with a directory of its own, and ends it with the test.
func launch(t *testing.T, files map[string]string, name string, args ...string) *peer {
	t.Helper()
	dir := t.TempDir()
	for file, text := range files {
		at := filepath.Join(dir, file)
		if err := os.MkdirAll(filepath.Dir(at), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(at, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	p := &peer{t: t, name: name, args: args, dir: dir, out: &tail{whole: true}}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("%s wrote:\n%s", name, p.out)
		}
	})
	p.start()
	t.Cleanup(p.end)
	return p
}

// start runs the program with the files that an earlier run has left.
func (p *peer) start() {
	p.t.Helper()
	cmd := exec.Command(p.name, p.args...)
	cmd.Dir, cmd.Env = p.dir, append(os.Environ(), "HOME="+p.dir, "TERM=dumb")
	cmd.Stdout, cmd.Stderr = p.out, p.out
	in, err := cmd.StdinPipe()
	if err != nil {
		p.t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		p.t.Fatal(err)
	}
	ended := make(chan struct{})
	p.process, p.in, p.ended = cmd.Process, in, ended
	go func() {
		defer close(ended)
		cmd.Wait() //nolint:errcheck // most clients are killed
	}()
}

// end kills the program.
func (p *peer) end() {
	p.process.Kill() //nolint:errcheck // it may already have ended
	<-p.ended
}

// quit types the command that ends the program, and waits for that.
func (p *peer) quit(command string) {
	p.t.Helper()
	p.write(command)
	select {
	case <-p.ended:
	case <-time.After(stopTime):
		p.t.Fatalf("%s does not end after %q", p.name, command)
	}
}

func (p *peer) expect(text string) {
	p.t.Helper()
	for end := time.Now().Add(waitTime); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		if strings.Contains(p.out.String(), text) {
			return
		}
	}
	p.t.Fatalf("%s does not show %q:\n%s", p.name, text, p.out)
}

func (p *peer) write(line string) {
	p.t.Helper()
	if _, err := io.WriteString(p.in, line+"\n"); err != nil {
		p.t.Fatal(err)
	}
}

// freePort returns a free port of this host.
func freePort(t *testing.T) int {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	return l.Addr().(*net.TCPAddr).Port
}

// baresipDoes gives baresip a command, and returns its answer. Its terminal accepts only single keys.
func baresipDoes(t *testing.T, port int, command, params string) string {
	t.Helper()
	c, err := net.DialTimeout("tcp", fmt.Sprintf("127.0.0.1:%d", port), waitTime)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	request := fmt.Sprintf(`{"command":%q,"params":%q,"token":"t"}`, command, params)
	fmt.Fprintf(c, "%d:%s,", len(request), request)
	for in := bufio.NewReader(c); ; { // events come on the same connection
		var size int
		if _, err := fmt.Fscanf(in, "%d:", &size); err != nil {
			t.Fatal(err)
		}
		answer := make([]byte, size+len(","))
		if _, err := io.ReadFull(in, answer); err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(answer), `"response":true`) {
			return string(answer)
		}
	}
}

// startBaresip signs a user in. says writes to the room, which is its only contact.
func startBaresip(t *testing.T, user, password, server, room string) (b *peer, says func(string)) {
	t.Helper()
	b, control := launchBaresip(t, user, password, server, room)
	return b, func(text string) { baresipDoes(t, control, "message", text) }
}

func baresipAccount(user, password, server string) string {
	return fmt.Sprintf(`<sip:%s@contoso.test;transport=tcp>;auth_pass=%s;outbound="sip:%s;transport=tcp";regint=600`,
		user, password, server)
}

// launchBaresip signs a user with some contacts in, over TCP.
func launchBaresip(t *testing.T, user, password, server string, contacts ...string) (b *peer, control int) {
	t.Helper()
	return runBaresip(t, baresipAccount(user, password, server), contacts...)
}

// runBaresip takes the line of the file accounts. baresip shows messages only if it has a user interface.
func runBaresip(t *testing.T, account string, contacts ...string) (b *peer, control int) {
	t.Helper()
	// baresip chooses its SIP ports. If it were given one, it would also take the next, which may be in use.
	const config = "module_path /usr/lib/baresip/modules\nnet_interface 127.0.0.1\nsip_listen 127.0.0.1:0\n" +
		"module stdio.so\nmodule_tmp uuid.so\nmodule_tmp account.so\nmodule_app menu.so\nmodule_app contact.so\n" +
		"module ctrl_tcp.so\nctrl_tcp_listen 127.0.0.1:%d\n"
	control = freePort(t)
	b = launch(t, map[string]string{
		"accounts": account + "\n",
		"contacts": "<" + strings.Join(contacts, ">\n<") + ">\n",
		"config":   fmt.Sprintf(config, control),
	}, "baresip", "-f", ".")
	b.expect("200 OK")
	return b, control
}

// startLinphone signs a user in. linphonec does not create the directory for its database, and cannot send without the database.
// On a host without a default route its monitor of the network would take it offline after 5 seconds, without a word.
func startLinphone(t *testing.T, user, password, server string) *peer {
	t.Helper()
	return runLinphone(t, user, password, server+";transport=tcp", "")
}

const linphoneConfig = `[sip]
sip_port=0
sip_tcp_port=%d
sip_tls_port=-1
auto_net_state_mon=0
register_only_when_network_is_up=0
default_proxy=0
%s
[proxy_0]
reg_proxy=<sip:%s>
reg_route=<sip:%[3]s;lr>
reg_identity=sip:%s@contoso.test
reg_sendregister=1
publish=0
[auth_info_0]
username=%[4]s
passwd=%s
realm=contoso.test
domain=contoso.test
`

// runLinphone adds settings to the section sip. proxy includes the transport.
func runLinphone(t *testing.T, user, password, proxy, settings string) *peer {
	t.Helper()
	config := fmt.Sprintf(linphoneConfig, freePort(t), settings, proxy, user, password)
	return launch(t, map[string]string{".local/share/linphone/there": "", "rc": config}, "linphonec", "-c", "rc")
}

// address returns the SIP address of a room.
func (p *pool) address(t *testing.T, name string) string {
	t.Helper()
	out, err := exec.Command(p.parley, "room", "get", name, "--dir", p.dir, "--json").Output()
	_, room, ok := strings.Cut(string(out), `"sip":"`)
	if room, _, _ = strings.Cut(room, `"`); err != nil || !ok {
		t.Fatalf("room get: %v %s", err, out)
	}
	return room
}

// Two ordinary SIP clients chat with a pidgin-sipe user in one room, on two nodes of a pool with passwords. One of
// them signs out for a while, and then gets the messages of the room again without writing there.
func TestPeers(t *testing.T) {
	if !*peers {
		t.Skip("only with -peers: make peers")
	}
	const password = "Viele-Grüße€\U0001f511" // no space: baresip would end the password there
	p := founded(t, 2, "", filepath.Join(t.TempDir(), "pool"))
	p.furnish(t, func(user string) string {
		if user == "alice" {
			return "Geheim-1" // pidgin-sipe sends ASCII only
		}
		return password
	})
	p.admin(t, "user", "new", "carol", "--password", password)
	p.admin(t, "category", "set", "Work", "--allowed-members-add", "carol")
	room := p.address(t, "Hall")
	alice := p.signIn(t, "alice", p.nodes[0], "tcp", "-p", "Geheim-1")
	alice.rooms()
	alice.Join("Hall")

	baresip, says := startBaresip(t, "bob", password, p.nodes[0].SIP, room)
	linphone := startLinphone(t, "carol", password, p.nodes[1].SIP)

	w := p.word()
	says(w + " from baresip")
	alice.Do("wait-msg-from bob ^" + w + " from baresip$")
	time.Sleep(5 * time.Second) // linphonec does not report that it has registered
	linphone.write("chat " + room + " " + w + " from linphone")
	alice.Do("wait-msg-from carol ^" + w + " from linphone$")
	baresip.expect("carol: " + w + " from linphone")
	alice.Send("say " + w + " from pidgin-sipe")
	baresip.expect("alice: " + w + " from pidgin-sipe")
	linphone.expect("alice: " + w + " from pidgin-sipe")

	baresip.end()
	alice.Do("wait-user-gone ^sip:bob@contoso.test$")
	baresip, says = startBaresip(t, "bob", password, p.nodes[0].SIP, room)
	alice.Do("wait-user ^sip:bob@contoso.test$")
	alice.Send("say " + w + " welcome back")
	baresip.expect("alice: " + w + " welcome back")
	says(w + " thanks")
	linphone.expect("bob: " + w + " thanks")
	alice.Quit()
}
