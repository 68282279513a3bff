package cli

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/frombackup"
	"parley/app/internal/cli/shell"
	"parley/app/internal/cli/show"
	"parley/internal/admin/adminapi"
	"parley/internal/text/plain"
	"parley/log/event"
	"parley/projections/chat/roles"
)

func (a *app) poolResumeCmd() *cobra.Command {
	var f shell.ChangeFlags
	var body adminapi.ResumePool
	var seen uint64
	var reapply string
	cmd := &cobra.Command{
		Use:     "resume",
		Short:   "Open a restored pool with its lost changes, and end the pause of automatic deletion",
		Long:    shell.RoleNeeded(roles.PoolResume) + " An operator may use --what-if, and sees only the totals.",
		Example: "  parley pool resume --dir pool --what-if\n  parley pool resume --dir pool",
		Args:    cobra.NoArgs,
	}
	f.Add(cmd)
	f.AddReason(cmd)
	cmd.Flags().BoolVar(&body.KeepPaused, "keep-paused", false,
		"only open a closed pool; automatic deletion stays paused, so no approval is needed")
	cmd.Flags().BoolVar(&body.ConfirmClock, "confirm-clock", false,
		"confirm that a clock which went back is right, so that new messages get its time")
	cmd.Flags().Uint64Var(&seen, "seen", 0,
		"`OFFSET` of the last pause that --what-if has shown; if a later one has begun, nothing is changed")
	cmd.Flags().StringVar(&reapply, "reapply", "", "`WHICH` changes that a restore has lost to apply again: "+
		"protections (all but erasures), all or none; default: ask")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if cmd.Flags().Changed("seen") {
			body.Seen = new(event.Offset(seen))
		}
		if !slices.Contains([]string{"", reapplyProtections, reapplyAll, reapplyNone}, reapply) {
			return shell.Usagef("pool resume: --reapply is %q; give protections, all or none", reapply)
		}
		return shell.Failed("pool resume", a.resumePool(cmd.Context(), &f, body, reapply))
	}
	return cmd
}

func (a *app) resumePool(ctx context.Context, f *shell.ChangeFlags, body adminapi.ResumePool, reapply string) error {
	lost, err := lostOnAllNodes(ctx, a.Pool())
	if err != nil {
		return err
	}
	if lost != nil && !a.JSON {
		fmt.Fprintln(a.Stdout, strings.Join(frombackup.DescribeLost(lost), "\n"))
	}
	decidesOnLost := lost != nil && len(lost.Changes) > 0 && !f.WhatIf
	if decidesOnLost {
		if err := a.reapplyLost(ctx, f, reapply, lost.Changes); err != nil {
			return err
		}
		if err := checkManualProtections(reapply, body.KeepPaused, lost.Changes); err != nil {
			return err
		}
	}
	if !f.WhatIf && !f.Force && (!body.KeepPaused || body.ConfirmClock) && shell.Terminal(a.Stdin) {
		seen, err := a.confirmResume(ctx, f, &body)
		if err != nil {
			return err
		}
		if body.Seen == nil || seen < *body.Seen {
			body.Seen = &seen
		}
	}
	r := f.Request(http.MethodPost, body, "resume")
	r.Unconfirmed, r.Slow = a.Unconfirmed("pool resume"), lost != nil
	if decidesOnLost { // what is still lost was left out on purpose
		r.Query, _ = url.ParseQuery(r.Query.Encode() + "&force=true")
	}
	var out adminapi.PoolResumed
	if err := a.Pool().Do(ctx, r, &out); err != nil {
		return err
	}
	out.Lost = lost
	switch {
	case a.JSON:
		return a.Emit(out)
	case f.WhatIf:
		return printResumePreview(a.Stdout, &out)
	}
	a.reportResumed(&out)
	return nil
}

func (a *app) reportResumed(out *adminapi.PoolResumed) {
	if confirmsClock(out) {
		a.Say("the clock is confirmed, and new messages get its time (event %d)", out.Offset)
		a.Warn(missedHolds(out.Clock)...)
	} else if out.Clock != nil {
		a.Warn(standsStill(out.Clock))
	}
	if out.Opened {
		a.Say("the pool is open for all users")
	}
	switch {
	case len(out.StillPaused) > 0:
		a.Say("automatic deletion stays paused until `parley pool resume`")
	case len(out.Ended) > 0 && len(out.Objections) == 0:
		a.Say("automatic deletion is resumed (event %d)", out.Offset)
	case len(out.Ended) > 0:
		a.Say("the pause is ended (event %d)", out.Offset)
	case !out.Opened && !confirmsClock(out):
		a.Say("nothing was changed: the pool is open, and has no pause that this command ends")
	}
	for _, objection := range out.Objections {
		a.Warn(stillHeldBack + objection)
	}
}

