package contents

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/mail"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"parley/internal/text/jsonerror"
)

// The readers turn a file into items. They refuse what programs could read in different ways: comments, two values for one
// name, text between elements.

// readCSV reads RFC 4180 with a first line of names. Rows may also end with LF or CR alone, and the last one with the file.
// Line ends in values stay as they are.
func readCSV(b []byte) (out []item, err error) {
	if !utf8.Valid(b) {
		return nil, errors.New("is not UTF-8")
	}
	var names []string
	for s, next := string(b), 1; s != ""; {
		var row []string
		line, start := next, s
		for end := false; !end; {
			var cell string
			if quoted, ok := strings.CutPrefix(s, `"`); ok {
				var b strings.Builder
				for {
					part, rest, ok := strings.Cut(quoted, `"`)
					if !ok {
						return nil, fmt.Errorf("row %d has a quotation mark that is not closed (line %d)",
							len(out)+1, line)
					}
					b.WriteString(part)
					if quoted, ok = strings.CutPrefix(rest, `"`); !ok {
						cell, s = b.String(), rest
						break
					}
					b.WriteByte('"')
				}
			} else {
				n := strings.IndexAny(s, ",\r\n")
				if n < 0 {
					n = len(s)
				}
				cell, s = s[:n], s[n:]
			}
			row = append(row, cell)
			switch {
			case strings.HasPrefix(s, ","):
				s = s[1:]
			case strings.HasPrefix(s, "\r\n"):
				s, end = s[2:], true
			case strings.HasPrefix(s, "\n"), strings.HasPrefix(s, "\r"):
				s, end = s[1:], true
			case s == "":
				end = true
			default:
				return nil, fmt.Errorf("row %d has text after a closing quotation mark (line %d)", len(out)+1, line)
			}
		}
		next += strings.Count(start[:len(start)-len(s)], "\n")
		if names == nil {
			for _, name := range row {
				names = append(names, column(name))
			}
			continue
		}
		if len(row) != len(names) {
			return nil, fmt.Errorf("row %d has %d cells, and there are %d columns (line %d)",
				len(out)+1, len(row), len(names), line)
		}
		i := item{name: "row", line: line}
		for k, name := range names {
			i.add(name, row[k])
		}
		out = append(out, i)
	}
	return out, nil
}

// readLines reads JSON Lines.
func readLines(b []byte) (out []item, err error) {
	for line := range bytes.Lines(b) {
		i := item{name: "line", line: len(out) + 1}
		if err := i.read("", line); err != nil {
			return nil, fmt.Errorf("line %d: %w", len(out)+1, err)
		}
		out = append(out, i)
	}
	return out, nil
}

// readJSON reads a document of JSON as one item for each member of its list.
func readJSON(b []byte) (out []item, err error) {
	var all []json.RawMessage
	if err := json.Unmarshal(b, &all); err != nil {
		return nil, jsonerror.Reword(err)
	}
	if all == nil {
		return nil, errors.New("is null and not a list")
	}
	for _, raw := range all {
		i := item{name: "file"}
		if err := i.read("", raw); err != nil {
			return nil, err
		}
		out = append(out, i)
	}
	return out, nil
}

// read adds the values of a JSON text under a name. Each has the path that leads to it: query.text, links[0].name.
func (i *item) read(name string, b []byte) error {
	if !utf8.Valid(b) {
		return errors.New("is not UTF-8")
	}
	if err := json.Unmarshal(b, new(json.RawMessage)); err != nil {
		return err
	}
	if halved(b) {
		return errors.New("has half of a surrogate pair, which programs read in different ways")
	}
	d := json.NewDecoder(bytes.NewReader(b))
	d.UseNumber()
	return i.flatten(d, name)
}

// halved reports whether valid JSON has a surrogate (\ud800 to \udfff) without its other half.
func halved(b []byte) bool {
	code := func(b []byte) rune {
		if len(b) < 6 || b[0] != '\\' || b[1] != 'u' {
			return 0
		}
		n, _ := strconv.ParseUint(string(b[2:6]), 16, 16)
		return rune(n)
	}
	for {
		at := bytes.IndexByte(b, '\\')
		if at < 0 {
			return false
		}
		b = b[at:]
		switch r := code(b); {
		case !utf16.IsSurrogate(r):
			b = b[2:]
		case utf16.DecodeRune(r, code(b[6:])) == utf8.RuneError:
			return true
		default:
			b = b[12:]
		}
	}
}

