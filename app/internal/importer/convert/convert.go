// Package convert writes the file of `parley data convert`: what another chat system has, as an export file that `parley data import`
// takes (docs/administer/imports.md). A package for each system reads its data and hands the rows to a Writer, in any
// order.
//
// The same source gives the same bytes. Accounts, rooms and the names of files are held in memory; messages are sorted on disk.
package convert

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"parley/app/internal/importer/exportfile"
	"parley/internal/export/exportformat"
	"parley/internal/export/importids"
	"parley/internal/export/wordcheck"
	"parley/internal/text/addresslist"
	"parley/internal/text/sipaddr"
	"parley/log/event"
	"parley/projections/chat/directory/plan"
)

// Source reads the data of a system at a path.
type Source func(ctx context.Context, path string, w *Writer) error

// Options say what to convert.
type Options struct {
	From     string // the name of the system
	Path     string
	Domain   string // of the pool that will import the file
	Out      string // exportfile.Std: Stdout
	Stdout   io.Writer
	Progress func(unit string, done, total int64) // may be nil

	// GuestsUntil is the end date, in RFC 3339, of the guest accounts for the source's guests; empty: they get none.
	GuestsUntil string
}

// Result is what a conversion has written, and what not.
type Result struct {
	File    string         `json:"file"`
	Counts  map[string]int `json:"counts"` // rows of each kind
	LeftOut []Count        `json:"left_out"`
	Changed []Count        `json:"changed"`
	Notes   []string       `json:"notes"`

	Totals []exportformat.Total `json:"totals"` // of each kind: in the source = imported + skipped

	Contents *wordcheck.Contents `json:"contents,omitempty"` // nil: the source has no ContentReader
	Missing  []Count             `json:"missing,omitempty"`  // of those, what the file lacks for no known reason
}

// Run converts a source. After an error there is no file, and an earlier one of that name is as it was.
func Run(ctx context.Context, read Source, o Options) (res Result, err error) {
	w := &Writer{ctx: ctx, domain: strings.ToLower(o.Domain), progress: o.Progress, objects: newObjects(), files: map[event.FileID]*file{},
		replaced: map[place]*version{}, wrote: map[event.Principal]*period{}, began: time.Now(), report: newReport(),
		guestsUntil: o.GuestsUntil}
	w.content = contentCheck{
		ledger:       wordcheck.NewLedger(w.noteGap),
		sums:         map[event.RoomID]*exportformat.ExpectedSums{},
		mayLack:      map[place]string{},
		editsMayLack: map[place]string{},
	}
	if err := CheckDomain(w.domain); err != nil {
		return res, err
	}
	if w.progress == nil {
		w.progress = func(string, int64, int64) {}
	}
	if err := checkPaths(o.Path, o.Out); err != nil {
		return res, err
	}
	out, err := exportfile.Create(o.Out, o.Stdout)
	if err != nil {
		return res, err
	}
	if err := out.End(w.run(read, &o, exportformat.NewWriter(out.Line))); err != nil {
		return res, err
	}
	res = Result{File: o.Out, Counts: out.Counts, LeftOut: w.summed(true), Changed: w.summed(false), Notes: w.notes}
	w.content.ledger.Close()
	res.Contents, res.Missing = w.content.contents(), w.content.missing
	res.Totals, err = w.checkedTotals()
	return res, err
}

// CheckDomain refuses a name that cannot be the domain of addresses.
func CheckDomain(domain string) error {
	if _, ok := Address("user", domain); !ok || strings.ContainsAny(domain, "/:;?") {
		return fmt.Errorf("%q is not a domain; use the part of the pool's addresses after the @, such as contoso.test", domain)
	}
	return nil
}

// checkPaths refuses before the work what would fail after it, or would destroy the source.
func checkPaths(source, out string) error {
	from, err := os.Stat(source)
	if err != nil {
		return err
	}
	switch to, err := os.Stat(out); {
	case err != nil || out == exportfile.Std:
	case os.SameFile(from, to):
		return fmt.Errorf("%s is the source; write to another file", out)
	case !to.Mode().IsRegular():
		return fmt.Errorf("%s is not an ordinary file; name a file, or %s for standard output", out, exportfile.Std)
	}
	return nil
}

// Writer collects the rows of a source. It is for one goroutine.
type Writer struct {
	ctx      context.Context
	domain   string
	progress func(unit string, done, total int64)

	objects
	files       map[event.FileID]*file
	messages    *sorter
	replaced    map[place]*version // messages that others replace; nil until they are written
	wrote       map[event.Principal]*period
	began       time.Time
	noRights    bool
	guestsUntil string
	deferred    []func() error
	content     contentCheck
	report
}

func (w *Writer) run(read Source, o *Options, out *exportformat.Writer) (err error) {
	dir := filepath.Dir(o.Out) // the directory for temporary files is often small, or in memory
	if o.Out == exportfile.Std {
		dir = ""
	}
	if w.messages, err = newSorter(dir); err != nil {
		return err
	}
	w.Defer(w.messages.close)
	defer func() {
		for _, end := range slices.Backward(w.deferred) {
			err = errors.Join(err, end())
		}
	}()
	if err := read(w.ctx, o.Path, w); err != nil {
		return err
	}
	if err := w.endContentCheck(); err != nil {
		return err
	}
	if err := out.Put(&exportformat.Header{Domain: w.domain, Level: exportformat.All, Scope: []string{}, ConvertedFrom: o.From, Renumber: true, NoRights: w.noRights}); err != nil {
		return err
	}
	for _, write := range []func(*exportformat.Writer) error{w.writeObjects, w.writeFiles, w.writeMessages, w.writeReport} {
		if err := write(out); err != nil {
			return err
		}
	}
	totals, err := w.checkedTotals()
	if err != nil {
		return err
	}
	return out.EndWithTotals(totals)
}

// Domain returns the domain of the pool that will import the file.
func (w *Writer) Domain() string { return w.domain }

// GuestsUntil returns Options.GuestsUntil.
func (w *Writer) GuestsUntil() string { return w.guestsUntil }

// NoRights says that the source knows neither the settings nor the roles of its rooms, so no import takes them for the pool's.
func (w *Writer) NoRights() { w.noRights = true }

// Defer calls end when the file is written, or the conversion has failed. What files are read from must be open until then.
func (w *Writer) Defer(end func() error) { w.deferred = append(w.deferred, end) }

// Progress tells how much of the source is read, in any unit.
func (w *Writer) Progress(done, total int64) {
	if total > 0 {
		w.progress("per cent of the source read", min(done*100/total, 100), 100)
	}
}

// ID returns a GUID for an object that has none. It depends only on the parts, so it is the same in each conversion.
func ID(parts ...string) string { return importids.Converted(parts...) }

// Time returns a time as the file has it.
func Time(t time.Time) string { return event.Time(t.UnixNano()).String() }

// Address returns the principal for an address, with or without "sip:". A text without @ is a name in the domain.
func Address(text, domain string) (event.Principal, bool) {
	if !strings.Contains(text, "@") {
		text += "@" + domain
	}
	p := sipaddr.Principal(addresslist.Bare(text))
	return p, plan.IsUser(p)
}
