package filetext

import (
	"regexp"
	"strconv"
	"strings"
)

// The limits of what a workbook keeps in memory. Its text is full long before.
const (
	maxSharedBytes = 16 << 20
	maxShared      = 500_000
	maxStyles      = 100_000
)

// A workbook has what the cells of an xlsx file refer to.
type workbook struct {
	strings     []sharedString
	stringBytes int
	formats     map[string]string // format codes by id
	styles      []string          // the id of each style's format
	from1904    bool              // days are counted from that year, and not from 1900
}

type sharedString struct {
	text string
	used bool
}

// A cell is the cell that is being read.
type cell struct {
	kind, style, formula string
	value                []byte
}

// isCell reports whether an element is a cell: of a sheet, of a linked workbook, or before and after a tracked change.
func isCell(e element) bool {
	return cellNames[e.name] && (e.parent == "row" || e.parent == "rcc")
}

func isCellValue(e element) bool { return e.name == "v" && cellNames[e.parent] }

var cellNames = setOf("c cell oc nc")

// startInWorkbook reports whether an element is one of a workbook's own, and begins to read it.
func (o *officePart) startInWorkbook(e element) bool {
	book := o.book
	switch {
	case isCell(e):
		o.cell = cell{kind: e.attribute("t"), style: e.attribute("s")}
		o.openParagraph()
	case e.name == "si":
		o.openParagraph()
	case e.name == "workbookPr":
		book.from1904, _ = strconv.ParseBool(e.attribute("date1904")) // false if it is missing
	case e.name == "numFmt" && e.parent == "numFmts":
		code := e.attribute("formatCode")
		if book.formats == nil {
			book.formats = map[string]string{}
		}
		if id := e.attribute("numFmtId"); len(book.formats) < maxStyles && len(id)+len(code) <= maxFormatCode {
			book.formats[id] = code
		} else {
			o.miss(Failed)
		}
		return false // like the formats of other elements, it may have words
	case e.name == "xf" && e.parent == "cellXfs":
		if id := e.attribute("numFmtId"); len(book.styles) < maxStyles {
			book.styles = append(book.styles, strings.Clone(id[:min(len(id), 10)]))
		}
	default:
		return isCellValue(e)
	}
	return true
}

// charactersInCell reports whether a text is the value or the formula of a cell, and keeps it.
func (o *officePart) charactersInCell(in element, s string) bool {
	switch {
	case isCellValue(in):
		if len(o.cell.value) > maxToken {
			o.miss(Failed)
		} else {
			o.cell.value = append(o.cell.value, s...)
		}
	case in.name == "f" && cellNames[in.parent]:
		o.cell.formula = s
	default:
		return false
	}
	return true
}

// endInWorkbook reports whether an element is one of a workbook's own, and finishes it.
func (o *officePart) endInWorkbook(e element) bool {
	book := o.book
	switch {
	case isCell(e):
		o.text.separate('\t')
		o.text.write(o.takeParagraph())
		o.text.write(o.cellText())
		o.cell = cell{}
	case e.name == "row":
		o.text.separate('\n')
	case e.name == "si":
		shared := o.takeParagraph()
		book.stringBytes += len(shared)
		if book.stringBytes > maxSharedBytes || len(book.strings) >= maxShared {
			o.miss(Failed)
		} else {
			book.strings = append(book.strings, sharedString{text: shared})
		}
	default:
		return isCellValue(e)
	}
	return true
}

// cellText returns the value of a cell as a spreadsheet shows it.
func (o *officePart) cellText() string {
	c, value, book := o.cell, string(o.cell.value), o.book
	o.labelQuoted(c.formula)
	switch {
	case value == "": // a program wrote the formula without computing it
		return c.formula
	case c.kind == "s":
		index, err := strconv.Atoi(strings.TrimSpace(value))
		if err != nil || index < 0 || index >= len(book.strings) || o.allowance.bytes <= 0 {
			o.miss(Failed)
			return ""
		}
		shared := &book.strings[index]
		shared.used = true
		o.allowance.bytes -= int64(len(shared.text)) // white space does not fill the text
		return shared.text
	case c.kind == "b" && value == "0":
		return "FALSE"
	case c.kind == "b":
		return "TRUE"
	}
	number, isNumber := parseNumber(value)
	if !isNumber || c.kind != "" && c.kind != "n" {
		return unescapeOffice(value)
	}
	code := book.formatCode(c.style)
	o.allowance.bytes -= tokenCost * int64(len(code)) // a long format takes time, even if it shows nothing
	shown := formatNumber(number, code, book.from1904)
	o.labelStoredNumber(number, shown)
	return shown
}

func (b *workbook) formatCode(style string) string {
	index, _ := strconv.Atoi(style) // the first style is the default
	if index < 0 || index >= len(b.styles) {
		return ""
	}
	if code, ok := b.formats[b.styles[index]]; ok {
		return code
	}
	return builtInFormats[b.styles[index]]
}

// labelStoredNumber adds the plain digits of a number that its format hides, or of a long whole number that its format
// changes: an account number may be shown as 1.23E+11 or as 12,345,678.
func (r *reading) labelStoredNumber(number float64, shown string) {
	stored := strings.TrimPrefix(plainNumber(number), "-")
	isLongAndWhole := len(stored) >= 6 && !strings.Contains(stored, ".")
	if strings.Trim(shown, gaps+"#") == "" || isLongAndWhole && !strings.Contains(shown, stored) {
		r.labelSpelling(stored)
	}
}

var officeEscape = regexp.MustCompile(`_x[0-9A-Fa-f]{4}_`)

// unescapeOffice replaces Excel's escapes, such as _x000D_ for a carriage return.
func unescapeOffice(s string) string {
	if !strings.Contains(s, "_x") {
		return s
	}
	return officeEscape.ReplaceAllStringFunc(s, func(escape string) string {
		code, _ := strconv.ParseUint(escape[2:6], 16, 16) // the pattern has only such digits
		return string(rune(code))
	})
}
