package admin

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/base/panics"
	"parley/internal/export/exportformat"
	"parley/internal/front/access/apart"
	"parley/internal/front/access/issuers"
	"parley/internal/front/access/whois"
	"parley/internal/front/answer"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory/bulk"
	"parley/projections/chat/roles"
	"parley/webfront/admin/core"
	"parley/webfront/transfer/exporter"
	"parley/webfront/transfer/importer"
)

// maxArchive is the maximum size of an export file to be imported, in bytes. It is stored in a temporary file while it
// is checked.
const maxArchive = 64 << 30

var importReason = core.Param{Name: core.Reason.Name,
	Doc: "the reason of the request for four-eyes approval, if the import gives held messages another author"}

// roomsInResult limits the length of the result's line.
const roomsInResult = 1000

// comparedRoom is a line of progress with a room that is not in the result.
type comparedRoom struct {
	adminapi.ImportProgress
	Room *exportformat.Comparison `json:"room"`
}

// failedProof is the last line of progress of an import whose comparison has failed. It has the notes and totals.
type failedProof struct {
	adminapi.ImportProgress
	Result *exportformat.Result `json:"result"`
}

func (a *API) dataRoutes() []core.Route {
	return []core.Route{
		{Method: "GET", Path: "/data/export", Right: roles.DataExport, Recorded: true, Lines: true, Handle: a.exportData,
			Summary: "Export users, categories, rooms and messages to a file (/help/spec/export-format)",
			Params: []core.Param{{Name: "level", Values: exportformat.Levels(), Doc: "what to export; default all"},
				{Name: "scope", Many: true, Doc: "only these categories, their rooms and messages",
					Exists: objects.FoundBy(objects.FindCategory)},
				{Name: "start_date", Kind: "date-time", Doc: "only messages posted at or after this time"},
				{Name: "files", Kind: "boolean", Default: true,
					Doc: "also export the files that these messages link to"}}},
		{Method: "POST", Path: "/data/import", Right: roles.DataImport, Imports: true, Upload: true,
			Lines: true, Out: exportformat.Result{}, MaxBody: maxArchive, Handle: a.importData,
			Params: []core.Param{core.WhatIf, importReason, {Name: "overwrite", Kind: "boolean",
				Doc: "add-ins, categories and rooms of a converted file replace those with their id or name"},
				{Name: "recreate_removed", Kind: "boolean",
					Doc: "also import the rooms, groups and exported accounts that were removed in this pool"}},
			Summary: "Import an export file as a whole or not at all; answers with lines of progress, then the result or a problem with all bad rows. It can be repeated"},
	}
}

func (a *API) exportData(w http.ResponseWriter, r *http.Request) error {
	s, q := a.Pool.State(), r.URL.Query()
	var sel exporter.Selection
	var err error
	if sel.Level, err = exportformat.ParseLevel(q.Get("level")); err != nil {
		return err
	}
	if sel.Since, err = objects.ParseTime("start_date", q.Get("start_date")); err != nil {
		return err
	}
	for _, name := range q["scope"] {
		c, err := objects.FindCategory(s, name)
		if err != nil {
			return err
		}
		sel.Scope = append(sel.Scope, c.ID)
	}
	switch files := q.Get("files"); {
	case files == "false":
	case a.Files != nil:
		sel.Files = a.Files
	case files == "true":
		return chat.Refuse(chat.CodeUnavailable, "this node does not have the files that users share; ask another one")
	}
	if err := a.core.RecordRead(r, dataExportScope(s, &sel)); err != nil {
		return err
	}
	if sel.ImportedDirect, err = a.core.Recipients().ImportedConversations(r.Context(), s.Offset()); err != nil {
		return err
	}
	sel.Candidates = func(rooms []event.RoomID) (auditindex.IDs, error) {
		return a.Index.Messages(r.Context(), a.Log, s, rooms, event.Query{From: sel.Since})
	}
	out := answer.NewStream(w)
	sel.Timeline, sel.Hidden = a.Timeline, a.hidden(s)
	return out.End(exporter.Export(r.Context(), s, a.History, sel, out.Line))
}

