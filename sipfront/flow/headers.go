package flow

// HeaderID identifies the headers that the server uses. All others are Other: they are kept but never read.
type HeaderID uint8

// The headers.
const (
	Other HeaderID = iota
	Via
	From
	To
	CallID
	CSeq
	ContentLength
	ContentType
	Contact
	MaxForwards
	RecordRoute
	Require
	Supported
	Expires
	Event
	UserAgent
	Authorization
	ProxyAuthorization
	SessionExpires
	MinSE
	PAssertedIdentity
	PPreferredIdentity
	Path
	headerIDs
)

// single lists the headers that may occur only once (RFC 3261 section 7.3.1 and table 2). A second one is refused,
// because different readers could use different ones (RFC 4475 section 3.3.8).
var single = [headerIDs]bool{From: true, To: true, CallID: true, CSeq: true, MaxForwards: true, ContentType: true,
	Expires: true, Event: true, SessionExpires: true}

// Header is one header line. The slices alias the message.
type Header struct {
	ID    HeaderID
	Line  []byte // name, colon and value, without the line end
	Value []byte // trimmed
}

// headerID returns the id of a header name, long or compact (RFC 3261 section 7.3.3), ignoring case.
func headerID(name []byte) HeaderID {
	if len(name) == 1 {
		switch name[0] | 0x20 {
		case 'v':
			return Via
		case 'f':
			return From
		case 't':
			return To
		case 'i':
			return CallID
		case 'l':
			return ContentLength
		case 'c':
			return ContentType
		case 'm':
			return Contact
		case 'k':
			return Supported
		case 'o':
			return Event
		case 'x':
			return SessionExpires
		}
		return Other
	}
	for _, k := range longNames[min(len(name), len(longNames)-1)] {
		if equalFold(name, k.name) {
			return k.id
		}
	}
	return Other
}

type longName struct {
	name string
	id   HeaderID
}

// longNames has the long header names by length.
var longNames = func() (t [22][]longName) {
	for _, n := range []longName{{"via", Via}, {"from", From}, {"to", To}, {"call-id", CallID}, {"cseq", CSeq},
		{"content-length", ContentLength}, {"content-type", ContentType}, {"contact", Contact},
		{"max-forwards", MaxForwards}, {"record-route", RecordRoute}, {"require", Require}, {"supported", Supported},
		{"expires", Expires}, {"event", Event}, {"user-agent", UserAgent}, {"authorization", Authorization},
		{"proxy-authorization", ProxyAuthorization}, {"session-expires", SessionExpires}, {"min-se", MinSE},
		{"p-asserted-identity", PAssertedIdentity}, {"p-preferred-identity", PPreferredIdentity}, {"path", Path}} {
		t[len(n.name)] = append(t[len(n.name)], n)
	}
	return t
}()

// equalFold compares ASCII text and ignores case; lower must be in lower case.
func equalFold(b []byte, lower string) bool {
	if len(b) != len(lower) {
		return false
	}
	for i, c := range b {
		if c >= 'A' && c <= 'Z' {
			c |= 0x20
		}
		if c != lower[i] {
			return false
		}
	}
	return true
}
