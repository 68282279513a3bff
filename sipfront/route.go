package sipfront

import (
	"cmp"
	"net"
	"strings"

	"parley/sipfront/flow"
)

// Our requests always use the flow of their client. What this file writes into them is for the proxies on the way.

// routesOf returns the proxies in the Record-Route or Path of a request as one value for Route, the nearest first.
func routesOf(m *flow.Message, id flow.HeaderID) string { return strings.Join(m.Values(id), ", ") }

// requestHead returns what follows the method in our requests, up to the number that makes the branch unique. A first proxy
// without lr is a strict router: it wants to be the Request-URI, with the target as the last route (RFC 3261 section 12.2.1.1).
func (c *client) requestHead(target, routes, tag string) string {
	if first := flow.Addr([]byte(routes)); plainURI(first) && !loose(string(first)) {
		_, rest, _ := strings.Cut(routes, string(first))
		_, rest, _ = strings.Cut(rest, ", ")
		routes = strings.TrimPrefix(rest+", <"+target+">", ", ")
		target, _, _ = strings.Cut(string(first), "?")
	}
	if routes != "" {
		routes = "Route: " + routes + "\r\n"
	}
	// Without rport (RFC 3581), Linphone answers to the port in the Via. Behind a load balancer that is not the port of
	// its connection, so it opens another one, on which nobody waits for the answer.
	via := "Via: SIP/2.0/" + c.conn.Transport() + " " + c.conn.Local().String() + ";rport;branch=z9hG4bK" + tag + "."
	return " " + target + " SIP/2.0\r\n" + routes + via
}

// loose reports whether the URI of a proxy has the parameter lr.
func loose(uri string) bool {
	uri, _, _ = strings.Cut(strings.ToLower(uri), "?")
	return strings.Contains(uri+";", ";lr;") || strings.Contains(uri, ";lr=")
}

// dialogHead is requestHead for the dialog of m. No proxy can find a GRUU that this node has made, so the registered contact
// takes its place, with its Path unless the dialog has routes (RFC 5627 section 6.1).
func (c *client) dialogHead(m *flow.Message, target, routes, tag string) string {
	if b := c.registered(); b.uri != "" && m.Proxied() && target == c.gruu(m, c.name) {
		target, routes = b.uri, cmp.Or(routes, b.path)
	}
	return c.requestHead(target, routes, tag)
}

// retarget follows the Contact of a re-INVITE or UPDATE (RFC 3261 section 12.2.2).
func (c *client) retarget(d *dialog, m *flow.Message) {
	if target := flow.Addr(m.Get(flow.Contact)); plainURI(target) {
		c.conn.Retarget(d.dest, c.dialogHead(m, string(target), d.routes, d.tag))
	}
}

// ownContact returns our Contact line for the dialog of m. For a proxy it names this node, which alone knows the dialog (RFC 3261
// section 12.1.1). A direct client stays on its connection, and gets the address that it has called.
func (c *client) ownContact(m *flow.Message) string {
	if !m.Proxied() {
		if to := flow.Addr(m.Get(flow.To)); plainURI(to) {
			return "Contact: <" + string(to) + ">\r\n"
		}
		return ""
	}
	host, _, _ := net.SplitHostPort(hostPort(c.conn))
	_, port, _ := net.SplitHostPort(c.listener.addr.String())
	return "Contact: <sip:parley@" + net.JoinHostPort(cmp.Or(c.listener.Host, host), port) + ";transport=" + c.listener.Network + ">\r\n"
}
