package shell

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"strings"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/show"
	"parley/app/internal/cli/verbs"
	"parley/app/internal/config"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/dump"
	"parley/internal/base/class"
	"parley/internal/text/plain"
	"parley/projections/chat"
)

// Client connects to the pool that the global flags name. Without any of them it uses the default sandbox, if there is one.
func (a *Shell) Client() (*apiclient.Client, error) {
	o := apiclient.Options{Server: a.Server, Credentials: a.Credentials, Dir: a.Dir, Purpose: a.Purpose,
		Warn: func(text string) { a.Warn(text) }, Force: a.confirmLosses}
	if o.Server == "" && o.Dir == "" && a.ConfigFile != "" {
		c, err := config.Load(config.Sources{File: a.ConfigFile, Environ: a.Environ})
		if err != nil {
			return nil, err
		}
		if c.Listen.HTTPS == "" {
			return nil, fmt.Errorf("%s has no address for HTTPS; set listen.https", a.ConfigFile)
		}
		if o.Server = apiclient.Reachable(c.AdminAPI()); c.Listen.Admin != "" {
			o.Before = apiclient.Reachable(c.Reached(c.Listen.HTTPS))
		}
	}
	if o.Server == "" && o.Dir == "" {
		dir, err := a.SandboxDir()
		if err != nil {
			return nil, err
		}
		if _, err := pooldir.Open(dir); err != nil {
			if errors.Is(err, pooldir.ErrNoPool) || errors.Is(err, fs.ErrNotExist) {
				return nil, Usagef("no pool given; use --dir DIR, or --server URL with --credentials FILE")
			}
			return nil, err
		}
		o.Dir = dir
		a.WarnOfSandbox(dir)
	}
	return apiclient.New(o)
}

// WarnOfSandbox says once that the command uses the sandbox because no pool was given. It does so even with --quiet:
// a change that was meant for the real pool would be missing there, and nobody would know.
func (a *Shell) WarnOfSandbox(dir string) {
	a.sandboxWarning.Do(func() {
		a.Complain("", "using the sandbox in "+dir+"; choose a pool with --dir DIR or PARLEY_DIR")
	})
}

// Pool is Client for a verb that has nothing to do before its first request, which then fails if there is no pool.
func (a *Shell) Pool() *apiclient.Client {
	c, err := a.Client()
	if err != nil {
		return apiclient.Failing(err)
	}
	return c
}

// Failed puts the name of a verb before an error, if there is one.
func Failed(what string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", what, Explain(err))
}

// Call sends one request and prints the answer: with --json one line for each object, otherwise with printText, which
// gets names in the place of the ids of other objects. what names the action in errors.
func Call[T any](ctx context.Context, a *Shell, what string, r apiclient.Request, printText func(T)) error {
	return CallWith(ctx, a, a.Pool(), what, r, printText)
}

// CallWith is Call for a verb that has its client already. A second client would read the credential again, which
// fails if that comes from a pipe.
func CallWith[T any](
	ctx context.Context, a *Shell, pool *apiclient.Client, what string, r apiclient.Request, printText func(T),
) error {
	r.Unconfirmed = a.Unconfirmed(what)
	var raw json.RawMessage
	if err := pool.Do(ctx, r, &raw); err != nil {
		return Failed(what, err)
	}
	if a.JSON {
		return a.emitRaw(raw)
	}
	namer := show.Namer{Lookup: pool.Names}
	raw = namer.Replace(ctx, raw)[0]
	if r.Query.Get("what_if") == "true" {
		if shown, err := a.showWhatIf(raw); shown || err != nil {
			return err
		}
	}
	var v T
	if err := json.Unmarshal(raw, &v); err != nil {
		return fmt.Errorf("%s: read the answer of the node: %w", what, err)
	}
	if !a.Quiet || r.Method == http.MethodGet { // what was asked for is no hint
		printText(v)
	}
	return nil
}

// Unconfirmed returns a function that warns the user if some nodes do not show a change yet.
func (a *Shell) Unconfirmed(what string) func(nodes string) {
	return func(nodes string) {
		fmt.Fprintf(a.Stderr, "parley: %s: the change is made and cannot be lost, but some nodes do not show it yet: %s; a node that is behind catches up by itself\n", what, nodes)
	}
}

// Explain adds the class for the exit code to an error of the client, and to a problem in an answer.
func Explain(err error) error {
	if errors.Is(err, apiclient.ErrUnavailable) || errors.Is(err, chat.ErrUnavailable) {
		return class.Errorf(ErrUnavailable, "%w", err)
	}
	return err
}

// emitRaw prints an object, or the objects of a list, one a line.
func (a *Shell) emitRaw(raw json.RawMessage) error {
	var list []json.RawMessage
	if err := json.Unmarshal(raw, &list); err != nil {
		list = []json.RawMessage{raw}
	}
	return EmitAll(a, list)
}

