package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/shell"
	"parley/app/internal/cli/verbs"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/dirimport"
	"parley/projections/chat/directory/bulk"
	"parley/projections/chat/roles"
)

// directoryImport is one run of `user import`, `group import` or `ou import`.
type directoryImport struct {
	a       *app
	words   string
	kind    bulk.Kind
	changes shell.ChangeFlags
	options dirimport.Options
	format  string
	dryRun  bool
}

func (a *app) directoryImportCmd(object string) *cobra.Command {
	d := &directoryImport{a: a, words: object + " import", kind: bulk.Kind(object)}
	cmd := &cobra.Command{
		Use:   "import FILE",
		Short: "Import accounts, groups and units from a CSV or LDIF file",
		Long: "Import accounts, groups and organisational units from a CSV or LDIF file; - is standard input.\n" +
			"If one row is bad, nothing changes. An import can be repeated, even after an interruption.\n\n" +
			"A CSV file begins with a header row. Columns: " + strings.Join(dirimport.Columns, ", ") + ". " +
			"Rows without a kind are of kind " + object + ". Fields without a column stay as they are; " +
			"an empty cell clears the field.\n\n" + shell.RoleNeeded(roles.UserChange),
		Args: cobra.ExactArgs(1),
	}
	fs := cmd.Flags()
	for i := range verbs.ImportOptions {
		o := &verbs.ImportOptions[i]
		switch o.Name {
		case "format":
			fs.StringVar(&d.format, o.Name, "", strings.Replace(shell.Help(o), "format", "`FORMAT`", 1))
			a.Must(cmd.RegisterFlagCompletionFunc(o.Name, cobra.FixedCompletions(o.Values, cobra.ShellCompDirectiveNoFileComp)))
		case "encoding":
			fs.StringVar(&d.options.Encoding, o.Name, "", encodingHelp)
		case "lenient":
			fs.BoolVar(&d.options.Lenient, o.Name, false, shell.Help(o))
		case "all-people":
			fs.BoolVar(&d.options.AllPeople, o.Name, false, shell.Help(o))
		case "address-from":
			fs.StringSliceVar(&d.options.AddressFrom, o.Name, nil, strings.Replace(shell.Help(o), "attributes", "`ATTRIBUTES`", 1))
		case "dry-run":
			fs.BoolVar(&d.dryRun, o.Name, false, shell.Help(o))
		}
	}
	d.changes.Add(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		d.changes.WhatIf = d.changes.WhatIf || d.dryRun
		err := d.run(cmd.Context(), args[0])
		if errors.As(err, new(shell.UsageError)) {
			return err
		}
		return shell.Failed(d.words+" "+args[0], err)
	}
	return cmd
}

func (d *directoryImport) run(ctx context.Context, file string) error {
	format := dirimport.Format(d.format)
	if format == "" {
		var err error
		if format, err = dirimport.FormatOf(file); err != nil {
			if format = d.formatIn(file); format == "" {
				return shell.Usagef("%s: %w", d.words, err)
			}
		}
	} else if o := verbs.ImportOptions[0]; !slices.Contains(o.Values, d.format) {
		return shell.Usagef("%s: --format %q is not one of %s", d.words, d.format, strings.Join(o.Values, ", "))
	}
	c, err := d.a.Client()
	if err != nil {
		return err
	}
	accounts := poolAccounts{client: c}
	d.options.HasAccount, d.options.HasAddress = accounts.has, accounts.hasAddress
	groups := poolGroups{client: c}
	d.options.FindGroup = groups.find
	rows, bad, err := d.read(ctx, format, file)
	if err != nil {
		return err
	}
	req := d.changes.Request(http.MethodPost, adminapi.ImportDirectory{Rows: rows}, "directory", "import")
	if len(bad) > 0 { // nothing will be changed; the pool checks the other rows, so that all errors are shown together
		req.Query = map[string][]string{"what_if": {"true"}}
	}
	req.Unconfirmed = d.a.Unconfirmed(d.words)
	var res adminapi.DirectoryImported
	p := d.a.Progress(d.words)
	err = importStream(ctx, c, req, p, int64(len(rows)), &res)
	p.Done()
	if len(bad) > 0 {
		err = dirimport.BadRows(bad, len(rows)+len(bad), err)
	}
	if err != nil {
		return d.withLenient(err, rows)
	}
	if d.a.JSON {
		return d.a.Emit(res)
	}
	if res.Coverage != nil && res.WhatIf {
		d.a.Warn(*res.Coverage...)
	}
	if res.Duplicates != nil {
		d.a.Warn(*res.Duplicates...)
	}
	if res.Tokens != nil {
		d.a.Warn(*res.Tokens...)
	}
	if res.Walls != nil {
		d.a.Warn(*res.Walls...)
	}
	if d.changes.WhatIf {
		d.a.Say("what if: %d rows are good and would lead to %d changes", res.Rows, res.Changed)
		return nil
	}
	if res.Unconfirmed != "" {
		req.Unconfirmed(res.Unconfirmed)
	}
	d.a.Say("%d rows, %d changes (event %d)", res.Rows, res.Changed, res.Offset)
	return nil
}

