package dirimport

import (
	"bufio"
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"parley/internal/text/addresslist"
	"parley/internal/text/personname"
	"parley/internal/text/sheet"
	"parley/internal/text/sipaddr"
	"parley/internal/text/userinput"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory/bulk"
	"parley/projections/chat/directory/dn"
)

const headBytes = 32 << 10

func isColumn(name string) bool { return columnOf(name) != "" }

// readCSV reads a table.
func readCSV(in *reading) {
	text, err := in.text()
	if err != nil {
		in.yield(chat.ImportRow{}, err)
		return
	}
	buffered := bufio.NewReaderSize(text, headBytes)
	head, err := buffered.Peek(headBytes)
	if err != nil && !errors.Is(err, io.EOF) {
		in.yield(chat.ImportRow{}, in.failed("read the header of the CSV", err))
		return
	}
	if cmp.Or(in.o.Kind, bulk.KindUser) == bulk.KindUser && len(in.o.AddressFrom) == 0 && isPastedList(head) {
		readPastedList(in, buffered)
		return
	}
	r, err := sheet.NewReader(buffered, isColumn)
	if err != nil {
		in.yield(chat.ImportRow{}, in.failed("read the header of the CSV", err))
		return
	}
	t := &table{in: in}
	for {
		record, line, err := r.Read()
		var faulty *sheet.RowError
		switch {
		case errors.Is(err, io.EOF):
			if t.head == nil {
				in.yield(chat.ImportRow{}, errors.New("read the header of the CSV: the file is empty"))
				return
			}
			if t.short != nil && !r.EndsLine() && !in.give(chat.ImportRow{}, t.short) {
				return
			}
			in.finish()
			return
		case errors.As(err, &faulty):
			if !t.bad(uint32(faulty.Line), faulty.Err) {
				return
			}
		case err != nil:
			in.yield(chat.ImportRow{}, in.failed("read CSV", err))
			return
		case t.head == nil:
			t.head = newHeader(record)
			if err = t.head.doubt; err == nil {
				err = t.check()
			}
			if err != nil {
				in.yield(chat.ImportRow{}, fmt.Errorf("line %d: %w", line, err))
				return
			}
		case !t.row(record, uint32(line)):
			return
		}
	}
}

// table is the state of reading a table.
type table struct {
	in    *reading
	head  *header
	spare []attribute // reused memory of the last entry
	short *RowError   // error for the last row if it has fewer cells than the header
	// refusesUnclearMarks makes an error of a cell of colGone that is not understood.
	refusesUnclearMarks bool
}

// stateColumns say whether an account may be used.
var stateColumns = []string{"enabled", "remove", colBlocked, colGone, colStatus}

func (t *table) has(column string) bool { return slices.Contains(t.head.columns, column) }

// check returns an error if the table has no column that identifies its objects.
func (t *table) check() error {
	known := func(columns ...string) bool { return slices.ContainsFunc(columns, t.has) }
	kind := cmp.Or(t.in.o.Kind, bulk.KindUser)
	want := ""
	switch {
	case known(colAttribute+"dn", "kind"),
		slices.ContainsFunc(t.in.o.AddressFrom, func(name string) bool { return t.head.named(name) >= 0 }):
	case kind == bulk.KindUser && !known("address", colProxy, "email", colLogin):
		want = "address"
	case kind != bulk.KindUser && !known("name", "display_name", "id"):
		want = "name"
	}
	if want != "" {
		return fmt.Errorf("the CSV has no column %q or an equivalent one; its header is %s; columns are %s", want, strings.Join(t.head.names, ", "), strings.Join(Columns, ", "))
	}
	if len(t.head.passed) > 0 {
		t.in.note(1, "unused columns", strings.Join(t.head.passed, ", "))
	}
	return nil
}

// typeName matches what Export-Csv writes for a property with several values.
var typeName = regexp.MustCompile(`^(System|Microsoft)\.[\w.` + "`" + `]+(\[\]|\[.*\]|Collection|Property\S*)$`)

// lost matches a letter that PowerShell has replaced by a question mark, because the encoding of the file does not have it.
var lost = regexp.MustCompile(`\pL\?+\pL`)

// row yields a row, and reports whether more rows are wanted.
func (t *table) row(record []string, line uint32) bool {
	t.short = nil
	if len(record) < len(t.head.columns) { // spreadsheets omit empty cells at the end
		t.short = &RowError{line, fmt.Errorf("the row has %d of %d cells and no line end: the file is cut off", len(record), len(t.head.columns))}
	}
	cells, err := t.clean(record)
	if err != nil {
		return t.bad(line, err)
	}
	if t.hasEntries() {
		e, name, err := t.entry(cells, line)
		if err != nil {
			return t.bad(line, err)
		}
		return t.in.take(e, name)
	}
	row, skip, err := t.flat(cells, line)
	if errors.As(err, new(poolError)) {
		t.in.yield(chat.ImportRow{}, err)
		return false
	}
	if err != nil {
		return t.bad(line, err)
	}
	t.in.entries++
	if skip != "" {
		t.in.skip(line, skip)
		return true
	}
	return t.in.give(row, nil)
}

