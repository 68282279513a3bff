// Package dirimport reads accounts, groups and organisational units from files that a directory service, such as Active
// Directory, has exported in CSV or LDIF. It returns them as rows for the command chat.ImportDirectory. A Listing
// reads the entries of an LDAP server by the same rules, and ReadPeople a list of people to invite.
//
// The package only parses, and its memory use is bounded. It opens no files and makes no requests. The rules of package
// chat decide what the rows change; chat.State.CheckImport checks the rows without changing anything.
package dirimport

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"
	"strings"
	"time"

	"parley/internal/text/sheet"
	"parley/internal/text/userinput"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory/bulk"
)

// Source provides the accounts, groups and units in a file as rows.
//
// Rows yields the rows in any order. After an error of type *RowError it continues; any other error is its last value.
type Source interface {
	Rows(ctx context.Context) iter.Seq2[chat.ImportRow, error]
}

// RowError says that a row cannot be read. Later rows can still be read.
type RowError struct {
	Line uint32 // first line of the row, from 1
	Err  error
}

// Error returns the line and the reason.
func (e *RowError) Error() string { return fmt.Sprintf("line %d: %v", e.Line, e.Err) }

// Unwrap returns the reason.
func (e *RowError) Unwrap() error { return e.Err }

// ErrTooLarge says that one row is larger than MaxRowBytes.
var ErrTooLarge = errors.New("the row is too large")

// MaxRowBytes limits the size of one row, and so the memory of a parser: a group with 100,000 members fits.
const MaxRowBytes = 16 << 20

// Options say how a file is read. The zero value reads plain files.
type Options struct {
	// Progress, if set, is called after each 1,000 rows and once at the end.
	Progress func(Progress)
	// Secret, if set, creates the secret of an account from a password. Without it a file with passwords is refused.
	Secret func(user event.Principal, password string) event.Secret
	// Encoding is the code page of a file that is neither UTF-8 nor UTF-16. Empty: the file is in one of these.
	Encoding string
	// Now is used to check whether an account has expired. nil: the system clock.
	Now func() time.Time
	// AddressFrom are the LDIF attributes that can have an account's SIP address. The first one with a value counts.
	// Empty: DefaultAddress.
	AddressFrom []string
	// HasAccount, if set, reports whether the pool has the entry with this id and name under an address. An entry of a
	// file that has several addresses then keeps that one.
	HasAccount func(ctx context.Context, address, id, name string) (bool, error)
	// HasAddress, if set, reports whether any account of the pool has an address. Such an account keeps its mail
	// address if a table has no column for it.
	HasAddress func(ctx context.Context, address string) (bool, error)
	// FindGroup, if set, is asked about the posixGroups of a file.
	FindGroup FindGroup
	// AllPeople says that the file has all people, so that a memberUid which names none of them means nobody.
	AllPeople bool
	// Base is the entry below which a Listing is read.
	Base string
	// Includes, if set, reports whether the person with this distinguished name belongs into a Listing.
	Includes func(name string) bool
	// Kind is the kind of CSV rows that do not name one. Empty: accounts.
	Kind bulk.Kind
	// Lenient ignores members of groups that are not in the directory. The groups of other directories may also have
	// computers as members.
	Lenient bool
	// Skipped, if set, is called for ignored entries, such as the computers and contacts of another directory.
	Skipped func(line uint32, why string)
	// Noted, if set, is called for what is missing from entries that are not ignored, such as a member of a group.
	// what is the same text for all cases of a kind; value may be empty.
	Noted func(line uint32, what, value string)
}

func (o *Options) now() time.Time {
	if o.Now != nil {
		return o.Now()
	}
	return time.Now()
}

func (o *Options) addressFrom() []string {
	if len(o.AddressFrom) > 0 {
		return o.AddressFrom
	}
	return DefaultAddress
}

// DefaultAddress are the LDIF attributes that can have SIP addresses: the attribute of Microsoft's server, one that may also
// have other addresses, and the e-mail address, which is the same in most organisations.
var DefaultAddress = []string{"msRTCSIP-PrimaryUserAddress", "proxyAddresses", "mail"}

// Progress says how much of a file was read.
type Progress struct {
	Bytes   int64
	Rows    int // that were yielded, also bad ones
	Entries int // records or table rows in the file. At the end, Entries + Implied = Rows + Merged + Skipped
	Skipped int // entries that are ignored
	Merged  int // entries that only continue the members of a group
	Implied int // rows for units that the file does not have
}

const progressEvery = 1000

// Format is a kind of file.
type Format string

// The formats.
const (
	FormatCSV  Format = "csv"
	FormatLDIF Format = "ldif"
)

// FormatOf guesses the format from a file's name.
func FormatOf(name string) (Format, error) {
	switch lower := strings.ToLower(name); {
	case strings.HasSuffix(lower, ".csv"):
		return FormatCSV, nil
	case strings.HasSuffix(lower, ".ldif"), strings.HasSuffix(lower, ".ldf"):
		return FormatLDIF, nil
	}
	return "", fmt.Errorf("%s: the name does not end in .csv or .ldif; give the format with --format", name)
}

// FormatIn guesses the format from the start of a file, or returns "".
func FormatIn(r io.Reader, encoding string) Format {
	text, err := userinput.NewReader(r, encoding)
	if err != nil {
		return ""
	}
	head, err := io.ReadAll(io.LimitReader(text, 4<<10))
	if err != nil {
		return ""
	}
	for line := range strings.Lines(string(head)) {
		line = strings.ToLower(userinput.Trim(line))
		if strings.HasPrefix(line, "dn:") || strings.HasPrefix(line, "version:") {
			return FormatLDIF
		}
		if line != "" && line[0] != '#' {
			break
		}
	}
	if sheet.HasHeader(head, isColumn) || isPastedList(head) {
		return FormatCSV
	}
	return ""
}

