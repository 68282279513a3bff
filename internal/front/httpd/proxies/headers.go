package proxies

import (
	"iter"
	"net/http"
	"net/netip"
	"strings"
)

// Handler gives each request the address of its client. Other nodes of the pool are believed like proxies, for the requests that
// they pass on.
func (t *Trust) Handler(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if client := t.client(r); client.IsValid() {
			r = r.WithContext(r.Context()) // a copy
			r.RemoteAddr = netip.AddrPortFrom(client, 0).String()
		}
		next.ServeHTTP(w, r)
	})
}

// client returns the client that the headers name. It is invalid if they name none, or are not believed.
func (t *Trust) client(r *http.Request) (none netip.Addr) {
	plain, standard := r.Header.Values("X-Forwarded-For"), r.Header.Values("Forwarded")
	if len(plain)+len(standard) == 0 {
		return none
	}
	peer := hostOf(r.RemoteAddr)
	if r.TLS != nil && len(r.TLS.VerifiedChains) > 0 { // a node writes this header, whatever the proxies do
		return t.nearest(plain, hostOf)
	}
	if !t.has(peer) {
		t.warn(&t.headerSaid, "X-Forwarded-For and Forwarded are ignored, because their sender is not in trusted_proxies", peer)
		return none
	}
	// Most proxies write one of the two, and pass the other on as the client has sent it.
	switch strings.ToLower(t.settings.ForwardedHeader) {
	case "x-forwarded-for":
		return t.nearest(plain, hostOf)
	case "forwarded":
		return t.nearest(standard, forwardedFor)
	}
	return none
}

// nearest returns the last address of a list that is not a trusted proxy's. Each proxy appends who has called it, so what stands
// before that address may be forged. If a proxy hides its caller, that proxy is the client.
func (t *Trust) nearest(lines []string, address func(element string) netip.Addr) (client netip.Addr) {
	for element := range backward(strings.Join(lines, ","), ',') {
		a := address(element)
		if !a.IsValid() {
			break
		}
		if client = a; !t.has(a) {
			break
		}
	}
	return client
}

// forwardedFor returns the address in an element of Forwarded (RFC 7239 sections 4 and 6).
func forwardedFor(element string) (none netip.Addr) {
	for pair := range backward(element, ';') {
		if name, value, _ := strings.Cut(pair, "="); strings.EqualFold(name, "for") {
			value = strings.Trim(value, `"`)
			if inner, ok := strings.CutPrefix(value, "["); ok {
				value, _, _ = strings.Cut(inner, "]")
			} else if strings.Count(value, ":") == 1 {
				value, _, _ = strings.Cut(value, ":") // the port may be hidden, as in _abc
			}
			return hostOf(value)
		}
	}
	return none
}

// backward yields the parts of a list that are not empty, the last one first. A separator in quotes does not count. Read from this
// end, a quote that the client has left open does not change what a proxy has appended.
func backward(list string, separator byte) iter.Seq[string] {
	return func(yield func(string) bool) {
		end, quoted := len(list), false
		for i := end - 1; i >= -1; i-- {
			switch {
			case i < 0 || list[i] == separator && !quoted:
				if part := strings.TrimSpace(list[i+1 : end]); part != "" && !yield(part) {
					return
				}
				end = i
			case list[i] == '"' && !(quoted && i > 0 && list[i-1] == '\\'): // an opening quote follows "="
				quoted = !quoted
			}
		}
	}
}