// hasEntries reports whether the rows are entries of a directory.
func (t *table) hasEntries() bool { return strings.HasPrefix(t.head.columns[0], colAttribute) }

// clean returns a copy of a record without the cells that say nothing.
func (t *table) clean(record []string) ([]string, error) {
	cells := make([]string, len(record)) // the reader reuses the memory of the record
	for i, c := range record {
		cells[i] = strings.Clone(c)
		if i >= len(t.head.columns) || t.head.names[i] == "" {
			if userinput.Trim(c) != "" {
				return nil, fmt.Errorf("%q is in column %d, for which the header has no name: add the name, clear the "+
					"cell, or put quotation marks around the cell that contains a separator", c, i+1)
			}
			cells[i] = ""
		} else if typeName.MatchString(c) && t.head.columns[i] != "" && t.head.columns[i] != colKnown {
			if slices.Contains([]string{"members", "member_of", "address", colAttribute + "member"}, t.head.columns[i]) {
				return nil, fmt.Errorf("%s: Export-Csv has written the type %q instead of the values; join them "+
					"first: @{n='%[1]s';e={$_.%[1]s -join ';'}}", t.head.names[i], c)
			}
			cells[i] = ""
		}
	}
	return cells, nil
}

func (t *table) bad(line uint32, err error) bool {
	t.in.entries++
	return t.in.give(chat.ImportRow{}, &RowError{line, err})
}

// listColumns are the attributes whose cells can have several values.
var listColumns = []string{"member", "uniquemember", "memberuid", "mail", "proxyaddresses", "objectclass"}

// entry reads a row as an entry of a directory, because csvde and PowerShell write distinguished names. The entry is
// valid until the next call.
func (t *table) entry(cells []string, line uint32) (e *entry, name string, err error) {
	e = &entry{line: line, partial: true, attributes: t.spare[:0]}
	e.keepsDisplayName = !t.has(colAttribute + "displayname")
	defer func() { t.spare = e.attributes }()
	for i, c := range cells {
		if i >= len(t.head.columns) || userinput.Trim(c) == "" {
			continue
		}
		attr := strings.TrimPrefix(t.head.columns[i], colAttribute)
		if attr == "dn" {
			if name == "" { // DN and distinguishedName are the same
				name = unhex(c)
			}
			continue
		}
		values := []string{c}
		if slices.Contains(listColumns, attr) {
			values = list(c)
		}
		for _, v := range values {
			e.attributes = append(e.attributes, attribute{name: attr, value: unhex(v)})
		}
	}
	if slices.ContainsFunc(e.attributes, func(a attribute) bool {
		return slices.Contains([]string{"displayname", "givenname", "sn"}, a.name) && lost.MatchString(a.value)
	}) {
		return nil, "", errLost
	}
	if t.in.o.AddressFrom == nil && !t.has(colAttribute+"msrtcsip-primaryuseraddress") && !t.has(colAttribute+"proxyaddresses") && !t.has(colAttribute+"mail") {
		for _, upn := range e.all("userprincipalname") {
			e.attributes = append(e.attributes, attribute{name: "msrtcsip-primaryuseraddress", value: upn})
		}
	}
	return e, name, nil
}

var errLost = errors.New("a name has a question mark inside a word: the letter is lost in the file; Export-Csv keeps it with -Encoding UTF8")

// unhex decodes X'4142', which csvde writes for bytes and for text that is not ASCII.
func unhex(v string) string {
	if h, ok := strings.CutPrefix(v, "X'"); ok && strings.HasSuffix(h, "'") {
		if raw, err := hex.DecodeString(strings.TrimSuffix(h, "'")); err == nil {
			return string(raw)
		}
	}
	return v
}