// New returns the rows of a file. They can be read once.
func New(f Format, r io.Reader, o Options) (Source, error) {
	switch f {
	case FormatCSV:
		return &source{r: r, o: o, read: readCSV}, nil
	case FormatLDIF:
		return &source{r: r, o: o, read: readLDIF}, nil
	}
	return nil, fmt.Errorf("format %q is neither %s nor %s", f, FormatCSV, FormatLDIF)
}

type source struct {
	r    io.Reader
	o    Options
	read func(*reading)
}

// Rows implements Source.
func (s *source) Rows(ctx context.Context) iter.Seq2[chat.ImportRow, error] {
	return func(yield func(chat.ImportRow, error) bool) {
		in := &reading{ctx: ctx, o: &s.o, yield: yield, tree: newTree()}
		in.r = &bounded{r: s.r}
		s.read(in)
		in.progress(true)
	}
}

// reading is the state of reading one file.
type reading struct {
	ctx   context.Context
	o     *Options
	r     *bounded
	yield func(chat.ImportRow, error) bool
	tree  *tree

	rows, entries, skips, merged, implied int // see Progress
	accounts, addressless                 int // people with and without an address
}

// text returns the file in UTF-8.
func (in *reading) text() (io.Reader, error) { return userinput.NewReader(in.r, in.o.Encoding) }

// failed adds what was attempted to an error, unless the error already names the place.
func (in *reading) failed(what string, err error) error {
	var f *userinput.Fault
	if errors.As(err, &f) {
		return err
	}
	return fmt.Errorf("%s: %w", what, err)
}

// wanted returns the attributes that are used here, in lower case.
func (in *reading) wanted() map[string]bool {
	out := map[string]bool{}
	syntax := []string{"dn", "version", "changetype", "control", "search", "result", "ref"}
	for _, name := range slices.Concat(syntax, entryAttributes, []string{"primarygrouptoken"}) {
		out[name] = true
	}
	for name := range offWhen {
		out[name] = true
	}
	for _, name := range slices.Concat(DefaultAddress, in.o.AddressFrom) {
		out[strings.ToLower(name)] = true
	}
	return out
}

// give yields a row, and reports whether more rows are wanted.
func (in *reading) give(row chat.ImportRow, err error) bool {
	if ctxErr := in.ctx.Err(); ctxErr != nil {
		in.yield(chat.ImportRow{}, ctxErr)
		return false
	}
	in.r.since = 0
	in.rows++
	if err == nil && row.Kind == bulk.KindUser {
		in.accounts++
	}
	in.progress(false)
	return in.yield(row, err)
}

func (in *reading) skip(line uint32, why string) {
	in.r.since = 0
	in.skips++
	if why == NoAddress {
		in.addressless++
	}
	if in.o.Skipped != nil {
		in.o.Skipped(line, why)
	}
}

// Notes about entries of a file.
const (
	noteCutAddress = "an address that goes on after ; or ?, so the account has only the first part; give each " +
		"address a value of its own"
	noteMemberURL = "a dynamic group whose memberURL cannot be evaluated in a file, so those members are not " +
		"imported; a directory sync evaluates it"
	noteNotInFile = "a member of a group that is not in the file, and is left out unless the pool has it"
	noteMember    = "a member of a group is left out: "
)

func (in *reading) note(line uint32, what, value string) {
	if in.o.Noted != nil {
		in.o.Noted(line, what, value)
	}
}

func (in *reading) progress(end bool) {
	if in.o.Progress != nil && (end || in.rows%progressEvery == 0) {
		in.o.Progress(Progress{
			Bytes: in.r.bytes, Rows: in.rows, Entries: in.entries,
			Skipped: in.skips, Merged: in.merged, Implied: in.implied,
		})
	}
}

// bounded returns an error if a row needs more than about MaxRowBytes.
type bounded struct {
	r     io.Reader
	bytes int64
	since int
}

// Read implements io.Reader.
func (b *bounded) Read(p []byte) (int, error) {
	if b.since > MaxRowBytes {
		return 0, ErrTooLarge
	}
	n, err := b.r.Read(p)
	b.bytes += int64(n)
	b.since += n
	return n, err
}

// Collect reads a source to its end. It returns the rows that can be read and the faults of the others. An error of
// another type ends it.
func Collect(ctx context.Context, s Source) (rows []chat.ImportRow, bad []chat.RowFault, err error) {
	for row, err := range s.Rows(ctx) {
		var re *RowError
		switch {
		case errors.As(err, &re):
			bad = append(bad, chat.RowFault{Line: re.Line, Text: re.Err.Error()})
		case err != nil:
			return nil, nil, err
		default:
			rows = append(rows, row)
		}
	}
	return rows, bad, nil
}

// setField sets a text field of a row by its column.
func setField(row *chat.ImportRow, name, value string) {
	var to *string
	var has bulk.Fields
	switch name {
	case "name":
		to, has = &row.Name, bulk.HasName
	case "unit":
		to, has = &row.Unit, bulk.HasUnit
	case "display_name":
		to, has = &row.DisplayName, bulk.HasDisplayName
	case "email":
		to, has = &row.Email, bulk.HasEmail
	case "description":
		to, has = &row.Description, bulk.HasDescription
	case "given_name":
		to, has = &row.GivenName, bulk.HasGivenName
	case "surname":
		to, has = &row.Surname, bulk.HasSurname
	case "company":
		to, has = &row.Company, bulk.HasCompany
	default:
		return
	}
	*to, row.Has = value, row.Has|has
}
