package cli

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/shell"
	"parley/app/internal/datadir/stopped"
	"parley/app/internal/ediscovery"
	"parley/internal/admin/dump"
	"parley/internal/admin/objects"
	"parley/internal/text/typos"
	"parley/internal/text/userinput"
	"parley/internal/views/eventindex"
	"parley/log"
	"parley/log/event"
	"parley/raftnode"
)

func (a *app) logCmd() *cobra.Command {
	return shell.Group("log", "Read and verify the audit log of all events",
		a.logDumpCmd(), a.logTailCmd(), a.logStateCmd(),
		a.logVerifyCmd(), a.logCheckpointCmd(), a.logLostCmd())
}

// logFlags select events of a log.
type logFlags struct {
	from, to uint64
	rooms    []string
	users    []string
	since    string // a time in RFC 3339 once checked
	until    string
	reads    bool
	kinds    []string
	data     []string
}

func (f *logFlags) filter(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&f.rooms, "room", nil, "only events of this `ROOM`: its ma-chan URI, GUID, or current or earlier name; can be repeated")
	cmd.Flags().StringArrayVar(&f.users, "user", nil, "only events by this `PERSON`: an address, admin:NAME, a display name, or a bare NAME, which matches the user and the administrator of that name; can be repeated; finds imported messages too")
	cmd.Flags().BoolVar(&f.reads, "reads", false, "only events that show who read messages or could have (with --room, that room's messages): joining, leaving, reading the history, searching, downloading a file, reading as administrator or auditor, and setting up a feed")
	cmd.Flags().StringVar(&f.since, "since", "", "only events at this `TIME` or later: a date (UTC), or a time such as 2026-01-31T08:15:00Z; an imported message matches by either the time it was imported or the time it was posted")
	cmd.Flags().StringSliceVar(&f.kinds, "kind", nil, "only events of these `KINDS`, such as posted,joined")
}

func (f *logFlags) source(cmd *cobra.Command) {
	cmd.Flags().Uint64Var(&f.from, "from", 0, "begin with event `OFFSET`")
	cmd.Flags().Uint64Var(&f.to, "to", 0, "end with event `OFFSET`")
	cmd.Flags().StringArrayVar(&f.data, "data", nil, dataHelp)
}

// times reads --since and --until. A date means the whole day.
func (f *logFlags) times(cmd *cobra.Command) error {
	var at []event.Time
	since, until := f.since, f.until // as the user has written them
	for _, t := range []struct {
		flag string
		text *string
		day  time.Duration
	}{{"since", &f.since, 0}, {"until", &f.until, 24*time.Hour - 1}} {
		if d, err := time.Parse(time.DateOnly, *t.text); err == nil {
			*t.text = d.Add(t.day).Format(time.RFC3339Nano)
		}
		x, err := objects.ParseTime("--"+t.flag, *t.text)
		if err != nil {
			return shell.Usagef("%s: %v", cmd.CommandPath(), err)
		}
		at = append(at, x)
	}
	if at[1] != 0 && at[0] > at[1] {
		return shell.Usagef("%s: --since %s is after --until %s", cmd.CommandPath(), since, until)
	}
	return nil
}

// check returns an error for options that cannot be used together.
func (f *logFlags) check(cmd *cobra.Command) error {
	if err := checkData(cmd, f.data); err != nil {
		return err
	}
	if f.to != 0 && f.from > f.to {
		return shell.Usagef("%s: --from %d is after --to %d", cmd.CommandPath(), f.from, f.to)
	}
	if err := f.times(cmd); err != nil {
		return err
	}
	for _, k := range f.kinds {
		if _, ok := event.ParseKind(k); !ok {
			var kinds []string
			for _, kind := range event.Kinds() {
				kinds = append(kinds, kind.String())
			}
			return shell.Usagef("%s: %q is not a kind of event; 'parley manual spec/events' lists the kinds%s",
				cmd.CommandPath(), k, typos.DidYouMean(typos.Closest(k, kinds)))
		}
	}
	return nil
}

