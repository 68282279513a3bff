package trace

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"parley/sipfront/flow"
)

// What stands for a value that needs no following. It has no pseudonym, so that nobody can check a guess by sending it
// while the trace runs.
const (
	hiddenText   = "[text]"
	hiddenSecret = "[secret]"
)

// maxIgnored is the maximum number of marks of one message.
const maxIgnored = 64

// Message is a SIP message as a node has seen it.
type Message struct {
	Raw       []byte
	Received  bool
	Malformed bool
}

// Redact returns a message without credentials, names and texts, and the parts of it that parley does not read. The
// same value gets the same pseudonym with the same key.
//
// The result is not the input with parts removed. It is built anew from known words, short numbers in known places,
// pseudonyms and punctuation. The only other thing that gets through is a name that parley does not know, at a place
// where a client's programmer has chosen it: see redactor.newNames.
func Redact(key []byte, m Message) (text string, ignored []string) {
	head, body, _ := strings.Cut(string(m.Raw), "\r\n\r\n")
	first, head, _ := strings.Cut(head, "\r\n")
	r := &redactor{key: key, received: m.Received, newNames: m.Received && !m.Malformed}
	if !r.startLine(first) {
		return fmt.Sprintf("[%d bytes that are no SIP message]\n", len(m.Raw)), nil
	}
	fields := r.headers(head)
	if body == "" {
		return r.out.String(), r.ignored
	}
	r.out.WriteByte('\n')
	contentType := fields["content-type"]
	if m.Malformed || !readsBody(r.method, mediaType(contentType)) {
		r.ignore("body")
	} else if r.method == "SERVICE" && mediaType(contentType) == typePublish {
		r.markCategories(body)
	}
	if m.Malformed {
		r.opaque(body)
	} else {
		r.body(contentType, body, 0)
	}
	return r.out.String(), r.ignored
}

// redactor redacts one message.
type redactor struct {
	key      []byte
	received bool
	method   string // empty in a response
	// newNames says that unknown names of headers, elements, attributes and commands may be shown here. It is false
	// wherever the text of a user can become a name: in malformed messages, in the parts of a body, and in what the
	// server sends, which repeats what users have stored.
	newNames bool

	out     strings.Builder
	ignored []string
}

// ignore marks a part of a received message as not read.
func (r *redactor) ignore(part string) {
	switch {
	case !r.received || len(r.ignored) > maxIgnored || slices.Contains(r.ignored, part):
	case len(r.ignored) == maxIgnored:
		r.ignored = append(r.ignored, "more parts")
	default:
		r.ignored = append(r.ignored, part)
	}
}

// pseudonym returns what stands for a value, such as user-3fa91c07.
func pseudonym(key []byte, kind, value string) string {
	if value == "" {
		return ""
	}
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(kind + "\x00" + value))
	return kind + "-" + hex.EncodeToString(mac.Sum(nil)[:4])
}

func (r *redactor) pseudonym(kind, value string) string { return pseudonym(r.key, kind, value) }

var (
	statusLine  = regexp.MustCompile(`^SIP/2\.0 ([1-6]\d\d)(?: (.*))?$`)
	requestLine = regexp.MustCompile(`^(\S+) (\S+) (SIP/\d\.\d)$`)
)

// startLine reports whether the line is that of a request or a response.
func (r *redactor) startLine(line string) bool {
	if parts := statusLine.FindStringSubmatch(line); parts != nil {
		phrase := Phrase(parts[2])
		if phrase == "" {
			phrase = hiddenText
		}
		r.out.WriteString("SIP/2.0 " + parts[1] + " " + phrase + "\n")
		return true
	}
	parts := requestLine.FindStringSubmatch(line)
	if parts == nil {
		return false
	}
	r.method = parts[1]
	r.out.WriteString(r.word(r.method) + " " + r.uri(parts[2]) + " " + parts[3] + "\n")
	return true
}

// Phrase returns a reason phrase up to its first colon, or "" if that has an unknown word.
func Phrase(phrase string) string {
	phrase, _, _ = strings.Cut(phrase, ":")
	for word := range strings.SplitSeq(phrase, " ") {
		if !known(word) {
			return ""
		}
	}
	return phrase
}

var (
	// newHeader is the form of the unknown headers that keep their names. A line end in a subject can start any other.
	newHeader = regexp.MustCompile(`^(?i:ms|x|p)(?:-[A-Za-z0-9]{1,24}){1,6}$`)
	unfold    = strings.NewReplacer("\r\n ", " ", "\r\n\t", " ")
)

