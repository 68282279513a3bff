package trace

import (
	"regexp"
	"strings"
	"time"
)

var compactNames = map[string]string{"v": "via", "f": "from", "t": "to", "i": "call-id", "l": "content-length",
	"c": "content-type", "m": "contact", "k": "supported", "o": "event", "x": "session-expires", "s": "subject",
	"e": "content-encoding", "u": "allow-events"}

// The headers by the form of their values. The value of any other header is hidden.
var (
	addressHeaders = set(`from to contact route record-route path service-route p-asserted-identity
		p-preferred-identity referred-by refer-to reply-to endpoints roster-manager`)
	authHeaders = set(`authorization proxy-authorization www-authenticate proxy-authenticate authentication-info
		proxy-authentication-info`)
	numberHeaders = set(`content-length max-forwards expires min-expires session-expires min-se retry-after rseq
		ms-diagnostics ms-diagnostics-public ms-client-diagnostics ms-piggyback-cseq`)
	wordHeaders = set(`accept accept-encoding allow allow-events compression content-type content-encoding
		content-disposition content-transfer-encoding event require proxy-require supported unsupported
		subscription-state priority ms-keep-alive ms-text-format ms-im-format ms-user-logon-data ms-source-type
		presence-state ms-edge-proxy-message-trust triggeredinvite`)
	idHeaders = set(`call-id content-id conversation-id ms-conversation-id message-id sip-etag sip-if-match`)
)

// readByName are the headers that parley reads, besides those that package flow knows.
var readByName = set(`accept ms-text-format ms-im-format endpoints triggeredinvite referred-by sip-if-match`)

const dateLayout = "Mon, 02 Jan 2006 15:04:05 GMT"

func (r *redactor) headerValue(name, value string) string {
	switch {
	case value == "":
		return ""
	case addressHeaders[name]:
		return list(value, r.address)
	case authHeaders[name]:
		return r.credentials(value)
	case numberHeaders[name]:
		return r.withParams(value, r.number)
	case wordHeaders[name]:
		return list(value, func(item string) string { return r.withParams(item, r.word) })
	case idHeaders[name]:
		return r.pseudonym("id", strings.Trim(value, "<>")) // a list names its parts without the brackets
	case name == "via":
		return list(value, func(hop string) string { return r.withParams(hop, r.sentBy) })
	case name == "cseq":
		number, method, _ := strings.Cut(value, " ")
		return r.number(number) + " " + r.word(strings.TrimSpace(method))
	case name == "warning":
		code, _, _ := strings.Cut(value, " ")
		if len(code) == 3 && isNumber(code) {
			return code + " " + hiddenText
		}
	case name == "date": // a wrong clock fails Kerberos
		if date, err := time.Parse(dateLayout, value); err == nil {
			return date.Format(dateLayout)
		}
	case name == "user-agent" || name == "server":
		return product(value)
	}
	return hiddenText
}

// split divides a value at a separator outside quotes and angle brackets.
func split(value string, separator byte) (items []string) {
	var closer byte
	start := 0
	for i := 0; i < len(value); i++ {
		switch c := value[i]; {
		case c == '\\' && closer == '"':
			i++
		case closer != 0:
			if c == closer {
				closer = 0
			}
		case c == '"':
			closer = '"'
		case c == '<':
			closer = '>'
		case c == separator:
			items = append(items, value[start:i])
			start = i + 1
		}
	}
	return append(items, value[start:])
}

// list redacts each item of a list with commas. It keeps a space after a comma, because some clients depend on that.
func list(value string, redact func(string) string) string {
	items := split(value, ',')
	for i, item := range items {
		items[i] = leadingSpace(item) + redact(strings.TrimSpace(item))
	}
	return strings.Join(items, ",")
}

func leadingSpace(item string) string {
	if strings.HasPrefix(item, " ") {
		return " "
	}
	return ""
}

// withParams redacts a value such as "text/plain;charset=UTF-8". redact is for the part before the parameters.
func (r *redactor) withParams(value string, redact func(string) string) string {
	first := split(value, ';')[0]
	if strings.Contains(first, "=") { // there are only parameters
		return strings.TrimPrefix(r.params(value, ';', inHeader), ";")
	}
	return redact(strings.TrimSpace(first)) + r.params(strings.TrimPrefix(value[len(first):], ";"), ';', inHeader)
}