const dataHelp = "read the data `DIR` of a stopped node, instead of asking a running one; nothing is written there. A single node may lack the newest events; " +
	"to be sure, give --data once for each node"

// checkData returns an error if --data cannot be used.
func checkData(cmd *cobra.Command, dirs []string) error {
	if len(dirs) > 0 && cmd.Flags().Changed("server") {
		return shell.Usagef("%s: --data and --server cannot be used together", cmd.CommandPath())
	}
	if slices.Contains(dirs, "") {
		return shell.Usagef("%s: --data is empty", cmd.CommandPath())
	}
	return nil
}

func (f *logFlags) query() url.Values {
	q := apiclient.Numbers(map[string]uint64{"from": f.from, "to": f.to})
	for name, s := range map[string]string{"since": f.since, "until": f.until} {
		if s != "" {
			q.Set(name, s)
		}
	}
	for name, list := range map[string][]string{"room": f.rooms, "user": userinput.SplitAddresses(f.users),
		"kind": f.kinds} {
		if len(list) > 0 {
			q[name] = list
		}
	}
	if f.reads {
		q.Set("reads", "true")
	}
	return q
}

func (a *app) logDumpCmd() *cobra.Command {
	var f logFlags
	var unconfirmed bool
	cmd := &cobra.Command{Use: "dump", Short: "Print events", Args: cobra.NoArgs}
	f.source(cmd)
	f.filter(cmd)
	cmd.Flags().StringVar(&f.until, "until", "",
		"only events at this `TIME` or earlier; a date includes the whole day (UTC)")
	cmd.Flags().BoolVar(&unconfirmed, "unconfirmed", false,
		"with --data, also print the last events, which the node did not know to be committed")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if err := f.check(cmd); err != nil {
			return err
		}
		if len(f.data) == 0 && unconfirmed {
			return shell.Usagef("log dump: --unconfirmed needs --data DIR")
		}
		if len(f.data) == 0 {
			return a.streamEvents(cmd.Context(), "log dump", f.query())
		}
		return a.withLog(f.data, "log dump", func(l *log.Log, x *stopped.Extent) error {
			if unconfirmed {
				x.TakeAll()
			}
			q := dump.Query{From: event.Offset(f.from), To: event.Offset(f.to), Rooms: f.rooms, Users: f.users, Kinds: f.kinds, Reads: f.reads}
			var err error
			if q.Since, err = objects.ParseTime("--since", f.since); err != nil {
				return err
			}
			if q.Until, err = objects.ParseTime("--until", f.until); err != nil {
				return err
			}
			if err := q.SplitLists(cmd.Context(), l, x.Last, nil); err != nil {
				return err
			}
			format := lineFormat{text: dump.Text, names: namesInLog(l, x.Last)}
			return a.printLines(cmd.Context(), format, func(ctx context.Context, emit func([]byte) error) error {
				return dump.Run(ctx, l, x.Last, q, emit)
			})
		})
	}
	return cmd
}

func (a *app) logTailCmd() *cobra.Command {
	var f logFlags
	cmd := &cobra.Command{Use: "tail", Short: "Print events as they are committed, until interrupted", Args: cobra.NoArgs}
	cmd.Flags().Uint64Var(&f.from, "from", 0, "begin with event `OFFSET` (default: the next event that is committed)")
	f.filter(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if err := f.check(cmd); err != nil {
			return err
		}
		q := f.query()
		q.Set("follow", "true")
		err := a.streamEvents(cmd.Context(), "log tail", q)
		if errors.Is(err, context.Canceled) {
			return nil // the user ends it with Ctrl-C
		}
		return err
	}
	return cmd
}

func (a *app) streamEvents(ctx context.Context, what string, q url.Values) error {
	return shell.Failed(what, a.printStream(ctx, apiclient.Get(q, "log", "events"), dump.Text))
}

