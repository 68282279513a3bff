// Package importer imports an export file into a pool. It reads the file three times: to check it on a copy of the
// state, to commit it, and to compare the pool with it.
package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"sync"

	"parley/internal/base/panics"
	"parley/internal/export/exportformat"
	"parley/internal/front/access/issuers"
	"parley/internal/front/access/whois"
	"parley/internal/text/plain"
	"parley/internal/views/auditindex"
	"parley/log/event"
	"parley/projections/chat"
	"parley/projections/chat/directory/bulk"
	"parley/projections/history"
	"parley/webfront/files"
	"parley/webfront/transfer/exporter"
)

// Target is the pool to import into.
type Target struct {
	// State returns the newest snapshot, which includes all commands that Submit has returned for.
	State func() *chat.State
	// Scratch returns a copy of it that the caller may change.
	Scratch func() *chat.State
	// Submit commits a command of the import in the name of Origin. Each command of an import has another step, and a
	// repeated import uses the same steps for the same commands.
	Submit  func(ctx context.Context, step string, c chat.Command) (chat.Outcome, error)
	Origin  chat.Origin
	History exporter.History
	// Timeline returns when it has the messages of State; nil: messages whose id is not above their room's newest are skipped.
	Timeline func(context.Context) (history.Timeline, error)
	Now      func() event.Time
	NewID    func() string
	Files    *files.Service // nil: a file with shared files is refused
	// Overwrite lets the add-ins, categories and rooms of a converted file replace those of the pool, as those of an export do.
	Overwrite bool
	// Hidden returns the hidden messages of a room with ids from first to last; nil: they are reported as removed.
	Hidden func(ctx context.Context, room event.RoomID, first, last uint64) ([]history.Message, error)
	// Log tells which rooms and groups were removed in the pool; nil: none. Index may be nil.
	Log   auditindex.Source
	Index *auditindex.Index
	// RecreateRemoved imports those too, and the removed accounts of an export. A room gets a new id.
	// The pool's own export restores them without it, with their old ids.
	RecreateRemoved bool
}

// The maximum number of bad rows in an error, and the number at which a check gives up.
const (
	maxBad  = 10_000
	tooMany = 10 * maxBad
)

