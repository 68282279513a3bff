package realclient

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// program is a client on a computer of a floor.
type program interface {
	// runs returns the screens since the first start. A softphone has only one, as if it kept its messages.
	runs() []*transcript
	answer(window, text string)
	signal(s os.Signal) error
	quit()
	// start signs in after quit. The client must come into the room by itself.
	start()
}

// member is a user of one product.
type member struct {
	user, product string
	join          func(f *floor, user, host string) program // starts the product, and enters the room
	hasDesktop    bool
	startsEmpty   bool   // a room's window does not show the posts of earlier runs
	quitReason    string // of the event parted
}

var (
	pidginUser = member{user: "pia", product: "pidgin-sipe", join: joinPidgin, hasDesktop: true, quitReason: "bye",
		startsEmpty: true}
	baresipUser = member{user: "bea", product: "baresip", join: joinBaresip, hasDesktop: true, quitReason: "bye"}
	// linphonec quits without ending its registration.
	linphoneUser = member{user: "lina", product: "Linphone", join: joinLinphone, hasDesktop: true, quitReason: "closed"}
	// Twinkle sends no id of its device, so two of them at one address would be one device.
	twinkleUser = member{user: "tina", product: "Twinkle", join: joinTwinkle}
)

// pidgin has the room on auto-join.
type pidgin struct {
	floor    *floor
	computer *pool
	user     string
	client   *Client
	screens  []*transcript
}

func joinPidgin(f *floor, user, host string) program {
	f.t.Setenv("PURPLE_UNSAFE_DEBUG", "1") // so that the debug log contains the SIP messages
	p := &pidgin{floor: f, computer: f.pool.onHost(f.t, host), user: user}
	p.start()
	return p
}

func (p *pidgin) start() {
	t, debugLog := p.floor.t, filepath.Join(p.floor.t.TempDir(), "debug")
	p.client = p.computer.launch(t, p.user, p.floor.pool.front, "tls", "-p", secret, "--reconnect", "-d", debugLog)
	p.screens = append(p.screens, pidginScreen(p.client))
	p.client.Send("wait-signed-on", "join ma-chan://contoso.test/"+p.floor.hall)
	p.client.Do("wait-joined", "list-rooms") // the list follows the history
	sent, err := os.ReadFile(debugLog)
	check(t, err)
	if !strings.Contains(string(sent), `id="cmd:bjoin"`) {
		t.Fatal("pidgin-sipe has not sent cmd:bjoin, as it does for auto-join")
	}
}

func (p *pidgin) answer(window, text string) {
	if strings.HasPrefix(window, "sip:") {
		p.client.Send("im " + window + " " + text)
		return
	}
	p.client.Send("use "+window, "say "+text)
}

func (p *pidgin) runs() []*transcript      { return p.screens }
func (p *pidgin) signal(s os.Signal) error { return p.client.cmd.Process.Signal(s) }
func (p *pidgin) quit()                    { p.client.Quit() }

// softphone joins the room by its name, as the guide teaches.
type softphone struct {
	*peer
	message     printed
	quitCommand string
	writeTo     func(address, text string)
}

func (s *softphone) join() program {
	s.writeTo(sipURI("room-Hall"), "join")
	s.expect("Here: ")
	return s
}

func (s *softphone) runs() []*transcript        { return []*transcript{phoneScreen(s.peer, s.message)} }
func (s *softphone) answer(window, text string) { s.writeTo(window, text) }
func (s *softphone) signal(sig os.Signal) error { return s.process.Signal(sig) }
func (s *softphone) quit()                      { s.peer.quit(s.quitCommand) }

func joinBaresip(f *floor, user, _ string) program {
	account := strings.ReplaceAll(baresipAccount(user, secret, f.pool.front.SIPS), "transport=tcp", "transport=tls")
	contacts := []string{sipURI("room-Hall"), sipURI("room-" + f.hall), sipURI("wendy")}
	phone, control := runBaresip(f.t, account, contacts...)
	sender := &baresipSender{peer: phone, control: control, contacts: contacts}
	return (&softphone{phone, baresipMessage, "q", sender.writeTo}).join()
}

func joinLinphone(f *floor, user, _ string) program {
	// Linphone finds no IP address in a certificate, and for a name it would ask DNS.
	trust := "verify_server_cn=0\nroot_ca=" + filepath.Join(f.pool.dir, "ca.pem")
	phone := awaitLinphone(f.t, runLinphone(f.t, user, secret, f.pool.front.SIPS+";transport=tls", trust))
	return (&softphone{phone, linphoneMessage, "quit", (&linphoneSender{phone}).writeTo}).join()
}

const twinkleConfig = `user_name=%s
user_domain=contoso.test
auth_name=%[1]s
auth_pass=%s
outbound_proxy=%s
all_requests_to_proxy=yes
sip_transport=tcp
`

var twinkleMessage = printed{regexp.MustCompile(`Received message\nFrom:.*(sip:[^>\s]+).*\n(?:.+\n)+\n`), "\n\n"}

func joinTwinkle(f *floor, user, _ string) program {
	phone := launch(f.t, map[string]string{
		".twinkle/twinkle.cfg": fmt.Sprintf(twinkleConfig, user, secret, f.pool.front.SIP),
		".twinkle/twinkle.sys": fmt.Sprintf("sip_port=%d\n", freePort(f.t)),
	}, "twinkle-console")
	phone.expect("registration succeeded")
	writeTo := func(address, text string) { phone.write("message " + address + " " + text) }
	return (&softphone{phone, twinkleMessage, "quit", writeTo}).join()
}
