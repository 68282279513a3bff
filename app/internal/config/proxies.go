package config

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
)

// none is the value of proxy_protocol and forwarded_header that switches the feature off.
const none = "none"

// proxiedListeners are the listeners that can take the PROXY protocol.
var proxiedListeners = []string{"sip", "sips", "https", "admin"}

// forwardedHeaders are the allowed values of forwarded_header, in lower case.
var forwardedHeaders = []string{"x-forwarded-for", "forwarded", none}

func (c *Config) checkProxies(k *checker) {
	for i, text := range c.TrustedProxies {
		if _, err := parseNetwork(text); err != nil {
			k.add(fmt.Sprintf("trusted_proxies[%d]", i), "%v", err)
		}
	}
	for i, name := range c.ProxyProtocol {
		key := fmt.Sprintf("proxy_protocol[%d]", i)
		isSet := slices.ContainsFunc(c.Listeners(), func(l Listener) bool { return l.Key == "listen."+name })
		switch {
		case name == none && len(c.ProxyProtocol) == 1:
		case !slices.Contains(proxiedListeners, name):
			k.add(key, "%q is not possible here; list some of %s, or write only none",
				name, strings.Join(proxiedListeners, ", "))
		case !isSet:
			k.add(key, "listen.%s is not set; set it, or take %[1]s off this list", name)
		case len(c.TrustedProxies) == 0:
			k.add(key, "nobody may send the PROXY protocol; list the proxies in trusted_proxies")
		}
	}
	switch header := strings.ToLower(c.ForwardedHeader); {
	case header == "" || header == none:
	case !slices.Contains(forwardedHeaders, header):
		k.add("forwarded_header", "%q is not possible here; use X-Forwarded-For, Forwarded or none", c.ForwardedHeader)
	case len(c.TrustedProxies) == 0:
		k.add("forwarded_header", "nobody may send this header; list the proxies in trusted_proxies")
	}
}

// proxyWarnings names what a node must guess about its proxies, and nodes that it would take for proxies.
func (c *Config) proxyWarnings() (out []string) {
	if len(c.TrustedProxies) == 0 {
		return nil
	}
	if c.ProxyProtocol == nil {
		out = append(out, "proxy_protocol: it is not set, so clients can choose their address behind a proxy that "+
			"only passes bytes on; list the listeners to which the proxies send the PROXY protocol, such as [sips], "+
			"or write none")
	}
	if c.ForwardedHeader == "" {
		out = append(out, "forwarded_header: it is not set, so clients can hide their address with the header that "+
			"the proxy does not write; set it to X-Forwarded-For, Forwarded or none")
	}
	if !slices.Contains(c.ProxyProtocol, "https") {
		return out
	}
	for _, p := range c.Peers {
		ip, err := netip.ParseAddr(hostIn(p.Addr))
		isProxy := slices.ContainsFunc(c.Proxies(), func(n netip.Prefix) bool { return n.Contains(ip.Unmap()) })
		if err == nil && isProxy && p.ID != c.Node {
			out = append(out, fmt.Sprintf("proxy_protocol: node %s has the address %s, which is in trusted_proxies, "+
				"so its calls to listen.https are refused; give the proxy an address of its own", p.ID, ip))
		}
	}
	return out
}

// proxyProtocolText returns proxy_protocol in one spelling. It is empty if the setting is missing.
func (c *Config) proxyProtocolText() string {
	if c.ProxyProtocol == nil {
		return ""
	}
	return "[" + cmp.Or(strings.Join(slices.Sorted(slices.Values(c.ProxyProtocol)), ", "), none) + "]"
}
