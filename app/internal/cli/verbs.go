package cli

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/shell"
	"parley/app/internal/cli/show"
	"parley/app/internal/cli/verbs"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/text/userinput"
	"parley/log/event"
)

// objectCmds returns the commands of the verbs table, and other commands of the same groups.
func (a *app) objectCmds() []*cobra.Command {
	more := map[string][]*cobra.Command{
		"user":  {a.directoryImportCmd("user"), userInviteCommand(&a.Shell), userEraseCommand(&a.Shell)},
		"group": {a.directoryImportCmd("group")}, "ou": {a.directoryImportCmd("ou")},
		"directory": {a.directorySyncCmd()}, "wall": {a.wallProveCmd()}, "supervision": {a.supervisionProveCmd()},
		"config": {a.configCheckCmd(), a.configReferenceCmd()}, "admin token": {a.tokenNewCmd()},
		"token": {ownTokenCommand(&a.Shell)},
		"pool": {a.poolInitCmd(), a.poolStatusCmd(), a.poolTopCmd(), a.poolAddCmd(),
			a.poolRemoveCmd(),
			a.poolVoteCmd("promote", "Make a standby a voter"),
			a.poolVoteCmd("demote", "Make a voter a standby"),
			a.poolVotersCmd(), a.poolTransferCmd(), a.poolDrainCmd(), a.poolCanaryCmd(), a.poolRestartCmd(),
			a.poolBalanceCmd(), a.poolRecoverCmd(), a.poolRejoinCmd(), poolKeyCommand(&a.Shell),
			a.poolRenewCmd(), a.poolDNSCmd(), a.poolUpgradeCmd(), a.poolResumeCmd()},
	}
	groups := map[string]*cobra.Command{}
	var top []*cobra.Command
	for _, g := range append([]verbs.Group{{Words: "pool", Short: "Make a pool and manage its nodes"}}, verbs.Groups()...) {
		outer, word, nested := strings.Cut(g.Words, " ")
		if !nested {
			word = outer
		}
		c := shell.Group(word, g.Short, more[g.Words]...)
		groups[g.Words] = c
		if nested {
			groups[outer].AddCommand(c)
		} else {
			top = append(top, c)
		}
	}
	for _, v := range verbs.All() {
		if !strings.Contains(v.Words, " ") {
			top = append(top, a.verbCmd(v))
			continue
		}
		groups[v.Object()].AddCommand(a.verbCmd(v))
	}
	return top
}

// verbRun is one run of a verb.
type verbRun struct {
	a       *app
	v       *verbs.Verb
	cmd     *cobra.Command
	changes shell.ChangeFlags
	given   map[string]func() (any, error) // the value to send for each option of the table

	argOption *textFlag // the option that can replace the argument
	allJobs   bool      // the option --all of `pool jobs`
}

