package trace

import (
	"encoding/xml"
	"errors"
	"io"
	"regexp"
	"strings"

	"parley/sipfront/xccos"
)

const maxXMLDepth = 32

// element is an element of a document, with names as they were written.
type element struct {
	name     xml.Name
	attrs    []xml.Attr
	children []*element
	text     []byte // all text that is directly in it
}

// parseXML returns the root of a well-formed document, or nil. Comments and declarations are left out.
func parseXML(body string) *element {
	decoder := xml.NewDecoder(strings.NewReader(strings.TrimPrefix(body, "\ufeff")))
	document := new(element)
	open := []*element{document}
	for {
		token, err := decoder.RawToken()
		if errors.Is(err, io.EOF) && len(open) == 1 && len(document.children) == 1 && document.content() == "" {
			return document.children[0]
		}
		if err != nil || len(open) > maxXMLDepth {
			return nil
		}
		current := open[len(open)-1]
		switch token := token.(type) {
		case xml.StartElement:
			child := &element{name: token.Name, attrs: token.Attr}
			current.children = append(current.children, child)
			open = append(open, child)
		case xml.EndElement:
			if len(open) == 1 || token.Name != current.name {
				return nil
			}
			open = open[:len(open)-1]
		case xml.CharData:
			current.text = append(current.text, token...)
		}
	}
}

func (e *element) content() string { return strings.TrimSpace(string(e.text)) }

// Elements by what they contain, in lower case.
var (
	// textElements contain what users write. Markup in them is a part of the text.
	textElements = set(`chat rtf text note html displayname description topic subject title story address`)
	// storedElements contain what a user or a client composes, and the server only stores.
	storedElements = set(`publication category pref presence name externaluri`)
	// postElements are messages. An unknown child is probably one more form of the text.
	postElements = set(`grpchat msg`)
	// wordElements contain enumerated values, and numberElements harmless numbers.
	wordElements   = set(`resp basic faultcode state prop info property subscribed`)
	numberElements = set(`availability deltanum groupid refresh`)
)

// Attributes by the form of their values, in lower case. Any other value is hidden, unless it is true or false.
var (
	textAttributes = set(`topic description criteria content token displayname dispname authdisp firstname lastname
		company email fileurl`)
	numberAttributes = set(`ver version curversion seqid envid code cnt chatid container instance index expires deltanum
		maxresult maxresults total revision inviteid infotype searchlimit messagesizelimit storysizelimit defined
		inherited inheriting permissions prevdeltanum`)
	wordAttributes = set(`type qtype op behavior visibility role state expiretype categoryname action status id key`)
	idAttributes   = set(`name uname label value domain cid guid uri entity author chanuri parent siopid`)
	// namedByWords are the elements whose attribute "name" is an enumerated value, and not somebody's name.
	namedByWords = set(`category categoryex provisiongroup provisioninggroup property action`)
	// keyedByNumbers are the elements whose attributes "id", "key" and "type" are numbers that a program has chosen.
	keyedByNumbers = set(`aib uib chanid group addedgroup modifiedgroup deletedgroup container instance`)
)

