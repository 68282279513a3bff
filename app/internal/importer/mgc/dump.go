package mgc

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"parley/app/internal/importer/convert"
	"parley/internal/text/sheet"
	"parley/internal/text/userinput"
	"parley/log/event"
)

// table is a file of the dump. It must have the columns of needs, and may have those of takes.
type table struct {
	name, needs, takes string
	optional           bool
}

// The tables of the database, and after them those that the script adds for checks.
var (
	tblChat         = table{name: "tblChat", needs: "channelId chatId chatDate userId isAlert content", takes: "rtf content64"}
	tblNode         = table{name: "tblNode", needs: "nodeID nodeGuid parentID nodeType nodeName nodeDesc invite logged filePost disabled behavior visibility siopID", takes: "nodeAddedBy nodeAddedOn"}
	tblPrincipal    = table{name: "tblPrincipal", needs: "prinID prinGuid prinUri prinADPath prinDisabled prinTypeID", takes: "prinName prinDisplayName prinCompanyName prinEmail"}
	tblAffiliations = table{name: "tblPrincipalAffiliations", needs: "principalID affiliationID"}
	tblMembers      = table{name: "tblPrincipalMembers", needs: "prinID memberADPath", optional: true}
	tblRole         = table{name: "tblPrincipalRole", needs: "prinRoleNodeID prinRolePrinID prinRoleTypeID"}
	tblRoleType     = table{name: "tblRoleType", needs: "rtypeID rtypeDesc"}
	tblScope        = table{name: "tblScopePrincipal", needs: "scopeNodeID scopePrinID scopeIsDenied"}
	tblAddIn        = table{name: "tblSiopWhiteList", needs: "siopID siopName siopUrl", optional: true}
	tblEnumValue    = table{name: "tblEnumValue", needs: "valueID attributeValue", optional: true}

	timeSamples = table{name: "times", needs: "chatDate asDate", optional: true}
	roomTotals  = table{name: "totals", needs: "channelId messages timeSum", optional: true}
	dumpPeriod  = table{name: "period", needs: "since until earlier later", optional: true}
	rowCounts   = table{name: "counts", needs: "tableName rowsWritten", optional: true}
)

// dump is the directory that the script has written.
type dump struct {
	ctx   context.Context
	w     *convert.Writer
	files map[string][]string // by the name of the table, in lower case
	share string              // empty: there is none
	rows  map[string]int64    // that the script has written, by the same name

	unread []string // names in the directory that are not the share, nor a table that was read so far
}

