package im

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"

	"parley/internal/text/rtf"
	"parley/sipfront/flow"
	"parley/sipfront/internal/bodies"
)

// ReadBody returns the text of a MESSAGE to a person. It is empty for a typing notice (RFC 3994) and for a disposition
// notification (RFC 5438).
func ReadBody(contentType string, content []byte) (bodies.Body, error) {
	mediaType, _, _ := strings.Cut(contentType, ";")
	if strings.EqualFold(strings.TrimSpace(mediaType), "text/rtf") {
		return bodies.Read("text/plain", []byte(rtf.Words(string(content))))
	}
	return bodies.Read(contentType, content)
}

// FirstText returns the message that an INVITE carries in ms-text-format, or else in ms-im-format. It is empty if
// there is none.
func FirstText(m *flow.Message) (string, error) {
	for _, name := range []string{"ms-text-format", "ms-im-format"} {
		if text, err := parseTextFormat(header(m, name)); text != "" || err != nil {
			return text, err
		}
	}
	return "", nil
}

// parseTextFormat reads a media type whose parameter ms-body has the content in base64.
func parseTextFormat(value string) (string, error) {
	var mediaType []string
	encoded := ""
	for part := range strings.SplitSeq(value, ";") {
		name, content, _ := strings.Cut(part, "=")
		switch strings.ToLower(strings.TrimSpace(name)) {
		case "ms-body":
			encoded = strings.Trim(content, " \t\"=")
		case "msgr": // the font. Its value is no token, and would make the charset unreadable
		default:
			mediaType = append(mediaType, part)
		}
	}
	if encoded == "" {
		return "", nil
	}
	content, err := base64.RawStdEncoding.DecodeString(encoded)
	if err != nil {
		return "", errors.New("ms-body is not base64")
	}
	body, err := ReadBody(strings.Join(mediaType, ";"), content)
	return body.Text, err
}

// textFormat returns the header line with the first message of an INVITE.
func textFormat(text string) string {
	return fmt.Sprintf("ms-text-format: %s;ms-body=%s\r\n", plainText, base64.StdEncoding.EncodeToString([]byte(text)))
}

// Multiparty reports whether an INVITE is for a session of more than two people.
func Multiparty(m *flow.Message) bool {
	people := strings.Count(strings.ToLower(header(m, "EndPoints")), "<sip")
	return people > 2 || strings.EqualFold(header(m, "TriggeredInvite"), "true") || header(m, "Referred-By") != ""
}

// header returns the first value of a header that package flow has no id for.
func header(m *flow.Message, name string) string {
	for _, h := range m.Headers {
		if has, _, _ := bytes.Cut(h.Line, []byte{':'}); bytes.EqualFold(bytes.TrimSpace(has), []byte(name)) {
			return string(h.Value)
		}
	}
	return ""
}
