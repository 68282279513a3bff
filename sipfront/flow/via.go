package flow

import (
	"bytes"
	"hash/maphash"
	"net/netip"
	"slices"
	"strconv"
)

// appendVia appends the first Via line of a request with what its sender cannot know: the address from which the
// request came, if it differs from the one in the line, and the port, if it is requested (RFC 3261 section 18.2.1,
// RFC 3581 section 4).
func (m *Message) appendVia(dst, line []byte) []byte {
	end := viaEnd(line)
	top, rest := line[:end], line[end:]
	if !m.Source.IsValid() || bytes.Contains(top, []byte("received=")) {
		return append(dst, line...)
	}
	from := m.Source.Addr().Unmap()
	asked := false
	for i := 0; i < len(top); {
		next := paramEnd(top, i+1)
		dst = append(dst, top[i:next]...)
		if top[i] == ';' && equalFold(bytes.TrimSpace(top[i+1:next]), "rport") {
			asked = true
			dst = append(bytes.TrimRight(dst, " \t"), '=')
			dst = strconv.AppendUint(dst, uint64(m.Source.Port()), 10)
		}
		i = next
	}
	if asked || sentBy(top) != from {
		dst = append(bytes.TrimRight(dst, " \t"), ";received="...)
		dst = from.WithZone("").AppendTo(dst)
	}
	return append(dst, rest...)
}

// viaEnd returns the end of the first value of a Via line, which may have several.
func viaEnd(line []byte) int {
	quoted := false
	for i, c := range line {
		switch {
		case c == '"':
			quoted = !quoted
		case c == ',' && !quoted:
			return i
		}
	}
	return len(line)
}

// paramEnd returns the index of the next semicolon outside quotes, starting at from.
func paramEnd(b []byte, from int) int {
	quoted := false
	for i := from; i < len(b); i++ {
		switch {
		case b[i] == '"':
			quoted = !quoted
		case b[i] == ';' && !quoted:
			return i
		}
	}
	return len(b)
}

// sentBy returns the address in a Via line, or the zero address if it has a host name.
func sentBy(top []byte) netip.Addr {
	if i := bytes.IndexByte(top, ';'); i >= 0 {
		top = top[:i]
	}
	fields := bytes.Fields(top)
	if len(fields) == 0 {
		return netip.Addr{}
	}
	host := fields[len(fields)-1]
	if at, err := netip.ParseAddrPort(string(host)); err == nil {
		return at.Addr().Unmap()
	}
	a, _ := netip.ParseAddr(string(bytes.Trim(host, "[]")))
	return a.Unmap()
}

// SameVia returns a Via value without the parameters that an answer adds, so that it is equal in a request and its answer.
func SameVia(value []byte) string {
	out := make([]byte, 0, len(value))
	for i := 0; i < len(value); {
		next := paramEnd(value, i+1)
		p := bytes.TrimSpace(value[i:next])
		if !bytes.HasPrefix(p, []byte(";rport")) && !bytes.HasPrefix(p, []byte(";received=")) {
			out = append(out, p...)
		}
		i = next
	}
	return string(out)
}

// hops yields the values of all Via lines, the nearest hop first.
func (m *Message) hops(yield func([]byte) bool) {
	for i := range m.Headers {
		if m.Headers[i].ID != Via {
			continue
		}
		for v := m.Headers[i].Value; len(v) > 0; {
			end := viaEnd(v)
			if !yield(bytes.TrimSpace(v[:end])) {
				return
			}
			v = v[min(end+1, len(v)):]
		}
	}
}

// Proxied reports whether a request shows that a proxy has passed it on: by a second Via, Record-Route or Path.
func (m *Message) Proxied() bool {
	n := 0
	for range m.hops {
		n++
	}
	return n > 1 || m.Has(RecordRoute) || m.Has(Path)
}