func (i *item) flatten(d *json.Decoder, name string) error {
	t, err := d.Token()
	if err != nil {
		return err
	}
	switch v := t.(type) {
	case json.Delim:
		if !d.More() {
			if v == '{' {
				i.put(name, "{}", object)
			} else {
				i.put(name, "[]", list)
			}
		}
		seen := map[string]bool{}
		for k := 0; d.More(); k++ {
			path := member(name, k)
			if v == '{' {
				t, err := d.Token()
				if err != nil {
					return err
				}
				key := fmt.Sprint(t)
				if seen[key] {
					return fmt.Errorf("has two values for %q", key)
				}
				seen[key], path = true, within(name, key)
			}
			if err := i.flatten(d, path); err != nil {
				return err
			}
		}
		_, err = d.Token()
		return err
	case json.Number:
		i.put(name, v.String(), number)
	case bool:
		i.put(name, strconv.FormatBool(v), boolean)
	case nil:
		i.put(name, "null", null)
	default:
		i.add(name, fmt.Sprint(v))
	}
	return nil
}

// column returns the name of a column or of a field as it is in a path. Other names than those that parley uses are in
// quotation marks, so that a name with a dot is no path.
func column(name string) string {
	for _, c := range []byte(name) {
		if c != '_' && (c < 'a' || c > 'z') && (c < '0' || c > '9') {
			return strconv.Quote(name)
		}
	}
	return cmp.Or(name, `""`)
}

// within returns the path of a field of an object.
func within(path, key string) string { return strings.TrimPrefix(path+"."+column(key), ".") }

// member returns the path of a member of a list.
func member(path string, k int) string { return path + "[" + strconv.Itoa(k) + "]" }

// inside is the name of the text in an element. No attribute can have it.
const inside = "its text"

// blank has the white space of XML.
const blank = " \t\r\n"

// strict checks the attributes in a tag, because encoding/xml reads some that other programs refuse or read as something else: a
// line end or a tab is a space (XML 1.0 section 3.3.3).
func strict(tag []byte) error {
	var quote byte
	for i, c := range tag {
		switch {
		case quote == 0 && (c == '"' || c == '\''):
			quote = c
		case quote == c:
			if quote = 0; i+1 < len(tag) && !strings.ContainsRune(blank+"/>?", rune(tag[i+1])) {
				return errors.New("has no space between two attributes")
			}
		case quote != 0 && (c == '\t' || c == '\r' || c == '\n'):
			return errors.New("has an attribute with a line end or a tab, which programs read as a space")
		}
	}
	return nil
}

// declaration matches what an XML declaration can have.
var declaration = regexp.MustCompile(`^version=["']1\.0["']([ \t\r\n]+encoding=["'][\w-]+["'])?([ \t\r\n]+standalone=["'](yes|no)["'])?[ \t\r\n]*$`)

// spaces are the namespaces that documents declare, although they do not use them.
var spaces = map[string]string{"xsi": "http://www.w3.org/2001/XMLSchema-instance", "xsd": "http://www.w3.org/2001/XMLSchema"}

