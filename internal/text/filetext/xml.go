package filetext

import (
	"bufio"
	"encoding/xml"
	"errors"
	"io"
	"strings"
)

const (
	maxToken = 4 << 20 // bytes of one tag, or of the text between two tags
	maxDepth = 1000    // elements inside each other

	// tokenCost is charged to the allowance for each token, because many short tags take longer than a few long ones.
	tokenCost = 8
)

// An element is an XML element. Names have no namespace, so that all versions of a format are read alike.
type element struct {
	name, parent string
	attributes   []xml.Attr // only at its start
}

func (e element) attribute(name string) string {
	for _, attribute := range e.attributes {
		if attribute.Name.Local == name {
			return attribute.Value
		}
	}
	return ""
}

// A visitor reads one kind of XML. It gets an end for each start, even if the XML is cut off.
type visitor interface {
	start(e element)
	characters(in element, s string)
	end(e element)
}

// walk passes an XML document to a visitor, as far as it is well-formed and within the limits.
func (r *reading) walk(source io.Reader, v visitor) {
	buffered := bufio.NewReaderSize(meter{source, &r.allowance.bytes}, headSize)
	head, _ := buffered.Peek(headSize) // the decoder meets the error again
	source = buffered
	if page, _ := textEncoding(head); page != nil {
		source = page.NewDecoder().Reader(source)
	} else if page := codePageNamed(declaredCharset(head[:min(len(head), 100)])); page != nil {
		source = page.NewDecoder().Reader(source)
	}
	var tokenBytes int64
	decoder := xml.NewDecoder(meter{source, &tokenBytes})
	decoder.Strict = false
	decoder.CharsetReader = func(_ string, decoded io.Reader) (io.Reader, error) { return decoded, nil }
	open := []element{{}}
	closeLast := func() {
		v.end(open[len(open)-1])
		open = open[:len(open)-1]
	}
	var err error
	for err == nil && !r.text.full && len(open) <= maxDepth {
		var token xml.Token
		tokenBytes = maxToken
		r.allowance.bytes -= tokenCost
		token, err = decoder.RawToken()
		switch token := token.(type) {
		case xml.StartElement:
			parent := open[len(open)-1].name
			open = append(open, element{name: token.Name.Local, parent: parent})
			v.start(element{token.Name.Local, parent, token.Attr})
			if len(token.Name.Local) > 256 { // open would keep it
				err = errLimit
			}
		case xml.CharData:
			v.characters(open[len(open)-1], string(token))
		case xml.Comment:
			r.label(string(token))
		case xml.EndElement:
			if len(open) > 1 {
				closeLast()
			}
		}
	}
	if !errors.Is(err, io.EOF) || len(open) > 1 {
		r.miss(Failed)
	}
	for len(open) > 1 {
		closeLast()
	}
}

// A flow joins the runs of paragraphs. A paragraph inside another, such as a footnote or a text box, is written first,
// so that it does not interrupt a word or a phrase.
type flow struct {
	*reading
	open     []*paragraph
	buffered int // bytes in the open paragraphs
	inCells  int // open cells of a spreadsheet
}

// A paragraph with deleted or hidden text is written twice: as it is shown, and as it was before the changes.
type paragraph struct {
	shown, earlier strings.Builder
	hasRemoved     bool
}

// A change says in which of these two versions a run is.
type change int

const (
	unchanged change = iota
	inserted
	removed
)

func (f *flow) openParagraph() { f.open = append(f.open, &paragraph{}) }

func (f *flow) run(s string, c change) {
	if len(f.open) == 0 {
		f.text.write(s)
		return
	}
	if f.buffered > maxToken {
		f.miss(Failed)
		return
	}
	p := f.open[len(f.open)-1]
	if c != removed {
		p.shown.WriteString(s)
		f.buffered += len(s)
	}
	if c != inserted {
		p.earlier.WriteString(s)
		f.buffered += len(s)
	}
	p.hasRemoved = p.hasRemoved || c == removed
}

// takeParagraph ends the innermost paragraph, and returns its text.
func (f *flow) takeParagraph() string {
	p := f.open[len(f.open)-1]
	f.open = f.open[:len(f.open)-1]
	f.buffered -= p.shown.Len() + p.earlier.Len()
	if p.hasRemoved {
		return p.shown.String() + string(otherSpelling) + p.earlier.String()
	}
	return p.shown.String()
}

func (f *flow) closeParagraph() {
	if f.inCells > 0 {
		f.text.separate(' ')
		f.text.write(f.takeParagraph())
		return
	}
	f.text.line(f.takeParagraph())
}