// Hop returns the protocol and address in the first Via of a request: the name that its last sender has given itself.
// After PassedBy it has no port, which may be that of the connection.
func (m *Message) Hop() string {
	for hop := range m.hops {
		name := bytes.ToLower(bytes.TrimSpace(hop[:paramEnd(hop, 0)]))
		if host := bytes.TrimRight(name, "0123456789"); m.ownHops > 0 && bytes.HasSuffix(host, []byte{':'}) {
			name = host[:len(host)-1]
		}
		return string(name)
	}
	return ""
}

// PassedBy says that a front end of proven identity has passed the request on, and that these addresses are further
// servers of it. Way and Behind then skip the Via values of all of them, which say nothing about the client, and
// change with each connection. Each skipped server vouches for the address in the next Via.
func (m *Message) PassedBy(servers []netip.Prefix) {
	m.ownHops = 0
	for hop := range m.hops {
		if m.ownHops > 0 && !containsHop(servers, hop) {
			return
		}
		m.ownHops++
	}
	m.ownHops = max(1, m.ownHops-1) // the last Via is that of the request's sender
}

func containsHop(servers []netip.Prefix, hop []byte) bool {
	return slices.ContainsFunc(servers, func(p netip.Prefix) bool { return p.Contains(receivedFrom(hop)) })
}

// Behind returns the address from which the last proxy has got a request, or the first of the servers of PassedBy. It
// is invalid if there is no Via for that.
func (m *Message) Behind() (from netip.Addr) {
	n := 0
	for hop := range m.hops {
		if n++; n > max(1, m.ownHops) {
			return receivedFrom(hop)
		}
	}
	return netip.Addr{}
}

// receivedFrom returns the address in a Via that a proxy has passed on. The proxy adds received if the sender has
// written another address (RFC 3261 section 18.2.1).
func receivedFrom(hop []byte) netip.Addr {
	from := sentBy(hop)
	for end := paramEnd(hop, 0); end < len(hop); {
		next := paramEnd(hop, end+1)
		name, value, _ := bytes.Cut(hop[end+1:next], []byte{'='})
		if equalFold(bytes.TrimSpace(name), "received") {
			from, _ = netip.ParseAddr(string(bytes.Trim(value, " \t[]")))
		}
		end = next
	}
	return from.Unmap().WithZone("")
}

// FromUDP reports whether the Via of a request's sender, which is the last one, names UDP.
func (m *Message) FromUDP() bool {
	var last []byte
	for last = range m.hops {
	}
	parts := bytes.SplitN(last, []byte{'/'}, 3)
	if len(parts) < 3 {
		return false
	}
	transport := bytes.TrimSpace(parts[2])
	return len(transport) > 3 && equalFold(transport[:3], "udp")
}

var waySeed = maphash.MakeSeed()

// Way returns a number that is the same for requests that came from the same address through the same proxies, as far
// as Via tells. The sender writes its own Via, but not the address and port that a proxy adds to it.
func (m *Message) Way() uint64 {
	var h maphash.Hash
	h.SetSeed(waySeed)
	n := 0
	for hop := range m.hops {
		if n++; n <= m.ownHops {
			continue
		}
		end := paramEnd(hop, 0)
		sent := bytes.TrimSpace(hop[:end])
		h.Write(bytes.TrimSuffix(sent[bytes.LastIndexAny(sent, " \t")+1:], []byte(":5060")))
		for end < len(hop) {
			next := paramEnd(hop, end+1)
			name, value, _ := bytes.Cut(hop[end+1:next], []byte{'='})
			if len(value) > 0 && addedByProxy(bytes.TrimSpace(name)) {
				h.Write(hop[end:next])
			}
			end = next
		}
		h.WriteByte(',')
	}
	return h.Sum64()
}

// addedByProxy reports whether a Via parameter says where a request has come from. The last one is Microsoft's rport.
func addedByProxy(name []byte) bool {
	return equalFold(name, "received") || equalFold(name, "rport") || equalFold(name, "ms-received-port")
}