var (
	newName    = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_]{0,39}$`)
	newCommand = regexp.MustCompile(`^(?:cmd|rpl|ntc):[A-Za-z]{1,32}$`)
	// newNameMethods are the methods whose documents have no message of a user, apart from textElements.
	newNameMethods = set(`INFO SERVICE SUBSCRIBE`)
)

// Command returns the id of an XCCOS command if it has the usual form, and otherwise "other".
func Command(id string) string {
	if newCommand.MatchString(id) {
		return id
	}
	return "other"
}

// scope is where an element is.
type scope struct {
	depth    int
	newNames bool   // see redactor.newNames
	path     string // in XCCOS, as xccos.Reads takes it; empty: what is ignored is not marked here
	settings bool   // it is in provisioning, whose values no user writes
	inPost   bool   // its parent is a message
}

// xml writes a document. If root is not empty, a document with another root is only counted.
func (r *redactor) xml(body, root string) {
	e := parseXML(body)
	if e != nil && r.method == "INFO" && e.name.Local != "xccos" { // such as a typing notice
		r.ignore("body")
	}
	if e == nil || root != "" && e.name.Local != root {
		r.opaque(body)
		return
	}
	at := scope{newNames: r.newNames && newNameMethods[r.method], settings: e.name.Local == "provisionGroupList"}
	if r.method == "INFO" && e.name.Local == "xccos" {
		at.path = "/"
	}
	r.element(e, at)
}

func (r *redactor) name(name xml.Name, at scope) string {
	local := name.Local
	if !at.newNames || !newName.MatchString(local) {
		local = r.word(local)
	}
	if name.Space == "" {
		return local
	}
	return r.word(name.Space) + ":" + local
}

func (r *redactor) element(e *element, at scope) {
	name, lower := r.name(e.name, at), strings.ToLower(e.name.Local)
	indent := strings.Repeat(" ", at.depth)
	inner := scope{depth: at.depth + 1, newNames: at.newNames && !storedElements[lower], inPost: postElements[lower],
		settings: at.settings}
	if at.path != "" {
		inner.path = r.markElement(at.path, e.name.Local, name)
	}
	r.out.WriteString(indent + "<" + name)
	for _, a := range e.attrs {
		shown := r.name(a.Name, at)
		isNamespace := a.Name.Space == "xmlns" || a.Name == xml.Name{Local: "xmlns"}
		if isNamespace {
			r.out.WriteString(" " + shown + `="` + r.word(a.Value) + `"`)
			continue
		}
		r.out.WriteString(" " + shown + `="` + r.attribute(lower, strings.ToLower(a.Name.Local), a.Value, at) + `"`)
		if inner.path != "" {
			r.markAttribute(inner.path, a, shown, at)
		}
	}
	text := e.content()
	isText := textElements[lower] || at.inPost
	switch {
	case text == "" && len(e.children) == 0:
		r.out.WriteString("/>\n")
	case isText || text != "" && len(e.children) > 0:
		r.out.WriteString(">" + hiddenText + "</" + name + ">\n")
	case text != "":
		r.out.WriteString(">" + r.leaf(lower, text, at) + "</" + name + ">\n")
	default:
		r.out.WriteString(">\n")
		for _, child := range e.children {
			r.element(child, inner)
		}
		r.out.WriteString(indent + "</" + name + ">\n")
	}
}

// markElement marks an element that parley does not read, and returns the path of one that it reads.
func (r *redactor) markElement(parent, name, shown string) (path string) {
	path = strings.TrimPrefix(parent+"/"+name, "//")
	if xccos.Reads(path) {
		return path
	}
	r.ignore("element " + parent + "/" + shown)
	return ""
}

func (r *redactor) markAttribute(path string, a xml.Attr, shown string, at scope) {
	switch {
	case a.Name.Space != "" || !xccos.Reads(path+"@"+a.Name.Local):
		r.ignore("attribute " + path + "@" + shown)
	case path == "xccos/cmd" && a.Name.Local == "id" && !xccos.IsCommand(a.Value):
		r.ignore("command " + r.attribute("cmd", "id", a.Value, at))
	}
}

func isBool(value string) bool {
	switch value {
	case "true", "false", "True", "False":
		return true
	}
	return false
}

// attribute redacts the value of an attribute. The names of element and attribute are in lower case.
func (r *redactor) attribute(element, name, value string, at scope) string {
	isKey := keyedByNumbers[element] && (name == "id" || name == "key" || name == "type")
	switch {
	case value == "":
		return ""
	case textAttributes[name]:
		return hiddenText
	case numberAttributes[name], isKey && isNumber(value), element == "cnt" && name == "value":
		return r.number(value)
	case name == "groups":
		return r.numbers(value)
	case name == "id" && at.newNames && at.depth == 1 && newCommand.MatchString(value):
		return value
	case wordAttributes[name] || name == "name" && namedByWords[element]:
		if known(value) {
			return value
		}
		return r.identifier(value)
	case name == "name" || name == "uname":
		return r.pseudonym("name", value)
	case idAttributes[name]:
		return r.identifier(value)
	case isBool(value):
		return value
	}
	return r.otherValue(value)
}

// leaf redacts the content of an element without children.
func (r *redactor) leaf(element, text string, at scope) string {
	switch {
	case numberElements[element]:
		return r.number(text)
	case element == "groups":
		return r.numbers(text)
	case (wordElements[element] || at.settings) && known(text):
		return text
	}
	return r.otherValue(text)
}

// numbers redacts a list with spaces, such as the ids of a contact's groups.
func (r *redactor) numbers(value string) string {
	fields := strings.Fields(value)
	for i, field := range fields {
		fields[i] = r.number(field)
	}
	return strings.Join(fields, " ")
}

// otherValue redacts a value of unknown meaning. Only its form is shown.
func (r *redactor) otherValue(value string) string {
	if shown, ok := r.shape(value); ok && !strings.ContainsAny(value, " \t\r\n") {
		return shown
	}
	if isNumber(value) {
		return "[number]"
	}
	return hiddenText
}