// Import imports a file into a pool, without the rooms and messages that would breach a wall. First it tries all of it on a copy of the state: if a row is invalid nothing
// changes, and the error is a *chat.Refusal with all bad rows. Rows that change nothing lead to no event, so an import
// can be repeated, also to finish one that was interrupted. progress gets the number of rows done in each of the passes
// "check", "import" and "compare".
// If the last one finds messages or content missing, there is a result and an error.
func Import(ctx context.Context, file io.ReadSeeker, t Target, dryRun bool, progress func(pass string, rows int)) (exportformat.Result, error) {
	check := newCheck(t, progress)
	before := t.State()
	a, err := exportformat.NewReader(file)
	if err != nil {
		return exportformat.Result{}, refuse(err)
	}
	if check.removed, err = findRemoved(ctx, &t, &a.Header); err != nil {
		return exportformat.Result{DryRun: dryRun}, err
	}
	if a.Header.ConvertedFrom == "" || t.Overwrite {
		if check.fileRooms, err = findFileRooms(ctx, a, t, check.removed.successors); err != nil {
			return exportformat.Result{DryRun: dryRun}, err
		}
		if _, err := file.Seek(0, io.SeekStart); err != nil {
			return exportformat.Result{}, fmt.Errorf("read the export file again: %w", err)
		}
		if a, err = exportformat.NewReader(file); err != nil {
			return exportformat.Result{}, refuse(err)
		}
	}
	err = check.run(ctx, a)
	if err == nil && check.accounts.disablesGuests() { // that decides which rooms become conversations
		check, err = check.checkAgain(ctx, file, versionPlan{})
	}
	if err == nil && !check.planner.isEmpty() {
		check, err = check.checkAgain(ctx, file, check.planner.versionPlan)
	}
	if err != nil {
		return exportformat.Result{DryRun: dryRun}, err
	}
	last := check
	lowered, err := check.judge(before)
	if err != nil {
		return exportformat.Result{DryRun: dryRun}, err
	}
	if !dryRun && check.res.Events > 0 {
		if a, err = exportformat.ReadAgain(file); err != nil {
			return exportformat.Result{}, err
		}
		last = &pass{name: "import", t: t, progress: progress, walled: check.walled, fileRooms: check.fileRooms}
		last.removed, last.accounts.admittedGuests = check.removed, check.accounts.admittedGuests
		last.versions, last.defaultKeepDays = check.versions, check.defaultKeepDays
		if err := last.run(ctx, a); err != nil {
			return last.res, Stopped("import", last.done(), check.res.Rows, "rows", err)
		}
	}
	last.noteNewAccounts()
	last.noteFrozen(before, check.state)
	last.noteOpenings(before, check.state)
	last.res.Coverage = lowered
	last.res.Duplicates = whois.Warnings(whois.NewDuplicates(before, check.state))
	last.res.Tokens = issuers.OutlastingTokens(t.Log, before, check.state)
	if t.Timeline != nil {
		if err := last.compare(ctx, file, check.state); err != nil {
			return last.res, fmt.Errorf("compare the pool with the file; repeat the import to try again: %w", err)
		}
	}
	res := last.res
	res.Totals = last.totals()
	if res.Events, res.DryRun, res.Notes = check.res.Events, dryRun, last.notes.all; dryRun {
		return res, lacksContent(res.Rooms, "nothing is imported, and the file differs from the source")
	}
	return res, incomplete(res.Rooms)
}

// Stopped says how far work of several commands came before an error.
func Stopped(work string, done, all int, things string, err error) error {
	what := fmt.Sprintf("the %s stopped after %d of %d %s; repeat it to complete it", work, done, all, things)
	return prefixed(what, err)
}

// atLine names the row at which an import has stopped.
func atLine(line uint32, err error) error { return prefixed(fmt.Sprint("line ", line), err) }

// prefixed begins an error with some words. A refusal gets them in its own text, which is all that callers are told.
func prefixed(what string, err error) error {
	var f *chat.Refusal
	if !errors.As(err, &f) {
		return fmt.Errorf("%s: %w", what, err)
	}
	told := *f
	told.Text = what + ": " + f.Text
	return &told
}

// inFlight is the maximum number of commands about rooms and their messages that are submitted at the same time.
const inFlight = 16

// pass is one reading of the file.
type pass struct {
	name     string
	t        Target
	state    *chat.State // for the check; nil: the pool's
	dry      bool
	progress func(string, int)

	res   exportformat.Result
	bad   []chat.RowFault
	first *chat.Refusal
	from  string
	guest string // the product that the file was converted from; empty: it is an export
	notes notes

	dependents dependents // of a check

	renumber, noRights bool // see Header

	// defaultKeepDays is the pool's from before the import: the file's own default does not change its categories.
	defaultKeepDays uint64

	// mu guards what concurrent commands change: res.Offset, the counts of messages in res, failed and open.
	mu      panics.Mutex
	failed  error
	open    map[uint32]bool // first rows of the commands that are submitted and not committed
	next    uint32          // the row that is read next
	flights sync.WaitGroup
	slots   chan struct{}

	dir       directoryRows
	people    peopleRows
	accounts  accountCheck
	fileRooms fileRooms
	rules     fileRules
	authors   authors
	guarded   guardedAuthors
	grants    grants
	hollow    hollowUnits
	walled    walled
	removed   removed
	groups    fileGroups
	edited    map[event.Time]bool // the times of the versions that the file's corrections replace
	planner   *versionPlanner     // of a check
	versions  versionPlan
	hidden    map[event.RoomID]map[history.Place]bool // see isHidden
	incoming  incoming
	round     round
	pace      pace
	sources   sources
	content   contentCheck
	ids       exportformat.IDs
	lastStage string

	inFile          map[event.Principal]bool // see isInFile
	conversations   map[string]bool          // the lists of people whose direct conversation is a row of the file
	notedCategories []event.CategoryID       // see noteNoNewcomers
}

