package sipfront

import (
	"encoding/base64"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/emiago/sipgo/sip"

	"parley/log/event"
	"parley/sipfront/flow"
)

// register answers REGISTER. pidgin-sipe needs exactly these headers (seen of pidgin-sipe): it hangs without
// Expires, and group chat works only if Supported is on a line of its own and Allow-Events has no spaces.
func (c *client) register(m *flow.Message, req *sip.Request) {
	st := c.front.backend.State()
	user := principalOf(m.Get(flow.To))
	wanted, expires, ok := wantedContacts(m, req, c.longest(m))
	if len(req.GetHeaders("Contact")) > maxContacts {
		c.refuse(m, 400, "More Than "+strconv.Itoa(maxContacts)+" Contacts", "malformed")
		return
	}
	if user == "" || !ok {
		c.refuse(m, 400, "Malformed Registration", "malformed")
		return
	}
	if c.front.draining.Load() && expires > 0 {
		c.busy(m, "draining")
		return
	}
	if c.claimed(m) != user { // third-party registration (RFC 3261 section 10.3) is only for front ends
		c.refuse(m, 403, "Third-Party Registration", "wrong_from")
		return
	}
	// A client that is signed in may renew its registration. Others get no challenge, which would tie them to this node.
	if !c.signedIn() && expires > 0 && !c.front.active(st) {
		c.busy(m, "not_active")
		return
	}
	if expires > 0 && c.front.cutOff() {
		c.busy(m, "no_leader")
		return
	}
	if c.admit(m, st) == "" {
		return
	}
	now := time.Now()
	left := c.bind(wanted, now)
	if expires == 0 && (left == 0 || len(wanted) == 0) {
		c.conn.AllowIdleUntil(now)
		c.signOff(event.PartBye)
		c.respond(m, 200, "OK", "Expires: 0\r\n")
		return
	}
	if left > 0 {
		expires = left
	}
	if len(wanted) > 0 || len(c.contacts) == 0 { // a query says nothing new about the device
		c.mark, c.endpoint = markOf(m), ""
	}
	for i := range wanted {
		if w := &wanted[i]; w.expires > 0 && w.instance != "" {
			c.endpoint = claimedEndpoint(w.instance)
			break
		}
	}
	until := now.Add(time.Duration(expires) * time.Second)
	if c.in == nil {
		c.signOn(m, st, user, until)
	}
	c.keep(until, left > 0)
	c.in.sipe.Store(isSipe(m))
	c.aimAll(m)
	if len(wanted) > 0 { // without a contact it is only a query
		c.bindMessenger(m)
		c.front.showMonitoringNotice(c.in, st)
		c.front.warnOfSuspension(c.in, st, now)
	}
	if len(wanted) > 0 && ordinary(m) {
		c.conn.AllowIdleUntil(until) // a softphone may send nothing until it registers again
		c.comeBack(m, st, user)
	}
	exp := announcedExpiry(m, expires)
	contact := ""
	for i := range c.contacts {
		b := &c.contacts[i]
		contact += "Contact: <" + b.uri + ">;expires=" + announcedExpiry(m, b.left(now))
		if b.instance != "" {
			contact += `;+sip.instance="<` + b.instance + `>"`
		}
		contact += `;gruu="` + c.gruu(m, user) + "\"\r\n"
	}
	if path := routesOf(m, flow.Path); path != "" { // RFC 3327 section 5.3
		contact += "Path: " + path + "\r\n"
	}
	c.respond(m, 200, "OK", contact,
		"Expires: "+exp+"\r\n",
		allowEvents,
		"Supported: msrtc-event-categories\r\n",
		"Supported: adhoclist\r\n",
		"ms-keep-alive: UAS; tcp=no; hop-hop=yes; end-end=no; timeout="+strconv.Itoa(int(c.front.cfg.KeepAlive.Seconds()))+"\r\n",
		serverLine(m),
		"Date: "+time.Now().UTC().Format("Mon, 02 Jan 2006 15:04:05")+" GMT\r\n")
}

// softphoneRefresh is how often a softphone must register, in seconds. Most notice a lost connection only then.
const softphoneRefresh = 120

// announcedExpiry returns the expiry that a client is told. The server keeps the contact of a softphone for the whole
// time, because a program may refresh only as often as it has asked to.
func announcedExpiry(m *flow.Message, seconds uint64) string {
	if ordinary(m) {
		seconds = min(seconds, softphoneRefresh)
	}
	return strconv.FormatUint(seconds, 10)
}

