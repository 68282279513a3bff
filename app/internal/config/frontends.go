package config

import (
	"fmt"
	"net"
	"net/netip"
	"strconv"

	"parley/app/internal/pki"
)

func (c *Config) checkFrontEnds(k *checker) {
	if len(c.SIP.FrontEnds) > 0 && c.Listen.SIPS == "" {
		k.add("sip.front_ends", "a front end is known by its certificate, but listen.sips is not set")
	}
	seen := map[string]bool{}
	for i, e := range c.SIP.FrontEnds {
		key := fmt.Sprintf("sip.front_ends[%d]", i)
		if _, err := netip.ParseAddr(e.Name); err == nil || !ValidDomain(e.Name) || seen[e.Name] {
			k.add(key+".name", "%q is not a lower-case host name, or is listed twice; use the name in the front end's certificate", e.Name)
		}
		seen[e.Name] = true
		if e.CAFile == "" {
			k.add(key+".ca_file", "it is missing; name the file with the authority of the front end's certificate")
		} else if _, err := pki.LoadPool(e.CAFile); err != nil {
			k.add(key+".ca_file", "%v", err)
		}
		host, port, _ := net.SplitHostPort(e.Address)
		_, err := ParseHost(host)
		if n, _ := strconv.Atoi(port); e.Address != "" && (err != nil || n < 1 || n > 65535) {
			k.add(key+".address", "%q is not an address such as front.%s:5061", e.Address, c.Domain)
		}
		for j, domain := range e.Asserts {
			if !ValidDomain(domain) {
				k.add(fmt.Sprintf("%s.asserts[%d]", key, j), "%q is not a lower-case domain such as %s", domain, c.Domain)
			}
		}
		if e.TrustFrom && len(e.Asserts) == 0 {
			k.add(key+".trust_from", "it counts only for the domains in asserts; add `asserts: [%s]`", c.Domain)
		}
		for j, text := range e.Servers {
			if _, err := parseNetwork(text); err != nil {
				k.add(fmt.Sprintf("%s.servers[%d]", key, j), "%v", err)
			}
		}
	}
}

// Networks returns the networks of servers, without those that Check refuses.
func (e *FrontEnd) Networks() []netip.Prefix { return parseNetworks(e.Servers) }