// showWhatIf prints the events that would be written. It reports false for an answer of another form, such as numbers.
func (a *Shell) showWhatIf(raw json.RawMessage) (shown bool, err error) {
	var w struct {
		adminapi.WhatIf
		Between json.RawMessage
	}
	if err := json.Unmarshal(raw, &w); err != nil {
		return false, err
	}
	if w.Events == nil || w.Between != nil { // the trial of a wall has more to say
		return false, nil
	}
	if len(w.Events) == 0 {
		a.Say("what if: nothing would change")
	}
	for _, e := range w.Events {
		text, err := dump.Text(e)
		if err != nil {
			return false, err
		}
		a.Say("what if: %s", strings.TrimPrefix(text, "-  -  "))
	}
	for _, what := range w.NeedsApproval {
		a.Say("what if: it needs a reason and a second administrator to %s", what)
	}
	if w.Effect != nil {
		for _, line := range w.Effect.Summary {
			a.Say("what if: %s", line)
		}
	}
	if w.Losing != nil {
		for _, l := range w.Losing.Users {
			switch {
			case l.Chat:
				a.Say("what if: %s could no longer use the chat", l.User.Address())
			case l.RoomCount == 0:
				a.Say("what if: %s would be shut out of the categories %q", l.User.Address(), l.Categories)
			default:
				a.Say("what if: %s could no longer enter rooms: %d, such as %q", l.User.Address(), l.RoomCount, l.Rooms)
			}
		}
		if w.Losing.More > 0 {
			a.Say("what if: up to %d more users may lose access", w.Losing.More)
		}
		for _, r := range w.Losing.Restricted {
			a.Say("what if: %s would lose the right to %s in rooms: %d, such as %q",
				r.User.Address(), r.Right, r.RoomCount, r.Rooms)
		}
		if w.Losing.MoreRestricted > 0 {
			a.Say("what if: %d more users would lose the right to post or manage", w.Losing.MoreRestricted)
		}
	}
	return true, nil
}

// Table prints rows with a header.
func (a *Shell) Table(head string, rows func(row func(cells ...any))) {
	a.Must(show.Table(a.Stdout, head, rows))
}

// Fields prints one object, one field a line.
func (a *Shell) Fields(v any) error { return show.Fields(a.Stdout, v) }

// ChangeFlags are the flags of all verbs that change something.
type ChangeFlags struct {
	WhatIf, Force bool
	ForceHelp     string // empty: --force only skips the question
	Key, Reason   string
}

// Add adds the flags to a command.
func (f *ChangeFlags) Add(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.WhatIf, "what-if", false, "show what would change, and change nothing")
	cmd.Flags().BoolVar(&f.Force, "force", false, cmp.Or(f.ForceHelp, verbs.ForceHelp))
	cmd.Flags().StringVar(&f.Key, "request-id", "", "`ID` of the change: if the command is repeated with the same ID, the change is made only once; another change with that ID is refused")
}

// AddReason adds --reason to a command outside the table of verbs that may need a second administrator.
func (f *ChangeFlags) AddReason(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.Reason, verbs.Reason.Name, "", "`TEXT` that says "+verbs.Reason.Help)
}

// Request returns the request for a change.
func (f *ChangeFlags) Request(method string, body any, path ...string) apiclient.Request {
	r := apiclient.Request{Method: method, Path: path, Body: body, Key: f.Key}
	if r.Key == "" {
		r.Key = uuid.NewString() // the client may send it to several nodes
	}
	if f.WhatIf {
		r.Query = url.Values{"what_if": {"true"}}
	}
	if f.Reason != "" {
		r.Query = url.Values{"what_if": r.Query["what_if"], verbs.Reason.Name: {f.Reason}}
	}
	return r
}

// Asks reports whether Confirm would ask. It does not ask a script, which cannot answer.
func (a *Shell) Asks(f *ChangeFlags) bool { return !f.Force && !f.WhatIf && Terminal(a.Stdin) }

// confirmLosses lets the user confirm losses that the command does not name. A missing terminal does not mean yes.
func (a *Shell) confirmLosses(effects []string) error {
	if a.forced {
		return nil
	}
	for _, what := range effects {
		fmt.Fprintf(a.Stderr, "This would %s.\n", plain.Line(what))
	}
	if !Terminal(a.Stdin) {
		return errors.New("nothing was changed; to accept this loss, repeat the command with --force")
	}
	return a.Confirm(&ChangeFlags{}, "Make the change, and accept this loss?")
}

// Confirm asks the user on a terminal before a command does what it is named for.
func (a *Shell) Confirm(f *ChangeFlags, question string) error {
	if !a.Asks(f) {
		return nil
	}
	fmt.Fprintf(a.Stderr, "%s [y/N] ", plain.Line(question))
	var answer string
	if _, err := fmt.Fscanln(a.Stdin, &answer); err != nil || !strings.EqualFold(answer, "y") && !strings.EqualFold(answer, "yes") {
		return ErrNotConfirmed
	}
	return nil
}