// readXML reads each element as an item with its path, its attributes by name, and its text if it has no elements.
func readXML(b []byte) (out []item, err error) {
	type open struct {
		item   int
		path   string
		text   strings.Builder
		parent bool
	}
	var stack []*open
	d := xml.NewDecoder(bytes.NewReader(b))
	for {
		from := d.InputOffset()
		line, _ := d.InputPos()
		t, err := d.Token()
		if err == io.EOF {
			return sorted(out), nil
		}
		if err != nil {
			return nil, err
		}
		switch t := t.(type) {
		case xml.StartElement:
			i := item{name: t.Name.Local, line: line}
			if len(stack) > 0 {
				top := stack[len(stack)-1]
				top.parent, i.name = true, top.path+"/"+i.name
			}
			if t.Name.Space != "" {
				return nil, fmt.Errorf("element %s is in the namespace %s", i.name, t.Name.Space)
			}
			if err := strict(b[from:d.InputOffset()]); err != nil {
				return nil, fmt.Errorf("element %s %w", i.name, err)
			}
			for _, a := range t.Attr {
				switch {
				case a.Name.Space == "xmlns" && len(stack) == 0 && spaces[a.Name.Local] == a.Value: // names no content
				case a.Name.Space != "":
					return nil, fmt.Errorf("element %s has the attribute %s:%s", i.name, a.Name.Space, a.Name.Local)
				default:
					i.add(a.Name.Local, a.Value)
				}
			}
			stack = append(stack, &open{item: len(out), path: i.name})
			out = append(out, i)
		case xml.EndElement:
			top := stack[len(stack)-1]
			stack = stack[:len(stack)-1]
			text := top.text.String()
			if top.parent {
				text = strings.Trim(text, blank)
			}
			out[top.item].some(inside, text)
		case xml.CharData:
			if len(stack) > 0 {
				stack[len(stack)-1].text.Write(t)
			} else if len(bytes.Trim(b[from:d.InputOffset()], blank)) > 0 { // as written: white space must not be a reference or CDATA there
				return nil, errors.New("there is text around the document")
			}
		case xml.ProcInst:
			if t.Target != "xml" || from > 0 {
				return nil, fmt.Errorf("it has an instruction <?%s", t.Target)
			}
			if !declaration.Match(t.Inst) {
				return nil, errors.New("its XML declaration is not valid")
			}
		case xml.Comment:
			if len(stack) == 0 && saltComment.Match(t) {
				out = append(out, item{name: saltItem})
				continue
			}
			return nil, fmt.Errorf("it has a comment, which some programs show and others do not: %s", short(string(t)))
		default:
			return nil, errors.New("it has a document type definition")
		}
	}
}

// quoted matches a text in quotation marks in a header, and the address of a machine.
var quoted = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|@\[[^]]*\]`)

// encoded matches an encoded word (RFC 2047). Earlier versions left a backslash in it, which net/mail does not read.
var encoded = regexp.MustCompile(`=\?[\w-]+\?[qQ]\?[^? ]*\?=`)

// to adds a recipient of a mail.
func (i *item) to(name, address string) {
	i.add("To", address)
	i.some("name of "+address, name)
}

// readMail reads a message (RFC 5322): its header as one item, by name, then each line of the transcript.
func readMail(b []byte) (out []item, err error) {
	m, err := mail.ReadMessage(bytes.NewReader(b))
	if err != nil {
		return nil, err
	}
	head := item{name: "header"}
	var names []string
	for name := range m.Header {
		names = append(names, name)
	}
	slices.Sort(names)
	for _, name := range names {
		v := m.Header.Get(name)
		if len(m.Header[name]) > 1 {
			return nil, fmt.Errorf("it has the header %s twice", name)
		}
		if name == "Subject" {
			if v, err = new(mime.WordDecoder).DecodeHeader(v); err != nil {
				return nil, fmt.Errorf("subject: %w", err)
			}
		}
		list, err := mail.ParseAddressList(v)
		if err != nil {
			list, err = mail.ParseAddressList(encoded.ReplaceAllStringFunc(v, func(word string) string { return strings.ReplaceAll(word, `\`, "=5C") }))
		}
		if name == "To" && err == nil && len(list) > 0 {
			if strings.ContainsAny(quoted.ReplaceAllString(v, ""), "(:") {
				return nil, errors.New("its recipients have a comment or a group, which some programs show and others do not")
			}
			for _, a := range list {
				head.to(a.Name, a.Address)
			}
			continue
		}
		head.add(name, v)
	}
	lines, err := readText(m.Body)
	return append([]item{head}, lines...), err
}

// readText reads the lines of a text in base64.
func readText(encoded io.Reader) (out []item, err error) {
	body, err := io.ReadAll(encoded)
	if err != nil {
		return nil, err
	}
	text, err := base64.StdEncoding.DecodeString(string(bytes.ReplaceAll(body, []byte("\r\n"), nil)))
	if err != nil {
		return nil, fmt.Errorf("text: %w", err)
	}
	if !utf8.Valid(text) {
		return nil, errors.New("text is not UTF-8")
	}
	for l := range strings.Lines(string(text)) {
		i := item{name: "line"}
		i.add("text", strings.TrimSuffix(l, "\r\n"))
		out = append(out, i)
	}
	return out, nil
}