// flat reads a row with our columns, or equivalent ones of other programs.
func (t *table) flat(cells []string, line uint32) (row chat.ImportRow, skip string, err error) {
	in := t.in
	row = chat.ImportRow{Line: line, Kind: cmp.Or(in.o.Kind, bulk.KindUser), Lenient: in.o.Lenient}
	if i := slices.Index(t.head.columns, "kind"); i >= 0 && i < len(cells) && userinput.Trim(cells[i]) != "" {
		row.Kind = bulk.Kind(strings.ToLower(userinput.Bare(cells[i])))
		if row.Kind != bulk.KindUser && row.Kind != bulk.KindGroup && row.Kind != bulk.KindUnit {
			return row, "", fmt.Errorf("the kind %q is not one of %s, %s and %s", cells[i], bulk.KindUser, bulk.KindGroup, bulk.KindUnit)
		}
	}
	said := map[string]string{}
	for i, c := range cells {
		if i >= len(t.head.columns) {
			break
		}
		column := t.head.columns[i]
		if column == "password" {
			said[column] = c // spaces count
			continue
		}
		value := userinput.Trim(c)
		if column == "address" || column == "email" {
			if person, isWrapped := addresslist.Unwrap(value); isWrapped {
				value, said[colNickname] = person.Address, cmp.Or(said[colNickname], person.Name)
			}
		}
		said[column] = cmp.Or(value, said[column])
		if err := t.cell(&row, column, value); err != nil {
			return row, "", fmt.Errorf("%s: %w", t.head.names[i], err)
		}
	}
	if row.Kind == bulk.KindUser {
		if skip, err = t.account(&row, said, cells); skip != "" || err != nil {
			return row, skip, err
		}
		if err := t.setMailFromProxies(&row, said[colProxy]); err != nil {
			return row, "", err
		}
		hasNoName := row.DisplayName == "" && row.Name+row.GivenName+row.Surname == ""
		if hasNoName && said[colNickname] != "" {
			setField(&row, "display_name", personname.Tidy(said[colNickname]))
		}
	} else if row.Name == "" && !t.has("name") && said["display_name"] != "" { // exported groups of Entra
		row.Name, row.Has = said["display_name"], row.Has|bulk.HasName
	}
	if err := in.password(&row, said["password"], said[colHash]); err != nil {
		return row, "", err
	}
	if row.Kind != bulk.KindGroup { // in a file with several kinds the column only concerns groups
		if len(row.Members) > 0 {
			return row, "", errors.New("only a group can have members")
		}
		row.Has &^= bulk.HasMembers
	}
	return row, "", nil
}

// cell sets a field from one cell.
func (t *table) cell(row *chat.ImportRow, column, value string) (err error) {
	switch column {
	case "address":
		row.Address = userinput.Bare(value)
		if many := strings.FieldsFunc(row.Address, func(r rune) bool { return strings.ContainsRune(";, \n\t", r) }); len(many) > 1 && strings.Contains(many[1], "@") {
			return fmt.Errorf("%q has %d addresses; an account can have only one", value, len(many))
		}
		if rest := sipaddr.Rest(row.Address); rest != "" && strings.Contains(row.Address, "@") {
			return fmt.Errorf("%q has %q after the address", value, rest)
		}
	case "id":
		row.ID = strings.ToLower(strings.Trim(userinput.Bare(value), "{}"))
	case "enabled", "remove", colBlocked:
		if value == "" {
			return nil
		}
		v, err := userinput.Bool(value)
		if err != nil {
			return err
		}
		if column == "remove" {
			row.Remove = v
		} else {
			setEnabled(row, v == (column == "enabled"))
		}
	case colGone:
		return t.gone(row, value)
	case colStatus:
		return status(row, value)
	case colPath:
		row.Unit, row.Has = unitOf(value), row.Has|bulk.HasUnit
		t.in.tree.live(row)
	case "members":
		row.Members, row.Has = list(value), row.Has|bulk.HasMembers
	case "member_of":
		row.MemberOf = list(value)
	case "display_name", "given_name", "surname":
		if lost.MatchString(value) {
			return errLost
		}
		if strings.Contains(value, "\n") && strings.Contains(value, "@") {
			return errors.New("the name has several lines and an address; look for a stray quotation mark")
		}
		setField(row, column, personname.Tidy(value))
	default:
		setField(row, column, value)
	}
	return nil
}

// unitOf returns the distinguished name of a unit that is given as a path.
func unitOf(path string) string {
	steps := strings.FieldsFunc(path, func(r rune) bool { return r == '/' })
	slices.Reverse(steps)
	for i, s := range steps {
		steps[i] = dn.Step("ou", s)
	}
	return strings.Join(steps, ",")
}

