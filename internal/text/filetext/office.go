package filetext

import (
	"regexp"
	"slices"
	"strconv"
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
		switch {
		case p.root == "DataMashup": // Excel's queries, in an encoded archive
			r.miss(OtherType)
		case customPart.MatchString(p.Name) && p.root != "contentTypeSchema": // SharePoint's schema has no data
			r.readPart(p, customXML{r})
		default:
			r.readPart(p, &officePart{flow: flow{reading: r}, book: book, isTemplate: slideTemplates[p.root]})
		}
	}
	for _, shared := range book.strings {
		if !shared.used {
			r.label(shared.text)
		}
	}
}

var customPart = regexp.MustCompile(`(?i)^customXml/item\d*\.xml$`)

// A customXML reads the data that forms and other programs keep in a document. It may have any elements.
type customXML struct{ *reading }

func (c customXML) start(e element) {
	for _, attribute := range e.attributes {
		if attribute.Name.Space != "xmlns" && attribute.Name.Local != "xmlns" {
			c.label(attribute.Value)
		}
	}
}

func (c customXML) characters(_ element, s string) { c.label(s) }
func (customXML) end(element)                      {}

var (
	slideTemplates = setOf("sldMaster sldLayout notesMaster handoutMaster")

	// officeParagraphs are written as a line. Apart from p, they are comments, headers and footers.
	officeParagraphs = setOf("p text oddHeader oddFooter evenHeader evenFooter firstHeader firstFooter")
	// officeLabels have a label whose text may be in runs: titles and values of charts, and pronunciations.
	officeLabels = setOf("title v pt rt rPh")
	// officeSettings have text that nobody wrote: positions, references, statistics, dates and signatures. The text
	// of an element that is in none of these sets becomes a label.
	officeSettings = setOf(`posOffset align pctWidth pctHeight pctPosHOffset pctPosVOffset col colOff row rowOff trace
		tableStyleId attrName f sqref formatCode Application AppVersion Template TotalTime Pages Words Characters
		CharactersWithSpaces Lines Paragraphs Slides Notes HiddenSlides MMClips PresentationFormat DocSecurity ScaleCrop
		LinksUpToDate SharedDoc HyperlinksChanged created modified lastPrinted revision language bool filetime
		DigestValue SignatureValue X509Certificate binData binaryData`)
	// officeSettingLists have only such elements.
	officeSettingLists = setOf("ClientData variant vector from to")
	// computedFields are the fields of Word whose instruction has no words of the user's.
	computedFields = setOf("PAGE NUMPAGES PAGEREF REF NOTEREF TOC SEQ DATE TIME FORMTEXT FORMCHECKBOX FORMDROPDOWN")
	// officeLabelAttributes lists for each element the attributes that are labels.
	officeLabelAttributes = map[string][]string{
		"docPr": {"descr", "title"}, "cNvPr": {"descr", "title"}, "textpath": {"string"}, // pictures, watermarks
		"comment": {"author"}, "cmAuthor": {"name"}, "author": {"name"}, "person": {"displayName"},
		"ins": {"author"}, "del": {"author"}, "shape": {"alt"}, "tblCaption": {"val"}, "tblDescription": {"val"},
		"hyperlink": {"tooltip", "display"}, "hlinkClick": {"tooltip"}, "section": {"name"}, "property": {"name"},
		"listItem": {"displayText"}, "listEntry": {"val"}, "docVar": {"val"}, "alias": {"val"}, "default": {"val"},
		"definedName": {"name", "comment"}, "inputCells": {"val"}, "scenario": {"name", "comment"},
		"sheet": {"name"}, "dataValidation": {"promptTitle", "prompt", "errorTitle", "error"},
		"s": {"v"}, "n": {"v"}, // the data behind a pivot table
	}
	// officeCharacters are elements that stand for a character.
	officeCharacters = map[string]string{"br": "\n", "cr": "\n", "tab": "\t", "ptab": "\t", "noBreakHyphen": "-",
		"oMath": " ", "e": " ", "num": " ", "den": " ", "sub": " ", "sup": " ", "fName": " "} // in formulas

	// levelNumber matches the numbers in the format of a list's items, such as "Article %1".
	levelNumber = regexp.MustCompile(`%\d`)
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
		o.labelField(e.attribute("instr"))
	case "fldChar":
		o.endField()
	case "lvlText":
		o.labelIfWords(levelNumber.ReplaceAllString(e.attribute("val"), " "))
	case "numFmt":
		o.labelIfWords(formatWords(e.attribute("formatCode")))
	case "sym": // symbol fonts have their characters at F000 and above
		if code, err := strconv.ParseUint(e.attribute("char"), 16, 16); err == nil && code < 0xf000 {
			o.run(string(rune(code)), o.change())
		}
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

// labelField adds the instruction of a field. Word shows some, such as MACROBUTTON, without storing a result.
func (o *officePart) labelField(instruction string) {
	switch kind, _, _ := strings.Cut(strings.TrimSpace(instruction), " "); {
	case kind == "HYPERLINK" && strings.Contains(instruction, `"`):
		o.labelQuoted(instruction)
	case !computedFields[kind]:
		o.label(instruction)
	}
}

func (o *officePart) endField() {
	o.labelField(o.field.String())
	o.field.Reset()
}

func (o *officePart) characters(in element, s string) {
	switch {
	case o.inPlaceholder, o.charactersInCell(in, s):
	case in.name == "t", in.name == "delText":
		o.run(unescapeOffice(s), o.change())
	case in.name == "instrText", in.name == "delInstrText":
		o.field.WriteString(s)
		if o.field.Len() > maxToken {
			o.endField()
		}
	case in.parent == "headerFooter":
		o.run(headerCode.ReplaceAllStringFunc(s, headerCodeText), unchanged)
	case in.name == "text", officeLabels[in.name]:
		o.run(s, unchanged)
	case !officeSettings[in.name] && !officeSettingLists[in.parent]:
		o.label(s)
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
		o.endField()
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