// headers writes the header lines, and returns their values by long name in lower case.
func (r *redactor) headers(head string) map[string]string {
	fields := map[string]string{}
	for line := range strings.SplitSeq(unfold.Replace(head), "\r\n") {
		name, value, ok := strings.Cut(line, ":")
		if !ok {
			if line != "" {
				r.out.WriteString("[a line that is no header]\n")
			}
			continue
		}
		name, value = strings.TrimRight(name, " \t"), strings.TrimSpace(value)
		long := strings.ToLower(name)
		if full, compact := compactNames[long]; compact {
			long = full
		}
		fields[long] = value
		shown := name
		if !r.newNames || !newHeader.MatchString(name) {
			shown = r.word(name)
		}
		if !flow.Reads(name) && !readByName[long] {
			r.ignore("header " + shown)
		}
		r.out.WriteString(shown + ": " + r.headerValue(long, value) + "\n")
	}
	return fields
}

// word returns a value that consists of known words, and a pseudonym for any other.
func (r *redactor) word(value string) string {
	if known(value) {
		return value
	}
	return r.pseudonym("word", value)
}

// maxDigits is the length of the longest number that is shown. Longer ones are identifiers.
const maxDigits = 7

func isNumber(value string) bool { return value != "" && strings.Trim(value, "0123456789") == "" }

// number returns a short number, and a pseudonym for anything else.
func (r *redactor) number(value string) string {
	if isNumber(value) && len(value) <= maxDigits {
		return value
	}
	return r.identifier(value)
}

var (
	guid      = regexp.MustCompile(`^[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}$`)
	timestamp = regexp.MustCompile(`^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d)?$`)
	digit     = regexp.MustCompile(`\d`)
	uriScheme = regexp.MustCompile(`^(?:sips?:|SIPS?:|tel:|mailto:|im:|pres:|urn:uuid:|(?:https?|ma-[a-z]{1,8})://)`)
)

// shape returns the redacted form of a value whose form tells a developer something, or false.
func (r *redactor) shape(value string) (string, bool) {
	switch {
	case value == "":
		return "", true
	case guid.MatchString(value):
		return r.pseudonym("guid", strings.ToLower(value)), true
	case timestamp.MatchString(value):
		return digit.ReplaceAllString(value, "0"), true
	case uriScheme.MatchString(value):
		return r.uri(value), true
	}
	return "", false
}

// identifier returns a pseudonym that shows the form of a value.
func (r *redactor) identifier(value string) string {
	if shown, ok := r.shape(value); ok {
		return shown
	}
	if isNumber(value) {
		return r.pseudonym("number", value)
	}
	return r.pseudonym("id", value)
}

// uri keeps the scheme, the port and the known parameters of a URI.
func (r *redactor) uri(value string) string {
	scheme := uriScheme.FindString(value)
	rest := value[len(scheme):]
	switch lower := strings.ToLower(scheme); {
	case lower == "sip:" || lower == "sips:":
		rest, _, hasHeaders := strings.Cut(rest, "?")
		if at := strings.LastIndexByte(rest, '@'); at >= 0 {
			scheme += r.pseudonym("user", strings.ToLower(rest[:at])) + "@"
			rest = rest[at+1:]
		}
		host, params, _ := strings.Cut(rest, ";")
		shown := scheme + r.hostPort(host) + r.params(params, ';', inURI)
		if hasHeaders {
			shown += "?" + hiddenText
		}
		return shown
	case strings.HasPrefix(scheme, "ma-") && known(strings.TrimSuffix(scheme, "://")):
		host, id, _ := strings.Cut(rest, "/")
		return scheme + r.pseudonym("host", strings.ToLower(host)) + "/" + r.opaqueID(id)
	case strings.HasPrefix(scheme, "ma-"):
		return r.pseudonym("id", value)
	}
	return scheme + r.opaqueID(rest)
}

// opaqueID is identifier for a part of a URI, which is not taken apart further.
func (r *redactor) opaqueID(value string) string {
	if guid.MatchString(value) {
		return r.pseudonym("guid", strings.ToLower(value))
	}
	return r.pseudonym("id", value)
}

var withPort = regexp.MustCompile(`^(\[[^]]*\]|[^:]*)(:\d{1,5})$`)

func (r *redactor) hostPort(value string) string {
	port := ""
	if parts := withPort.FindStringSubmatch(value); parts != nil {
		value, port = parts[1], parts[2]
	}
	return r.pseudonym("host", strings.ToLower(strings.Trim(value, "[]"))) + port
}
