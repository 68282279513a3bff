package synthetic

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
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
	var failed []string
	for _, c := range configs {
		addr := c.Reached(c.Listen.SIP)
		if secure {
			addr = c.Reached(c.Listen.SIPS)
		}
		if addr == "" || len(t.Targets) == 2 {
			continue
		}
		d := net.Dialer{Timeout: 2 * time.Second}
		conn, err := d.DialContext(ctx, "tcp", addr)
		if err != nil {
			if op := new(net.OpError); errors.As(err, &op) {
				err = op.Err // without the address
			}
			if call, ok := errors.AsType[*os.SyscallError](err); ok {
				err = call.Err
			}
			failed = append(failed, addr+": "+err.Error())
			continue
		}
		conn.Close() //nolint:errcheck // only to check that the node listens
		t.Targets = append(t.Targets, addr)
	}
	if len(t.Targets) == 0 {
		return class.Errorf(apiclient.ErrUnavailable, "no node answers: %s; start the pool", strings.Join(failed, ", "))
	}
	return nil
}
