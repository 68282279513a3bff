// Package hook reads the body of a request by which another system posts a notice: text, JSON or a form, in the encoding that the request
// names. It knows the notices that are made for Slack and Discord, and the webhooks of Alertmanager and Grafana.
package hook

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/url"
	"strings"
	"unicode/utf8"

	"parley/internal/written"
)

// Notice is what a request says.
type Notice struct {
	Text     string
	JSON     []byte // the object that the request has, in UTF-8; nil: it has only a text
	Composed bool   // the text was made of a form of another system, which does not know the limits here
}

// Read returns the notice in a body with a Content-Type. markup is that of the text of an object: "slack", "none" for a text that stays as it
// is, or "" if the other fields are to tell.
func Read(body []byte, contentType, markup string) (n Notice, err error) {
	if markup != "" && markup != "slack" && markup != "none" {
		return Notice{}, fmt.Errorf("markup=%q is not known; write slack or none", markup)
	}
	kind, with, _ := mime.ParseMediaType(contentType)
	field, charset := "", with["charset"]
	switch kind {
	case "application/x-www-form-urlencoded": // curl -d says so of everything
		field, body = formField(body)
	case "multipart/form-data":
		if field, charset, body, err = partOf(body, with["boundary"]); err != nil {
			return Notice{}, err
		}
	}
	isJSON := field == "payload" || kind == "application/json"
	text, err := decoded(body, charset)
	if err != nil && isJSON && charset == "" { // a notice with a broken letter is better than none
		text = strings.ToValidUTF8(string(body), "\uFFFD")
	} else if err != nil {
		return Notice{}, err
	}
	if isJSON || field == "" && kind != "text/plain" {
		var object map[string]any
		if err := json.Unmarshal([]byte(text), &object); err != nil && isJSON {
			return Notice{}, fmt.Errorf("the JSON of the request is not valid: %w", err)
		}
		if n := noticeOf(object, field == "payload", markup); isJSON || n.Text != "" {
			n.JSON = []byte(text)
			return n, nil
		}
	}
	return Notice{Text: strings.TrimRight(text, "\r\n")}, nil
}

// decoded returns a text in UTF-8. Many programs name ISO-8859-1 whatever they send, so a text that is UTF-8 is taken as that.
func decoded(body []byte, charset string) (string, error) {
	if utf8.Valid(body) && !bytes.ContainsRune(body, 0) && (charset == "" || utf8.RuneCount(body) < len(body)) {
		return strings.TrimPrefix(string(body), "\uFEFF"), nil
	}
	text, err := written.Text(body, charset)
	var fault *written.Fault
	switch {
	case err == nil:
		return text, nil
	case utf8.Valid(body) && !bytes.ContainsRune(body, 0): // ASCII under any name
		return string(body), nil
	case errors.As(err, &fault) && charset == "":
		return "", errors.New("the text is not UTF-8; name its encoding, as in Content-Type: text/plain; charset=windows-1252")
	}
	return "", fmt.Errorf("the text cannot be read as %s: %w", charset, err)
}

// formField returns the field of a form that has the notice, and its value. For a body that is no such form it returns the body.
func formField(body []byte) (name string, value []byte) {
	if raw, ok := bytes.CutPrefix(body, []byte("payload=")); ok && json.Valid(raw) { // scripts often do not escape it
		return "payload", raw
	}
	form, err := url.ParseQuery(string(bytes.TrimSpace(body)))
	for _, name := range []string{"payload", "text"} {
		if err == nil && form.Has(name) && !bytes.ContainsAny(body, " ") {
			return name, []byte(form.Get(name))
		}
	}
	return "", body
}

// partOf is formField for a form in parts, each of which has its own charset.
func partOf(body []byte, boundary string) (name, charset string, value []byte, err error) {
	for parts := multipart.NewReader(bytes.NewReader(body), boundary); ; {
		part, err := parts.NextPart()
		switch {
		case errors.Is(err, io.EOF) && name == "":
			return "", "", nil, errors.New("the form has no field payload or text")
		case errors.Is(err, io.EOF):
			return name, charset, value, nil
		case err == nil && (part.FormName() == "payload" || part.FormName() == "text"):
			_, with, _ := mime.ParseMediaType(part.Header.Get("Content-Type"))
			name, charset = part.FormName(), with["charset"]
			value, err = io.ReadAll(part)
		case err == nil && part.FileName() != "":
			return "", "", nil, errors.New("a form cannot have files; upload each one first, with POST /bots/v1/files")
		}
		if err != nil {
			return "", "", nil, fmt.Errorf("the form is not valid: %w", err)
		}
	}
}