func openDump(ctx context.Context, dir string, w *convert.Writer) (*dump, error) {
	if info, err := os.Stat(dir); err == nil && !info.IsDir() {
		return nil, errors.New("this is a file; name the directory that the script of " +
			"'parley manual administer/migrate-from-persistent-chat' has written. " +
			"The zip of Export-CsPersistentChatData cannot be read, because its form is not published")
	}
	if strings.HasSuffix(filepath.Clean(dir), ".partial") {
		return nil, errors.New("the script has not finished this dump; run it again")
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	d := &dump{ctx: ctx, w: w, files: map[string][]string{}, rows: map[string]int64{}}
	for _, e := range entries {
		name, path := strings.ToLower(e.Name()), filepath.Join(dir, e.Name())
		if ext := filepath.Ext(name); ext == ".csv" || ext == ".tsv" || ext == ".txt" {
			name = strings.TrimPrefix(strings.TrimSuffix(name, ext), "dbo.")
			d.files[name] = append(d.files[name], path)
		} else if name == "files" {
			d.share = path
			continue
		}
		w.Found(nounTable, 1)
		d.unread = append(d.unread, e.Name())
	}
	if !d.has(rowCounts) {
		w.Note("there is no %s.csv, so it is not checked that the tables are whole", rowCounts.name)
	}
	return d, d.each(rowCounts, func(r *row) error {
		d.rows[strings.ToLower(r.value("tableName"))] = r.number("rowsWritten")
		return nil
	})
}

func (d *dump) has(t table) bool { return d.files[strings.ToLower(t.name)] != nil }

// each visits the rows of a table. A cell that visit cannot read ends it too.
func (d *dump) each(t table, visit func(*row) error) error {
	files := d.files[strings.ToLower(t.name)]
	want, counted := d.rows[strings.ToLower(t.name)]
	switch {
	case len(files) == 0 && t.optional && !counted:
		return nil
	case len(files) == 0:
		return fmt.Errorf("there is no file %s.csv; the script of "+
			"'parley manual administer/migrate-from-persistent-chat' writes one for each table", t.name)
	case len(files) > 1:
		return fmt.Errorf("both %s and %s have the table %s; keep one", files[0], files[1], t.name)
	}
	d.w.Imported(nounTable, 1)
	d.unread = slices.DeleteFunc(d.unread, func(name string) bool { return name == filepath.Base(files[0]) })
	n, err := d.read(t, files[0], visit)
	if err == nil && counted && n != want {
		err = fmt.Errorf("it has %d rows, but %s.csv says that the script wrote %d: it is cut off, edited, or of another dump", n, rowCounts.name, want)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", filepath.Base(files[0]), err)
	}
	return nil
}

// account counts the files that were not read, such as an optional table with a mistyped name.
func (d *dump) account() {
	for _, name := range d.unread {
		d.w.LeftOut(nounTable, "it is none of the tables that are read", name)
	}
}

// decoration matches the lines that sqlcmd writes below the header and the rows.
var decoration = regexp.MustCompile(`^(-+|\(\d+ .*\))$`)

func (d *dump) read(t table, name string, visit func(*row) error) (rows int64, err error) {
	f, err := os.Open(name)
	if err != nil {
		return 0, err
	}
	defer f.Close() //nolint:errcheck // it was only read
	info, err := f.Stat()
	if err != nil {
		return 0, err
	}
	text, err := userinput.NewReader(f, "")
	if err != nil {
		return 0, err
	}
	in, r, err := header(t, text)
	if err != nil {
		return 0, saveAsUTF8(err)
	}
	for short := false; ; {
		r.cells, r.line, err = in.Read()
		switch {
		case errors.Is(err, io.EOF) && short && !in.EndsLine():
			return rows, errors.New("its last row lacks cells and a line end: the file is cut off")
		case errors.Is(err, io.EOF):
			return rows, nil
		case err != nil:
			return rows, saveAsUTF8(err)
		case r.decorates():
			continue
		case r.overflows():
			return rows, fmt.Errorf("line %d has %d cells, but the header has %d; texts need quotation marks, as the script writes them", r.line, len(r.cells), r.columns)
		}
		short = len(r.cells) < r.columns // spreadsheets omit empty cells at the end
		if err := visit(r); r.err != nil || err != nil {
			return rows, fmt.Errorf("line %d: %w", r.line, cmp.Or(r.err, err))
		}
		if rows++; rows%4096 == 0 {
			if at, err := f.Seek(0, io.SeekCurrent); err == nil && t == tblChat {
				d.w.Progress(at, info.Size())
			}
			if err := d.ctx.Err(); err != nil {
				return rows, err
			}
		}
	}
}

func saveAsUTF8(err error) error {
	var f *userinput.Fault
	if errors.As(err, &f) && f.CodePage {
		return fmt.Errorf("%w; a code page lacks letters, so use the file as the script has written it, in UTF-8", err)
	}
	return err
}

// header reads the header, and returns a row that knows the columns.
func header(t table, text io.Reader) (*sheet.Reader, *row, error) {
	columns := strings.Fields(t.needs + " " + t.takes)
	column := func(name string) int {
		name = strings.Trim(userinput.Bare(name), "[]")
		return slices.IndexFunc(columns, func(c string) bool { return strings.EqualFold(c, name) })
	}
	in, err := sheet.NewReader(text, func(name string) bool { return column(name) >= 0 })
	if err != nil {
		return nil, nil, err
	}
	names, _, err := in.Read()
	if errors.Is(err, io.EOF) {
		err = errors.New("the file is empty; a table without rows has its header")
	}
	if err != nil {
		return nil, nil, err
	}
	r := &row{at: map[string]int{}}
	for i, name := range names {
		if bare := userinput.Bare(name); strings.HasPrefix(bare, canaryPrefix) {
			if r.guarded = true; bare != canary {
				return nil, nil, fmt.Errorf("the header ends in %.40q instead of %q: %s", bare, canary, lostLetters)
			}
		} else if userinput.Trim(name) != "" {
			r.columns = i + 1
		}
		if c := column(name); c >= 0 && r.has(columns[c]) {
			return nil, nil, fmt.Errorf("the header has the column %s twice", columns[c])
		} else if c >= 0 {
			r.at[columns[c]] = i
		}
	}
	for c := range strings.FieldsSeq(t.needs) {
		if !r.has(c) {
			return nil, nil, fmt.Errorf("there is no column %s; the first line must name the columns: %s", c, strings.ReplaceAll(t.needs, " ", ", "))
		}
	}
	return in, r, nil
}

// row is a row of a table. Its methods return zero for a cell that they cannot read, and keep the first error.
type row struct {
	at      map[string]int
	columns int
	guarded bool // the header has the canary
	cells   []string
	line    int
	err     error
}

const null = "NULL"

func (r *row) has(column string) bool { _, ok := r.at[column]; return ok }

// overflows reports whether a cell without a column has something. That of the canary may have become NULL.
func (r *row) overflows() bool {
	more := userinput.Trim(strings.Join(r.cells[min(r.columns, len(r.cells)):], ""))
	return more != "" && (more != null || !r.guarded)
}

func (r *row) decorates() bool {
	if first := r.cells[0]; first == "" || first[0] != '-' && first[0] != '(' {
		return false
	}
	return !slices.ContainsFunc(r.cells, func(c string) bool { return c != "" && !decoration.MatchString(c) })
}

func (r *row) fail(column string, format string, args ...any) {
	if r.err == nil {
		r.err = fmt.Errorf("%s is %.60q: %s", column, r.text(column), fmt.Sprintf(format, args...))
	}
}

// text returns a cell as it is.
func (r *row) text(column string) string {
	if i, ok := r.at[column]; ok && i < len(r.cells) {
		return r.cells[i]
	}
	return ""
}

// value returns a cell without spaces around it, and nothing for NULL.
func (r *row) value(column string) string {
	if v := userinput.Trim(r.text(column)); v != null {
		return v
	}
	return ""
}

// exponent matches a number as spreadsheets show and save one that has too many digits.
var exponent = regexp.MustCompile(`^\d([.,]\d+)?[eE]\+?\d+$`)

const rounded = "a spreadsheet has rounded the number, and its last digits are lost; use the file as the script has written it"

func (r *row) number(column string) int64 {
	v := r.value(column)
	if n, err := strconv.ParseInt(v, 10, 64); err == nil {
		return n
	}
	n, err := userinput.Number(v)
	if exponent.MatchString(v) {
		r.fail(column, rounded)
	} else if err != nil {
		r.fail(column, "not a whole number")
	}
	return n
}

// numberOr is number for a cell that may be null.
func (r *row) numberOr(column string, none int64) int64 {
	if r.value(column) == "" {
		return none
	}
	return r.number(column)
}

func (r *row) bit(column string) bool {
	v, err := userinput.Bool(r.value(column))
	if err != nil {
		r.fail(column, "neither 1 nor 0")
	}
	return v
}

// bitOrNull returns nil for null.
func (r *row) bitOrNull(column string) *bool {
	if r.value(column) == "" {
		return nil
	}
	return new(r.bit(column))
}

func (r *row) guid(column string) string {
	v := strings.ToLower(strings.Trim(userinput.Bare(r.text(column)), "{}"))
	if !event.IsGUID(v) {
		r.fail(column, "not a GUID")
	}
	return v
}

// errTwice is about a row whose key an earlier one has.
var errTwice = errors.New("an earlier row has the same id")