func (a *API) importData(w http.ResponseWriter, r *http.Request) error {
	if err := answer.RefuseForm(r); err != nil {
		return err
	}
	file, sum, err := a.spool(r.Body)
	if err != nil {
		return err
	}
	defer file.Close() // the file is deleted already
	o, err := a.core.Origin(r, sum)
	if err != nil {
		return err
	}
	o.Screening = chat.ScreenNothing
	out := answer.NewStream(w)
	target := importer.Target{State: a.Pool.State, Scratch: a.Pool.Scratch, Origin: o, History: a.History,
		Timeline: a.Timeline, Now: a.Now, NewID: a.NewID, Files: a.Files,
		Overwrite: r.URL.Query().Get("overwrite") == "true",
		Hidden:    a.hidden(a.Pool.State()),
		Log:       a.Log, Index: a.Index, RecreateRemoved: r.URL.Query().Get("recreate_removed") == "true",
		Submit: func(ctx context.Context, step string, c chat.Command) (chat.Outcome, error) {
			return a.core.Persist(ctx, chat.Request{Origin: core.PartOrigin(o.Forced(), step), Command: c})
		}}
	res, err := importer.Import(r.Context(), file, target, core.AsksWhatIf(r), progress(out))
	if guarded, ok := errors.AsType[*importer.NeedsApproval](err); ok && !core.AsksWhatIf(r) {
		o.Reason = strings.TrimSpace(r.URL.Query().Get(importReason.Name))
		err = a.core.Ask(r.Context(), w, o, guarded.Command)
	}
	a.recordRefusedInStream(r, err)
	compared := len(res.Rooms) > 0
	for ; len(res.Rooms) > roomsInResult || len(res.Rooms) > 0 && err != nil; res.Rooms = res.Rooms[1:] {
		compared := comparedRoom{adminapi.ImportProgress{Pass: "compare", Rows: res.Rows}, &res.Rooms[0]}
		if err := out.Add(compared); err != nil {
			return out.End(err)
		}
	}
	if err != nil && compared {
		if err := out.Add(failedProof{adminapi.ImportProgress{Pass: "compare", Rows: res.Rows}, &res}); err != nil {
			return out.End(err)
		}
	}
	if err != nil {
		return out.End(err)
	}
	if !res.DryRun {
		res.Unconfirmed = a.core.Confirmed(r.Context(), w, res.Offset)
		res.Warnings = core.WarningsInTrailers(w)
	}
	return out.Object(res)
}

// recordRefusedInStream records err if it is a refusal, which does not reach serve once a stream has begun. Call it
// before the next line is written: the client may have gone.
func (a *API) recordRefusedInStream(r *http.Request, err error) {
	if ask, ok := r.Context().Value(core.AskedKey{}).(core.Asked); ok {
		a.core.RecordRefused(*ask.Route, r, ask.Caller, err)
	}
}

// progress returns a function that writes the progress of an import from time to time.
func progress(s *answer.Stream) func(pass string, rows int) {
	next := time.Now().Add(progressEvery)
	return func(pass string, rows int) {
		if now := time.Now(); now.After(next) {
			next = now.Add(progressEvery)
			// If the client has gone, the request's context ends.
			_ = s.Object(adminapi.ImportProgress{Pass: pass, Rows: rows})
		}
	}
}

// spool copies a body into a deleted temporary file, so that it can be read several times. It also returns the hash, because
// the same key with another file is another import.
func (a *API) spool(body io.Reader) (*os.File, []byte, error) {
	dir, free := "", uint64(math.MaxInt64)
	if a.Spool != nil {
		dir, free = a.Spool()
	}
	f, err := os.CreateTemp(dir, "parley-import-*")
	if err != nil {
		return nil, nil, fmt.Errorf("store the export file while it is checked: %w", err)
	}
	most := &io.LimitedReader{R: body, N: int64(free / 2)} // its content needs at least as much again
	sum := sha256.New()
	err = os.Remove(f.Name())
	if err == nil {
		_, err = io.Copy(io.MultiWriter(f, sum), most)
	}
	if err == nil && most.N == 0 {
		err = chat.Refuse(chat.CodeTooLarge, "the export file needs more than half of the %d MiB that are free on the disk of this node; make room, or import it in pieces", free>>20)
	}
	if err == nil {
		_, err = f.Seek(0, io.SeekStart)
	}
	if err != nil {
		f.Close() //nolint:errcheck // the first error counts
		return nil, nil, fmt.Errorf("store the export file while it is checked: %w", err)
	}
	return f, sum.Sum(nil), nil
}