// withLog opens the logs of stopped nodes for reading, and prints what is uncertain about their end.
func (a *app) withLog(dirs []string, what string, use func(*log.Log, *stopped.Extent) error) error {
	err := stopped.With(dirs, func(l *log.Log, x stopped.Extent) error {
		if err := use(l, &x); err != nil {
			return err
		}
		if x.Note != "" && !a.Quiet {
			fmt.Fprintf(a.Stderr, "parley: %s: %s\n", what, x.Note)
		}
		return nil
	})
	advised := errors.Is(err, raftnode.ErrShortLog) || errors.Is(err, raftnode.ErrOtherLog) ||
		errors.Is(err, eventindex.ErrWrongRoot)
	switch {
	case errors.Is(err, event.ErrCorrupt) && !advised:
		return fmt.Errorf("%s: the log in %s is damaged (what to do: "+
			"'parley manual operate/disaster-recovery#rescue-a-damaged-single-server'): %w",
			what, strings.Join(dirs, " or "), err)
	case err != nil:
		return fmt.Errorf("%s: %w", what, err)
	}
	return nil
}

func (a *app) logVerifyCmd() *cobra.Command {
	var f logFlags
	var files, keys []string
	var node nodeFlag
	cmd := &cobra.Command{
		Use:   "verify",
		Short: "Check every event and the hash chain that links them; exit code 4 if anything was altered",
		Args:  cobra.NoArgs,
	}
	f.source(cmd)
	node.add(cmd)
	cmd.Flags().StringArrayVar(&files, "checkpoint", nil,
		"`FILE` with a checkpoint from `parley log checkpoint`: "+
			"check that the audit log still begins with what was signed then; can be repeated")
	cmd.Flags().StringArrayVar(&keys, "key", nil, "`FILE` with the pool's public key, pool.vkey; if that key was replaced, give --key once for each key; one of the keys must have signed each checkpoint")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if err := f.check(cmd); err != nil {
			return err
		}
		if len(keys) > 0 && len(files) == 0 {
			return shell.Usagef("log verify: --key needs --checkpoint FILE")
		}
		if node.name != "" && len(f.data) > 0 {
			return shell.Usagef("log verify: give either --node or --data")
		}
		kept, err := ediscovery.ReadKept(files, keys)
		if err != nil {
			return fmt.Errorf("log verify: %w", err)
		}
		p := a.Progress("verify")
		var res stopped.Result
		if len(f.data) == 0 {
			q := f.query()
			for _, size := range ediscovery.Sizes(kept) {
				q.Add("size", strconv.FormatInt(size, 10))
			}
			res.VerifyResult, err = node.client(a).Verify(cmd.Context(), q, p.Set)
			err = shell.Failed("log verify", err)
		} else {
			err = a.withLog(f.data, "log verify", func(l *log.Log, x *stopped.Extent) (err error) {
				res, err = x.Verify(cmd.Context(), l, event.Offset(f.from), event.Offset(f.to), ediscovery.Sizes(kept), p.Set)
				return err
			})
		}
		p.Done()
		if err == nil {
			if err = ediscovery.Continued(kept, res.Trees); err != nil {
				err = fmt.Errorf("log verify: %w", err)
				res.Last = 0 // the error is about these events
			}
		}
		if err != nil {
			if a.JSON && errors.Is(err, event.ErrCorrupt) {
				a.Must(a.Emit(map[string]any{"ok": false, "error": err.Error()}))
			} else if res.Last > 0 { // the error is about what follows
				a.Say("events %d to %d are as they were written; chain %s", res.First, res.Last, res.Chain)
			}
			return err
		}
		if a.JSON {
			return a.Emit(res)
		}
		if res.Last == 0 {
			a.Say("the log is empty: nothing to verify")
			return nil
		}
		a.Say("events %d to %d are as they were written; chain %s", res.First, res.Last, res.Chain)
		if res.IndexRoots > 0 {
			a.Say("the verifiable index follows from these events (roots checked: %d)", res.IndexRoots)
		}
		for _, k := range kept {
			a.Say("the log continues %s, a checkpoint of %d events", k.File, k.Size)
		}
		return nil
	}
	return cmd
}
