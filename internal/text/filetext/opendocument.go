package filetext

import "slices"

// openDocumentPackage reads the parts of an OpenDocument file.
func (r *reading) openDocumentPackage(parts []part) {
	var listed manifest
	for _, p := range parts {
		if p.root == "manifest" {
			r.readPart(p, &listed)
		}
	}
	switch {
	case listed.encrypted:
		r.miss(Password)
	case !slices.ContainsFunc(parts, func(p part) bool { return p.root == "document-content" || p.root == "math" }):
		r.miss(OtherType)
	default:
		for _, p := range parts {
			r.readPart(p, &openDocument{flow: flow{reading: r}})
		}
	}
}

// A manifest reads the list of a package's parts.
type manifest struct{ encrypted bool }

func (m *manifest) start(e element)          { m.encrypted = m.encrypted || e.name == "encryption-data" }
func (*manifest) characters(element, string) {}
func (*manifest) end(element)                {}

var (
	// openDocumentParagraphs are written as a line. The last two have the source of macros and of formulas.
	openDocumentParagraphs = setOf("p h module annotation")
	// openDocumentLabels have a label as their text. They may be inside a paragraph, but are no part of it.
	openDocumentLabels = setOf(`title desc subject description keyword user-defined creator initial-creator
		creator-initials ruby-text note-citation`)
	// openDocumentSkipped have text that nobody wrote.
	openDocumentSkipped = setOf("binary-data date-string page-number page-count sheet-name")
	// openDocumentSettings have such text outside paragraphs. Any other text there becomes a label.
	openDocumentSettings = setOf(`config-item generator creation-date print-date date editing-cycles editing-duration
		language text currency-symbol fill-character DigestValue SignatureValue X509Certificate`)
	// openDocumentLabelAttributes lists for each element the attributes that are labels.
	openDocumentLabelAttributes = map[string][]string{
		"a": {"href"}, "hidden-text": {"string-value"}, "user-field-decl": {"string-value"},
		"text": {"current-value"}, "textarea": {"current-value"}, "table-cell": {"string-value"},
		"conditional-text": {"string-value-if-true", "string-value-if-false"}, "label": {"value"},
		"button": {"label"}, "checkbox": {"label"}, "radio": {"label"}, "fixed-text": {"label"}, "frame": {"label"},
		"option": {"label"}, "item": {"label"}, "combobox": {"current-value"}, "formatted-text": {"current-value"},
	}
)

// An openDocument reads any XML part of an OpenDocument file, or a whole document that is one XML file.
type openDocument struct {
	flow
	isSpreadsheet bool
	masterPages   int // open elements
	inPlaceholder bool
	cellValue     string // the number in the open cell
	cellStart     int    // where the open cell begins in the text

	style        string          // the name of the style that is being defined
	hiddenStyles map[string]bool // the styles that hide their text
	spans        []change        // for each open span, whether it is hidden
}

func (d *openDocument) start(e element) {
	for _, name := range openDocumentLabelAttributes[e.name] {
		d.label(e.attribute(name))
	}
	if openDocumentParagraphs[e.name] || openDocumentLabels[e.name] {
		d.openParagraph()
	}
	switch e.name {
	case "s":
		d.run(" ", d.change())
	case "tab":
		d.run("\t", d.change())
	case "line-break":
		d.run("\n", d.change())
	case "style":
		d.style = e.attribute("name")
	case "text-properties":
		if e.attribute("display") == "none" {
			d.hideStyle()
		}
	case "span":
		c := d.change()
		if d.hiddenStyles[e.attribute("style-name")] {
			c = removed
		}
		d.spans = append(d.spans, c)
	case "list-level-style-number", "outline-level-style":
		d.labelIfWords(e.attribute("num-prefix") + " " + e.attribute("num-suffix"))
	case "content-validation":
		d.labelQuoted(e.attribute("condition"))
	case "spreadsheet":
		d.isSpreadsheet = true
	case "table":
		if d.isSpreadsheet {
			d.label(e.attribute("name"))
		}
	case "table-cell", "covered-table-cell":
		d.text.separate('\t')
		d.inCells++
		d.labelQuoted(e.attribute("formula"))
		d.cellValue, d.cellStart = e.attribute("value"), len(d.text.bytes)
	case "change-track-table-cell": // the value before a tracked change
		d.label(e.attribute("value"))
	case "master-page":
		d.masterPages++
	case "frame": // slides do not show the prompts of their master
		class := e.attribute("class")
		d.inPlaceholder = d.masterPages > 0 && class != "" && class != "header" && class != "footer"
	case "image":
		d.pictures = true
	case "binary-data":
		if e.parent != "image" {
			d.miss(OtherType)
		}
	}
}

func (d *openDocument) hideStyle() {
	const maxName = 256
	if len(d.hiddenStyles) >= maxStyles || len(d.style) > maxName {
		d.miss(Failed)
		return
	}
	if d.hiddenStyles == nil {
		d.hiddenStyles = map[string]bool{}
	}
	d.hiddenStyles[d.style] = true
}

func (d *openDocument) change() change {
	if len(d.spans) == 0 {
		return unchanged
	}
	return d.spans[len(d.spans)-1]
}

func (d *openDocument) characters(in element, s string) {
	isChangeDate := in.name == "date" && (in.parent == "annotation" || in.parent == "change-info")
	switch {
	case d.inPlaceholder, openDocumentSkipped[in.name], isChangeDate:
	case len(d.open) > 0:
		d.run(sourceLayout.Replace(s), d.change())
	case !openDocumentSettings[in.name]:
		d.label(s)
	}
}

func (d *openDocument) end(e element) {
	switch {
	case openDocumentParagraphs[e.name]:
		d.closeParagraph()
	case openDocumentLabels[e.name]:
		d.label(d.takeParagraph())
	case e.name == "table-cell", e.name == "covered-table-cell":
		d.inCells--
		if number, ok := parseNumber(d.cellValue); ok {
			d.labelStoredNumber(number, string(d.text.bytes[d.cellStart:]))
		}
		d.cellValue = ""
	case e.name == "span":
		d.spans = d.spans[:len(d.spans)-1]
	case e.name == "table-row":
		d.text.separate('\n')
	case e.name == "master-page":
		d.masterPages--
	case e.name == "frame":
		d.inPlaceholder = false
	}
}