// datagramStay is how long an ordinary client over UDP gets messages after its last proof. The next owner of its address
// may accept them, and nothing else would show that the client is gone.
const datagramStay = 2 * time.Minute

// longest returns the longest registration that the sender of a request gets.
func (c *client) longest(m *flow.Message) time.Duration {
	if c.byDatagrams(m) && ordinary(m) && !c.listener.AllowUnchallenged {
		return min(datagramStay, c.front.cfg.RegisterExpires)
	}
	return c.front.cfg.RegisterExpires
}

// gruu returns the URI of the client on this device (Microsoft's form of RFC 5627).
func (c *client) gruu(m *flow.Message, user event.Principal) string {
	device := base64.RawURLEncoding.EncodeToString([]byte(c.endpointOf(m)))
	return string(user) + ";opaque=user:epid:" + device + ";gruu"
}

// contact is one address of a client's registration. The server always reaches the client on its connection, but the
// answer lists all contacts, each with its own expiry (RFC 3261 section 10.3).
type contact struct {
	uri      string
	instance string // device; "" if the client does not name it
	path     string // proxies on the way to it, see routesOf
	expires  uint64 // seconds, as requested
	until    time.Time
}

// left returns how many seconds are left until a contact expires.
func (b *contact) left(now time.Time) uint64 {
	return uint64(max(b.until.Sub(now).Round(time.Second), 0) / time.Second)
}

// registered returns the contact that the client has registered for the longest time, or the zero contact.
func (c *client) registered() (best contact) {
	for _, b := range c.contacts {
		if plainURI([]byte(b.uri)) && b.until.After(best.until) {
			best = b
		}
	}
	return best
}

// maxContacts is the maximum number of contacts of one device. Further registrations replace the oldest ones.
const maxContacts = 16

// bind adds, refreshes and removes contacts. It returns how many seconds the longest one is valid, or 0 if there is none.
func (c *client) bind(wanted []contact, now time.Time) (longest uint64) {
	for _, w := range wanted {
		c.contacts = slices.DeleteFunc(c.contacts, func(b contact) bool {
			return w.uri == "*" || b.uri == w.uri || w.instance != "" && b.instance == w.instance
		})
		if w.expires > 0 {
			w.until = now.Add(time.Duration(w.expires) * time.Second)
			c.contacts = append(c.contacts, w)
		}
	}
	c.contacts = slices.DeleteFunc(c.contacts, func(b contact) bool { return b.left(now) == 0 })
	c.contacts = slices.Delete(c.contacts, 0, max(0, len(c.contacts)-maxContacts))
	for i := range c.contacts {
		longest = max(longest, c.contacts[i].left(now))
	}
	return longest
}

// wantedContacts returns the contacts of a request, each with its own expiry or that of the request, and the longest
// expiry. most is the maximum.
func wantedContacts(m *flow.Message, req *sip.Request, most time.Duration) (all []contact, expires uint64, ok bool) {
	limit := uint64(most / time.Second)
	common := limit
	if h := m.Get(flow.Expires); h != nil {
		n, ok := flow.Number(h, 1<<32-1)
		if !ok {
			return nil, 0, false
		}
		common = min(n, limit)
	}
	headers := req.GetHeaders("Contact")
	if len(headers) == 0 {
		return nil, common, true
	}
	path := routesOf(m, flow.Path)
	for _, h := range headers {
		c, isContact := h.(*sip.ContactHeader)
		if !isContact {
			return nil, 0, false
		}
		w := contact{uri: c.Address.String(), instance: instanceOf(c), path: path, expires: common}
		if v, has := c.Params.Get("expires"); has {
			n, ok := flow.Number([]byte(v), 1<<32-1)
			if !ok {
				return nil, 0, false
			}
			w.expires = min(n, limit)
		}
		if c.Address.Wildcard { // only for removal, and without other contacts (RFC 3261 section 10.2.2)
			if w.uri = "*"; w.expires > 0 || len(headers) > 1 {
				return nil, 0, false
			}
		}
		all = append(all, w)
		expires = max(expires, w.expires)
	}
	return all, expires, true
}

// instanceOf returns the device id of a Contact, without brackets (RFC 5626 section 4.1).
func instanceOf(h *sip.ContactHeader) string {
	v, _ := h.Params.Get("+sip.instance")
	v = strings.Trim(v, `"`)
	v = strings.TrimSuffix(strings.TrimPrefix(v, "<"), ">")
	if strings.ContainsAny(v, "\"<>;, \r\n") || len(v) > 128 {
		return ""
	}
	return v
}