// formatIn guesses the format of a file from its content, because spreadsheets also save tables as .txt.
func (d *directoryImport) formatIn(file string) dirimport.Format {
	f, err := os.Open(file)
	if err != nil {
		return ""
	}
	defer f.Close() //nolint:errcheck // nothing was written
	return dirimport.FormatIn(f, d.options.Encoding)
}

// withLenient adds the option --lenient to an error about missing members of groups.
func (d *directoryImport) withLenient(err error, rows []adminapi.ImportRow) error {
	var p *adminapi.Problem
	if d.options.Lenient || !errors.As(err, &p) {
		return err
	}
	missing := map[uint32]bool{}
	for _, r := range p.Rows {
		missing[r.Line] = r.Rule == "D3" // named principals must exist
	}
	if slices.ContainsFunc(rows, func(r adminapi.ImportRow) bool { return r.Members != nil && len(*r.Members) > 0 && missing[r.Line] }) {
		return fmt.Errorf("%w; --lenient skips group members that match no account or group", err)
	}
	return err
}

// read reads the file. It returns the rows in the form of the API, and the rows that cannot be read.
func (d *directoryImport) read(ctx context.Context, format dirimport.Format, file string) ([]adminapi.ImportRow, []adminapi.ProblemRow, error) {
	in := io.NopCloser(d.a.Stdin)
	size := int64(0)
	if file != "-" {
		f, err := os.Open(file)
		if err != nil {
			return nil, nil, err
		}
		if info, err := f.Stat(); err == nil {
			size = info.Size()
		}
		in = f
	}
	defer in.Close() //nolint:errcheck // nothing was written
	p := d.a.Progress(d.words + ": read")
	defer p.Done()
	o := d.options
	o.Kind = d.kind
	var report importReport
	o.Progress = func(at dirimport.Progress) {
		report.totals = at
		p.Count(at.Bytes, size, "bytes")
	}
	o.Skipped = func(line uint32, why string) { report.skipped.add(line, why, "") }
	o.Noted = report.notes.add
	rows, bad, err := dirimport.ReadAPI(ctx, format, in, o)
	if !d.a.Quiet {
		for _, line := range report.lines(err == nil && len(bad) == 0) {
			fmt.Fprintf(d.a.Stderr, "parley: %s: %s\n", d.words, line)
		}
	}
	return rows, bad, withEncoding(err)
}

// importReport says what an import leaves out of a file.
type importReport struct {
	totals         dirimport.Progress
	skipped, notes occurrences
}

// occurrences counts cases by their text, in the order in which the texts first occur.
type occurrences []occurrence

type occurrence struct {
	text  string
	count int
	line  uint32 // of the first case
	value string // of the first case; may be empty
}

func (o *occurrences) add(line uint32, text, value string) {
	at := slices.IndexFunc(*o, func(known occurrence) bool { return known.text == text })
	if at < 0 {
		at = len(*o)
		*o = append(*o, occurrence{text: text, line: line, value: value})
	}
	(*o)[at].count++
}

// lines returns one line for each reason. If entries are skipped in a file that is good otherwise, the totals follow.
func (r *importReport) lines(good bool) []string {
	var lines []string
	for _, skip := range r.skipped {
		text := fmt.Sprintf("line %d is ignored: %s", skip.line, skip.text)
		if skip.count > 1 {
			text = fmt.Sprintf("%d entries are ignored, the first in line %d: %s", skip.count, skip.line, skip.text)
		}
		if skip.text == dirimport.NoAddress {
			text += "; --address-from names another attribute that has it, such as userPrincipalName"
		}
		lines = append(lines, text)
	}
	for _, note := range r.notes {
		text := fmt.Sprintf("line %d: %s", note.line, note.text)
		if note.count > 1 {
			text = fmt.Sprintf("%d times, first in line %d: %s", note.count, note.line, note.text)
		}
		if note.value != "" {
			text += fmt.Sprintf(": %.1000q", note.value)
		}
		lines = append(lines, text)
	}
	if t := r.totals; good && t.Skipped > 0 {
		text := fmt.Sprintf("%d entries: %d imported, %d skipped", t.Entries, t.Rows-t.Implied+t.Merged, t.Skipped)
		if t.Implied > 0 {
			text += fmt.Sprintf("; %d more rows are units that the entries are in", t.Implied)
		}
		lines = append(lines, text)
	}
	return lines
}

// importStream sends an import, and shows how it goes.
func importStream(ctx context.Context, c *apiclient.Client, req apiclient.Request, p *shell.Progress, rows int64, res any) error {
	retried := func(err error) { p.Hint("%v; the import goes on with the next node", err) }
	return c.Import(ctx, req, rows, p.Pass, retried, res)
}
