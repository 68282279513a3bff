package dirimport

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"parley/internal/text/addresslist"
	"parley/internal/text/personname"
	"parley/internal/text/plain"
	"parley/internal/text/sheet"
	"parley/internal/text/userinput"
	"parley/projections/chat"
	"parley/projections/chat/directory/bulk"
)

// Person is somebody in a list of people.
type Person struct {
	Account string // the address that an import gives the account, in lower case
	Mail    string // in lower case; the same, unless a table has both
	Name    string // may be empty
}

// Line is a line of a list that is neither blank nor a header. It has people, or is skipped, or has an error.
// A list of recipients with a bad entry has a Line for each entry.
type Line struct {
	Number  int // from 1
	Text    string
	People  []Person // of a skipped line too, if it shows who is meant
	Skipped string   // why nobody in it is to get an account
	Err     error

	raw, header string
	isEntry     bool // it is only a part of its line
}

// People is a list of people.
type People struct {
	Lines []Line
}

// ReadPeople reads a text with addresses as people paste them, with tables of accounts, or with both. A table has the
// people that its import has. Unlike an import, the reader looks only at the columns that say who somebody is and
// whether they may have an account, and a bad line leaves the others as they are.
func ReadPeople(text string) *People {
	people := new(People)
	var current *peopleTable
	for number, raw := range addresslist.Rows(text) {
		if sheet.IsBlank(raw) {
			continue
		}
		if found := newPeopleTable(raw); found != nil {
			if current == nil {
				people.skipTitles()
			}
			current = found
			continue
		}
		line := Line{Number: number, Text: userinput.Trim(raw), raw: raw}
		if current != nil {
			line.header = current.text
		}
		if current != nil && len(current.head.names) > 1 && strings.ContainsRune(raw, current.separator) {
			line.Err = current.read(&line)
			people.Lines = append(people.Lines, line)
		} else {
			people.addPasted(line)
		}
	}
	return people
}

// addPasted adds a line that is not the row of a table.
func (p *People) addPasted(line Line) {
	var entries []string
	if line.People, line.Err = readPasted(line.raw); line.Err != nil {
		entries = addresslist.Recipients(line.raw)
	}
	if len(entries) == 0 {
		p.Lines = append(p.Lines, line)
	}
	for _, entry := range entries {
		p.addPasted(Line{Number: line.Number, Text: entry, raw: entry, header: line.header, isEntry: true})
	}
}

// skipTitles takes the lines so far that have no address for the titles of a table.
func (p *People) skipTitles() {
	for i := range p.Lines {
		if line := &p.Lines[i]; !line.isEntry && !strings.Contains(line.Text, "@") {
			line.Skipped, line.Err = "a title above the header", nil
		}
	}
}

// BadLines returns the lines with an error as a list to correct. It keeps their header rows, without which another
// column could pass for the mail address.
func (p *People) BadLines() string {
	var kept []string
	header := ""
	for _, line := range p.Lines {
		if line.Err == nil {
			continue
		}
		if line.header != header {
			header = line.header
			kept = append(kept, header)
		}
		kept = append(kept, line.raw)
	}
	return strings.Join(kept, "\n")
}

func readPasted(line string) (people []Person, err error) {
	pasted, err := addresslist.ParseLine(line)
	for _, person := range pasted {
		people = append(people, Person{Account: person.Address, Mail: person.Address, Name: person.Name})
	}
	return people, err
}

// peopleTable is a table in a list of people.
type peopleTable struct {
	table
	text      string // of the header
	separator rune
}

// peopleColumns are those of a table without distinguished names that ReadPeople looks at.
var peopleColumns = slices.Concat(stateColumns, []string{
	"kind", "address", "email", colProxy, colLogin, colUserType, colOrigin,
	"name", "display_name", colNickname, "given_name", "surname",
})

// newPeopleTable returns nil if a line is not the header of a table of accounts.
func newPeopleTable(line string) *peopleTable {
	if strings.Contains(line, "@") {
		return nil
	}
	separator, known := sheet.SeparatorOf(line, isColumn)
	if known == 0 {
		return nil
	}
	names, _ := sheet.Cells(line, separator) // SeparatorOf has read them
	t := &peopleTable{table: table{refusesUnclearMarks: true}, text: line, separator: separator}
	t.head, t.in = newHeader(names), &reading{o: new(Options), r: new(bounded), tree: newTree()}
	for i, column := range t.head.columns {
		if !t.hasEntries() && !slices.Contains(peopleColumns, column) {
			t.head.columns[i] = colKnown
		}
		t.head.names[i] = cmp.Or(t.head.names[i], "(no name)")
	}
	if !t.hasEntries() && !slices.ContainsFunc([]string{"address", "email", colProxy, colLogin}, t.has) {
		return nil
	}
	return t
}