func newCheck(t Target, progress func(pass string, rows int)) *pass {
	check := &pass{name: "check", t: t, state: t.Scratch(), dry: true, progress: progress, walled: newWalled(),
		planner: newVersionPlanner(), dependents: newDependents()}
	check.defaultKeepDays = check.state.Policies().DefaultKeepDays()
	check.accounts.admittedGuests = map[event.Principal][]string{}
	return check
}

// checkAgain checks the file again, with the guests that this check has found, and with a plan for older versions.
func (p *pass) checkAgain(ctx context.Context, file io.ReadSeeker, versions versionPlan) (*pass, error) {
	if _, err := file.Seek(0, io.SeekStart); err != nil {
		return nil, fmt.Errorf("read the export file again: %w", err)
	}
	a, err := exportformat.NewReader(file)
	if err != nil {
		return nil, refuse(err)
	}
	again := newCheck(p.t, p.progress)
	again.removed, again.fileRooms, again.versions = p.removed, p.fileRooms, versions
	again.accounts.admittedGuests = p.accounts.admittedGuests
	return again, again.run(ctx, a)
}

func (p *pass) now() *chat.State {
	if p.state != nil {
		return p.state
	}
	return p.t.State()
}

// run reads the whole file.
func (p *pass) run(ctx context.Context, a *exportformat.Reader) error {
	p.guest, p.renumber, p.noRights = plain.Truncate(a.Header.ConvertedFrom, 40), a.Header.Renumber, a.Header.NoRights
	p.people.exported = a.Header.At
	p.content = newContentCheck()
	p.rules = newFileRules(&a.Header)
	p.sources = sources{rows: map[event.RoomID]int{}, leftOut: map[event.RoomID]int{}, skipped: map[string]int{}}
	p.from, p.ids = a.Header.Domain, exportformat.NewIDs()
	p.slots, p.open = make(chan struct{}, inFlight), map[uint32]bool{}
	p.res = exportformat.Result{Counts: map[string]int{}, Source: a.Header.Domain, AsOf: a.Header.Offset,
		ConvertedFrom: p.guest}
	p.groups, p.edited = fileGroups{}, map[event.Time]bool{}
	p.conversations = map[string]bool{}
	p.hidden = map[event.RoomID]map[history.Place]bool{}
	maps.Copy(p.ids.Rooms, p.removed.filled)
	maps.Copy(p.ids.Rooms, p.removed.successors)
	p.noteWalls(a.Header.Walls)
	for _, note := range a.Header.Omitted.Notes() {
		p.notes.add(note)
	}
	next, stop := exportformat.ReadAhead(a)
	defer stop()
	for len(p.bad) < tooMany {
		row, err := next()
		if err == nil && exportformat.Stage(row.Kind) >= 0 {
			p.res.Counts[row.Kind]++ // a.Counts is ahead, and belongs to another goroutine
		}
		if err == nil {
			err = ctx.Err()
		}
		amongMessages := row.Kind == exportformat.RowExpected && p.lastStage == exportformat.RowMessage
		if err == nil && row.Kind != p.lastStage && !amongMessages {
			if row.Kind != exportformat.RowFormerAddress || p.lastStage != exportformat.RowUser { // these are imported together
				err = p.flush(ctx, p.lastStage)
			}
			p.lastStage = row.Kind
		}
		if errors.Is(err, io.EOF) {
			err = p.flush(ctx, p.lastStage)
			if err == nil {
				break
			}
		}
		if err == nil {
			err = p.take(ctx, row)
			p.noteRules(row.Value)
			if p.dry {
				p.dependents.addRow(row)
			}
		}
		if err != nil {
			p.flights.Wait()
			return refuse(err)
		}
		p.res.Rows++
		p.next = row.Line + 1
		p.progress(p.name, p.done())
	}
	stop()
	err := p.addUp()
	if err == nil && len(p.bad) == 0 {
		err = p.takeTotals(a.Lines, a.Totals)
	}
	if err == nil && len(p.bad) > 0 {
		err = p.refusal()
	}
	return err
}

