package trace

import (
	"fmt"
	"mime"
	"strings"

	"parley/sipfront/internal/presdoc"
)

// maxNesting is how deep multipart and CPIM bodies are taken apart.
const maxNesting = 3

func mediaType(contentType string) string {
	media, _, _ := strings.Cut(contentType, ";")
	return strings.ToLower(strings.TrimSpace(media))
}

const typePublish = "application/msrtc-category-publish+xml"

// readBodies has the types of the bodies that parley reads, by method. That of an INFO is read whatever its type is.
var readBodies = map[string]map[string]bool{
	"INVITE":  set(`application/sdp`),
	"MESSAGE": set(`text/plain text/html text/rtf message/cpim multipart/alternative`),
	"SERVICE": set(typePublish + ` application/soap+xml application/msrtc-setcontainermembers+xml`),
	"PUBLISH": set(`application/pidf+xml`),
	"SUBSCRIBE": set(`application/msrtc-adrl-categorylist+xml application/adrl+xml
		application/vnd-microsoft-roaming-provisioning-v2+xml`),
}

func readsBody(method, media string) bool { return method == "INFO" || readBodies[method][media] }

// markCategories marks the published categories that parley does not keep.
func (r *redactor) markCategories(body string) {
	request, _ := presdoc.ParsePublish([]byte(body)) // a refused request has them too, and a malformed one has none
	for _, category := range request.LeftOut {
		r.ignore("category " + r.word(category))
	}
}

// opaque writes what stands for a body that is not shown.
func (r *redactor) opaque(body string) { fmt.Fprintf(&r.out, "[%d bytes]\n", len(body)) }

// body writes the structure of a body. Texts, such as plain text, HTML and RTF, and unknown types are only counted.
func (r *redactor) body(contentType, body string, depth int) {
	media := mediaType(contentType)
	isXML := strings.HasPrefix(media, "application/") && strings.HasSuffix(media, "xml") || media == "text/xml"
	switch {
	case depth > maxNesting:
		r.opaque(body)
	case media == "application/sdp":
		r.sdp(body)
	case strings.HasPrefix(media, "multipart/"):
		r.multipart(contentType, body, depth)
	case media == "message/cpim":
		head, content, _ := strings.Cut(body, "\r\n\r\n")
		r.partHeaders(head)
		r.part(content, depth)
	case isXML && media != "application/xhtml+xml":
		r.xml(body, "")
	case r.method == "INFO" && depth == 0: // XCCOS travels as text/plain
		r.xml(body, "xccos")
	default:
		r.opaque(body)
	}
}

func (r *redactor) multipart(contentType, body string, depth int) {
	_, params, err := mime.ParseMediaType(contentType)
	parts := strings.Split("\r\n"+body, "\r\n--"+params["boundary"])
	if err != nil || params["boundary"] == "" || len(parts) < 3 {
		r.opaque(body)
		return
	}
	for _, part := range parts[1 : len(parts)-1] {
		r.out.WriteString("--\n")
		r.part(strings.TrimPrefix(part, "\r\n"), depth)
	}
	r.out.WriteString("--\n")
}

// part writes headers and a body inside a body.
func (r *redactor) part(part string, depth int) {
	head, body, complete := strings.Cut("\r\n"+part, "\r\n\r\n")
	if !complete {
		r.opaque(part)
		return
	}
	r.body(r.partHeaders(head), body, depth+1)
}

// partHeaders writes the headers of a part that describe its content, and returns its type. The other lines are only
// counted, because they may be text.
func (r *redactor) partHeaders(head string) (contentType string) {
	r.newNames = false
	others := 0
	for line := range strings.SplitSeq(unfold.Replace(head), "\r\n") {
		name, value, _ := strings.Cut(line, ":")
		value = strings.TrimSpace(value)
		switch lower := strings.ToLower(name); lower {
		case "":
		case "content-type":
			contentType = value
			fallthrough
		case "content-id", "content-transfer-encoding", "content-disposition", "from", "to":
			r.out.WriteString(r.word(name) + ": " + r.headerValue(lower, value) + "\n")
		default:
			others++
		}
	}
	if others > 0 {
		fmt.Fprintf(&r.out, "[other headers: %d]\n", others)
	}
	r.out.WriteByte('\n')
	return contentType
}

// sdpWordAttributes are the attributes of a session description whose values are lists of words.
var sdpWordAttributes = set(`accept-types accept-wrapped-types setup connection`)

// sdp keeps the kinds of lines, the media, and the names of known attributes.
func (r *redactor) sdp(body string) {
	for line := range strings.Lines(body) {
		kind, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		switch {
		case kind == "":
			continue
		case len(kind) != 1 || !strings.Contains("vosiuepcbtrzkam", kind):
			r.out.WriteString(hiddenText + "\n")
			continue
		case kind == "m":
			fields := strings.Fields(value)
			for i, field := range fields {
				switch {
				case i == 1 && len(field) <= 5 && isNumber(field): // the port
				case uriScheme.MatchString(field):
					fields[i] = r.uri(field)
				default:
					fields[i] = r.word(field)
				}
			}
			value = strings.Join(fields, " ")
		case kind == "a":
			value = r.sdpAttribute(value)
		case value != "0" && value != "0 0":
			value = hiddenText
		}
		r.out.WriteString(kind + "=" + value + "\n")
	}
}

func (r *redactor) sdpAttribute(attribute string) string {
	name, value, hasValue := strings.Cut(attribute, ":")
	switch {
	case !hasValue:
		return r.word(name)
	case !sdpWordAttributes[name]:
		return r.word(name) + ":" + hiddenText
	}
	fields := strings.Fields(value)
	for i, field := range fields {
		fields[i] = r.word(field)
	}
	return name + ":" + strings.Join(fields, " ")
}
