package convert

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"parley/internal/text/userinput"
	"parley/log/event"
)

// Given is a line of the file of --addresses: somebody of the source, and either the address or the id in the pool.
type Given struct {
	Who     string // folded
	Address event.Principal
	ID      event.UserID
}

// EachGiven visits the lines of that file, if there is one. The first cell of a line is somebody of the source.
// Columns with other things, such as names, are ignored.
func (w *Writer) EachGiven(file string, knows func(who string) bool, visit func(Given) error) error {
	if file == "" {
		return nil
	}
	text, err := userinput.File(file)
	if err != nil {
		return err
	}
	table := readAddressTable(text, knows)
	seen := map[string]Given{}
	for _, line := range table.lines {
		g, err := table.given(line.cells, w.domain)
		if earlier, twice := seen[g.Who]; err == nil && twice && earlier != g {
			err = fmt.Errorf("an earlier line gives %q another address or id", g.Who)
		}
		if err == nil {
			err = visit(g)
		}
		if err != nil {
			return fmt.Errorf("%s, line %d: %w", file, line.number, err)
		}
		seen[g.Who] = g
	}
	if len(seen) == 0 {
		return fmt.Errorf("%s has no addresses", file)
	}
	if table.header != nil {
		w.Note("line %d of %s was read as its header%s", table.header.number, file, table.describeColumns())
	}
	return nil
}

// describeColumns names the columns from which the addresses of a table with a header and further columns were taken.
func (t *addressTable) describeColumns() string {
	if !t.wide {
		return ""
	}
	var titles []string
	for _, line := range t.lines {
		column := cmp.Or(t.column, 1+slices.IndexFunc(line.cells[1:], isAddressOrID))
		title := fmt.Sprint("column ", column+1)
		if column < len(t.header.cells) {
			title += fmt.Sprintf(" (%q)", t.header.cells[column])
		}
		if !slices.Contains(titles, title) {
			titles = append(titles, title)
		}
	}
	return "; the pool's addresses were taken from " + strings.Join(titles, " and ")
}

type addressLine struct {
	number int
	cells  []string
}

// addressTable is the file of --addresses.
type addressTable struct {
	header *addressLine // nil: there is none
	lines  []addressLine
	wide   bool // it has more than two columns
	column int  // that has the addresses of the pool, as the header says; 0: it does not say
}

// poolColumn matches the whole title of that column.
var poolColumn = regexp.MustCompile(`^(?:(?:pool|parley)(?:[ _-]?(?:address|id))?|new[ _-]?address)$`)

// readAddressTable divides a file into cells. A first line without an address or an id is a header, unless it begins
// with somebody whom the source knows.
func readAddressTable(text string, knows func(who string) bool) (t addressTable) {
	for i, line := range strings.Split(text, "\n") {
		line = userinput.Trim(line)
		cells := cellsOf(line)
		preamble := strings.HasPrefix(line, "sep=") || strings.HasPrefix(line, "#TYPE ") // of Excel and PowerShell
		if len(filled(cells)) == 0 || len(t.lines) == 0 && preamble {
			continue
		}
		isHeader := t.header == nil && len(t.lines) == 0 && !knows(filled(cells)[0]) &&
			!slices.ContainsFunc(cells, isAddressOrID)
		if isHeader {
			t.header = &addressLine{i + 1, cells}
		} else {
			t.lines = append(t.lines, addressLine{i + 1, cells})
		}
		// A header such as "Slack user Pool address" tells nothing of the columns.
		t.wide = t.wide || len(filled(cells)) > 2 && (!isHeader || strings.ContainsAny(line, ",;\t"))
	}
	if t.header != nil && t.wide {
		t.column = columnOfPool(t.header.cells)
	}
	return t
}

// columnOfPool returns the one column after the first whose title names the pool, or 0.
func columnOfPool(titles []string) (column int) {
	for i, title := range titles {
		if i == 0 || !poolColumn.MatchString(title) {
			continue
		}
		if column != 0 {
			return 0
		}
		column = i
	}
	return column
}

// cellsOf divides a line at commas, semicolons and tabs outside of quotation marks, or else at blanks.
func cellsOf(line string) []string {
	var cells []string
	start, quoted := 0, false
	for i, r := range line {
		if r == '"' {
			quoted = !quoted
		} else if !quoted && strings.ContainsRune(",;\t", r) {
			cells, start = append(cells, line[start:i]), i+1
		}
	}
	if cells = append(cells, line[start:]); len(cells) == 1 { // a spreadsheet may have quoted the whole line
		separates := func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`,;"`, r) }
		cells = strings.FieldsFunc(line, separates)
	}
	for i, cell := range cells {
		cells[i] = event.FoldName(userinput.Trim(strings.ReplaceAll(cell, `"`, "")))
	}
	return cells
}

func filled(cells []string) []string {
	return slices.DeleteFunc(slices.Clone(cells), func(cell string) bool { return cell == "" })
}

func isAddressOrID(cell string) bool { return strings.Contains(cell, "@") || event.IsGUID(cell) }

// given reads a line. It refuses one that could mean two people, because the address decides who gets the private
// conversations.
func (t *addressTable) given(cells []string, domain string) (Given, error) {
	all := filled(cells)
	g, targets := Given{Who: all[0]}, all[1:]
	switch {
	case t.column > 0:
		targets = filled(cells[min(t.column, len(cells)):min(t.column+1, len(cells))])
	case t.wide: // a name without a domain could be of any column
		targets = slices.Compact(slices.DeleteFunc(targets, func(cell string) bool { return !isAddressOrID(cell) }))
	}
	if len(targets) > 1 {
		return g, errors.New(`it has several addresses or ids; add a header that calls the right column "pool"`)
	}
	ok := len(targets) == 1 && !(t.wide && cells[0] == "")
	if ok && event.IsGUID(targets[0]) {
		g.ID = event.UserID(targets[0])
	} else if ok {
		g.Address, ok = Address(targets[0], domain)
	}
	if !ok || strings.ContainsFunc(targets[0], unicode.IsSpace) {
		return g, fmt.Errorf("write a user of the source first and then an address or id of the pool, on one line, "+
			"such as ann@old.test,ann@%s; only the first line may be a header", domain)
	}
	return g, nil
}
