package bench

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"html"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"parley/app/internal/pki"
	"parley/internal/base/wait"
)

// ejabberdConfig has only what rooms need. As in Debian's configuration, they keep their messages. The arguments are
// the file with certificate and key, and the port.
const ejabberdConfig = `
hosts: [localhost]
loglevel: error
certfiles: [%q]
acme: {auto: false}
auth_method: [anonymous]
anonymous_protocol: sasl_anon
listen:
  - {ip: 127.0.0.1, port: %d, module: ejabberd_c2s, tls: true, backlog: 1024}
modules:
  mod_mam: {}
  mod_muc:
    default_room_options: {mam: true, persistent: true}
`

// ejabberd is Debian's ejabberd. It runs without Erlang's distribution, so it listens only on its port for clients.
type ejabberd struct {
	cmd  *exec.Cmd
	addr string
}

// startEjabberd starts the server in a new directory, and returns when it has admitted a client.
func startEjabberd(ctx context.Context, dir string) (*ejabberd, error) {
	installed, err := filepath.Glob("/usr/lib/*/ejabberd-*")
	if err != nil || len(installed) == 0 {
		return nil, errors.New("this benchmark needs the Debian package ejabberd")
	}
	port, err := configureEjabberd(dir)
	if err != nil {
		return nil, err
	}
	// Idle schedulers of Erlang spin unless they are told not to, and that would count as work.
	cmd := exec.CommandContext(ctx, "erl", "-noinput", "+sbwt", "none", "+sbwtdcpu", "none", "+sbwtdio", "none",
		"-mnesia", "dir", strconv.Quote(filepath.Join(dir, "data")), "-s", "ejabberd")
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "HOME="+dir, "ERL_LIBS="+filepath.Dir(installed[0]),
		"EJABBERD_CONFIG_PATH="+filepath.Join(dir, "ejabberd.yml"), "EJABBERD_LOG_PATH="+filepath.Join(dir, "log"))
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	e := &ejabberd{cmd: cmd, addr: net.JoinHostPort("127.0.0.1", strconv.Itoa(port))}
	for late := time.Now().Add(time.Minute); ; {
		client, err := e.enter(ctx, 0, nil, nil)
		if err == nil {
			client.Close()
			return e, nil
		}
		if time.Now().After(late) || wait.Moment(ctx) != nil {
			e.kill()
			log, _ := os.ReadFile(filepath.Join(dir, "log")) // there may be none
			return nil, fmt.Errorf("ejabberd does not start: %w\n%s", err, log)
		}
	}
}

// configureEjabberd writes a configuration with a free port, and a certificate like that of a node.
func configureEjabberd(dir string) (port int, err error) {
	ca, err := pki.NewCA(domain, time.Now())
	if err != nil {
		return 0, err
	}
	cert, key, err := ca.Issue("localhost", []string{"localhost"}, time.Now())
	if err != nil {
		return 0, err
	}
	free, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return 0, err
	}
	port = free.Addr().(*net.TCPAddr).Port
	pem := filepath.Join(dir, "server.pem")
	return port, errors.Join(
		free.Close(),
		os.MkdirAll(dir, 0o700),
		os.WriteFile(pem, bytes.Join([][]byte{cert, ca.CertPEM(), key}, nil), 0o600),
		os.WriteFile(filepath.Join(dir, "ejabberd.yml"), fmt.Appendf(nil, ejabberdConfig, pem, port), 0o600),
	)
}

func (e *ejabberd) kill() {
	_ = e.cmd.Process.Kill() // it may have ended already
	_ = e.cmd.Wait()
}

// cpu reads the user and system time of the process, the fields 14 and 15 of proc_pid_stat(5).
func (e *ejabberd) cpu() (time.Duration, error) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", e.cmd.Process.Pid))
	if err != nil {
		return 0, err
	}
	const clockTick = 10 * time.Millisecond
	fromThird := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	user, errUser := strconv.Atoi(fromThird[14-3])
	system, errSystem := strconv.Atoi(fromThird[15-3])
	return time.Duration(user+system) * clockTick, errors.Join(errUser, errSystem)
}

const (
	xmppStream = `<stream:stream to='localhost' version='1.0' xmlns='jabber:client'` +
		` xmlns:stream='http://etherx.jabber.org/streams'>`
	xmppAuth = `<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='ANONYMOUS'/>`
	xmppBind = `<iq type='set' id='1'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'/></iq>`
	xmppJoin = `<presence to='room%d@conference.localhost/user%d'>` +
		`<x xmlns='http://jabber.org/protocol/muc'><history maxstanzas='0'/></x></presence>`
	xmppPost   = `<message type='groupchat' to='room%d@conference.localhost'><body>%s</body></message>`
	xmppJoined = `code='110'` // in the presence of the one who has joined (XEP-0045, section 7.2.2)
)

// xmppClient looks only for the tags that it needs, because it takes its processor time from the server.
type xmppClient struct {
	conn net.Conn
	in   *bufio.Reader
}

func (e *ejabberd) enter(ctx context.Context, person int, rooms []int, heard func()) (chatClient, error) {
	dialer := tls.Dialer{Config: &tls.Config{ServerName: "localhost", InsecureSkipVerify: true}} // #nosec G402 -- ours
	conn, err := dialer.DialContext(ctx, "tcp", e.addr)
	if err != nil {
		return nil, err
	}
	c := &xmppClient{conn: conn, in: bufio.NewReaderSize(conn, 16<<10)}
	var joins []byte
	for _, room := range rooms {
		joins = fmt.Appendf(joins, xmppJoin, room, person)
	}
	if err := errors.Join(
		conn.SetDeadline(time.Now().Add(time.Minute)),
		c.ask(xmppStream, "</stream:features>", 1),
		c.ask(xmppAuth, "<success", 1),
		c.ask(xmppStream, "</stream:features>", 1),
		c.ask(xmppBind, "</iq>", 1),
		c.ask(string(joins), xmppJoined, len(rooms)),
		conn.SetDeadline(time.Time{}),
	); err != nil {
		c.Close()
		return nil, fmt.Errorf("sign in at ejabberd: %w", err)
	}
	go func() {
		for c.skipTo("</body>") == nil {
			heard()
		}
	}()
	return c, nil
}

// ask sends a request, and reads until a text has come a number of times.
func (c *xmppClient) ask(request, text string, times int) error {
	_, err := c.conn.Write([]byte(request))
	for ; times > 0 && err == nil; times-- {
		err = c.skipTo(text)
	}
	return err
}

// skipTo reads up to the end of the next tag with a text.
func (c *xmppClient) skipTo(text string) error {
	for wanted := []byte(text); ; {
		if tag, err := c.in.ReadSlice('>'); err != nil || bytes.Contains(tag, wanted) {
			return err
		}
	}
}

func (c *xmppClient) post(room int, text string) error {
	_, err := fmt.Fprintf(c.conn, xmppPost, room, html.EscapeString(text))
	return err
}

// Close drops the connection without a farewell.
func (c *xmppClient) Close() { _ = c.conn.Close() }