// verbCmd returns the command of a verb.
func (a *app) verbCmd(v verbs.Verb) *cobra.Command {
	cmd := &cobra.Command{Use: v.Use(), Short: v.Short, Long: shell.LongHelp(&v)}
	r := &verbRun{a: a, v: &v, cmd: cmd, given: map[string]func() (any, error){}}
	switch v.Arg {
	case verbs.Nothing:
		cmd.Args = cobra.NoArgs
	case verbs.Several:
		cmd.Args = cobra.ArbitraryArgs
	default:
		cmd.Args = cobra.MaximumNArgs(1)
	}
	if v.Arg != verbs.Nothing {
		what := "another way to give the argument `" + v.ArgWord + "`"
		if v.ArgFind != "" && v.Arg != verbs.Fresh {
			what += ": " + v.ArgFind
		}
		r.argOption = &textFlag{kind: v.ArgWord, many: v.Arg == verbs.Several && v.Changes()}
		cmd.Flags().Var(r.argOption, v.ArgFlag, what)
		if v.Arg != verbs.Fresh && (v.Arg != verbs.Several || v.Changes()) { // not the words of a search
			cmd.ValidArgsFunction = a.completeNames(map[bool]string{false: v.Object(), true: "room"}[v.ArgWord == "ROOM"])
		}
	}
	for i := range v.Options {
		r.option(&v.Options[i])
	}
	if v.Path == jobsPath {
		cmd.Flags().BoolVar(&r.allJobs, "all", false, "on a terminal, also list the housekeeping jobs")
	}
	if v.Changes() {
		r.changes.Add(cmd)
	}
	if !v.Removes() {
		shell.AllowEmpty(cmd)
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error { return r.run(cmd.Context(), args) }
	return cmd
}

// textFlag is the value of an option. The help shows kind as the type of the value.
type textFlag struct {
	kind  string
	many  bool // the option may be repeated with other values
	texts []string
}

func (f *textFlag) Set(text string) error {
	if !f.many {
		f.texts = nil
	}
	f.texts = append(f.texts, text)
	return nil
}

// Collects implements shell.Collector.
func (f *textFlag) Collects() bool { return f.many }

func (f *textFlag) Type() string { return f.kind }

func (f *textFlag) String() string { return strings.Join(f.texts, ",") }

// option adds an option of the table to the command.
func (r *verbRun) option(o *verbs.Option) {
	fs := r.cmd.Flags()
	if o.Name == "force" { // all changes have this option
		r.given[o.Name] = func() (any, error) { return r.changes.Force, nil }
		r.changes.ForceHelp = o.Help
		return
	}
	shell.MapField(r.cmd, o.Key(), o.Name)
	if o.Also != "" {
		shell.AcceptAlso(fs, o.Name, o.Also)
	}
	switch o.Kind {
	case verbs.Flag, verbs.Switch:
		p := fs.Bool(o.Name, false, shell.Help(o))
		r.given[o.Name] = func() (any, error) { return *p != o.Inverse, nil }
	case verbs.Words:
		p := &textFlag{kind: o.Value, many: true}
		fs.Var(p, o.Name, shell.Help(o))
		r.given[o.Name] = func() (any, error) { return append([]string{}, userinput.Split(p.texts)...), nil }
	case verbs.Names, verbs.Numbers:
		p := &textFlag{kind: o.Value, many: true}
		fs.Var(p, o.Name, shell.Help(o))
		r.given[o.Name] = func() (any, error) {
			values, err := o.CheckEach(p.texts)
			if err != nil {
				return nil, shell.Usagef("%s: --%s %w", r.cmd.CommandPath(), o.Name, err)
			}
			return values, nil
		}
	case verbs.List:
		add := fs.StringArray(o.Name+"-add", nil, "add `"+o.Value+"` to the "+o.Help)
		remove := fs.StringArray(o.Name+"-remove", nil, "remove `"+o.Value+"` from the "+o.Help)
		only := "use `" + o.Value + "` as the whole list of " + o.Help
		if o.Min == 0 {
			only += "; \"\" for none"
		}
		set := fs.StringArray(o.Name+"-set", nil, only)
		r.given[o.Name] = func() (any, error) {
			c := objects.ListChange{Add: userinput.Split(*add), Remove: userinput.Split(*remove)}
			if fs.Changed(o.Name + "-set") {
				all := append([]string{}, userinput.Split(*set)...)
				c.Set = &all
			}
			return c, nil
		}
	case verbs.Password:
		word := fs.String(o.Name, "", "`PASSWORD`; other users of this machine may see it, so --"+o.Name+"-file is safer")
		file := fs.String(o.Name+"-file", "", "`FILE` whose first line is the password; - reads it from standard input, with a prompt on a terminal")
		r.given[o.Name] = func() (any, error) {
			if !fs.Changed(o.Name + "-file") {
				return *word, nil
			}
			if fs.Changed(o.Name) {
				return nil, shell.Usagef("%s: --%[2]s and --%[2]s-file cannot be used together", r.cmd.CommandPath(), o.Name)
			}
			p, err := shell.ReadPassword(*file, r.a.Stdin, shell.Terminal(r.a.Stdin), r.a.Stderr)
			if err != nil {
				return nil, fmt.Errorf("%s: read password: %w", r.cmd.CommandPath(), err)
			}
			return p, nil
		}
	case verbs.FileContent:
		file := fs.String(o.Name, "", "`FILE` "+o.Help)
		r.given[o.Name] = func() (any, error) { return r.a.ReadFile(o.Name, *file) }
	case verbs.Certificates:
		file := fs.String(o.Name, "", "`FILE` "+o.Help)
		r.given[o.Name] = func() (any, error) {
			text, err := readCA(*file)
			return text, shell.Failed(r.v.Words+": --"+o.Name, err)
		}
	default:
		p := &textFlag{kind: o.Value, many: o.Repeated}
		fs.Var(p, o.Name, shell.Help(o))
		r.given[o.Name] = func() (any, error) { return r.value(o, p.String()) }
	}
	if o.Values != nil {
		r.a.Must(r.cmd.RegisterFlagCompletionFunc(o.Name, cobra.FixedCompletions(o.Values, cobra.ShellCompDirectiveNoFileComp)))
	}
}

// value checks the text of an option.
func (r *verbRun) value(o *verbs.Option, text string) (any, error) {
	v, err := o.Check(text)
	if err != nil {
		return nil, shell.Usagef("%s: --%s %w", r.cmd.CommandPath(), o.Name, err)
	}
	return v, nil
}

// isGiven reports whether an option was given in any of its forms.
func (r *verbRun) isGiven(o *verbs.Option) bool {
	return slices.ContainsFunc(o.Flags(), r.cmd.Flags().Changed)
}

// promptIfMissing makes a needed password come from the terminal. A script's input may be meant for something else.
func (r *verbRun) promptIfMissing(o *verbs.Option) error {
	if !o.Prompt || r.isGiven(o) {
		return nil
	}
	if !shell.Terminal(r.a.Stdin) {
		return shell.Usagef("%s: without a terminal, give --%s-file FILE", r.cmd.CommandPath(), o.Name)
	}
	return r.cmd.Flags().Set(o.Name+"-file", "-")
}

// argument returns the arguments of the verb.
func (r *verbRun) argument(args []string) ([]string, error) {
	if r.v.Arg == verbs.Nothing {
		return nil, nil
	}
	if f := r.cmd.Flags(); f.Changed(r.v.ArgFlag) {
		if len(args) > 0 {
			return nil, shell.Usagef("%s: %s is given twice, as an argument and with --%s", r.cmd.CommandPath(), r.v.ArgWord, r.v.ArgFlag)
		}
		args = r.argOption.texts
	}
	keepsWhole := func(arg string) bool { return userinput.NamesNothing(arg) || strings.Contains(arg, "=") }
	if r.v.Arg == verbs.Several && r.v.Changes() && !slices.ContainsFunc(args, keepsWhole) { // addresses
		args = userinput.Split(args)
	}
	switch {
	case slices.Contains(args, ""):
		return nil, shell.Usagef("%s: %s is empty", r.cmd.CommandPath(), r.v.ArgWord)
	case len(args) > 0 || r.v.Arg == verbs.OneOrAll || slices.ContainsFunc(r.v.ArgOr, r.cmd.Flags().Changed):
		return args, nil
	case r.v.ArgElse != "":
		return []string{r.v.ArgElse}, nil
	case len(r.v.ArgOr) > 0:
		return nil, shell.Usagef("%s: no %s given, and no --%s", r.cmd.CommandPath(), r.v.ArgWord,
			strings.Join(r.v.ArgOr, " or --"))
	}
	return nil, shell.Usagef("%s: no %s given", r.cmd.CommandPath(), r.v.ArgWord)
}

// request creates the request of the verb from its options and arguments.
func (r *verbRun) request(arg []string) (apiclient.Request, error) {
	body, q := map[string]any{}, url.Values{}
	maps.Copy(body, r.v.Fixed)
	optionOfField := map[string]string{}
	none := apiclient.Request{}
	for i := range r.v.Options {
		o := &r.v.Options[i]
		if err := r.promptIfMissing(o); err != nil {
			return none, err
		}
		if !r.isGiven(o) {
			if o.Required {
				return none, shell.Usagef("%s: --%s %s is required", r.cmd.CommandPath(), o.Name, o.Value)
			}
			continue
		}
		if r.v.Arg == verbs.OneOrAll && len(arg) > 0 && !o.Both {
			return none, shell.Usagef("%s: --%s cannot be used together with a name (%q); leave out one of the two", r.cmd.CommandPath(), o.Name, arg[0])
		}
		value, err := r.given[o.Name]()
		if err != nil {
			return none, err
		}
		if o.Query {
			q[o.Key()] = parameterValues(value)
			continue
		}
		if other := optionOfField[o.Key()]; other != "" {
			return none, shell.Usagef("%s: --%s and --%s cannot be used together", r.cmd.CommandPath(), other, o.Name)
		}
		optionOfField[o.Key()] = o.Name
		switch numbers, several := value.([]any); {
		case !several:
			body[o.Key()] = value
		case len(numbers) == 1:
			body[o.Key()] = numbers[0]
		default:
			body[o.Fields] = numbers
		}
	}
	for _, names := range r.v.OneOf {
		n := 0
		for _, name := range names {
			if r.cmd.Flags().Changed(name) {
				n++
			}
		}
		if n != 1 {
			return none, shell.Usagef("%s: give exactly one of --%s", r.cmd.CommandPath(), strings.Join(names, ", --"))
		}
	}
	if r.v.Method == http.MethodPatch && len(body) == 0 {
		return none, shell.Usagef("%s: nothing to change; give an option for each change", r.cmd.CommandPath())
	}
	switch r.v.Arg {
	case verbs.Fresh:
		body[r.v.ArgKey] = arg[0]
	case verbs.Several:
		body[r.v.ArgKey] = arg
		if !r.v.Changes() { // the words of a search
			q.Set(r.v.ArgKey, strings.Join(arg, " "))
		}
	}
	var sent any
	if r.v.Method == http.MethodPost || r.v.Method == http.MethodPatch || r.v.Method == http.MethodPut {
		sent = body
	}
	out := apiclient.Request{Method: r.v.Method, Body: sent}
	if r.v.Changes() {
		out = r.changes.Request(r.v.Method, sent)
	}
	out.Slow = r.v.Slow || slices.ContainsFunc(r.v.Options, func(o verbs.Option) bool { return o.Slow && r.isGiven(&o) })
	askForWholeAnswer(r.v, q)
	for k, v := range q {
		if out.Query == nil {
			out.Query = url.Values{}
		}
		out.Query[k] = v
	}
	for _, s := range strings.Split(strings.Trim(r.v.Path, "/"), "/") {
		if s == "{}" {
			s = arg[0]
		}
		out.Path = append(out.Path, s)
	}
	if r.v.Arg == verbs.OneOrAll && len(arg) > 0 {
		out.Path = append(out.Path, arg[0])
	}
	return out, nil
}

// parameterValues returns the value of an option as the values of a query parameter.
func parameterValues(value any) (texts []string) {
	switch list := value.(type) {
	case []string:
		return list
	case []any:
		for _, item := range list {
			texts = append(texts, fmt.Sprint(item))
		}
		return texts
	}
	return []string{fmt.Sprint(value)}
}

func (r *verbRun) run(ctx context.Context, args []string) error {
	arg, err := r.argument(args)
	if err != nil {
		return err
	}
	req, err := r.request(arg)
	if err != nil {
		return err
	}
	if err := r.a.askForWholeHold(ctx, &req); err != nil {
		return shell.Failed(r.v.Words, err)
	}
	for _, o := range r.v.Options {
		body, _ := req.Body.(map[string]any)
		v, inBody := body[o.Key()]
		isOn := inBody && v != false && fmt.Sprint(v) != "0" || req.Query.Get(o.Key()) == "true"
		if isOn && o.Question != "" {
			r.v.Question, r.v.Done = o.Question, cmp.Or(o.Done, r.v.Done)
		}
		if o.Columns != nil && r.isGiven(&o) {
			r.v.Columns = o.Columns
		}
	}
	if err := r.a.askForWholePolicy(ctx, &req); err != nil {
		return shell.Failed(r.v.Words, err)
	}
	if err := r.confirm(ctx, req, arg); err != nil {
		return err
	}
	return r.send(ctx, req)
}

// send makes a request, and prints its answer.
func (r *verbRun) send(ctx context.Context, req apiclient.Request) error {
	if r.v.File || req.Query.Has("csv") {
		return shell.Failed(r.v.Words, r.a.download(ctx, req))
	}
	if r.v.Lines {
		return shell.Failed(r.v.Words, r.a.printStream(ctx, req, messageText))
	}
	var more []string
	req.More = func(next string) { more = append(more, r.moreAdvice(req.Query, next)) }
	if err := call(r.a, ctx, r.v.Words, req, func(raw json.RawMessage) { r.show(raw) }); err != nil {
		return err
	}
	r.a.Warn(slices.Compact(more)...) // below the page, where people look
	return nil
}

// download writes an answer to the standard output, unless that is a terminal: users' bytes could control it.
func (a *app) download(ctx context.Context, req apiclient.Request) error {
	if shell.Terminal(a.Stdout) {
		return shell.Usagef("the answer is a file: add > FILE to the command")
	}
	return a.Pool().Download(ctx, req, shell.Unguarded(a.Stdout))
}

// show prints an answer as text.
func (r *verbRun) show(raw json.RawMessage) {
	text := r.v.Done
	if r.changes.WhatIf {
		text = r.v.Foreseen
	}
	if removal := (adminapi.Removed{}); json.Unmarshal(raw, &removal) == nil && removal.Deferred {
		text = "the removal is recorded (event {offset})\n{note}"
	}
	if show.Fill("{messages}", raw) == "0" {
		text = strings.TrimSuffix(text, verbs.CopiesStay)
	}
	if strings.HasSuffix(text, verbs.CopiesStay) &&
		strings.Contains(show.Fill("{note}", raw), adminapi.ReceiptConfirmsGuess) {
		text += "\nif " + adminapi.ReceiptConfirmsGuess
	}
	if text != "" {
		r.a.Say("%s", show.Fill(text, raw))
		showApprovedErasure(&r.a.Shell, raw)
		return
	}
	if strings.HasPrefix(r.v.Path, "/walls") {
		r.a.showWalls(raw)
		return
	}
	if strings.HasPrefix(r.v.Path, "/content-policies") && printPolicyAnswer(&r.a.Shell, raw) {
		return
	}
	if r.v.Path == verbs.ReviewContextPath {
		r.a.Must(show.ReviewItems(r.a.Stdout, raw))
		return
	}
	if r.v.Path == "/approvals" {
		defer r.a.explainApprovals(raw)
	}
	ofHolds := strings.HasPrefix(r.v.Path, "/holds")
	if ofHolds {
		raw = withGroupNames(raw)
	}
	if r.v.AsRow && bytes.HasPrefix(raw, []byte("{")) {
		raw = fmt.Appendf(nil, "[%s]", raw)
	}
	var list []map[string]json.RawMessage
	if r.v.Columns == nil || json.Unmarshal(raw, &list) != nil {
		r.a.Must(r.a.Fields(raw))
		var o map[string]json.RawMessage
		if r.v.Note != "" && json.Unmarshal(raw, &o) == nil && verbs.Empty(o, r.v.NoteIf) {
			r.a.Say("%s", show.Fill(r.v.Note, raw))
		}
		return
	}
	columns := withExcerptColumn(withHiddenColumn(r.v.Columns, list), list)
	columns = withForwardColumn(columns, list)
	columns = withSwitchColumn(columns, list, switchColumns[r.v.Words])
	if r.v.Path == jobsPath && shell.Terminal(r.a.Stdout) {
		var folded string
		list, folded = foldJobs(list, r.allJobs || r.cmd.Flags().Changed("all-nodes"))
		if folded != "" {
			defer r.a.Say("%s", folded)
		}
	}
	var head []string
	for _, c := range columns {
		head = append(head, c.Head)
	}
	r.a.Table(strings.Join(head, " "), func(row func(...any)) {
		for _, o := range list {
			var cells []any
			for _, c := range columns {
				cell := show.Cell(o, c.Key)
				if ofHolds && c.Key == "user_uri" {
					cell = fmt.Sprint(custodianCount(o))
				}
				if i := slices.IndexFunc(r.v.All, func(group []string) bool { return slices.Contains(group, c.Key) }); i >= 0 && verbs.Empty(o, r.v.All[i]) {
					cell = "all"
				}
				cells = append(cells, cell)
			}
			row(cells...)
		}
	})
}

// switchColumns has the columns that the tables of some commands have only if a row needs them.
var switchColumns = map[string]verbs.Column{
	"room get":  {Head: "ARCHIVED", Key: "read_only"},
	"addin get": {Head: "TRUSTED", Key: "trusted"},
}

// withSwitchColumn adds a column before the last one, if its switch is on in some row.
func withSwitchColumn(columns []verbs.Column, rows []map[string]json.RawMessage, added verbs.Column) []verbs.Column {
	isOn := func(row map[string]json.RawMessage) bool { return show.Plain(row[added.Key]) == "true" }
	if !slices.ContainsFunc(rows, isOn) {
		return columns
	}
	return slices.Insert(slices.Clone(columns), len(columns)-1, added)
}

// withHiddenColumn adds the column HIDDEN to a table of messages, if one of them is hidden from users.
func withHiddenColumn(columns []verbs.Column, rows []map[string]json.RawMessage) []verbs.Column {
	text := slices.IndexFunc(columns, func(c verbs.Column) bool { return c.Key == "text" })
	if text < 0 || !slices.ContainsFunc(rows, isHidden) {
		return columns
	}
	return slices.Insert(slices.Clone(columns), text, verbs.Column{Head: "HIDDEN", Key: "hidden"})
}

func isHidden(message map[string]json.RawMessage) bool {
	return show.Plain(message["hidden"]) == "true"
}

// messageLine returns a message for people.
func messageLine(o map[string]json.RawMessage) []byte {
	text := show.Plain(o["body"])
	if title := show.Plain(o["title"]); title != "" {
		text = title + ": " + text
	}
	line := fmt.Appendf(nil, "%s  %s  %s  %q", show.Plain(o["message_id"]), show.Plain(o["at"]), show.Plain(o["by"]), text)
	if room := show.Plain(o["room_name"]); room != "" {
		line = fmt.Appendf(nil, "%q  %s", room, line)
	}
	var links []adminapi.MessageLink
	_ = json.Unmarshal(o["links"], &links) // most messages have none
	for _, l := range links {
		if l.Kind == event.LinkFile {
			line = fmt.Appendf(line, "  file %q", l.Name)
		} else if !strings.Contains(text, l.URI) || !strings.Contains(text, l.Name) {
			line = fmt.Appendf(line, "  link %q to %q", l.Name, l.URI)
		}
	}
	if found := excerptsOf(o); found != "" {
		line = fmt.Appendf(line, "  found in %s", found)
	}
	if originals := originalsOf(o); originals != "" {
		line = fmt.Appendf(line, "  forwards %s", originals)
	}
	var traits event.Traits
	whole, _ := json.Marshal(o) // it was JSON before
	_ = json.Unmarshal(whole, &traits)
	for _, trait := range traits.Listed() {
		line = fmt.Appendf(line, "  has %q", trait)
	}
	if show.Plain(o["pinned"]) == "true" {
		line = append(line, "  pinned"...)
	}
	var reactions []event.Reaction
	_ = json.Unmarshal(o["reactions"], &reactions) // most messages have none
	for _, r := range reactions {
		line = fmt.Appendf(line, "  %d × %s", len(r.By), r.Emoji)
	}
	if words := show.Plain(o["rtf_words"]); words != "" {
		line = fmt.Appendf(line, "  as RTF %q", words)
	}
	if show.Plain(o["unlogged"]) == "true" {
		line = append(line, "  in no history"...)
	}
	if isHidden(o) {
		line = append(line, "  hidden from users"...)
	}
	if show.Plain(o["by_admin"]) == "true" {
		line = append(line, "  text by an administrator"...)
	}
	if by := show.Plain(o["imported_by"]); by != "" {
		line = fmt.Appendf(line, "  imported by %s", by)
	}
	if id := show.Plain(o["replaces"]); id != "" {
		line = fmt.Appendf(line, "  %s message %s", map[bool]string{false: "replaces", true: "withdraws"}[show.Plain(o["withdrawn"]) == "true"], id)
	}
	if id := show.Plain(o["newest"]); id != "" {
		line = fmt.Appendf(line, "  newest version: message %s", id)
	}
	return line
}

// messageText returns a line of a stream of messages for people.
func messageText(line []byte) (string, error) {
	var o map[string]json.RawMessage
	if err := json.Unmarshal(line, &o); err != nil {
		return "", fmt.Errorf("read the answer: %w", err)
	}
	return string(messageLine(o)), nil
}

// completeWithin is how long a shell waits for names.
const completeWithin = 3 * time.Second

// completeNames gets the names of objects from the pool. If that fails, the shell completes nothing.
func (a *app) completeNames(object string) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
		const none = cobra.ShellCompDirectiveNoFileComp
		all := verbs.All()
		i := slices.IndexFunc(all, func(v verbs.Verb) bool { return v.Words == object+" get" })
		if i < 0 || len(args) > 0 {
			return nil, none
		}
		ctx, cancel := context.WithTimeout(cmd.Context(), completeWithin)
		defer cancel()
		var list []map[string]json.RawMessage
		if err := a.Pool().Do(ctx, apiclient.Get(nil, strings.Trim(all[i].Path, "/")), &list); err != nil {
			return nil, none
		}
		var out []cobra.Completion
		for _, o := range list {
			if name := show.Plain(o[all[i].Columns[0].Key]); strings.HasPrefix(strings.ToLower(name), strings.ToLower(prefix)) {
				out = append(out, name)
			}
		}
		return out, none
	}
}