// maxImport is the maximum size of an import of the directory in bytes. 200,000 accounts fit.
const maxImport = 256 << 20

func (a *API) directoryRoutes() []core.Route {
	return []core.Route{{Method: "POST", Path: "/directory/import", Right: roles.UserChange, Imports: true,
		In: adminapi.ImportDirectory{}, Out: adminapi.DirectoryImported{}, Lines: true,
		Params: []core.Param{core.WhatIf}, MaxBody: maxImport,
		Summary: "Create, change and remove accounts, groups and units, all of them or none; answers with lines of progress, then the result or a problem with all bad rows", Handle: a.importDirectory}}
}

// row converts the row for the rules.
func (a *API) row(s *chat.State, r *adminapi.ImportRow) (chat.ImportRow, error) {
	out := chat.ImportRow{Line: r.Line, Kind: chat.ImportKind(objects.Lower(r.Kind)), Remove: r.Remove, Address: r.Address, ID: objects.Lower(r.ID), MemberOf: r.MemberOf, Lenient: r.Lenient}
	for _, f := range []struct {
		from *string
		to   *string
		has  chat.ImportFields
	}{{r.Name, &out.Name, bulk.HasName}, {r.Unit, &out.Unit, bulk.HasUnit}, {r.DisplayName, &out.DisplayName, bulk.HasDisplayName},
		{r.Email, &out.Email, bulk.HasEmail}, {r.Description, &out.Description, bulk.HasDescription}, {r.GivenName, &out.GivenName, bulk.HasGivenName},
		{r.Surname, &out.Surname, bulk.HasSurname}, {r.Company, &out.Company, bulk.HasCompany}} {
		if f.from != nil {
			*f.to, out.Has = *f.from, out.Has|f.has
		}
	}
	if r.Enabled != nil {
		out.Enabled, out.Has = *r.Enabled, out.Has|bulk.HasEnabled
	}
	if r.Members != nil {
		out.Members, out.Has = *r.Members, out.Has|bulk.HasMembers
	}
	u := event.Principal("")
	if r.Address != "" {
		var err error
		if u, err = objects.Address(s, r.Address); err != nil {
			return out, err
		}
		out.Address = u.Address()
	}
	if r.Password != nil {
		var err error
		names := event.UserInfo{
			DisplayName: out.DisplayName, Email: out.Email, GivenName: out.GivenName, Surname: out.Surname,
		}
		if out.Secret, err = a.core.Env.Secret(s, u, &names, *r.Password); err != nil {
			return out, err
		}
	}
	return out, nil
}

func (a *API) importDirectory(w http.ResponseWriter, r *http.Request) error {
	sum := sha256.New() // of the bytes as they come: to write a long list again, only to hash it, takes a second
	r.Body = struct {
		io.Reader
		io.Closer
	}{io.TeeReader(r.Body, sum), r.Body}
	c := new(adminapi.ImportDirectory)
	if err := answer.Read(r, c); err != nil {
		return err
	}
	o, err := a.core.Origin(r, sum.Sum(nil))
	if err != nil {
		return err
	}
	out := answer.NewStream(w)
	res, err := a.importRows(r, o, c.Rows, progress(out))
	if err != nil {
		a.recordRefusedInStream(r, err)
		return out.End(a.core.Readable(err))
	}
	res.Unconfirmed = a.core.Confirmed(r.Context(), w, res.Offset)
	return out.Object(res)
}