// read fills in the person of a row, and why the row is skipped.
func (t *peopleTable) read(line *Line) error {
	if i := slices.IndexFunc(t.head.passed, func(name string) bool { return nearColumn(name) == "enabled" }); i >= 0 {
		return fmt.Errorf("the column %q is unknown, so the row may be of somebody who has left; rename it to "+
			"enabled, or remove it", t.head.passed[i])
	}
	cells, err := t.cellsOf(line.raw)
	if err != nil {
		return err
	}
	row, skip, err := t.importRow(cells, uint32(line.Number))
	switch {
	case err != nil:
		return err
	case row.Kind != bulk.KindUser && skip == "":
		line.Skipped = "not a person"
		return nil
	case row.Remove || row.Has&bulk.HasEnabled != 0 && !row.Enabled:
		line.Skipped = "the list marks this person as disabled"
	case skip == NoAddress:
		return errors.New("the row has no mail address")
	default:
		line.Skipped = skip
	}
	person, err := t.personOf(&row, cells)
	if err == nil {
		line.People = []Person{person}
	}
	if line.Skipped != "" {
		return nil
	}
	return err
}

func (t *peopleTable) cellsOf(row string) ([]string, error) {
	cells, err := sheet.Cells(row, t.separator)
	if err != nil || len(cells) > len(t.head.names) {
		cells = addresslist.Cells(row, t.separator)
	}
	if i := slices.Index(t.head.columns, "kind"); i >= 0 && i < len(cells) {
		kind := bulk.Kind(strings.ToLower(userinput.Bare(cells[i])))
		if kind != bulk.KindGroup && kind != bulk.KindUnit { // a list of staff may have kinds of its own
			cells[i] = ""
		}
	}
	return t.clean(cells)
}

// importRow returns what an import makes of a row.
func (t *peopleTable) importRow(cells []string, line uint32) (row chat.ImportRow, skip string, err error) {
	if !t.hasEntries() {
		return t.flat(cells, line)
	}
	e, name, err := t.entry(cells, line)
	if err != nil {
		return row, "", err
	}
	return t.in.entryRow(e, name)
}

// personOf also checks that the addresses can get mail, which an import does not need.
func (t *peopleTable) personOf(row *chat.ImportRow, cells []string) (Person, error) {
	mail := row.Email
	if i := slices.Index(t.head.columns, colProxy); mail == "" && i >= 0 && i < len(cells) {
		mail = mailAmongProxies(cells[i])
	}
	mailbox, err := addresslist.ParseOne(cmp.Or(mail, row.Address))
	if err != nil {
		return Person{}, err
	}
	person := Person{Account: mailbox.Address, Mail: mailbox.Address}
	if account, err := addresslist.ParseOne(row.Address); err == nil {
		person.Account = account.Address
	}
	name := cmp.Or(row.DisplayName, personname.Join(row.Name, row.GivenName, row.Surname))
	if strings.Contains(name, "\ufffd") || strings.ContainsFunc(name, plain.Steers) {
		return Person{}, fmt.Errorf("the name %.80q has a broken or invisible character", name)
	}
	if !strings.EqualFold(name, person.Mail) && !strings.EqualFold(name, person.Account) {
		person.Name = name
	}
	return person, nil
}

// isPastedList reports whether the start of a file has addresses, and no header.
func isPastedList(head []byte) bool {
	for _, line := range addresslist.Rows(string(head)) {
		if !sheet.IsBlank(line) {
			return strings.Contains(line, "@") && !sheet.HasHeader(head, isColumn)
		}
	}
	return false
}

// readPastedList imports the people of a list without a header.
func readPastedList(in *reading, text io.Reader) {
	all, err := io.ReadAll(text) // in.r limits it as one row
	if err != nil {
		in.yield(chat.ImportRow{}, in.failed("read the list", err))
		return
	}
	for _, line := range ReadPeople(string(all)).Lines {
		number := uint32(line.Number)
		in.entries++
		switch {
		case line.Skipped != "":
			in.skip(number, line.Skipped)
			continue
		case line.Err != nil:
			if !in.give(chat.ImportRow{}, &RowError{number, line.Err}) {
				return
			}
			continue
		}
		in.entries += len(line.People) - 1
		for _, person := range line.People {
			row := chat.ImportRow{Line: number, Kind: bulk.KindUser, Address: person.Account}
			setField(&row, "email", person.Mail)
			if person.Name != "" {
				setField(&row, "display_name", person.Name)
			}
			if !in.give(row, nil) {
				return
			}
		}
	}
}
