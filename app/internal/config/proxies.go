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
	// A node that guessed how its proxies name a client would also believe what the client has written.
	if len(c.TrustedProxies) > 0 && c.ProxyProtocol == nil {
		k.add("proxy_protocol", "trusted_proxies needs this key; add the line `proxy_protocol: none`, or list the "+
			"listeners to which the proxies send the PROXY protocol, as in `proxy_protocol: [sips]`")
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
	case header == "" && len(c.TrustedProxies) > 0:
		k.add("forwarded_header", "trusted_proxies needs this key; add the line `forwarded_header: X-Forwarded-For` "+
			"if the proxies write that header, or else give the value Forwarded or none")
	case header == "" || header == none:
	case !slices.Contains(forwardedHeaders, header):
		k.add("forwarded_header", "%q is not possible here; use X-Forwarded-For, Forwarded or none", c.ForwardedHeader)
	case len(c.TrustedProxies) == 0:
		k.add("forwarded_header", "nobody may send this header; list the proxies in trusted_proxies")
	}
}

// proxyWarnings names the nodes that this node would take for proxies.
func (c *Config) proxyWarnings() (out []string) {
	if !slices.Contains(c.ProxyProtocol, "https") {
		return nil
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
