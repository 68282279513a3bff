// Package bodies finds the text that somebody has written in the body of a SIP MESSAGE: plain or in HTML, bare or inside
// CPIM (RFC 3862) or a multipart body (RFC 2046). Its running time is linear in the size of the body.
package bodies

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"mime/quotedprintable"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/htmlindex"
)

// Types are the media types that Read understands, as the value of Accept.
const Types = "text/plain, text/html, message/cpim, multipart/alternative"

// Errors of Read, besides those for a damaged body.
var (
	ErrType    = errors.New("only text can be posted")
	ErrNotUTF8 = errors.New("the text is not UTF-8")
)

// Body is what a body says.
type Body struct {
	Text string // with LF as its line end, trimmed; empty for a notice of typing or of delivery
	From string // user@host that CPIM names as the author; empty if it names nobody
}

// maxDepth is how often a text may be wrapped.
const maxDepth = 4

// Read reads a body of a media type.
func Read(contentType string, content []byte) (Body, error) {
	var b Body
	text, err := b.read(part{kind: contentType, content: content}, 0)
	if err != nil {
		return Body{}, err
	}
	b.Text = strings.TrimSpace(lineEnds.Replace(text))
	return b, nil
}

var lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// part is content with the values of Content-Type and Content-Transfer-Encoding.
type part struct {
	kind, transfer string
	content        []byte
}

func (b *Body) read(p part, depth int) (string, error) {
	if depth > maxDepth {
		return "", fmt.Errorf("the text is wrapped more than %d times", maxDepth)
	}
	kind, _, _ := strings.Cut(p.kind, ";")
	_, params, _ := mime.ParseMediaType(p.kind) // the text does not depend on damaged parameters
	content, err := p.decoded()
	if err != nil {
		return "", err
	}
	switch kind = strings.ToLower(strings.TrimSpace(kind)); {
	case kind == "text/plain":
		return inUTF8(content, params["charset"])
	case kind == "text/html":
		text, err := inUTF8(content, params["charset"])
		return fromHTML(text), err
	case kind == "message/cpim":
		inner, err := b.unwrap(content)
		if err != nil {
			return "", err
		}
		return b.read(inner, depth+1)
	case kind == "multipart/alternative":
		return b.choose(multipart.NewReader(bytes.NewReader(content), params["boundary"]), depth+1)
	case kind == "application/im-iscomposing+xml", kind == "message/imdn+xml": // RFC 3994 and RFC 5438
		return "", nil
	}
	return "", fmt.Errorf("%w, not %.64q", ErrType, kind)
}

func (p *part) decoded() (content []byte, err error) {
	switch strings.ToLower(p.transfer) {
	case "", "7bit", "8bit", "binary":
		return p.content, nil
	case "base64":
		content, err = base64.StdEncoding.AppendDecode(nil, bytes.TrimSpace(p.content))
	case "quoted-printable":
		content, err = io.ReadAll(quotedprintable.NewReader(bytes.NewReader(p.content)))
	default:
		return nil, fmt.Errorf("%w, not the encoding %.64q", ErrType, p.transfer)
	}
	if err != nil {
		return nil, fmt.Errorf("the text is not %s", p.transfer)
	}
	return content, nil
}

// inUTF8 decodes a text. Some clients name an old charset and send UTF-8, which a text in that charset hardly ever is, unless
// it is only ASCII.
func inUTF8(content []byte, charset string) (string, error) {
	if strings.EqualFold(charset, "utf-16") && !bytes.HasPrefix(content, []byte("\xff\xfe")) { // RFC 2781 section 4.3
		charset = "utf-16be"
	}
	name := ""
	e, err := htmlindex.Get(charset)
	if err == nil {
		name, err = htmlindex.Name(e)
	}
	switch likeASCII := strings.HasPrefix(name, "utf-16") || name == "iso-2022-jp"; {
	case utf8.Valid(content) && !likeASCII:
	case err != nil || name == "utf-8" || name == "replacement":
		return "", ErrNotUTF8
	default:
		if content, err = e.NewDecoder().Bytes(content); err != nil || bytes.ContainsRune(content, utf8.RuneError) {
			return "", fmt.Errorf("the text is not %s", name)
		}
	}
	return strings.TrimPrefix(string(content), "\ufeff"), nil
}

// unwrap returns what CPIM carries: after the headers of the message come those of the content. Some clients write no
// empty line between the two.
func (b *Body) unwrap(rest []byte) (inner part, err error) {
	for blocks := 0; blocks < 2 && inner.kind == ""; blocks++ {
		for {
			line, after, complete := bytes.Cut(rest, []byte{'\n'})
			rest = after
			name, value, isHeader := strings.Cut(strings.TrimSpace(string(line)), ":")
			if complete && !isHeader && name == "" {
				break
			}
			if !complete || !isHeader && line[0] != ' ' && line[0] != '\t' {
				return part{}, errors.New("CPIM lacks an empty line after its headers")
			}
			switch value = strings.TrimSpace(value); strings.ToLower(name) {
			case "from":
				b.From = cmp.Or(b.From, author(value))
			case "content-type":
				inner.kind = value
			case "content-transfer-encoding":
				inner.transfer = value
			}
		}
	}
	return part{cmp.Or(inner.kind, "text/plain"), inner.transfer, rest}, nil
}

// author returns user@host of a From of CPIM, or "" if it is anonymous or no such address.
func author(value string) string {
	scheme, address, _ := strings.Cut(value[strings.LastIndexByte(value, '<')+1:], ":")
	if i := strings.IndexAny(address, ">;?"); i >= 0 {
		address = address[:i]
	}
	switch strings.ToLower(scheme) {
	case "sip", "sips", "im":
		if !strings.HasSuffix(strings.ToLower(address), "@anonymous.invalid") {
			return address
		}
	}
	return ""
}

// choose returns the first alternative that has a text, which is the plainest (RFC 2046 section 5.1.4).
func (b *Body) choose(parts *multipart.Reader, depth int) (string, error) {
	for {
		p, err := parts.NextRawPart()
		if err == io.EOF { // only the real end is not wrapped
			return "", fmt.Errorf("%w, and no part is text", ErrType)
		}
		var content []byte
		if err == nil {
			content, err = io.ReadAll(p)
		}
		if err != nil {
			return "", errors.New("the parts of the body are damaged")
		}
		text, err := b.read(part{cmp.Or(p.Header.Get("Content-Type"), "text/plain"), p.Header.Get("Content-Transfer-Encoding"), content}, depth)
		if !errors.Is(err, ErrType) {
			return text, err
		}
	}
}
