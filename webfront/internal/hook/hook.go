// Package hook reads the body of a request by which another system posts a notice: text, JSON or a form, in the
// encoding that it has. It knows the notices that are made for Slack, Teams and Discord, and the webhooks of
// Alertmanager and Grafana.
package hook

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/url"
	"slices"
	"strings"

	"parley/internal/text/mrkdwn"
)

// Request is what a program has sent.
type Request struct {
	Body        []byte
	ContentType string
	// Markup says how the field "text" is read: "slack" as Slack's markup, and "none" as it is. If Markup is empty, the
	// text is Slack's markup at a webhook, and beside fields that only Slack has.
	Markup string
	// Webhook means that the request came to an address that takes the place of Slack's. Otherwise it may be from a
	// program that expects its text to stay as it is.
	Webhook bool
}

// Notice is what a request says.
type Notice struct {
	Text     string
	Composed bool   // the text was made of a form of another system, which does not know the limits here
	Channel  string // that a request to a webhook names. The notice goes to the webhook's room all the same
	Fields          // the JSON fields beside the text. They are empty for a request to a webhook
}

// Read returns the notice in a request.
func Read(r Request) (Notice, error) {
	if r.Markup != "" && r.Markup != "slack" && r.Markup != "none" {
		return Notice{}, fmt.Errorf("markup=%q is not known; write slack or none", r.Markup)
	}
	kind, with, _ := mime.ParseMediaType(r.ContentType)
	content := field{value: r.Body, charset: with["charset"]}
	var err error
	switch {
	case kind == "multipart/form-data":
		content, err = r.partOf(with["boundary"])
	case kind == formType: // curl -d says so of everything
		content = r.formField(content.charset)
	case r.Webhook && bytes.HasPrefix(r.Body, []byte("payload=")):
		content = r.formField(content.charset)
	}
	if err != nil {
		return Notice{}, err
	}
	text, undecodable := Decode(content.value, content.charset)
	if undecodable != nil {
		text = string(content.value) // the fault may be in a field that is not used
	}
	mustBeJSON := content.name == "payload" || content.name == "" && kind == "application/json"
	if r.Webhook && content.name == "" {
		mustBeJSON = kind != "text/plain" || strings.HasPrefix(strings.TrimSpace(text), "{")
	}
	if mustBeJSON && content.name == "" && kind == formType && !looksLikeJSON(text) {
		return Notice{}, formError(text)
	}
	if mustBeJSON || content.name == "" && kind != "text/plain" {
		n, isNotice, err := r.readJSON(text, content.name == "payload", mustBeJSON, undecodable)
		if isNotice || err != nil {
			return n, err
		}
	}
	if undecodable != nil {
		return Notice{}, undecodable
	}
	text = strings.TrimRight(text, "\r\n")
	if r.Webhook {
		message := map[string]any{"text": text}
		for _, list := range content.lists {
			message[list.name], err = Decode(list.value, list.charset)
			if err != nil {
				return Notice{}, err
			}
		}
		normalizeLists(message)
		return r.noticeOf(message, false), nil
	}
	return Notice{Text: text}, nil
}

const formType = "application/x-www-form-urlencoded"

// looksLikeJSON reports whether the sender of a body with the type of a form has probably meant JSON.
func looksLikeJSON(text string) bool {
	text = strings.TrimLeft(strings.TrimPrefix(text, "payload="), " \t\r\n'")
	return strings.HasPrefix(text, "{") || strings.HasPrefix(text, "[")
}

// ErrFileInForm refuses a form with a file. The caller knows where the sender can upload it.
var ErrFileInForm = errors.New("a form cannot have files")

var errNoField = errors.New("the form has no field payload or text")

// formError says why a form has no notice.
func formError(form string) error {
	if _, err := url.ParseQuery(form); err != nil {
		return errors.New("the form is not valid; write % as %25 and ; as %3B, as curl --data-urlencode does")
	}
	return errNoField
}

