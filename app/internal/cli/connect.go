package cli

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
	"parley/internal/adminapi"
	"parley/internal/base/class"
	"parley/internal/dump"
	"parley/internal/text/plain"
	"parley/projections/chat"
)

// client connects to the pool that the global flags name. Without any of them it uses the default sandbox, if there is one.
func (a *app) client() (*apiclient.Client, error) {
	o := apiclient.Options{Server: a.server, Credentials: a.credentials, Dir: a.dir, Purpose: a.purpose,
		Warn: func(text string) { a.warn(text) }}
	if o.Server == "" && o.Dir == "" && a.configFile != "" {
		c, err := config.Load(config.Sources{File: a.configFile, Environ: a.environ})
		if err != nil {
			return nil, err
		}
		if c.Listen.HTTPS == "" {
			return nil, fmt.Errorf("%s has no address for HTTPS; set listen.https", a.configFile)
		}
		if o.Server = apiclient.Reachable(c.AdminAPI()); c.Listen.Admin != "" {
			o.Before = apiclient.Reachable(c.Reached(c.Listen.HTTPS))
		}
	}
	if o.Server == "" && o.Dir == "" {
		dir, err := a.sandboxDir()
		if err != nil {
			return nil, err
		}
		if _, err := pooldir.Open(dir); err != nil {
			if errors.Is(err, pooldir.ErrNoPool) || errors.Is(err, fs.ErrNotExist) {
				return nil, usagef("no pool given; use --dir DIR, or --server URL with --credentials FILE")
			}
			return nil, err
		}
		o.Dir = dir
	}
	return apiclient.New(o)
}

// askPurpose gives --purpose to the commands outside the table of verbs whose reads the log records.
func (a *app) askPurpose(root *cobra.Command) {
	for _, words := range []string{"log dump", "log tail", "log state", "case export", "wall prove", "feed prove", "feed replay", "data export", "backup create"} {
		cmd, _, err := root.Find(strings.Fields(words))
		a.must(err)
		cmd.Flags().StringVar(&a.purpose, verbs.Purpose.Name, "", "`TEXT` that says "+verbs.Purpose.Help)
	}
}

// pool is client for a verb that has nothing to do before its first request, which then fails if there is no pool.
func (a *app) pool() *apiclient.Client {
	c, err := a.client()
	if err != nil {
		return apiclient.Failing(err)
	}
	return c
}

// failed puts the name of a verb before an error, if there is one.
func failed(what string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", what, explain(err))
}

// call sends one request and prints the answer: with --json one line for each object, otherwise with show. what names
// the action in errors.
func call[T any](a *app, ctx context.Context, what string, r apiclient.Request, show func(T)) error {
	r.Unconfirmed = a.unconfirmed(what)
	var raw json.RawMessage
	if err := a.pool().Do(ctx, r, &raw); err != nil {
		return failed(what, err)
	}
	if a.json {
		return a.emitRaw(raw)
	}
	if r.Query.Get("what_if") == "true" {
		if shown, err := a.showWhatIf(raw); shown || err != nil {
			return err
		}
	}
	var v T
	if err := json.Unmarshal(raw, &v); err != nil {
		return fmt.Errorf("%s: read the answer of the node: %w", what, err)
	}
	if !a.quiet || r.Method == http.MethodGet { // what was asked for is no hint
		show(v)
	}
	return nil
}

// unconfirmed returns a function that warns the user if some nodes do not show a change yet.
func (a *app) unconfirmed(what string) func(nodes string) {
	return func(nodes string) {
		fmt.Fprintf(a.stderr, "parley: %s: the change is made and cannot be lost, but some nodes do not show it yet: %s; a node that is behind catches up by itself\n", what, nodes)
	}
}

// explain adds the class for the exit code to an error of the client, and to a problem in an answer.
func explain(err error) error {
	if errors.Is(err, apiclient.ErrUnavailable) || errors.Is(err, chat.ErrUnavailable) {
		return class.Errorf(errUnavailable, "%w", err)
	}
	return err
}

