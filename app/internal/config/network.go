package config

import (
	"cmp"
	"fmt"
	"net/netip"
	"net/url"
	"strings"

	"parley/log/event"
	"parley/sipfront/kerberos"
)

// AdminAPI returns the address at which administrators reach this node.
func (c *Config) AdminAPI() string { return c.Reached(cmp.Or(c.Listen.Admin, c.Listen.HTTPS)) }

// adminAddressWarnings warns if listen.admin is not bound to the address that AdminAPI returns.
func (c *Config) adminAddressWarnings() []string {
	var hosts Hosts
	bound := hostIn(c.Listen.Admin)
	// Behind NAT, host is no address of the machine, but leads to that of listen.https.
	if hosts.resolve(bound).IsUnspecified() || hosts.same(bound, hostIn(c.Listen.HTTPS)) ||
		hosts.same(bound, hostIn(c.AdminAPI())) {
		return nil
	}
	return []string{fmt.Sprintf("listen.admin: commands with --dir or --config connect to %[1]s, but the node "+
		"listens on %[2]s; if they get no answer, add --server https://%[2]s, and put that address "+
		"in the certificates with `parley pool renew --name %[3]s`", c.AdminAPI(), c.Listen.Admin, bound)}
}

// PageURL returns public_url as browsers write an origin: in lower case, without the usual port and a slash at the end.
func (c *Config) PageURL() string {
	return strings.TrimSuffix(strings.TrimSuffix(strings.ToLower(c.PublicURL), "/"), ":443")
}

// PublicHost returns the host of public_url, or nothing.
func (c *Config) PublicHost() string {
	if u, err := url.Parse(c.PublicURL); err == nil {
		return u.Hostname()
	}
	return ""
}

// Proxies returns the networks of trusted_proxies, without those that Check refuses.
func (c *Config) Proxies() []netip.Prefix { return parseNetworks(c.TrustedProxies) }

func parseNetworks(texts []string) (out []netip.Prefix) {
	for _, text := range texts {
		if network, err := parseNetwork(text); err == nil {
			out = append(out, network)
		}
	}
	return out
}

// parseNetwork reads a network in CIDR form, or a single address.
func parseNetwork(text string) (netip.Prefix, error) {
	network, err := netip.ParsePrefix(text)
	if one, e := netip.ParseAddr(text); e == nil {
		network, err = one.Prefix(one.BitLen())
	}
	if err != nil {
		return network, fmt.Errorf("%q is neither an IP address nor a network such as 10.0.0.0/28", text)
	}
	if a := network.Addr(); a.Is4In6() && network.Bits() >= 96 { // clients are compared in their IPv4 form
		network = netip.PrefixFrom(a.Unmap(), network.Bits()-96)
	}
	if network.Bits() == 0 {
		return network, fmt.Errorf("%q lets every client choose its address; list only the proxies", text)
	}
	return network.Masked(), nil
}

func (c *Config) checkNetwork(k *checker) {
	if c.Listen.Admin != "" && c.Listen.HTTPS == "" {
		k.add("listen.admin", "the other nodes call this one at listen.https; set that too")
	}
	k.pageURL("public_url", c.PublicURL)
	if c.NegotiateKeytab != "" {
		if _, err := kerberos.LoadHTTP(c.NegotiateKeytab); err != nil {
			k.add("negotiate_keytab", "%v", err)
		}
	}
	c.checkProxies(k)
	names, uris := map[string]bool{}, map[string]bool{}
	for i, p := range c.OtherPools {
		key := fmt.Sprintf("other_pools[%d]", i)
		if strings.TrimSpace(p.Name) == "" || names[p.Name] {
			k.add(key+".name", "%q is empty or listed twice; give each pool the name that people know it by", p.Name)
		}
		user, domain, _ := strings.Cut(strings.TrimPrefix(p.PoolURI, "sip:"), "@")
		switch {
		case p.PoolURI == "" && p.PublicURL == "":
			k.add(key, "nobody could reach this pool; set its pool_uri, its public_url, or both")
		case p.PoolURI == "":
		case user == "" || !ValidDomain(domain) || string(event.UserPrincipal(p.PoolURI)) != p.PoolURI:
			k.add(key+".pool_uri", "%q is not a lower-case address such as sip:parley@de.contoso.test", p.PoolURI)
		case p.PoolURI == c.PoolURI || uris[p.PoolURI]:
			k.add(key+".pool_uri", "%s is this pool, or is listed twice", p.PoolURI)
		}
		k.pageURL(key+".public_url", p.PublicURL)
		names[p.Name], uris[p.PoolURI] = true, true
	}
}

// pageURL checks the address of a chat page. An empty one is none.
func (k *checker) pageURL(key, text string) {
	u, err := url.Parse(text)
	switch {
	case text == "":
	case err != nil || u.Scheme != "https" || u.Hostname() == "" || u.User != nil:
		k.add(key, "%q is not an address such as https://chat.contoso.test", text)
	case strings.TrimPrefix(u.Path, "/") != "" || strings.ContainsAny(text, "?#"):
		k.add(key, "%q goes on after the host, but the page is always at the top; use https://%s", text, u.Host)
	}
}
