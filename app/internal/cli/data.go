package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/shell"
	"parley/app/internal/cli/verbs"
	"parley/app/internal/importer/exportfile"
	"parley/internal/base/class"
	"parley/internal/export/exportformat"
	"parley/internal/text/plain"
	"parley/internal/text/userinput"
	"parley/projections/chat/roles"
)

func (a *app) dataCmd() *cobra.Command {
	return shell.Group("data", "Export and import users, categories, rooms and messages", a.dataExportCmd(), a.dataImportCmd(), a.dataConvertCmd())
}

// fileName returns the file of a verb: the argument, or --file-name as in Microsoft's cmdlets.
func fileName(cmd *cobra.Command, args []string, flag string) (string, error) {
	switch {
	case len(args) == 1 && flag == "":
		return args[0], nil
	case len(args) == 0 && flag != "":
		return flag, nil
	case flag != "":
		return "", shell.Usagef("%s: FILE is given twice, as an argument and with --file-name", cmd.CommandPath())
	}
	return "", shell.Usagef("%s: no FILE given; use %s for standard input or output", cmd.CommandPath(), exportfile.Std)
}

// dataExport is one run of `data export`.
type dataExport struct {
	a       *app
	file    string
	report  string
	disable bool
	changes shell.ChangeFlags
}

func (a *app) dataExportCmd() *cobra.Command {
	d := &dataExport{a: a}
	text := map[string]*textFlag{}
	var files bool
	cmd := &cobra.Command{
		Use:   "export FILE",
		Short: "Export users, categories, rooms and messages to a file",
		Long:  shell.RoleNeeded(roles.DataExport),
		Args:  cobra.MaximumNArgs(1),
	}
	fs := cmd.Flags()
	for i := range verbs.ExportOptions {
		switch o := &verbs.ExportOptions[i]; {
		case o.Name == "disable-exported-nodes":
			fs.BoolVar(&d.disable, o.Name, false, shell.Help(o))
		case o.Name == "files":
			fs.BoolVar(&files, o.Name, true, shell.Help(o))
		case o.Name == "force":
			fs.BoolVar(&d.changes.Force, o.Name, false, shell.Help(o))
		default:
			text[o.Name] = &textFlag{kind: o.Value, many: o.Kind == verbs.Words}
			fs.Var(text[o.Name], o.Name, shell.Help(o))
			shell.AcceptAlso(fs, o.Name, o.Also)
		}
	}
	a.Must(cmd.RegisterFlagCompletionFunc("level", cobra.FixedCompletions(verbs.Levels, cobra.ShellCompDirectiveNoFileComp)))
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		if d.file, err = fileName(cmd, args, text["file-name"].String()); err != nil {
			return err
		}
		d.report = text["report"].String()
		q := url.Values{}
		for i := range verbs.ExportOptions {
			o := &verbs.ExportOptions[i]
			if (o.Name == "level" || o.Name == "since") && fs.Changed(o.Name) {
				v, err := o.Check(text[o.Name].String())
				if err != nil {
					return shell.Usagef("%s: --%s %w", cmd.CommandPath(), o.Name, err)
				}
				q.Set(o.Key(), fmt.Sprint(v))
			}
		}
		categories := text["category"].texts
		if d.disable && slices.ContainsFunc(categories, userinput.NamesNothing) {
			return shell.Usagef("%s: --category is empty, so nothing was exported or disabled; give it a value, "+
				"or leave it out to disable all rooms", cmd.CommandPath())
		}
		if s := userinput.Split(categories); s != nil {
			q["scope"] = s
		}
		if d.disable {
			if err := a.Confirm(&d.changes, "Disable every room of the export afterwards?"); err != nil {
				return fmt.Errorf("data export: %w", err)
			}
		}
		if err := a.askForFiles(cmd.Context(), q, files); err != nil {
			return shell.Failed("data export", err)
		}
		return shell.Failed("data export", d.run(cmd.Context(), q))
	}
	return cmd
}

