package lync

import (
	"bufio"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"parley/internal/text/userinput"
)

// element has the attributes of an element.
type element map[string]string

// entry is an element Message with its two children, and the Channel before it.
type entry struct {
	line                         int
	channel, message, sender, at element
}

const (
	maxTokenBytes = 4 << 20 // a story in Base64 with its RTF form fits several times
	maxDepth      = 32
)

var declared = regexp.MustCompile(`^<\?xml[^>]*encoding=["']((?i:windows|iso)[\w-]+)["']`)

// messageAttributes are those that Microsoft's server or a pool writes.
var messageAttributes = []string{
	"type", "content", "id", "content64", "erased", "withdraws", "replaces", "title", "rtf", "imported",
}

// entries visits the messages and other events of a compliance file. FirstMessage is only a copy of one. unknown is
// called for each element, text and attribute of a message that the format does not have.
func entries(r io.Reader, visit func(*entry) error, unknown func(what, name string, line int)) error {
	raw, page := bufio.NewReader(r), ""
	head, _ := raw.Peek(200) // the next read has the error too
	if m := declared.FindSubmatch(head); m != nil {
		page = string(m[1])
	}
	text, err := userinput.NewReader(raw, page)
	if err != nil {
		return err
	}
	in := &tolerant{Reader: bufio.NewReaderSize(text, 64<<10)}
	d := xml.NewDecoder(in)
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil } // it is UTF-8 by now
	var e entry
	var open []string
	for root := false; ; {
		in.left = maxTokenBytes
		token, err := d.Token()
		e.line, _ = d.InputPos()
		switch {
		case errors.Is(err, io.EOF) && root:
			return nil
		case errors.Is(err, io.EOF):
			return errors.New("it is empty, or not XML")
		case errors.Is(err, errLong):
			return fmt.Errorf("line %d: %w", e.line, err)
		case isCutOff(err):
			return fmt.Errorf("line %d: the file is cut off", e.line)
		case err != nil:
			return err
		}
		switch t := token.(type) {
		case xml.StartElement:
			if len(open) == 0 && t.Name.Local != "Conversations" {
				return fmt.Errorf("its root is <%.40s>, not <Conversations>; what an XSLT has made of compliance files cannot be read", t.Name.Local)
			}
			if root, open = true, append(open, t.Name.Local); len(open) > maxDepth {
				return fmt.Errorf("line %d: elements are more than %d deep", e.line, maxDepth)
			}
			switch t.Name.Local {
			case "Conversation":
				e.channel = nil
			case "Channel":
				e.channel = in.attributes(t.Attr)
			case "Message":
				if slices.Contains(open[:len(open)-1], "Message") {
					return fmt.Errorf("line %d: a Message is inside another one", e.line)
				}
				e.message, e.sender, e.at = in.attributes(t.Attr), nil, nil
				for _, a := range t.Attr {
					if a.Name.Space == "" && !slices.Contains(messageAttributes, a.Name.Local) {
						unknown("attribute", a.Name.Local, e.line)
					}
				}
			case "Sender":
				e.sender = in.attributes(t.Attr)
			case "DateTimeUTC":
				e.at = in.attributes(t.Attr)
			case "Conversations", "FirstMessage", "Messages", "StartTimeUTC", "EndTimeUTC":
			default:
				unknown("element", "<"+t.Name.Local+">", e.line)
			}
		case xml.CharData:
			if len(open) > 0 && len(bytes.TrimSpace(t)) > 0 {
				unknown("text of an element", "<"+open[len(open)-1]+">", e.line)
			}
		case xml.EndElement:
			if open = open[:len(open)-1]; t.Name.Local == "Message" {
				if err := visit(&e); err != nil {
					return fmt.Errorf("line %d: %w", e.line, err)
				}
			}
		}
	}
}

// tolerant limits the size of a token, and hides references to control characters from the decoder: .NET writes them, though
// XML 1.0 forbids them. They pass as the 32 noncharacters that Unicode has for such use.
type tolerant struct {
	*bufio.Reader
	left    int // bytes of this token
	pending []byte
	hid     bool // in this token
}

const firstNoncharacter = 0xfdd0

var errLong = fmt.Errorf("an element or a text has more than %d bytes", maxTokenBytes)

// ReadByte is the only method that the decoder calls.
func (t *tolerant) ReadByte() (byte, error) {
	if len(t.pending) > 0 {
		c := t.pending[0]
		t.pending = t.pending[1:]
		return c, nil
	}
	if t.left--; t.left < 0 {
		return 0, errLong
	}
	c, err := t.Reader.ReadByte()
	if c != '&' {
		return c, err
	}
	next, _ := t.Peek(len("#x0001;")) // fewer bytes will do, and the next read has the error too
	reference, _, whole := bytes.Cut(next, []byte(";"))
	digits, numeric := bytes.CutPrefix(reference, []byte("#"))
	base := 10
	if hex, ok := bytes.CutPrefix(digits, []byte("x")); ok {
		digits, base = hex, 16
	}
	n, err := strconv.ParseUint(string(digits), base, 5)
	if !whole || !numeric || err != nil || n == '\t' || n == '\n' || n == '\r' {
		return c, nil
	}
	_, _ = t.Discard(len(reference) + 1) // these bytes were peeked
	t.pending, t.hid = []byte(string(rune(firstNoncharacter+n))), true
	return t.ReadByte()
}

func (t *tolerant) attributes(all []xml.Attr) element {
	out := make(element, len(all))
	for _, a := range all {
		if t.hid {
			a.Value = strings.Map(func(r rune) rune {
				if r >= firstNoncharacter && r < firstNoncharacter+' ' {
					return r - firstNoncharacter
				}
				return r
			}, a.Value)
		}
		out[a.Name.Local] = a.Value
	}
	t.hid = false
	return out
}

// isCutOff reports whether an XML document ends too early. Package xml tells that from other syntax errors only by its
// text.
func isCutOff(err error) bool { return err != nil && strings.HasSuffix(err.Error(), "unexpected EOF") }