// importRows checks all rows on a copy of the state, then commits them.
func (a *API) importRows(
	r *http.Request, o chat.Origin, in []adminapi.ImportRow, progress func(pass string, rows int),
) (adminapi.DirectoryImported, error) {
	out := adminapi.DirectoryImported{Rows: len(in), WhatIf: core.AsksWhatIf(r)}
	s := a.Pool.State()
	rows := make([]chat.ImportRow, 0, len(in))
	var bad []chat.RowFault
	for i := range in {
		row, err := a.row(s, &in[i])
		if err != nil {
			bad = append(bad, chat.RowFault{Line: in[i].Line, Text: err.Error()})
		} else {
			rows = append(rows, row)
		}
		progress("read", i)
	}
	if len(bad) > 0 {
		var more *chat.Refusal
		if errors.As(s.CheckImport(rows), &more) { // to report all bad rows at once
			bad = append(bad, more.Rows...)
			slices.SortStableFunc(bad, func(x, y chat.RowFault) int { return cmp.Compare(x.Line, y.Line) })
		}
		f := chat.Refuse(chat.CodeInvalid, "%d of %d rows are bad, nothing was changed; line %d: %s", len(bad), len(in), bad[0].Line, bad[0].Text)
		f.Rows = bad
		return out, f
	}
	// The check finds all bad rows; the steps, tried meanwhile, count the changes.
	checked := make(chan error, 1)
	go func() { checked <- panics.InRequest(r.Context(), func() error { return s.CheckImport(rows) }) }()
	steps := importer.Directory(rows)
	scratch := a.Pool.Scratch()
	done := 0
	for _, step := range steps {
		n, err := importer.Try(scratch, o, step, a.Now(), a.NewID)
		if err != nil {
			return out, cmp.Or(<-checked, err)
		}
		out.Changed += n
		done += len(step.Rows)
		progress("check", done)
	}
	lines := apart.Report(scratch, apart.Moves(s, scratch))
	lines = append(lines, apart.ReportOpenings(s, scratch, core.ViewerOf(r))...)
	if len(lines) > 0 {
		out.Walls = &lines
	}
	if duplicates := whois.Warnings(whois.NewDuplicates(s, scratch)); len(duplicates) > 0 {
		out.Duplicates = &duplicates
	}
	if tokens := issuers.OutlastingTokens(a.Log, s, scratch); len(tokens) > 0 {
		out.Tokens = &tokens
	}
	warnings, refusal := chat.JudgeImport(&o, s, scratch, a.Now())
	if len(warnings) > 0 {
		out.Coverage = &warnings
	}
	if err := cmp.Or(<-checked, refusal); err != nil || out.WhatIf {
		return out, err
	}
	o = o.Forced() // the steps are judged together
	done = 0
	for i, step := range steps {
		res, err := a.core.Persist(r.Context(),
			chat.Request{Origin: core.PartOrigin(o, strconv.Itoa(i)), Command: step})
		if err != nil {
			if i > 0 {
				err = importer.Stopped("import", complete(rows, steps[i:]), len(rows), "rows", err)
			}
			return out, err
		}
		out.Offset = max(out.Offset, res.Offset)
		done += len(step.Rows)
		progress("import", done)
	}
	return out, nil
}

// complete returns how many rows have no part in the commands that are left.
func complete(rows []chat.ImportRow, left []*chat.ImportDirectory) (n int) {
	open := map[uint32]bool{}
	for _, c := range left {
		for i := range c.Rows {
			open[c.Rows[i].Line] = true
		}
	}
	for i := range rows {
		if !open[rows[i].Line] {
			n++
		}
	}
	return n
}

// dataExportScope is the scope of GET /data/export.
func dataExportScope(s *chat.State, sel *exporter.Selection) event.Disclosure {
	scope := event.Disclosure{Since: sel.Since}
	for room := range s.Rooms() {
		if slices.Contains(sel.Scope, room.Info.Category) {
			scope.Rooms = append(scope.Rooms, room.ID)
		}
	}
	if len(sel.Scope) > 0 && len(scope.Rooms) == 0 {
		return scope
	}
	scope.Messages = sel.Level == exportformat.All || sel.Level == exportformat.Content
	scope.Details = sel.Level == exportformat.All || sel.Level == exportformat.RoomDirectory
	scope.Files = scope.Messages && sel.Files != nil
	return scope
}