func (d *dataExport) run(ctx context.Context, q url.Values) error {
	c, err := d.a.Client()
	if err != nil {
		return err
	}
	stdout := d.a.Stdout
	if !shell.Terminal(stdout) { // a file keeps its bytes
		stdout = shell.Unguarded(stdout)
	}
	out, err := exportfile.Create(d.file, stdout)
	if err != nil {
		return err
	}
	p := d.a.Progress("data export")
	err = c.Stream(ctx, apiclient.Get(q, "data", "export"), func(line []byte) error {
		p.Count(int64(out.Rows), 0, "rows")
		return out.Line(line)
	})
	p.Done()
	if err == nil && !out.Complete {
		err = class.Errorf(apiclient.ErrUnavailable, "the node ended the export before its last row; try again")
	}
	if err = out.End(err); err != nil {
		return err
	}
	if len(out.Walls) > 0 {
		d.a.Warn(fmt.Sprintf("the file does not carry the information barriers %q; put them up in the other pool "+
			"after the import, before its users come", out.Walls))
	}
	for _, n := range out.Omitted.Notes() {
		d.a.Warn(fmt.Sprintf("%s (%d in all): %s", n.What, n.Count, n.Reason))
	}
	disabled := 0
	if d.disable {
		disabled = len(out.Rooms)
		if err := d.disableRooms(ctx, c, out.Rooms); err != nil {
			return err
		}
	}
	if d.report != "" {
		result := exportformat.Result{Counts: out.Counts}
		if err := exportfile.Report(d.report, "Export", d.file, time.Now(), result, nil); err != nil {
			return err
		}
	}
	if d.file == exportfile.Std {
		return nil // a message would become part of the export
	}
	if d.a.JSON {
		return d.a.Emit(map[string]any{"file": d.file, "rows": out.Rows, "bytes": out.Bytes, "counts": out.Counts, "disabled_rooms": disabled})
	}
	d.a.Say("%s: %d rows, %d bytes%s", d.file, out.Rows, out.Bytes, exportfile.Summary(out.Counts))
	return nil
}

// disableRooms disables the exported rooms. Rooms that are already disabled do not change.
func (d *dataExport) disableRooms(ctx context.Context, c *apiclient.Client, rooms []string) error {
	p := d.a.Progress("disable rooms")
	defer p.Done()
	for i, id := range rooms {
		p.Count(int64(i), int64(len(rooms)), "rooms")
		req := d.changes.Request(http.MethodPatch, map[string]any{"disabled": true}, "rooms", id)
		req.Unconfirmed = d.a.Unconfirmed("data export")
		if err := c.Do(ctx, req, nil); err != nil {
			return fmt.Errorf("the export is complete, but room %s and those after it were not disabled: %w", id, err)
		}
	}
	return nil
}

func (a *app) dataImportCmd() *cobra.Command {
	var changes shell.ChangeFlags
	file, report := textFlag{kind: "FILE"}, textFlag{kind: "FILE"}
	var dryRun, overwrite, recreate bool
	cmd := &cobra.Command{
		Use:   "import FILE",
		Short: "Import a file that `parley data export` or `parley data convert` has written",
		Long:  shell.RoleNeeded(roles.DataImport),
		Args:  cobra.MaximumNArgs(1),
	}
	fs := cmd.Flags()
	for i := range verbs.DataImportOptions {
		switch o := &verbs.DataImportOptions[i]; o.Name {
		case "file-name":
			fs.Var(&file, o.Name, shell.Help(o))
		case "report":
			fs.Var(&report, o.Name, shell.Help(o))
		case "recreate-removed":
			fs.BoolVar(&recreate, o.Name, false, shell.Help(o))
		case "overwrite":
			fs.BoolVar(&overwrite, o.Name, false, shell.Help(o))
		case "dry-run":
			fs.BoolVar(&dryRun, o.Name, false, shell.Help(o))
		}
	}
	changes.Add(cmd)
	fs.StringVar(&changes.Reason, verbs.Reason.Name, "",
		"`TEXT` for the request for four-eyes approval, if the import gives held messages another author")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		name, err := fileName(cmd, args, file.String())
		if err != nil {
			return err
		}
		changes.WhatIf = changes.WhatIf || dryRun
		query := url.Values{}
		if overwrite {
			query.Set("overwrite", "true")
		}
		if recreate {
			query.Set("recreate_removed", "true")
		}
		if report.String() != "" {
			if err := exportfile.CheckReport(report.String()); err != nil {
				return fmt.Errorf("data import %s: nothing is imported: %w", name, err)
			}
		}
		res, err := a.importFile(cmd.Context(), name, query, &changes)
		if report.String() != "" {
			if reportErr := exportfile.Report(report.String(), "Import", name, time.Now(), res, err); err == nil {
				err = reportErr
			}
		}
		if err == nil {
			return a.sayImported(res)
		}
		err = fmt.Errorf("data import %s: %w", name, shell.Explain(err))
		if len(res.Rooms) > 0 { // it is the proof that has failed
			return cmp.Or(a.sayImported(res), err)
		}
		return err
	}
	return cmd
}