// readJSON returns the notice in an object. A text that is not declared as JSON may be none, and is then posted whole.
// undecodable is the error for bytes of the text that are not UTF-8.
func (r Request) readJSON(text string, payload, declared bool, undecodable error) (n Notice, ok bool, err error) {
	source := repairJSON([]byte(text))
	value, err := mrkdwn.Decode(source)
	object, isObject := value.(map[string]any)
	switch {
	case isObject:
	case !declared:
		return Notice{}, false, nil
	case undecodable != nil:
		return Notice{}, false, undecodable
	case err != nil:
		return Notice{}, false, fmt.Errorf("the JSON of the request is not valid: %w", err)
	case value != nil:
		return Notice{}, false, errors.New(`the JSON of the request must be an object, such as {"text":"Hello"}`)
	}
	if r.Webhook {
		normalizeLists(object)
	}
	n = r.noticeOf(object, payload)
	if !declared && n.Text == "" {
		return Notice{}, false, nil
	}
	if r.Webhook {
		n.Channel = word(object, "channel")
	} else {
		n.Fields = fieldsOf(source)
	}
	if n.hasReplacement() && undecodable != nil {
		return Notice{}, false, undecodable
	}
	return n, true, nil
}

// hasReplacement reports whether a notice has U+FFFD, which package json puts for what it cannot read.
func (n *Notice) hasReplacement() bool {
	has := func(text string) bool {
		return strings.Contains(text, replacement) || strings.Contains(text, "%EF%BF%BD")
	}
	return has(n.Text) || has(n.Title) || slices.ContainsFunc(n.Files, func(f File) bool { return has(f.Name) })
}

// field is the part of a body that has the notice. It has no name if it is the whole body.
type field struct {
	name, charset string
	value         []byte
	lists         []field // the form's attachments and blocks
}

// isList reports whether a field of a form has Slack's blocks or attachments. A bot's address ignores these.
func (r Request) isList(name string) bool { return r.Webhook && slices.Contains(listNames, name) }

// formField returns the field of a form that has the notice. For a body that is no such form it returns the body.
func (r Request) formField(charset string) field {
	if raw, ok := bytes.CutPrefix(r.Body, []byte("payload=")); ok { // scripts often do not escape it
		if json.Valid(repairJSON(raw)) {
			return field{name: "payload", charset: charset, value: raw}
		}
	}
	form, err := url.ParseQuery(string(bytes.TrimSpace(r.Body)))
	var lists []field
	for _, name := range listNames {
		if r.isList(name) && form.Has(name) {
			lists = append(lists, field{name: name, charset: charset, value: []byte(form.Get(name))})
		}
	}
	switch {
	case err != nil || !r.Webhook && bytes.ContainsAny(r.Body, " "):
	case bytes.HasPrefix(bytes.TrimSpace(r.Body), []byte("{")): // JSON with "&text=" in an address
	case form.Has("payload"):
		return field{name: "payload", charset: charset, value: []byte(form.Get("payload"))}
	case form.Has("text") || lists != nil:
		return field{name: "text", charset: charset, value: []byte(form.Get("text")), lists: lists}
	}
	return field{charset: charset, value: r.Body}
}

// partOf is formField for a form in parts, each of which has its own charset.
func (r Request) partOf(boundary string) (found field, err error) {
	for parts := multipart.NewReader(bytes.NewReader(r.Body), boundary); ; {
		part, err := parts.NextPart()
		switch {
		case errors.Is(err, io.EOF) && found.name == "":
			return field{}, errNoField
		case errors.Is(err, io.EOF):
			return found, nil
		case err == nil && (part.FormName() == "payload" || part.FormName() == "text"):
			_, with, _ := mime.ParseMediaType(part.Header.Get("Content-Type"))
			found.name, found.charset = part.FormName(), with["charset"]
			found.value, err = io.ReadAll(part)
		case err == nil && r.isList(part.FormName()) && part.FileName() == "":
			_, with, _ := mime.ParseMediaType(part.Header.Get("Content-Type"))
			list := field{name: part.FormName(), charset: with["charset"]}
			list.value, err = io.ReadAll(part)
			found.name, found.lists = cmp.Or(found.name, "text"), append(found.lists, list)
		case err == nil && part.FileName() != "":
			return field{}, ErrFileInForm
		}
		if err != nil {
			return field{}, fmt.Errorf("the form is not valid: %w", err)
		}
	}
}