// done returns how many rows are done. Those after them are not, except for some that are imported at the same time.
func (p *pass) done() int {
	first := p.next
	p.mu.Lock()
	for line := range p.open {
		first = min(first, line)
	}
	p.mu.Unlock()
	for _, rows := range [][]chat.ImportRow{p.dir.rows, p.dir.members} {
		if len(rows) > 0 {
			first = min(first, rows[0].Line)
		}
	}
	if len(p.people.users) > 0 {
		first = min(first, p.people.users[0].line)
	}
	if len(p.grants.users) > 0 {
		first = min(first, p.grants.line)
	}
	if len(p.round.batches) > 0 {
		first = min(first, p.round.batches[0].lines[0])
	}
	return max(int(first)-firstRow, 0)
}

// firstRow is the line of the first row, after the header.
const firstRow = 2

// refuse turns an error of the file into a refusal.
func refuse(err error) error {
	if errors.Is(err, exportformat.ErrDamaged) {
		return chat.Refuse(chat.CodeInvalid, "%v", err)
	}
	return err
}

// refusal returns an error with all bad rows.
func (p *pass) refusal() error {
	byLine := func(x, y chat.RowFault) int { return cmp.Compare(x.Line, y.Line) }
	slices.SortStableFunc(p.bad, byLine)
	p.bad = slices.CompactFunc(p.bad, func(x, y chat.RowFault) bool { return x.Line == y.Line })
	f := *p.first
	own, summaries := p.dependents.split(p.bad, p.hasObject)
	f.Rows = summed(own)
	if f.Rows[0].Rule != f.Rule { // the first line was not the first to be refused
		f.Rule, f.Principal = f.Rows[0].Rule, ""
	}
	f.Text = fmt.Sprintf("%d of %d rows are bad, nothing was changed; line %d: %s",
		len(own), p.res.Rows, f.Rows[0].Line, f.Rows[0].Text)
	f.Rows = append(f.Rows, summaries...)
	slices.SortStableFunc(f.Rows, byLine)
	f.Rows = f.Rows[:min(len(f.Rows), maxBad)]
	return &f
}

// maxAlike is how many rows with the same fault are listed. Each message of a missing room has the same one.
const maxAlike = 10

// collapsedLines maps the lines of more than maxAlike faults with one text to the first of them.
func collapsedLines(bad []chat.RowFault) map[uint32]uint32 {
	alike := map[string][]uint32{}
	for _, f := range bad {
		alike[f.Text] = append(alike[f.Text], f.Line)
	}
	listedAt := map[uint32]uint32{}
	for _, f := range bad {
		if lines := alike[f.Text]; len(lines) > maxAlike {
			listedAt[f.Line] = lines[0]
		}
	}
	return listedAt
}

// summed replaces the faults of collapsed lines by the first of them, which then counts the others.
func summed(bad []chat.RowFault) (out []chat.RowFault) {
	listedAt, count := collapsedLines(bad), map[uint32]int{}
	for _, first := range listedAt {
		count[first]++
	}
	for _, f := range bad {
		if n := count[f.Line]; n > 0 {
			f.Text += fmt.Sprintf(" (the same in %d later lines)", n-1)
		} else if listedAt[f.Line] != 0 {
			continue
		}
		out = append(out, f)
	}
	return out
}