// The parameters by the form of their values. The value of any other parameter is hidden.
var (
	numberParams = set(`expires timeout rport ms-received-port cnum snum version reg-id retry-after ttl duration`)
	wordParams   = set(`transport charset type algorithm qop stale refresher methods proxy tcp hop-hop end-end user
		handling subtype`)
	hostParams = set(`received maddr source`)
	idParams   = set(`tag epid branch opaque gruu +sip.instance ms-opaque ms-received-cid boundary start id realm
		targetname uri username component`)
	secretParams = set(`gssapi-data response rspauth nonce cnonce nextnonce crand srand`)
)

// place says where parameters are. Those in a URI are not searched for further URIs, which bounds the work.
type place bool

const (
	inHeader place = false
	inURI    place = true
)

// params returns the redacted parameters, each after a separator.
func (r *redactor) params(params string, separator byte, at place) string {
	if params == "" {
		return ""
	}
	var b strings.Builder
	for _, param := range split(params, separator) {
		name, value, hasValue := strings.Cut(strings.TrimSpace(param), "=")
		name = strings.TrimSpace(name)
		b.WriteString(string(separator) + leadingSpace(param) + r.word(name))
		if !hasValue {
			continue
		}
		value = strings.TrimSpace(value)
		quote := ""
		if strings.HasPrefix(value, `"`) {
			quote, value = `"`, strings.Trim(value, `"`)
		}
		b.WriteString("=" + quote + r.paramValue(strings.ToLower(name), value, at) + quote)
	}
	return b.String()
}

func (r *redactor) paramValue(name, value string, at place) string {
	switch {
	case value == "":
		return ""
	case secretParams[name]:
		return hiddenSecret
	case numberParams[name] && (at == inHeader || isNumber(value)):
		return r.number(value)
	case wordParams[name]:
		return list(value, r.word)
	case hostParams[name]:
		return r.hostPort(value)
	case name == "username":
		user, host, hasHost := strings.Cut(value, "@")
		if hasHost {
			return r.pseudonym("user", strings.ToLower(user)) + "@" + r.pseudonym("host", strings.ToLower(host))
		}
		return r.pseudonym("user", strings.ToLower(user))
	case name == "opaque" && strings.HasPrefix(value, "app:") && known(value): // it names a service
		return value
	case idParams[name] && at == inHeader:
		return r.identifier(strings.Trim(value, "<>"))
	case idParams[name]:
		return r.opaqueID(value)
	}
	return hiddenText
}

// address redacts a value such as that of From.
func (r *redactor) address(value string) string {
	if value == "*" {
		return value
	}
	first := split(value, ';')[0]
	params := r.params(strings.TrimPrefix(value[len(first):], ";"), ';', inHeader)
	first = strings.TrimSpace(first)
	open := strings.LastIndexByte(first, '<')
	if open < 0 || !strings.HasSuffix(first, ">") {
		return r.uri(first) + params
	}
	shown := "<" + r.uri(first[open+1:len(first)-1]) + ">"
	if name := strings.Trim(first[:open], `" `); name != "" {
		shown = `"` + r.pseudonym("name", name) + `" ` + shown
	}
	return shown + params
}

// sentBy redacts the start of a Via: the protocol, the host and the port.
func (r *redactor) sentBy(value string) string {
	protocol, host, _ := strings.Cut(value, " ")
	return r.word(protocol) + " " + r.hostPort(strings.TrimSpace(host))
}

var authSchemes = set(`digest ntlm kerberos tls-dsk negotiate`)

// credentials redacts a challenge or its answer. Other schemes, such as Basic, are nothing but a secret.
func (r *redactor) credentials(value string) string {
	scheme, params, _ := strings.Cut(value, " ")
	switch {
	case authSchemes[strings.ToLower(scheme)] && strings.Contains(strings.TrimRight(params, "="), "="):
		return scheme + " " + strings.TrimPrefix(r.params(params, ',', inHeader), ",")
	case known(scheme):
		return scheme + " " + hiddenSecret
	}
	return hiddenSecret
}

var (
	products = set(`uccapi uccp oc ocphone cpe rtc rtcc rtcsip lcc ucwa mc androidlync iphonelync sfbformac purple sipe
		baresip linphone linphonec belle-sip kamailio opensips asterisk parley siptest`)
	productAndVersion = regexp.MustCompile(`([A-Za-z-]+)(?:(/| v| \()(\d{1,2}(?:\.\d{1,5}){1,3}))?`)
)

// product keeps the known products of a User-Agent, with their versions. The rest can name a firm or a machine.
func product(value string) string {
	var shown []string
	for _, match := range productAndVersion.FindAllStringSubmatch(value, -1) {
		if products[strings.ToLower(match[1])] {
			shown = append(shown, strings.TrimSuffix(match[1]+"/"+match[3], "/"))
		}
	}
	if len(shown) == 0 {
		return hiddenText
	}
	return strings.Join(shown, " ")
}
