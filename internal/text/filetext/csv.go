package filetext

import "strings"

// withTabsBetweenCells replaces the separators of a CSV table, and returns any other text as it is. To a search,
// "4711,12.50" would be one number.
func withTabsBetweenCells(source, extension string) string {
	separator, isTable := findSeparator(source, extension)
	if !isTable {
		return source
	}
	var cells strings.Builder
	scanCSV(source, separator, func(b byte) { cells.WriteByte(b) })
	return cells.String()
}

// scanCSV passes on the bytes of cells without their quotation marks, a tab for each separator, and the line ends.
// White space inside quotation marks becomes a space. Unlike encoding/csv, it keeps no record in memory.
func scanCSV(source string, separator byte, emit func(byte)) {
	quoted, atStart := false, true
	for i := 0; i < len(source); i++ {
		switch b := source[i]; {
		case quoted && strings.HasPrefix(source[i:], `""`):
			emit('"')
			i++
		case b == '"' && (quoted || atStart):
			quoted, atStart = !quoted, false
		case quoted && b < ' ' && b > 0:
			emit(' ')
		case b == separator && !quoted:
			emit('\t')
			atStart = true
		default:
			emit(b)
			atStart = b == '\n' || b == '\r' || atStart && b == ' '
		}
	}
}

// findSeparator returns the separator that gives most of the first rows the same number of cells. Without the extension
// csv, a text is a table only if nearly all rows agree, and if it is not prose, which has a space after its commas.
func findSeparator(source, extension string) (separator byte, isTable bool) {
	head := source[:min(len(source), headSize)]
	best := 0
	for _, candidate := range []byte("\t;,") { // a decimal comma is no separator if there is another
		rowsByTabs := map[int]int{}
		rows, tabs, empty := 0, 0, true
		scanCSV(head+"\n", candidate, func(b byte) {
			switch {
			case b == '\t':
				tabs++
			case b != '\n' && b != '\r':
				empty = false
			case !empty:
				rowsByTabs[tabs]++
				rows, tabs, empty = rows+1, 0, true
			}
		})
		agreeing := 0
		for tabs, count := range rowsByTabs {
			if tabs > 0 {
				agreeing = max(agreeing, count)
			}
		}
		isProse := 2*strings.Count(head, string(candidate)+" ") >= strings.Count(head, string(candidate))
		if agreeing > best && (extension == "csv" || agreeing >= 3 && 5*agreeing >= 4*rows && !isProse) {
			separator, best = candidate, agreeing
		}
	}
	return separator, best > 0
}