// fault records an invalid row. During the import it ends the pass.
func (p *pass) fault(line uint32, err error) error {
	var f *chat.Refusal
	if !errors.As(err, &f) {
		return err
	}
	if !p.dry {
		return atLine(line, err)
	}
	if f.Code == chat.CodeUnavailable {
		return err
	}
	if p.first == nil {
		p.first = f
	}
	p.dependents.addRefusal(line, f)
	if len(f.Rows) > 0 {
		p.bad = append(p.bad, f.Rows...)
	} else {
		p.bad = append(p.bad, chat.RowFault{Line: line, Text: f.Text, Rule: f.Rule})
	}
	return nil
}

// give decides a command on the copy, or commits it. line is the line of its row, for errors.
func (p *pass) give(ctx context.Context, line uint32, c chat.Command) error {
	if p.state == nil {
		p.submitted(line)
		out, err := p.t.Submit(ctx, step(line, c), c)
		return p.landed(line, out, err)
	}
	if err := p.fold(c); err != nil && !p.walled.takesRoom(c, err) {
		if f, ok := err.(*chat.Refusal); ok {
			f.Rows = nil // their lines are positions in the command
		}
		return p.fault(line, err)
	}
	return nil
}

// step identifies a command by its place in the file. A counter of commands would not do, because rows that change
// nothing lead to no command.
func step(line uint32, c chat.Command) string {
	// The id of the command is made of this text. It must stay the same, or a repeated import would take effect twice.
	what := fmt.Sprintf("*chat.%s line %d", reflect.TypeOf(c).Elem().Name(), line)
	if d, ok := c.(*chat.ImportDirectory); ok && d.Rows[0].Has&bulk.HasMembers != 0 {
		what += " members" // the groups of these lines were submitted before, without members
	}
	if d, ok := c.(*chat.ImportDirectory); ok && len(d.Rows[0].Joining) > 0 {
		what += " from " + d.Rows[0].Joining[0] // see inParts
	}
	if f, ok := c.(*chat.ImportFormerAddresses); ok {
		what += " " + string(f.List[0].User) // see pass.author
	}
	if m, ok := c.(*chat.ImportMessages); ok && m.Sifted {
		what += fmt.Sprintf(" after %d", m.After) // a repeated import has other messages at this line
	}
	return what
}

func (p *pass) fold(c chat.Command) error {
	n, err := Try(p.state, p.t.Origin, c, p.t.Now(), p.t.NewID)
	p.res.Events += n
	return err
}

// Try decides a command on the caller's state, applies its events, and counts them. It leaves losses to
// chat.JudgeImport.
func Try(s *chat.State, o chat.Origin, c chat.Command, now event.Time, newID func() string) (events int, err error) {
	at := max(now, s.At())
	o.ID = event.CommandID{} // do not look for duplicates
	d, err := chat.Decide(s, chat.Request{Origin: o.Forced(), Command: c}, chat.Env{At: at, NewID: newID})
	if err != nil {
		return 0, err
	}
	if err := s.FoldDrafts(d.Events, at); err != nil {
		// The refusal is not wrapped, or the import would report it as a bad row and go on.
		return 0, fmt.Errorf("%w: the events of %T do not fit the state: %s", chat.ErrInternal, c, err.Error())
	}
	return len(d.Events), nil
}

func (p *pass) submitted(line uint32) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.open[line] = true
}

func (p *pass) landed(line uint32, out chat.Outcome, err error) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if err == nil {
		delete(p.open, line)
	} else if p.failed == nil {
		p.failed = atLine(line, err)
	}
	p.res.Offset = max(p.res.Offset, out.Offset)
	return p.failed
}

// launch submits a command that may run in parallel with similar ones.
func (p *pass) launch(ctx context.Context, line uint32, c chat.Command) error {
	if p.state != nil {
		return p.give(ctx, line, c)
	}
	return p.fly(ctx, line, func() (chat.Outcome, error) { return p.t.Submit(ctx, step(line, c), c) })
}

