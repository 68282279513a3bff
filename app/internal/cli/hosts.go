package cli

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/shell"
	"parley/app/internal/config"
	"parley/app/internal/pooldir"
)

// hostsOf parses the options --host n1=ADDRESS and returns the addresses, starting with that of n1.
func hostsOf(options []string) ([]string, error) {
	hosts := make([]string, len(options))
	for _, o := range options {
		node, host, ok := strings.Cut(o, "=")
		i := 0
		for n := range hosts {
			if node == fmt.Sprintf("n%d", n+1) {
				i = n + 1
			}
		}
		switch {
		case !ok:
			return nil, fmt.Errorf("--host %s lacks the name of a node; use --host n1=ADDRESS, once for each node", o)
		case i == 0:
			return nil, fmt.Errorf("--host %s: there is no such node: a new pool has the nodes n1, n2 and so on, one for each --host", o)
		case hosts[i-1] != "":
			return nil, fmt.Errorf("--host %s: %s already has the host %s", o, node, hosts[i-1])
		}
		host, err := config.ParseHost(host)
		if err != nil {
			return nil, fmt.Errorf("--host %s: %w", o, err)
		}
		hosts[i-1] = host
	}
	return hosts, nil
}

// printDNS prints the DNS records for the pool.
func (a *app) printDNS(records []string) {
	if len(records) > 0 {
		a.Say("; DNS records by which clients find the pool")
		a.Say("%s", strings.Join(records, "\n"))
	}
}

func (a *app) poolDNSCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "dns --dir DIR",
		Short: "Print the DNS records by which clients find the pool",
		Args:  cobra.NoArgs,
	}
	cmd.RunE = func(*cobra.Command, []string) error {
		p, err := a.openPool("pool dns")
		if err != nil {
			return err
		}
		records, err := p.DNS()
		if err != nil {
			return fmt.Errorf("pool dns: %w", err)
		}
		warnings, notes, err := p.DNSAdvice(time.Now())
		if err != nil {
			return fmt.Errorf("pool dns: %w", err)
		}
		a.Warn(warnings...)
		if a.JSON {
			for _, r := range records {
				if err := a.Emit(map[string]string{"record": r}); err != nil {
					return err
				}
			}
			return nil
		}
		if p.LacksSIP() {
			return fmt.Errorf("pool dns: the records are for SIP clients, and no node in %s has a SIP listener", p.Dir)
		}
		if len(records) == 0 {
			return fmt.Errorf("pool dns: the nodes in %s can only be reached from their own machine; `parley pool init --host` creates a pool that other machines can reach", p.Dir)
		}
		a.printDNS(records)
		for _, note := range notes {
			a.Say("; %s", note)
		}
		return nil
	}
	return cmd
}

// openPool opens the directory of --dir.
func (a *app) openPool(what string) (*pooldir.Pool, error) {
	if a.Dir == "" {
		return nil, shell.Usagef("%s: --dir DIR is required: the directory that `parley pool init` wrote", what)
	}
	p, err := pooldir.Open(a.Dir)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", what, err)
	}
	return p, nil
}

const nameHelp = "further `NAME` or IP address for the certificates of the nodes, such as that of a load balancer; can be repeated"

// addressFlags adds the options that say how clients reach a new pool.
func addressFlags(cmd *cobra.Command, o *pooldir.Options) {
	cmd.Flags().StringArrayVar(&o.Names, "name", nil, nameHelp)
	cmd.Flags().BoolVar(&o.SamePorts, "same-ports", false, "give every node the ports of the first one; needs --host")
	cmd.Flags().BoolVar(&o.PlainSIP, "plain-sip", false, pooldir.PlainSIPHelp)
}

// warnPermitted says that clients need the new certificate of the authority, if there is one.
func (a *app) warnPermitted(p *pooldir.Pool) {
	if len(p.Permitted) > 0 {
		a.Warn(fmt.Sprintf("%s is new, because the old one did not permit %s; browsers, SIP clients and proxies that have the old one refuse the new certificates until they get it",
			p.CA(), strings.Join(p.Permitted, ", ")))
	}
}

func (a *app) poolRenewCmd() *cobra.Command {
	var names []string
	cmd := &cobra.Command{
		Use:   "renew --dir DIR",
		Short: "Give every node a new certificate",
		Args:  cobra.NoArgs,
	}
	cmd.Flags().StringArrayVar(&names, "name", nil, nameHelp)
	cmd.RunE = func(*cobra.Command, []string) error {
		if _, err := pooldir.ParseNames(names); err != nil {
			return shell.Usagef("pool renew: --name: %w", err)
		}
		p, err := a.openPool("pool renew")
		if err != nil {
			return err
		}
		if err := p.AddNames(names); err != nil {
			return fmt.Errorf("pool renew: %w", err)
		}
		all, err := p.Renew(time.Now())
		a.warnPermitted(p)
		if err != nil {
			return fmt.Errorf("pool renew: %w", err)
		}
		moved := false
		for _, r := range all {
			if a.JSON {
				if err := a.Emit(r); err != nil {
					return err
				}
				continue
			}
			moved = moved || slices.ContainsFunc(r.Files, func(f string) bool { return filepath.Base(f) == pooldir.ConfigFile })
			a.Say("%s  valid until %s  %s", r.Node, r.Until.UTC().Format(time.DateOnly), strings.Join(r.Files, " "))
			if r.Host != "" {
				a.Say("    copy them to %s, into the directory of the node's %s", r.Host, pooldir.ConfigFile)
			}
		}
		a.Say("A running node takes certificates and keys within seconds; no restart is needed.")
		a.Say("Each cert.pem contains a series of certificates, so other tools show only the end of the first.")
		if moved {
			a.Say("%s of each node has new addresses in peers. A node reads them when it starts.", pooldir.ConfigFile)
		}
		return nil
	}
	return cmd
}
