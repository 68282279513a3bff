package setup

import (
	"cmp"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/shell"
	"parley/app/internal/config"
	"parley/app/internal/pooldir"
	"parley/internal/text/mailaddr"
	"parley/internal/text/userinput"
)

// pushServices are those of Chrome, Chromium, Firefox, Safari and Edge.
var pushServices = []string{"https://fcm.googleapis.com", "https://jmt17.google.com",
	"https://updates.push.services.mozilla.com", "https://*.push.apple.com", "https://*.notify.windows.com"}

// notifications are the options for mail to users and for Web Push.
type notifications struct {
	mail        mailOptions
	pushContact string
}

type mailOptions struct {
	server, from, user   string
	passwordFile, caFile string
	noTLS                bool
}

func (n *notifications) addTo(cmd *cobra.Command) {
	f, m := cmd.Flags(), &n.mail
	f.StringVar(&m.server, "mail-server", "", "send mail to users through the SMTP server at `HOST:PORT`")
	f.StringVar(&m.from, "mail-from", "", "the sender's `ADDRESS` in mail to users")
	f.StringVar(&m.user, "mail-user", "", "`NAME` with which to sign in to the mail server")
	f.StringVar(&m.passwordFile, "mail-password-file", "", "`FILE` with the password of --mail-user; it is copied")
	f.StringVar(&m.caFile, "mail-ca-file", "",
		"`FILE` with the CA of the mail server's certificate; it is copied (default: the system's CAs)")
	f.BoolVar(&m.noTLS, "mail-no-tls", false, "send mail unencrypted, for a mail server on this machine")
	f.StringVar(&n.pushContact, "push-contact", "",
		"turn on Web Push; the push services of browser makers can reach you at this mail `ADDRESS`")
}

func (n notifications) check() error {
	if n.pushContact != "" && !isMailAddress(n.pushContact) {
		return fmt.Errorf("--push-contact: %q is not an address such as chat-admins@example.com", n.pushContact)
	}
	switch m := n.mail; {
	case m == mailOptions{}:
	case m.server == "" || m.from == "":
		return errors.New("for mail to users, give both --mail-server and --mail-from")
	case !isHostPort(m.server):
		return fmt.Errorf("--mail-server: %q is not HOST:PORT, such as mx.example.com:587", m.server)
	case !isMailAddress(m.from):
		return fmt.Errorf("--mail-from: %q is not an address such as chat@example.com", m.from)
	case (m.user == "") != (m.passwordFile == ""):
		return errors.New("give both --mail-user and --mail-password-file, or neither")
	case m.noTLS && cmp.Or(m.user, m.caFile) != "":
		return errors.New("--mail-user and --mail-ca-file need TLS; leave out --mail-no-tls")
	}
	return nil
}

func isMailAddress(text string) bool {
	ascii, valid := mailaddr.ASCII(text)
	return valid && ascii == text
}

func isHostPort(text string) bool {
	host, portText, err := net.SplitHostPort(text)
	if err != nil || strings.TrimSpace(host) == "" {
		return false
	}
	port, err := strconv.ParseUint(portText, 10, 16)
	return err == nil && port > 0
}

// applyTo reads the files that the options name, and gives a server its settings.
func (n notifications) applyTo(server *pooldir.Server) (err error) {
	if n.pushContact != "" {
		server.Push = config.Push{Contact: n.pushContact, Services: pushServices}
	}
	m := n.mail
	server.Mail = pooldir.Mail{Address: m.server, From: m.from, User: m.user, NoTLS: m.noTLS}
	if m.passwordFile != "" {
		if server.Mail.Password, err = os.ReadFile(m.passwordFile); err != nil {
			return fmt.Errorf("--mail-password-file: %w", err)
		}
	}
	if m.caFile != "" {
		if server.Mail.CA, err = userinput.PEM(m.caFile); err != nil {
			return fmt.Errorf("--mail-ca-file: %w", err)
		}
		if !x509.NewCertPool().AppendCertsFromPEM(server.Mail.CA) {
			return fmt.Errorf("--mail-ca-file: %s has no certificate in PEM format", m.caFile)
		}
	}
	return nil
}

// say prints the lines of the command's summary.
func (n notifications) say(sh *shell.Shell) {
	mail, push := "off", "off"
	if n.mail.server != "" {
		mail = "from " + n.mail.from + " through " + n.mail.server
	}
	if n.pushContact != "" {
		push = "for Chrome, Edge, Firefox and Safari"
	}
	sh.Say("Mail to users  %s", mail)
	sh.Say("Web Push       %s", push)
}

// remainingSteps returns what the administrator must try or allow. The command itself contacts none of the servers.
func (n notifications) remainingSteps() (steps []string) {
	if n.mail.server != "" {
		steps = append(steps, "Try the mail server: choose Invite people in the web client, and invite a colleague.")
	}
	if n.pushContact != "" {
		steps = append(steps, "Allow outgoing HTTPS to the addresses under push.services in the configuration.")
	}
	return steps
}
