package dirimport

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"

	"parley/internal/admin/adminapi"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory/bulk"
)

// MaxRows limits the rows that ReadAPI keeps in memory.
const MaxRows = 1_000_000

// ReadAPI reads a file and returns its rows in the form of the admin API, and the rows that cannot be read. Passwords
// stay as they are, because the pool creates the secrets; Options.Secret is not used.
func ReadAPI(ctx context.Context, f Format, r io.Reader, o Options) (rows []adminapi.ImportRow, bad []adminapi.ProblemRow, err error) {
	return readAPI(ctx, f, r, o, MaxRows)
}

func readAPI(ctx context.Context, f Format, r io.Reader, o Options, limit int) (rows []adminapi.ImportRow, bad []adminapi.ProblemRow, err error) {
	// The parser calls Secret immediately before it returns the row.
	password := ""
	o.Secret = func(_ event.Principal, p string) event.Secret {
		password = p
		return event.Secret{}
	}
	src, err := New(f, r, o)
	if err != nil {
		return nil, nil, err
	}
	for row, err := range src.Rows(ctx) {
		var re *RowError
		switch {
		case errors.As(err, &re):
			bad = append(bad, adminapi.ProblemRow{Line: re.Line, Error: re.Err.Error()})
		case err != nil:
			return nil, nil, err
		default:
			out := apiRow(row)
			if password != "" {
				p := password
				out.Password = &p
			}
			rows = append(rows, out)
		}
		password = ""
		if len(rows)+len(bad) > limit {
			return nil, nil, fmt.Errorf("the file has more than %d rows; import it in parts", limit)
		}
	}
	return rows, bad, nil
}

// apiRow converts a row into the form of the API.
func apiRow(r chat.ImportRow) adminapi.ImportRow {
	out := adminapi.ImportRow{Line: r.Line, Kind: string(r.Kind), Remove: r.Remove, Address: r.Address, ID: r.ID, MemberOf: r.MemberOf, Lenient: r.Lenient}
	for _, f := range []struct {
		has  chat.ImportFields
		from string
		to   **string
	}{{bulk.HasName, r.Name, &out.Name}, {bulk.HasUnit, r.Unit, &out.Unit}, {bulk.HasDisplayName, r.DisplayName, &out.DisplayName}, {bulk.HasEmail, r.Email, &out.Email},
		{bulk.HasDescription, r.Description, &out.Description}, {bulk.HasGivenName, r.GivenName, &out.GivenName}, {bulk.HasSurname, r.Surname, &out.Surname},
		{bulk.HasCompany, r.Company, &out.Company}} {
		if r.Has&f.has != 0 {
			*f.to = &f.from
		}
	}
	if r.Has&bulk.HasEnabled != 0 {
		out.Enabled = &r.Enabled
	}
	if r.Has&bulk.HasMembers != 0 {
		members := append([]string{}, r.Members...)
		out.Members = &members
	}
	return out
}

// BadRows returns the error for a file with rows that cannot be read. err may have more such rows, from the pool.
func BadRows(bad []adminapi.ProblemRow, rows int, err error) error {
	var p *adminapi.Problem
	if errors.As(err, &p) {
		bad = append(bad, p.Rows...)
	}
	slices.SortStableFunc(bad, func(x, y adminapi.ProblemRow) int { return cmp.Compare(x.Line, y.Line) })
	return &adminapi.Problem{Status: http.StatusBadRequest, Code: string(chat.CodeInvalid), Rows: bad,
		Detail: fmt.Sprintf("%d of %d rows are bad, nothing was changed; line %d: %s", len(bad), rows, bad[0].Line, bad[0].Error)}
}
