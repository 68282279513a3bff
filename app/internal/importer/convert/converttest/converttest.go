// Package converttest runs a conversion in tests, and reads the file that it has written.
package converttest

import (
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"parley/app/internal/importer/convert"
	"parley/internal/export/exportformat"
)

// Domain is the domain that the conversions are for.
const Domain = "contoso.test"

// File is the result of a conversion, with the rows of its file.
type File struct {
	convert.Result
	Units      []exportformat.Unit
	Users      []exportformat.User
	Former     []exportformat.FormerAddress
	Groups     []exportformat.Group
	AddIns     []exportformat.AddIn
	Categories []exportformat.Category
	Rooms      []exportformat.Room
	Files      []exportformat.File
	Messages   []exportformat.Message
	Sources    []exportformat.Source
	Statuses   []exportformat.Status
}

// Try converts a source. If that fails, it checks that no file is left.
func Try(t testing.TB, read convert.Source, path string) (convert.Result, error) {
	t.Helper()
	dir := t.TempDir()
	res, err := convert.Run(t.Context(), read, convert.Options{From: "test", Path: path, Domain: Domain, Out: filepath.Join(dir, "out.jsonl")})
	if left, unread := os.ReadDir(dir); unread != nil || err != nil && len(left) > 0 || len(left) > 1 {
		t.Errorf("the conversion has left %v behind (%v)", left, errors.Join(err, unread))
	}
	return res, err
}

// Convert converts a source, and fails the test unless a whole file is written.
func Convert(t testing.TB, read convert.Source, path string) *File {
	t.Helper()
	res, err := Try(t, read, path)
	if err != nil {
		t.Fatal(err)
	}
	in, err := os.Open(res.File)
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close() //nolint:errcheck // it was only read
	r, err := exportformat.NewReader(in)
	if err != nil {
		t.Fatal(err)
	}
	for rows := []any(nil); ; {
		row, err := r.Next()
		if errors.Is(err, io.EOF) {
			return &File{res, only[exportformat.Unit](rows), only[exportformat.User](rows), only[exportformat.FormerAddress](rows), only[exportformat.Group](rows),
				only[exportformat.AddIn](rows), only[exportformat.Category](rows), only[exportformat.Room](rows), only[exportformat.File](rows), only[exportformat.Message](rows),
				only[exportformat.Source](rows), only[exportformat.Status](rows)}
		}
		if err != nil || row.Bad != "" {
			t.Fatalf("line %d: %s %v", row.Line, row.Bad, err)
		}
		rows = append(rows, row.Value)
	}
}

// WantTotals fails the test unless so many things of each kind are imported and skipped, and each reason has an
// example. Kinds of which the source has none are not named.
func (f *File) WantTotals(t testing.TB, want map[string][2]int) {
	t.Helper()
	got := map[string][2]int{}
	for _, total := range f.Totals {
		if total.Source != 0 {
			got[total.What] = [2]int{total.Imported, total.Skipped}
		}
	}
	if !maps.Equal(got, want) {
		t.Errorf("imported and skipped: %v, want %v; left out: %v", got, want, f.LeftOut)
	}
	for _, c := range f.LeftOut {
		if len(c.Examples) == 0 {
			t.Errorf("%s: %s: there is no example", c.What, c.Why)
		}
	}
}

// only returns the rows of one kind.
func only[Row any](rows []any) (out []Row) {
	for _, row := range rows {
		if v, ok := row.(*Row); ok {
			out = append(out, *v)
		}
	}
	return out
}

// Counted returns counts by "what: why".
func Counted(counts []convert.Count) map[string]int {
	out := map[string]int{}
	for _, c := range counts {
		out[c.What+": "+c.Why] = c.N
	}
	return out
}