// fly runs submit beside the pass.
func (p *pass) fly(ctx context.Context, line uint32, submit func() (chat.Outcome, error)) error {
	p.submitted(line)
	p.slots <- struct{}{}
	p.flights.Go(func() {
		defer func() { <-p.slots }()
		var out chat.Outcome
		err := panics.InRequest(ctx, func() (err error) {
			out, err = submit()
			return err
		})
		_ = p.landed(line, out, err) // flush returns the error
	})
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.failed
}

// flush ends a kind of row: it submits the collected rows and waits for the commands in flight.
func (p *pass) flush(ctx context.Context, kind string) error {
	var err error
	switch kind {
	case exportformat.RowUser, exportformat.RowFormerAddress:
		err = p.people.flush(ctx, p)
	case exportformat.RowGroup, exportformat.RowUnit:
		err = p.dir.flush(ctx, p)
	case exportformat.RowGrant:
		err = p.grants.flush(ctx, p)
	case exportformat.RowFile:
		err = p.incoming.whole(p)
	case exportformat.RowMessage:
		err = p.messages(ctx)
	}
	p.flights.Wait()
	p.mu.Lock()
	defer p.mu.Unlock()
	return cmp.Or(err, p.failed)
}

// take turns a row into commands, or collects it for flush.
func (p *pass) take(ctx context.Context, row exportformat.Row) error {
	if row.Bad != "" {
		return p.fault(row.Line, chat.Refuse(chat.CodeInvalid, "%s", row.Bad))
	}
	s := p.now()
	if p.guest != "" {
		if err := p.hollow.check(s, &p.ids, row.Value); err != nil {
			return p.fault(row.Line, err)
		}
	}
	var c chat.Command
	var err error
	switch v := row.Value.(type) {
	case *exportformat.Unit:
		p.dir.unit(p, row.Line, v)
		return nil
	case *exportformat.User:
		return p.people.user(p, row.Line, v)
	case *exportformat.FormerAddress:
		return p.people.former(p, row.Line, v)
	case *exportformat.Group:
		p.dir.group(p, row.Line, v)
		return nil
	case *exportformat.Grant:
		return p.grants.add(ctx, p, row.Line, v)
	case *exportformat.Expected:
		return p.expected(row.Line, v)
	case *exportformat.File:
		if p.guest != "" {
			p.content.sums[v.ID] = v.SHA256
		}
		if p.walled.hasRoom(exportformat.Mapped(p.ids.Rooms, v.Room)) {
			return nil
		}
		if p.removed.hasRoom(v.Room) {
			p.skipFileOfRemovedRoom(v)
			return nil
		}
		return p.file(ctx, row.Line, v)
	case *exportformat.Message:
		return p.message(ctx, row.Line, v)
	case *exportformat.Source:
		p.sources.counted = append(p.sources.counted, row)
	case *exportformat.Status:
		p.status(s, v)
	case *exportformat.Note:
		return p.note(row.Line, v)
	case *exportformat.Room:
		return p.takeRoom(ctx, row.Line, v)
	case *exportformat.Policy:
		c, err = p.policy(s, v)
	case *exportformat.Configuration:
		c, err = p.configuration(s, v)
	case *exportformat.Compliance:
		c, err = p.compliance(s, v)
	case *exportformat.Endpoint:
		c = &chat.SetEndpoint{Address: v.Address, DisplayName: v.DisplayName,
			Restores: p.guest == "" && p.authors.hasAccount(v.Address)}
	case *exportformat.Notice:
		c, err = p.notice(s, v)
	case *exportformat.AddIn:
		c = p.addIn(s, v)
	case *exportformat.Category:
		c, err = p.category(s, v)
	}
	if err != nil {
		return p.fault(row.Line, err)
	}
	if c == nil {
		return nil
	}
	return p.give(ctx, row.Line, c)
}
