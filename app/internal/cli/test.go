package cli

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/shell"
	"parley/app/internal/ops/synthetic"
	"parley/app/internal/pki"
	"parley/app/internal/pooldir"
	"parley/internal/text/addresslist"
	"parley/internal/text/sipaddr"
)

func (a *app) testCmd() *cobra.Command {
	return shell.Group("test", "Test a pool with simulated users", a.testMessageCmd())
}

func (a *app) testMessageCmd() *cobra.Command {
	var target, receiverTarget, senderFile, receiverFile, caFile string
	var secure bool
	t := synthetic.Message{}
	cmd := &cobra.Command{
		Use:   "message",
		Short: "Sign two users in, let them join a room and exchange two messages, and say how long it took",
		Args:  cobra.NoArgs,
	}
	f := cmd.Flags()
	f.StringVar(&target, "target", "", "SIP `HOST:PORT` to which the sender connects")
	f.StringVar(&receiverTarget, "receiver-target", "", "SIP `HOST:PORT` to which the receiver connects (default: the same as for the sender, or another node of the pool in --dir)")
	f.BoolVar(&secure, "tls", false, "use TLS, and trust the CA of the pool in --dir or next to --credentials")
	f.StringVar(&caFile, "ca-file", "",
		"`FILE` with further CAs to trust, such as the root of the company; implies --tls")
	f.StringVar(&t.Sender, "sender-sip-address", "", "`ADDRESS` of the sender")
	f.StringVar(&t.Receiver, "receiver-sip-address", "", "`ADDRESS` of the receiver")
	f.StringVar(&senderFile, "sender-password-file", "", "`FILE` with the sender's password")
	f.StringVar(&receiverFile, "receiver-password-file", "", "`FILE` with the receiver's password")
	f.StringVar(&t.Room, "chat-room-uri", "", "ma-chan `URI` of the room (default: the demo Lobby, or any room found)")
	f.DurationVar(&t.Timeout, "timeout", 10*time.Second, "maximum `TIME` for each step of the test")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		secure = secure || caFile != ""
		dir, err := a.testDir(target)
		if err != nil {
			return err
		}
		if target != "" {
			t.Targets = []string{target}
		}
		if receiverTarget != "" {
			t.Targets = append(t.Targets, receiverTarget)
		}
		if dir != nil {
			if secure, err = a.aimTest(cmd.Context(), &t, dir, secure); err != nil {
				return shell.Failed("test message", err)
			}
		}
		for i, file := range []string{senderFile, receiverFile} {
			if file != "" {
				if t.Passwords[i], err = shell.ReadPassword(file, a.Stdin, shell.Terminal(a.Stdin), a.Stderr); err != nil {
					return fmt.Errorf("test message: read password: %w", err)
				}
			}
		}
		if secure && len(t.Targets) > 0 {
			if t.TLS, err = testTLS(dir, target+receiverTarget != "", caFile, a.Credentials); err != nil {
				return fmt.Errorf("test message: %w", err)
			}
		}
		if t.Sender == "" || t.Receiver == "" || len(t.Targets) == 0 {
			return shell.Usagef("test message: give --target, --sender-sip-address and --receiver-sip-address, or --dir of a demo pool")
		}
		if err := inDomain(dir, &t.Sender, &t.Receiver); err != nil {
			return err
		}
		return a.runTestMessage(&t)
	}
	return cmd
}

// aimTest completes a test from the pool's directory and --server, and reports whether the test uses TLS.
func (a *app) aimTest(ctx context.Context, t *synthetic.Message, dir *pooldir.Pool, secure bool) (bool, error) {
	balancer, err := apiclient.FindLoadBalancer(dir, a.Server)
	switch {
	case err != nil:
		return false, err
	case balancer == nil:
		secure = secure || len(t.Targets) == 0 && dir.LacksPlainSIP()
		return secure, t.FromDir(ctx, dir, a.Server, secure)
	case a.Dir == "": // the directory is that of the sandbox
		return false, errNoSIPAddress
	case len(t.Targets) > 0:
	case balancer.SIPS == "":
		return false, errors.New("the nodes have no listen.sips; give the SIP address with --target HOST:PORT")
	default:
		// The SIP port is only derived from --server, so it may answer although that server does not.
		if err := a.Pool().Do(ctx, apiclient.Get(nil, "self"), nil); err != nil {
			return false, err
		}
		t.Targets, secure = []string{balancer.SIPS}, true
	}
	return secure, t.FromDir(ctx, dir, "", secure)
}

var errNoSIPAddress = shell.Usagef("--server names only the admin API; add --dir DIR, or --target HOST:PORT for SIP")

// inDomain completes typed addresses. Those without a domain are in that of the pool, or of the other address.
func inDomain(dir *pooldir.Pool, typed ...*string) error {
	domain := ""
	if dir != nil {
		c, err := dir.Nodes[0].Load(nil)
		if err != nil {
			return fmt.Errorf("test message: %w", err)
		}
		domain = c.Domain
	}
	for _, t := range typed {
		*t = sipaddr.Principal(addresslist.Bare(*t)).Address()
		if _, host, ok := strings.Cut(*t, "@"); ok && domain == "" {
			domain = host
		}
	}
	for _, t := range typed {
		if strings.Contains(*t, "@") {
			continue
		}
		if domain == "" {
			return shell.Usagef("test message: %q has no domain; write %[1]s@DOMAIN, or give the pool with --dir", *t)
		}
		*t += "@" + domain
	}
	return nil
}

// testDir opens the pool directory for the test; nil: none is needed or given.
func (a *app) testDir(target string) (*pooldir.Pool, error) {
	if a.Dir != "" {
		return a.openPool("test message")
	}
	if target != "" {
		return nil, nil
	}
	dir, err := a.SandboxDir()
	if err != nil {
		return nil, err
	}
	p, err := pooldir.Open(dir)
	if err != nil && a.Server != "" {
		return nil, shell.Failed("test message", errNoSIPAddress)
	}
	if err != nil {
		return nil, shell.Usagef("test message: no pool given; use --dir DIR or --target HOST:PORT")
	}
	a.WarnOfSandbox(dir)
	return p, nil
}

// testTLS calls a target that the user has named as clients do. The nodes of a directory are asked for their own certificates.
func testTLS(p *pooldir.Pool, named bool, caFile, credentials string) (*tls.Config, error) {
	var trusted []string
	if p != nil {
		trusted = append(trusted, p.CA())
	}
	if beside := apiclient.CABeside(credentials); beside != "" {
		trusted = append(trusted, beside)
	}
	if caFile != "" {
		trusted = append(trusted, caFile)
	} else if p != nil && !named {
		return pki.Client(p.CA())
	}
	return pki.UserClient(trusted...)
}

func (a *app) runTestMessage(t *synthetic.Message) error {
	res := t.Run()
	if a.JSON {
		if err := a.Emit(res); err != nil {
			return err
		}
	} else if res.Error == "" {
		a.Say("success in %.1f ms: %s on %s and %s on %s in %s", res.LatencyMS, t.Sender, res.Target, t.Receiver, res.Receiver, res.Room)
		for _, s := range res.Steps {
			a.Say("  %-32s %8.1f ms", s.Step, s.MS)
		}
	}
	if errors.As(res.Err, new(x509.UnknownAuthorityError)) {
		res.Error += "; give the root that clients trust with --ca-file. If this stays, the chain in tls.public_cert is incomplete, or that certificate is for other names"
	}
	if res.Error != "" {
		return fmt.Errorf("test message: %s: %s", res.Diagnosis, res.Error)
	}
	return nil
}