func (a *app) sayImported(res exportformat.Result) error {
	if res.DryRun {
		a.Warn(res.Coverage...)
	}
	a.Warn(res.Duplicates...)
	a.Warn(res.Tokens...)
	if a.JSON {
		return a.Emit(res)
	}
	if res.DryRun {
		a.Say("what if: %d rows are good and would lead to %d events%s", res.Rows, res.Events, exportfile.Summary(res.Counts))
	} else {
		a.Say("%d rows, %d events (the last is %d), %d messages were there already%s", res.Rows, res.Events, res.Offset, res.Present, exportfile.Summary(res.Counts))
	}
	for _, n := range res.Notes {
		a.Say("%s", plain.Line(exportfile.Sentence(n)))
	}
	for _, t := range res.Totals {
		a.Say("%s", plain.Line(exportfile.Sum(t, res.DryRun)))
	}
	a.sayRooms(res)
	return nil
}

// roomsShown is how many rooms are printed. The report and --json have all.
const roomsShown = 30

// sayRooms prints the two sides of the rooms, those that differ first.
func (a *app) sayRooms(res exportformat.Result) {
	if len(res.Rooms) == 0 || a.Quiet {
		return
	}
	rooms := exportfile.WorstFirst(res)
	a.Table("ROOM IN MESSAGES FIRST LAST SHA-256 RESULT", func(row func(...any)) {
		for _, r := range rooms[:min(len(rooms), roomsShown)] {
			row(r.Name, "source", r.Source.Messages, exportfile.Brief(r.Source.First), exportfile.Brief(r.Source.Last), fmt.Sprintf("%.16s", r.Source.SHA256), "")
			row("", "pool", r.Pool.Messages, exportfile.Brief(r.Pool.First), exportfile.Brief(r.Pool.Last),
				fmt.Sprintf("%.16s", r.Pool.SHA256), exportfile.Verdict(r, res.DryRun))
		}
	})
	if n := len(rooms) - roomsShown; n > 0 {
		a.Say("and %d more rooms; --report FILE and --json have all", n)
	}
	a.Say("%s", exportfile.Total(res))
	if res.ConvertedFrom != "" {
		for _, line := range exportfile.ContentSums(res.Contents, exportfile.FilesOfOtherSize(res.Notes)) {
			a.Say("%s", line)
		}
	}
}

func (a *app) importFile(ctx context.Context, name string, query url.Values, changes *shell.ChangeFlags,
) (res exportformat.Result, err error) {
	c, err := a.Client()
	if err != nil {
		return res, err
	}
	if name == exportfile.Std {
		temp, err := exportfile.Keep(a.Stdin)
		if err != nil {
			return res, err
		}
		defer os.Remove(temp) //nolint:errcheck // it is in the directory for temporary files
		name = temp
	}
	p := a.Progress("data import")
	defer p.Done()
	rows, err := exportfile.Count(name, p.Bytes("read"))
	if err != nil {
		return res, err
	}
	req := changes.Request(http.MethodPost, nil, "data", "import")
	req.Unconfirmed = a.Unconfirmed("data import")
	req.Upload = func() (io.ReadCloser, error) { return exportfile.Open(name, p.Bytes("send")) }
	maps.Copy(query, req.Query)
	req.Query = query
	if err := importStream(ctx, c, req, p, rows, &res); err != nil {
		return res, err
	}
	if res.Unconfirmed != "" {
		req.Unconfirmed(res.Unconfirmed)
	}
	return res, nil
}
