package filetext

import (
	"regexp"
	"slices"
	"strings"
)

// office reads the parts of a docx, xlsx or pptx file, or of their templates and variants with macros.
func (r *reading) office(parts []part) {
	if !slices.ContainsFunc(parts, func(p part) bool { return officeRoots[p.root] }) {
		r.miss(OtherType)
		return
	}
	book := &workbook{}
	for _, p := range parts {
		r.readPart(p, &officePart{flow: flow{reading: r}, book: book, isTemplate: slideTemplates[p.root]})
	}
	for _, shared := range book.strings {
		if !shared.used {
			r.label(shared.text)
		}
	}
}

var (
	slideTemplates = setOf("sldMaster sldLayout notesMaster handoutMaster")

	// officeParagraphs are written as a line. Apart from p, they are comments, headers and footers.
	officeParagraphs = setOf("p text oddHeader oddFooter evenHeader evenFooter firstHeader firstFooter")
	// officeLabels have a label as their text: properties, authors, pronunciations, and the values of charts.
	officeLabels = setOf("title subject description keywords category creator lastModifiedBy lpwstr author v pt rt rPh")
	// officeLabelAttributes lists for each element the attributes that are labels.
	officeLabelAttributes = map[string][]string{
		"docPr": {"descr", "title"}, "cNvPr": {"descr", "title"}, "textpath": {"string"}, // pictures, watermarks
		"comment": {"author"}, "cmAuthor": {"name"}, "author": {"name"}, "person": {"displayName"},
		"listItem": {"displayText"}, "listEntry": {"val"}, "docVar": {"val"},
		"sheet": {"name"}, "dataValidation": {"promptTitle", "prompt", "errorTitle", "error"},
		"s": {"v"}, "n": {"v"}, // the data behind a pivot table
	}
	// officeCharacters are elements that stand for a character.
	officeCharacters = map[string]string{"br": "\n", "cr": "\n", "tab": "\t", "ptab": "\t", "noBreakHyphen": "-",
		"oMath": " ", "e": " ", "num": " ", "den": " ", "sub": " ", "sup": " ", "fName": " "} // in formulas

	linkField = regexp.MustCompile(`HYPERLINK[ (]+"([^"]+)"`)
	// headerCode matches the formatting codes in the header or footer of a sheet.
	headerCode = regexp.MustCompile(`&(&|"[^"]*"|\d+|K[0-9A-Fa-f+-]{6}|[A-Za-z])`)
)

// An officePart reads any XML part of an Office document. Word, Excel and PowerPoint name their text alike.
type officePart struct {
	flow
	book       *workbook
	cell       cell
	isTemplate bool // slides are made from it, and do not show the prompts in its placeholders

	inPlaceholder         bool
	insertions, deletions int // open elements of tracked changes
	hiddenRun             bool
	field                 strings.Builder // the instruction of a field, which may be split into runs
}

func (o *officePart) start(e element) {
	for _, name := range officeLabelAttributes[e.name] {
		o.label(e.attribute(name))
	}
	if character, ok := officeCharacters[e.name]; ok && e.parent != "tabs" && e.parent != "tabLst" {
		o.run(character, o.change())
	}
	if o.startInWorkbook(e) {
		return
	}
	if officeParagraphs[e.name] || officeLabels[e.name] {
		o.openParagraph()
	}
	switch e.name {
	case "ins", "moveTo":
		o.insertions++
	case "del", "moveFrom":
		o.deletions++
	case "vanish":
		value := e.attribute("val")
		o.hiddenRun = value != "0" && value != "false" && value != "off"
	case "r":
		o.hiddenRun = false
	case "ph":
		o.inPlaceholder = o.isTemplate
	case "fldSimple":
		o.labelLinks(e.attribute("instr"))
	case "fldChar":
		o.labelLinks(o.field.String())
		o.field.Reset()
	case "Relationship":
		if e.attribute("TargetMode") == "External" {
			o.label(e.attribute("Target"))
		}
	case "binData", "binaryData": // pictures and objects inside a document that is one XML file
		o.miss(OtherType)
	}
}

func (o *officePart) change() change {
	switch {
	case o.deletions > 0, o.hiddenRun:
		return removed
	case o.insertions > 0:
		return inserted
	}
	return unchanged
}

func (o *officePart) labelLinks(instruction string) {
	for _, match := range linkField.FindAllStringSubmatch(instruction, -1) {
		o.label(match[1])
	}
}

func (o *officePart) characters(in element, s string) {
	switch {
	case o.inPlaceholder, o.charactersInCell(in, s):
	case in.name == "t", in.name == "delText":
		o.run(unescapeOffice(s), o.change())
	case in.name == "instrText", in.name == "delInstrText":
		if o.field.Len() < maxToken {
			o.field.WriteString(s)
		}
	case in.parent == "headerFooter":
		o.run(headerCode.ReplaceAllStringFunc(s, headerCodeText), unchanged)
	case in.name == "text", officeLabels[in.name]:
		o.run(s, unchanged)
	}
}

func headerCodeText(code string) string {
	switch {
	case code == "&&":
		return "&"
	case len(code) == 2 && strings.Contains("LCRPNDTZFAG", code[1:]): // a section, or a field such as the page number
		return " "
	}
	return ""
}

func (o *officePart) end(e element) {
	switch {
	case o.endInWorkbook(e):
	case officeParagraphs[e.name]:
		o.closeParagraph()
	case officeLabels[e.name]:
		o.label(o.takeParagraph())
	case e.name == "ins", e.name == "moveTo":
		o.insertions--
	case e.name == "del", e.name == "moveFrom":
		o.deletions--
	case e.name == "r", e.name == "pPr": // the latter may hide the paragraph's end
		o.hiddenRun = false
	case e.name == "sp":
		o.inPlaceholder = false
	}
}