// emitRaw prints an object, or the objects of a list, one a line.
func (a *app) emitRaw(raw json.RawMessage) error {
	var list []json.RawMessage
	if err := json.Unmarshal(raw, &list); err != nil {
		list = []json.RawMessage{raw}
	}
	return emitAll(a, list)
}

// showWhatIf prints the events that would be written. It reports false for an answer of another form, such as numbers.
func (a *app) showWhatIf(raw json.RawMessage) (shown bool, err error) {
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
		a.say("what if: nothing would change")
	}
	for _, e := range w.Events {
		text, err := dump.Text(e)
		if err != nil {
			return false, err
		}
		a.say("what if: %s", strings.TrimPrefix(text, "-  -  "))
	}
	for _, what := range w.NeedsApproval {
		a.say("what if: it needs a reason and a second administrator to %s", what)
	}
	if w.Effect != nil {
		for _, line := range w.Effect.Summary {
			a.say("what if: %s", line)
		}
	}
	if w.Losing != nil {
		for _, l := range w.Losing.Users {
			switch {
			case l.Chat:
				a.say("what if: %s could no longer use the chat", l.User.Address())
			case l.RoomCount == 0:
				a.say("what if: %s would be shut out of the categories %q", l.User.Address(), l.Categories)
			default:
				a.say("what if: %s could no longer enter rooms: %d, such as %q", l.User.Address(), l.RoomCount, l.Rooms)
			}
		}
		if w.Losing.More > 0 {
			a.say("what if: up to %d more users may lose access", w.Losing.More)
		}
	}
	return true, nil
}

// table prints rows with a header.
func (a *app) table(head string, rows func(row func(cells ...any))) {
	a.must(show.Table(a.stdout, head, rows))
}

// fields prints one object, one field a line.
func (a *app) fields(v any) error { return show.Fields(a.stdout, v) }

// changeFlags are the flags of all verbs that change something.
type changeFlags struct {
	whatIf, force bool
	forceHelp     string // empty: --force only skips the question
	key, reason   string
}

func (f *changeFlags) add(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.whatIf, "what-if", false, "show what would change, and change nothing")
	cmd.Flags().BoolVar(&f.force, "force", false, cmp.Or(f.forceHelp, "skip any confirmation question; questions are only asked on a terminal"))
	cmd.Flags().StringVar(&f.key, "request-id", "", "`ID` of the change: if the command is repeated with the same ID, the change is made only once; another change with that ID is refused")
}

// addReason adds --reason to a command outside the table of verbs that may need a second administrator.
func (f *changeFlags) addReason(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.reason, verbs.Reason.Name, "", "`TEXT` that says "+verbs.Reason.Help)
}

// request returns the request for a change.
func (f *changeFlags) request(method string, body any, path ...string) apiclient.Request {
	r := apiclient.Request{Method: method, Path: path, Body: body, Key: f.key}
	if r.Key == "" {
		r.Key = uuid.NewString() // the client may send it to several nodes
	}
	if f.whatIf {
		r.Query = url.Values{"what_if": {"true"}}
	}
	if f.reason != "" {
		r.Query = url.Values{"what_if": r.Query["what_if"], verbs.Reason.Name: {f.reason}}
	}
	return r
}

// confirm asks the user before data is lost. It does not ask a script, which cannot answer.
func (a *app) confirm(f *changeFlags, question string) error {
	if f.force || f.whatIf || !terminal(a.stdin) {
		return nil
	}
	fmt.Fprintf(a.stderr, "%s [y/N] ", plain.Line(question))
	var answer string
	if _, err := fmt.Fscanln(a.stdin, &answer); err != nil || !strings.EqualFold(answer, "y") && !strings.EqualFold(answer, "yes") {
		return errNotConfirmed
	}
	return nil
}