// account finds the SIP address of an account. The table may have it in another column.
func (t *table) account(row *chat.ImportRow, said map[string]string, cells []string) (skip string, err error) {
	switch {
	case t.isGuest(said, cells):
		return "a guest of another organisation", nil
	case plainName(said[colStatus]) == "bot":
		return "a bot", nil
	}
	if from := t.in.o.AddressFrom; len(from) > 0 {
		row.Address = ""
		for _, name := range from {
			if i := t.head.named(name); i >= 0 && i < len(cells) && row.Address == "" {
				row.Address = addressInCell(name, cells[i])
			}
		}
		if row.Address == "" {
			return NoAddress, nil
		}
		return "", nil
	}
	if t.has("address") && !t.isStreet(row) {
		return "", nil
	}
	row.Address = ""
	// The sign-in name comes before the mail address among the proxies: release 0.6 has made accounts under it.
	for _, from := range []struct{ column, as string }{{colProxy, "proxyAddresses"}, {"email", ""}, {colLogin, ""}} {
		if row.Address != "" || from.column == colLogin && t.has("email") {
			break
		}
		row.Address = addressInCell(from.as, said[from.column])
	}
	if row.Address == "" && !t.has("email") && !t.has(colLogin) {
		row.Address = mailAmongProxies(said[colProxy])
	}
	if row.Address == "" {
		return NoAddress, nil
	}
	return "", nil
}

// isStreet reports whether the column "address" of a row is for a postal address, as in Microsoft's template.
func (t *table) isStreet(row *chat.ImportRow) bool {
	if strings.Contains(row.Address, "@") || !slices.ContainsFunc([]string{colProxy, "email", colLogin}, t.has) {
		return false
	}
	if row.Address == "" {
		return row.ID == ""
	}
	hasColumn := func(name string) bool { return t.head.named(name) >= 0 }
	return strings.Contains(row.Address, " ") || slices.ContainsFunc([]string{"city", "ort", "stadt"}, hasColumn)
}

// setMailFromProxies gives a new account the primary mail address, if that is not the account's own address.
func (t *table) setMailFromProxies(row *chat.ImportRow, proxies string) error {
	if proxies == "" || t.has("email") {
		return nil
	}
	mailbox, err := addresslist.ParseOne(mailAmongProxies(proxies))
	if isOther := err == nil && event.UserPrincipal(mailbox.Address) != event.UserPrincipal(row.Address); !isOther {
		return nil
	}
	if hasAddress := t.in.o.HasAddress; hasAddress != nil {
		switch exists, err := hasAddress(t.in.ctx, row.Address); {
		case err != nil:
			return poolError{err}
		case exists:
			return nil
		}
	}
	setField(row, "email", mailbox.Address)
	return nil
}

// mailAmongProxies returns the primary mail address in a cell of proxy addresses, or one without a type, or "".
func mailAmongProxies(cell string) string {
	for _, proxy := range list(nextProxy.ReplaceAllString(cell, ";$1")) {
		if address := strings.TrimPrefix(proxy, "SMTP:"); !strings.Contains(address, ":") {
			return userinput.Bare(address)
		}
	}
	return ""
}

// nextProxy matches the plus sign with which Microsoft 365 joins proxy addresses. An address may contain one too.
var nextProxy = regexp.MustCompile(`\+([A-Za-z0-9]+:)`)

// addressInCell returns the first SIP address in a cell of the column for an attribute, or "".
func addressInCell(attribute, cell string) string {
	if strings.Contains(cell, "+") {
		cell = nextProxy.ReplaceAllString(cell, ";$1")
	}
	return cmp.Or(addressesIn(attribute, list(cell))...)
}

// password sets the password of a row, if it has one. Asterisks stand for a hidden password.
func (in *reading) password(row *chat.ImportRow, password, hash string) error {
	switch {
	case strings.Trim(password, "*") == "":
		return nil
	case row.Kind != bulk.KindUser:
		return errors.New("only an account can have a password")
	case hash != "":
		return fmt.Errorf("the password is a hash (%s), which cannot be imported; give the password itself, or none", hash)
	case in.o.Secret == nil:
		return errors.New("passwords cannot be imported here")
	}
	row.Secret = in.o.Secret(event.UserPrincipal(row.Address), password)
	return nil
}

// list splits a text at line ends and at semicolons that are not escaped, as in distinguished names. Addresses may
// also be separated by commas.
func list(s string) (out []string) {
	start := 0
	for i := 0; i <= len(s); i++ {
		if i < len(s) && s[i] == '\\' {
			i++
			continue
		}
		if i >= len(s) || s[i] == ';' || s[i] == '\n' {
			if item := userinput.Trim(s[start:min(i, len(s))]); item != "" {
				out = append(out, item)
			}
			start = i + 1
		}
	}
	if len(out) == 1 && !strings.Contains(s, "=") {
		if parts := strings.Split(s, ","); !slices.ContainsFunc(parts, func(p string) bool { return !strings.Contains(p, "@") }) {
			for i, p := range parts {
				parts[i] = userinput.Trim(p)
			}
			return parts
		}
	}
	return out
}