func confirmsClock(p *adminapi.PoolResumed) bool { return p.Clock != nil && p.Clock.Confirmed }

func standsStill(c *adminapi.EarlyClock) string {
	return fmt.Sprintf("the clock shows %s, but new messages still get the time %s. If the clock is right, "+
		"run `parley pool resume --confirm-clock`", c.Now, c.LastEvent)
}

const stillHeldBack = "automatic deletion is still held back, and goes on by itself when this has ended: "

// confirmResume shows the preview and asks. It returns the offset of the newest pause that it has shown. It takes
// the confirmation of the clock out of the body if the preview had none.
func (a *app) confirmResume(ctx context.Context, f *shell.ChangeFlags, body *adminapi.ResumePool,
) (seen event.Offset, err error) {
	trial := shell.ChangeFlags{WhatIf: true}
	asked := adminapi.ResumePool{KeepPaused: body.KeepPaused, ConfirmClock: body.ConfirmClock}
	var preview adminapi.PoolResumed
	if err := a.Pool().Do(ctx, trial.Request(http.MethodPost, asked, "resume"), &preview); err != nil {
		return 0, err
	}
	body.ConfirmClock = confirmsClock(&preview)
	var questions []string
	if body.ConfirmClock {
		questions = append(questions, fmt.Sprintf("Is %s the true time?", preview.Clock.Now))
	}
	if len(preview.Ended) > 0 {
		seen = preview.Ended[len(preview.Ended)-1].Offset
		const text = "Resume automatic deletion? This erases %s for good."
		questions = append(questions, fmt.Sprintf(text, dueSummary(preview.Due)))
	}
	if len(questions) == 0 {
		return 0, nil
	}
	if err := printResumePreview(a.Stderr, &preview); err != nil {
		return 0, err
	}
	return seen, a.Confirm(f, strings.Join(questions, " "))
}

// clockPreview says what a resumption would do with a clock that is before the last event. c may be nil.
func clockPreview(c *adminapi.EarlyClock) []string {
	if c == nil {
		return nil
	}
	if !c.Confirmed {
		return []string{standsStill(c)}
	}
	const back = "the time of new messages would go back from %s to %s. If that clock is behind, they expire early"
	return append([]string{fmt.Sprintf(back, c.LastEvent, c.Now)}, missedHolds(c)...)
}

// missedHolds has a line for each legal hold that begins after the time of the clock.
func missedHolds(c *adminapi.EarlyClock) (lines []string) {
	for _, hold := range c.Holds {
		const missed = "the legal hold %q begins after the time of the clock, and does not keep messages of that " +
			"time; move its start with `parley hold set`"
		lines = append(lines, fmt.Sprintf(missed, hold))
	}
	return lines
}

func dueSummary(due *adminapi.DueDeletion) string {
	return fmt.Sprintf("%s, %s and %s", plain.Count(due.Messages, "message"), plain.Count(due.Files, "shared file"),
		plain.Count(len(due.Backups), "backup file"))
}

// printResumePreview prints the answer to a request with what_if.
func printResumePreview(w io.Writer, p *adminapi.PoolResumed) error {
	say := func(format string, args ...any) { fmt.Fprintf(w, "what if: "+format+"\n", args...) }
	for _, pause := range p.Ended {
		say("the pause at offset %d would end: %s", pause.Offset, pause.Text)
	}
	for _, pause := range p.StillPaused {
		say("this pause would go on: %s", pause.Text)
	}
	for _, line := range clockPreview(p.Clock) {
		say("%s", line)
	}
	if p.Opened {
		say("the pool would admit all users again")
	} else if len(p.Ended) == 0 && !confirmsClock(p) {
		say("nothing would change: the pool is open, and has no pause that this command ends")
	}
	if p.NeedsApproval {
		say("it needs a reason and a second administrator")
	}
	for _, objection := range p.Objections {
		say("%s", stillHeldBack+objection)
	}
	due := p.Due
	if due == nil {
		return nil
	}
	say("due for deletion are %s", dueSummary(due))
	if len(due.Backups) > 0 {
		say("the next backup would remove %s", strings.Join(due.Backups, ", "))
	}
	if due.Contents > 0 {
		say("also due: %s without a file, as from lost uploads", plain.Count(due.Contents, "stored content"))
	}
	for _, text := range due.Uncounted {
		say("not counted: %s", text)
	}
	if len(due.Rooms) == 0 {
		return nil
	}
	return show.Table(w, "ROOM MESSAGES WAIT-FOR-FEED HELD FILES UP-TO", func(row func(cells ...any)) {
		for _, room := range due.Rooms {
			day, _, _ := strings.Cut(room.Until, "T")
			row(room.Name, room.Messages, room.Waiting, room.Held, room.Files, day)
		}
	})
}
