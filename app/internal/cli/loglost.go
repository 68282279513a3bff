package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/shell"
	"parley/app/internal/datadir/stopped"
	"parley/app/internal/lostchanges"
	"parley/internal/admin/dump"
	"parley/internal/text/plain"
	"parley/log"
	"parley/log/event"
	"parley/projections/chat/roles"
)

func (a *app) logLostCmd() *cobra.Command {
	var data string
	cmd := &cobra.Command{
		Use:     "lost [ARCHIVE...]",
		Short:   "List the holds, leavers and other changes that a jsonl archive has and the pool lacks",
		Long:    shell.RoleNeeded(roles.LogRead),
		Example: "  parley log lost /srv/parley/archive",
		Args:    cobra.ArbitraryArgs,
	}
	cmd.Flags().StringVar(&data, "data", "", "compare the pool with the data `DIR` of a stopped node, "+
		"or with data that was set aside, instead of an archive")
	cmd.RunE = func(cmd *cobra.Command, paths []string) error {
		switch {
		case (data == "") == (len(paths) == 0):
			return shell.Usagef("log lost: give either ARCHIVE or --data DIR")
		case data != "":
			return a.lostInCopy(cmd.Context(), data)
		case slices.Contains(paths, ""):
			return shell.Usagef("log lost: ARCHIVE is empty")
		}
		report, err := lostchanges.Find(cmd.Context(), poolEvents{a.Pool()}, paths)
		if err == nil {
			err = a.showLost(report)
		}
		return shell.Failed("log lost", err)
	}
	return cmd
}

func (a *app) lostInCopy(ctx context.Context, data string) error {
	return a.withLog([]string{data}, "log lost", func(l *log.Log, x *stopped.Extent) error {
		x.TakeAll()
		r, err := lostchanges.FindInCopy(ctx, poolEvents{a.Pool()}, stoppedEvents{l, x.Last}, x.Last)
		if err != nil {
			return shell.Explain(err)
		}
		if a.JSON {
			return a.Emit(r)
		}
		a.printChanges(r.Changes)
		a.Say("The pool lacks %s and %s of this copy.", plain.Count(len(r.Changes), "change"),
			plain.Count(r.Messages, "message"))
		for _, t := range r.Timelines {
			a.Say("The copy ends at %s. Later changes are not listed.", t.LastAt)
		}
		if len(r.Timelines) == 0 {
			a.Say("The pool has every event of this copy, so the copy cannot show what was lost later.")
		}
		if r.Messages > 0 {
			a.Say("Show the messages: %s", stopped.MessagesCommand(data, r.Timelines[0].LostFrom))
		}
		return nil
	})
}

// stoppedEvents implements lostchanges.Pool.
type stoppedEvents struct {
	log  *log.Log
	last event.Offset
}

func (s stoppedEvents) Events(ctx context.Context, from, to event.Offset, kinds []string, f func([]byte) error) error {
	return dump.Run(ctx, s.log, s.last, dump.Query{From: from, To: to, Kinds: kinds}, f)
}

// poolEvents implements lostchanges.Pool.
type poolEvents struct{ client *apiclient.Client }

func (p poolEvents) Events(ctx context.Context, from, to event.Offset, kinds []string, each func([]byte) error) error {
	selected := logFlags{from: uint64(from), to: uint64(to), kinds: kinds}
	return p.client.Stream(ctx, apiclient.Get(selected.query(), "log", "events"), each)
}

func (a *app) showLost(r *lostchanges.Report) error {
	if a.JSON {
		if err := a.Emit(r); err != nil {
			return err
		}
	} else {
		a.printLost(r)
	}
	if len(r.Skipped) > 0 {
		a.Hint("skipped %s without .jsonl in the name, such as %s", plain.Count(len(r.Skipped), "file"), r.Skipped[0])
	}
	var doubts []string
	if !r.Matched {
		doubts = append(doubts, "the archive shares no event with the pool, so check that it is this pool's")
	}
	if r.EndsEarly {
		doubts = append(doubts, "the archive has no event from the lost time, so it cannot show what is lost")
	}
	for _, d := range r.Damaged {
		lines := plain.Count(d.Lines, "unreadable line")
		doubts = append(doubts, fmt.Sprintf("%s has %s; %s", d.File, lines, d.Problem))
	}
	if len(r.Gaps) > 0 {
		doubts = append(doubts, describeGaps(r.Gaps))
	}
	if r.Complete && len(doubts) == 0 {
		return nil
	}
	for _, doubt := range doubts {
		a.Complain("", doubt)
	}
	return errors.New("the list may be incomplete; add the missing files, use a feed without a filter, " +
		"or compare the old data with --data DIR")
}

func (a *app) printChanges(changes []lostchanges.Change) {
	if len(changes) > 0 {
		a.Table("TIMELINE OFFSET AT TOPIC KIND BY DETAILS", func(row func(cells ...any)) {
			for _, c := range changes {
				when := c.At
				if at, err := time.Parse(time.RFC3339Nano, c.At); err == nil {
					when = at.UTC().Format(time.RFC3339)
				}
				row(c.Timeline, c.Offset, when, c.Topic, c.Kind, c.By, lostDetails(c.Event))
			}
		})
	}
}

func (a *app) printLost(r *lostchanges.Report) {
	a.printChanges(r.Changes)
	if !r.EndsEarly {
		a.Say("The pool lacks %s and %s of the archive (%s).", plain.Count(len(r.Changes), "change"),
			plain.Count(r.Messages, "message"), plain.Count(r.Files, "file"))
	}
	for _, t := range r.Timelines {
		a.Say("Timeline %d is lost from event %d, and the archive has it up to event %d, at %s. "+
			"Later changes are not listed.", t.Timeline, t.LostFrom, t.Last, t.LastAt)
	}
	if len(r.Timelines) == 0 {
		a.Say("All of the archive is of the pool's present timeline. If files were moved away, name their place too.")
	}
}

// lostDetails returns the fields of an archived event that the other columns do not have.
func lostDetails(raw json.RawMessage) string {
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(raw, &fields); err != nil {
		return string(raw)
	}
	if string(fields["kind"]) == `"user_changed"` && fields["enabled"] == nil { // an archive leaves out what is false
		fields["enabled"] = json.RawMessage("false")
	}
	shown := strings.Fields("offset timeline at kind by by_name room room_uri node command index leaf chain")
	var details []string
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if !slices.Contains(shown, name) {
			details = append(details, name+"="+string(fields[name]))
		}
	}
	return strings.Join(details, " ")
}

func describeGaps(gaps []lostchanges.Gap) string {
	const most = 10
	var ranges []string
	var missing uint64
	for i, gap := range gaps {
		missing += uint64(gap.Last - gap.First + 1)
		if i < most {
			ranges = append(ranges, fmt.Sprintf("%d to %d of timeline %d", gap.First, gap.Last, gap.Timeline))
		}
	}
	if len(gaps) > most {
		ranges = append(ranges, "and more, which --json lists")
	}
	return fmt.Sprintf("the archive lacks %s in %s: %s", plain.Count(missing, "event"),
		plain.Count(len(gaps), "gap"), strings.Join(ranges, ", "))
}
