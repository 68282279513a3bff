package synthetic

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/config"
	"parley/app/internal/demo"
	"parley/app/internal/pooldir"
	"parley/internal/base/class"
)

// FromDir sets options from a pool's directory: listeners that answer, and for a demo pool the users and the room.
func (t *Message) FromDir(ctx context.Context, p *pooldir.Pool, only string, secure bool) error {
	var configs []config.Config
	var names []string
	for _, n := range p.Nodes {
		names = append(names, n.ID)
		c, err := n.Load(nil)
		if err != nil {
			return err
		}
		if only == "" || only == n.ID || strings.HasSuffix(only, c.AdminAPI()) && c.Listen.HTTPS != "" {
			configs = append(configs, c)
		}
	}
	if len(configs) == 0 {
		return fmt.Errorf("the pool in %s has no node %q; use one of %s", p.Dir, only, strings.Join(names, ", "))
	}
	if c := configs[0]; c.Demo {
		users := demo.Users()
		for i, who := range []*string{&t.Sender, &t.Receiver} {
			if *who == "" {
				*who, t.Passwords[i] = users[i]+"@"+c.Domain, demo.Password
			}
		}
	}
	if len(t.Targets) > 0 {
		return nil
	}
	var addrs []string
	for _, c := range configs {
		addr := c.Reached(c.Listen.SIP)
		if secure {
			addr = c.Reached(c.Listen.SIPS)
		}
		if addr != "" {
			addrs = append(addrs, addr)
		}
	}
	if len(addrs) == 0 {
		return noListener(configs, secure)
	}
	var failed []string
	if t.Targets, failed = firstListeners(ctx, addrs, 2); len(t.Targets) == 0 {
		return class.Errorf(apiclient.ErrUnavailable, "no node answers: %s; start the pool", strings.Join(failed, ", "))
	}
	return nil
}

// noListener says why the test finds no address in the configurations of some nodes.
func noListener(configs []config.Config, secure bool) error {
	switch {
	case !slices.ContainsFunc(configs, func(c config.Config) bool { return c.HasSIP() }):
		return errors.New("this test uses SIP, and neither listen.sip nor listen.sips is set; " +
			"check the server with `parley doctor`")
	case secure:
		return class.Errorf(apiclient.ErrUnavailable, "listen.sips is not set; leave out --tls and --ca-file")
	}
	return class.Errorf(apiclient.ErrUnavailable, "listen.sip is not set; add --tls")
}

// firstListeners returns the first addresses that accept a connection, and why those before them do not. If the first
// ones are not enough, it tries all others side by side.
func firstListeners(ctx context.Context, addrs []string, want int) (found, failed []string) {
	first := min(want, len(addrs))
	for _, group := range [][]string{addrs[:first], addrs[first:]} {
		results := make([]chan error, len(group))
		for i, addr := range group {
			results[i] = make(chan error, 1)
			go func() { results[i] <- checkListens(ctx, addr) }()
		}
		for i, addr := range group {
			if err := <-results[i]; err != nil {
				failed = append(failed, addr+": "+err.Error())
			} else if found = append(found, addr); len(found) == want {
				return found, failed
			}
		}
	}
	return found, failed
}

// checkListens returns an error without the address.
func checkListens(ctx context.Context, addr string) error {
	d := net.Dialer{Timeout: 2 * time.Second}
	conn, err := d.DialContext(ctx, "tcp", addr)
	if err == nil {
		return conn.Close()
	}
	if op, ok := errors.AsType[*net.OpError](err); ok {
		err = op.Err
	}
	if call, ok := errors.AsType[*os.SyscallError](err); ok {
		err = call.Err
	}
	return err
}
