// Package roomxml reads and writes the presence publications in which SIP clients keep followed rooms and read marks
// ([MS-PRES] section 2.2.2.7.13). Logs have them too, so the same content must be read the same way in every version.
package roomxml

import (
	"encoding/xml"
	"fmt"
	"hash/fnv"
	"slices"
	"strconv"
	"strings"
)

// The categories of the publications.
const (
	Follow = "roomSetting"
	Read   = "roomUpdate"
)

const namespace = ` xmlns="http://schemas.microsoft.com/2010/12/sip/propertyList"`

// Instance returns the instance of the publications that the pool itself makes for a room.
func Instance(room string) uint64 {
	h := fnv.New32a()
	h.Write([]byte(room))
	return uint64(h.Sum32())
}

// List is the content of a publication.
type List struct {
	XMLName xml.Name   `xml:"http://schemas.microsoft.com/2010/12/sip/propertyList propertyList"`
	All     []property `xml:"property"`
}

type property struct {
	Name        string `xml:"name,attr"`
	Value       string `xml:"value"`
	inside, end int64  // offsets after its start tag and after its end tag
}

func (p *property) UnmarshalXML(d *xml.Decoder, start xml.StartElement) error {
	type fields property
	p.inside = d.InputOffset()
	err := d.DecodeElement((*fields)(p), &start)
	p.Name, p.end = strings.ToLower(p.Name), d.InputOffset()
	return err
}

// Parse returns the properties of a content, and whether it is a list of them.
func Parse(content string) (l List, ok bool) {
	if xml.Unmarshal([]byte(content), &l) != nil {
		return List{}, false
	}
	return l, true
}

// Get returns the value of a property, empty if there is none.
func (l List) Get(name string) string {
	if i := slices.IndexFunc(l.All, func(p property) bool { return p.Name == name }); i >= 0 {
		return strings.TrimSpace(l.All[i].Value)
	}
	return ""
}

// Mark returns the last message read, and the skipped mentions, which other servers' clients do not know.
func (l List) Mark() (read uint64, skipped []uint64, ok bool) {
	read, err := strconv.ParseUint(l.Get("msgid"), 10, 64)
	for text := range strings.FieldsSeq(l.Get("skipped")) {
		if id, err := strconv.ParseUint(text, 10, 64); err == nil {
			skipped = append(skipped, id)
		}
	}
	return read, skipped, err == nil
}

// Foreign reports whether the list has a property that New does not write.
func (l List) Foreign() bool {
	return slices.ContainsFunc(l.All, func(p property) bool { return !slices.Contains([]string{"url", "name", "msgid", "skipped"}, p.Name) })
}

// New returns the content of a publication of a category. Only one of Read has read and skipped.
func New(category, url, name string, read uint64, skipped []uint64) string {
	all := element("", "url", "string", url) + element("", "name", "string", name)
	if category == Read {
		all += mark("", read, skipped)
	}
	return "<propertyList" + namespace + ">" + all + "</propertyList>"
}

// WithMark returns a content with another mark. All else keeps its bytes.
func WithMark(content string, read uint64, skipped []uint64) string {
	l, _ := Parse(content)
	var b strings.Builder
	done := 0
	for _, p := range l.All {
		if p.Name != "msgid" && p.Name != "skipped" {
			continue
		}
		start, declared := strings.LastIndexByte(content[:p.inside], '<'), namespace
		if strings.HasPrefix(content[start:], "<property ") { // no prefix, so the namespace is the default
			declared = ""
		}
		if b.WriteString(content[done:start]); done == 0 {
			b.WriteString(mark(declared, read, skipped))
		}
		done = int(p.end)
	}
	return b.String() + content[done:]
}

func mark(declared string, read uint64, skipped []uint64) string {
	all := element(declared, "msgid", "numeric", strconv.FormatUint(read, 10))
	if len(skipped) > 0 {
		all += element(declared, "skipped", "string", strings.Trim(fmt.Sprint(skipped), "[]"))
	}
	return all
}

func element(declared, name, kind, value string) string {
	var b strings.Builder
	_ = xml.EscapeText(&b, []byte(value)) // writing to a builder cannot fail
	return `<property` + declared + ` name="` + name + `" type="` + kind + `"><value>` + b.String() + `</value></property>`
}
