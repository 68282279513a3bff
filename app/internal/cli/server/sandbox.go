package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/shell"
	"parley/app/internal/config"
	"parley/app/internal/demo"
	"parley/app/internal/ops/synthetic"
	"parley/app/internal/pooldir"
)

func (a *runner) sandboxCmd() *cobra.Command {
	o := pooldir.Options{Domain: "contoso.test", Demo: true, DemoAdmins: true}
	var noChatter bool
	cmd := &cobra.Command{
		Use:   "sandbox [--dir DIR]",
		Short: "Try parley: run a whole pool in one process, with rooms and users",
		Args:  cobra.NoArgs,
	}
	cmd.Flags().IntVar(&o.Nodes, "nodes", 4, "how many nodes, `N` from 1 to 8")
	cmd.Flags().IntVar(&o.BasePort, "base-port", 15000, BasePortHelp)
	cmd.Flags().BoolVar(&noChatter, "no-chatter", false, "keep the demo users silent: the rooms begin empty, and nobody posts now and then")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if err := o.Check(); err != nil {
			return shell.Usagef("sandbox: %w", err)
		}
		dir := a.Dir
		if dir == "" {
			var err error
			if dir, err = a.SandboxDir(); err != nil {
				return err
			}
		}
		p, err := openOrInit(dir, o, cmd.Flags().Changed("nodes"), cmd.Flags().Changed("base-port"))
		if err != nil {
			return fmt.Errorf("sandbox: %w", err)
		}
		return a.sandbox(cmd.Context(), p, !noChatter)
	}
	return cmd
}

// openOrInit opens the sandbox in dir, or creates it. The numbers of nodes and ports of an existing sandbox are
// fixed, so other values in the options are an error.
func openOrInit(dir string, o pooldir.Options, nodes, port bool) (*pooldir.Pool, error) {
	p, err := pooldir.Open(dir)
	if errors.Is(err, pooldir.ErrNoPool) {
		return pooldir.Init(dir, o, time.Now())
	}
	if err != nil {
		return nil, err
	}
	if nodes && len(p.Nodes) != o.Nodes {
		return nil, fmt.Errorf("%s is a pool of %d nodes, not %d; omit --nodes or use another --dir", p.Dir, len(p.Nodes), o.Nodes)
	}
	if port {
		base, err := p.BasePort()
		if err != nil {
			return nil, err
		}
		if base != o.BasePort {
			return nil, fmt.Errorf("%s is a pool at base port %d, not %d; omit --base-port or use another --dir", p.Dir, base, o.BasePort)
		}
	}
	return p, nil
}

func (a *runner) sandbox(ctx context.Context, p *pooldir.Pool, chatter bool) error {
	// Other environment variables would set the same address or path for all nodes.
	environ := slices.DeleteFunc(slices.Clone(a.Environ), func(v string) bool {
		return !strings.HasPrefix(v, config.EnvName("limits.exempt_loopback")+"=")
	})
	var configs []config.Config
	for _, n := range p.Nodes {
		c, err := n.Load(environ)
		if err != nil {
			return fmt.Errorf("sandbox: %w", err)
		}
		if err := c.Check(time.Now()); err != nil {
			return fmt.Errorf("sandbox: configuration of %s refused: %w", n.ID, oneLineProblems(err))
		}
		if err := pooldir.TryPorts(c.Listeners(), sandboxPortError); err != nil {
			return err
		}
		configs = append(configs, c)
	}
	level := slog.LevelWarn // the user reads the terminal of the sandbox, so log only warnings
	if a.Quiet {
		level = slog.LevelError
	}
	logger := a.Logger(level)
	return a.serve(ctx, configs, logger, func(ctx context.Context) {
		if chatter {
			officer := ""
			if configs[0].DemoAdmins {
				officer = demo.Officer + "@" + configs[0].Domain
			}
			err := synthetic.Converse(ctx, "http://"+configs[0].Listen.Ops, officer)
			if err != nil && ctx.Err() == nil {
				logger.Warn("the demo users did not finish their first conversations", "error", err)
			}
		}
		var addrs []string // the chatter uses SIP
		for _, c := range configs {
			if chatter && c.Listen.SIP != "" {
				addrs = append(addrs, c.Listen.SIP)
			}
		}
		a.welcome(p, configs, len(addrs) > 0)
		if len(addrs) > 0 {
			synthetic.Chatter(ctx, addrs, configs[0].Domain, logger)
		}
	})
}

// sandboxPortError asks for a new directory too, because a sandbox keeps the ports that it was created with.
func sandboxPortError(l config.Listener, err error) error {
	if errors.Is(err, syscall.EADDRINUSE) {
		return fmt.Errorf("sandbox: the port %s is already in use; stop the sandbox or other program that uses it, "+
			"or give another --base-port and a new --dir", l.Addr)
	}
	return fmt.Errorf("sandbox: %s: %w", l.Key, err)
}

// welcome prints what the sandbox has, and what the user can try.
func (a *runner) welcome(p *pooldir.Pool, configs []config.Config, chatter bool) {
	c := configs[0]
	var users []string
	for _, u := range demo.Users() {
		users = append(users, u+"@"+c.Domain)
	}
	a.Say("")
	a.Say("users     %s; password %s", strings.Join(users, " "), demo.Password)
	a.Say("rooms     Lobby (open), Operations (closed), Board (secret), Announcements (auditorium)")
	a.Say("CA        %s (trust it for TLS)", p.CA())
	a.Say("files     %s (archive feed, every 5 s)", filepath.Join(p.Dir, "compliance"))
	if c.SIP.LoopbackWithoutChallenge {
		a.Say("NOTE      clients at 127.0.0.0/8 and ::1 sign in without a password: use this for trials only")
	}
	if chatter {
		a.Say("chatter   demo users post in %s now and then (--no-chatter turns this off)", demo.Lobby)
	}
	a.Say("")
	a.Say("Chat: http://%s/", c.Listen.Ops)
	if c.DemoAdmins {
		a.Say("Console: http://%s/admin (olivia is an administrator, audrey an auditor, connie a compliance officer)",
			c.Listen.Ops)
	}
	a.Say("")
	commands := []string{"pool status", "room get", "log tail"}
	if c.HasSIP() {
		a.Say("Try: sign in with a SIP client at %s as alice@%s", cmp.Or(c.Listen.SIP, c.Listen.SIPS), c.Domain)
		commands = append(commands, "test message")
	} else {
		a.Say("Try: sign in to the chat as alice@%s", c.Domain)
	}
	for _, command := range commands {
		a.Say("     %s --dir %s %s", programName(), p.Dir, command)
	}
	a.Say("Ctrl-C stops; the next start continues here.")
}

// programName returns what the user must type to run this program. After `make sandbox`, it is not on the PATH.
func programName() string {
	if _, err := exec.LookPath("parley"); err != nil {
		return os.Args[0]
	}
	return "parley"
}

// BasePortHelp is the help of the option --base-port.
const BasePortHelp = "the ports of the first node start at `PORT` + 10, those of the second at PORT + 20, and so on"
