package cli

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/shell"
	"parley/app/internal/ediscovery"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
	"parley/internal/text/userinput"
)

func (a *app) caseCmd() *cobra.Command {
	return shell.Group("case", "eDiscovery exports for courts, regulators and auditors", a.caseExportCmd())
}

func (a *app) caseExportCmd() *cobra.Command {
	var f logFlags
	var options []string
	var format, out, earlier string
	var groups, withhold []string
	var only, withConversations, withRooms, withoutMatches, withholdMarked bool
	var culling cullingFlags
	cmd := &cobra.Command{Use: "export", Short: "Write an eDiscovery export, with a proof that nothing is missing",
		Args: cobra.NoArgs,
		Example: `  parley case export --user alice --since 2026-01-01 --out alice.zip
  parley case export --group Traders --out traders.zip
  parley case export --group Banking --filter 'falcon OR peregrine' \
    --withhold-message 'Deal room/42=Legal advice' --out falcon.zip
  parley case export --room Board --room "Q1 planning" --user alice --user bob --since 2026-01-01 --until 2026-01-31 --format eml --out DIR`}
	cmd.Flags().StringArrayVar(&f.rooms, "room", nil, "only this `ROOM`: its ma-chan URI, GUID, or current or earlier name, which means all rooms that ever had it; can be repeated; default: all")
	cmd.Flags().StringArrayVar(&f.users, "user", nil, "only what this `PERSON` did, wrote or received: an address, "+
		"admin:NAME, a display name, or a bare NAME, which matches the user and the administrator of that name; "+
		"can be repeated; default: everybody")
	cmd.Flags().StringArrayVar(&groups, "group", nil,
		"the members of this `GROUP` in the period, as if --user named each one; can be repeated")
	cmd.Flags().BoolVar(&withConversations, "with-conversations", false,
		"for the people named, of all that they received only the direct conversations")
	cmd.Flags().BoolVar(&withRooms, "with-rooms", true,
		"for the people named, also what they received or read in any room or direct conversation")
	cmd.Flags().StringArrayVar(&withhold, "withhold-room", nil, "leave out this `ROOM`, such as a privileged "+
		"conversation, and only count its messages; named as for --room, but a name must mean one room; "+
		"can be repeated")
	culling.addTo(cmd)
	cmd.Flags().BoolVar(&withoutMatches, "without-policy-matches", true, "leave out content policies, their "+
		"matches, blocked texts and reviews; with --selected-only also what the people did as administrators")
	cmd.Flags().BoolVar(&withholdMarked, "withhold-marked", true, "withhold the messages that any active legal hold "+
		"marks to withhold; =false produces them, except for the marks of --hold, and is recorded")
	cmd.Flags().StringVar(&f.since, "since", "", "only what happened at this `TIME` or later: a date (UTC), or a time such as 2026-01-31T08:15:00Z")
	cmd.Flags().StringVar(&f.until, "until", "",
		"only what happened at this `TIME` or earlier; a date includes the whole day (UTC)")
	cmd.Flags().StringVar(&earlier, "since-checkpoint", "",
		"`FILE` with an earlier checkpoint, to prove that the audit log still begins with what was signed then; "+
			"needs --selected-only=false")
	cmd.Flags().StringVar(&format, "format", "csv", "`FORMAT`: csv, jsonl, eml, lyncxml, actiance, or rsmf for review "+
		"tools; only csv and jsonl include what happens outside rooms, such as what administrators read "+
		"or were refused")
	cmd.Flags().StringArrayVar(&options, "option", nil, "`NAME=VALUE`: an option of the format "+
		"('parley manual compliance/archiving#options-of-the-adapters' lists the options of each format); "+
		"files=false leaves out the shared files; can be repeated")
	cmd.Flags().BoolVar(&only, "selected-only", true, "reveal nothing of other rooms and people; with =false the "+
		"proof has all events of the period, and does not rely on the pool's index")
	hold := cmd.Flags().String("hold", "", "export what this legal `HOLD` covers, with its terms and marks, in the "+
		"place of people and rooms; --since and --until narrow it further, and --filter replaces its terms")
	cmd.Flags().StringVar(&out, "out", "", "new `DIR` for the files and the proof, or NAME.zip for one file with a page")
	cmd.RunE = func(cmd *cobra.Command, _ []string) (failure error) {
		if out == "" {
			return shell.Usagef("case export: no directory; give a new one with --out DIR, or a new file with --out NAME.zip")
		}
		if err := f.times(cmd); err != nil {
			return err
		}
		if only && earlier != "" {
			return shell.Usagef("case export: --since-checkpoint needs --selected-only=false, because the proof " +
				"that the audit log continues a checkpoint has hashes of other events. The export then reveals " +
				"all activity of its period")
		}
		namesPeople := len(f.users)+len(groups) > 0
		if withConversations && !namesPeople {
			return shell.Usagef("case export: --with-conversations needs --user or --group")
		}
		if withRooms && cmd.Flags().Changed("with-rooms") && !namesPeople {
			return shell.Usagef("case export: --with-rooms needs --user or --group")
		}
		q := f.query()
		culling.addToQuery(cmd, q)
		if *hold != "" {
			q.Set("hold", *hold)
		}
		if cmd.Flags().Changed("with-rooms") {
			q.Set(objects.WithRoomsKey, strconv.FormatBool(withRooms))
		}
		if cmd.Flags().Changed("with-conversations") {
			q.Set(objects.WithConversationsKey, strconv.FormatBool(withConversations))
		}
		if !withholdMarked {
			q.Set("withhold_marked", "false")
		}
		// A node of release 0.7 has other defaults. A later option replaces an earlier one.
		objects.SpellOutReach(q, namesPeople)
		q.Set("selected_only", strconv.FormatBool(only))
		q.Set("without_policy_matches", strconv.FormatBool(withoutMatches))
		options = append([]string{"files=true"}, options...)
		c, err := a.Client()
		if err != nil {
			return fmt.Errorf("case export: %w", err)
		}
		for _, name := range groupNames(cmd.Context(), c, groups) {
			q.Add("user", "group:"+name)
		}
		for name, list := range map[string][]string{"option": options, "format": {format}, "withhold_room": withhold} {
			if len(list) > 0 {
				q[name] = list
			}
		}
		a.WarnOnce() // several requests can bring the same warning
		w, err := ediscovery.WriteCase(cmd.Context(), c, q, earlier, out)
		if err != nil {
			return shell.Failed("case export", err)
		}
		w.Checked = a.checkProof(cmd.Context(), out)
		defer a.printVerdict(w.Checked, &failure)
		if a.JSON {
			return a.Emit(w)
		}
		beside := func(what string) string { return strings.TrimRight(out, "/") + what }
		if ediscovery.IsZip(out) {
			beside = func(what string) string { return out[:len(out)-len(".zip")] + what + ".zip" }
			a.Say("events %d to %d in %s, with the pool's signed proof. Unpack it and open index.html",
				w.First, w.Last, w.Dir)
		} else {
			a.Say("events %d to %d, %d files in %s, with the pool's signed proof", w.First, w.Last, w.Files, w.Dir)
			a.Say("the recipient checks it with: `parley-verify --key pool.vkey %s`", w.Dir)
		}
		if only && (w.Verdict == nil || w.IsDamaged() || w.HasLoss()) {
			a.Say("the export has only the selected events, but may lack some; see the warning")
		} else if w.Indexed {
			a.Say("the export has only the selected events, and proves by the pool's index that these are all")
		}
		for _, withheld := range w.Withheld {
			a.Say("withheld: %s", withheld)
		}
		if w.Hidden > 0 {
			a.Say("messages that were hidden from users: %d. The field hidden of proof.json lists them", w.Hidden)
		}
		if w.FilesElsewhere > 0 {
			a.Say("NOTE: %s", ediscovery.FilesElsewhereNote(w.FilesElsewhere))
		}
		if q.Get(objects.WithRoomsKey) == "true" {
			a.Say("rooms and direct conversations with what these people received or read: %d", w.RoomsReceived)
		} else if withConversations {
			a.Say("direct conversations with what others wrote: %d", len(w.Conversations))
		}
		if (withConversations || q.Get(objects.WithRoomsKey) == "true") && len(f.rooms) > 0 {
			a.Say("NOTE: --room also limits the direct conversations. To get all of them, export without --room")
		}
		if len(f.rooms) > 0 && len(w.Rooms) > max(len(f.rooms), len(userinput.Split(f.rooms))) {
			a.Say("NOTE: several rooms have or had the same name, so the export has these %d: %s. "+
				"To get only one of them, give its GUID", len(w.Rooms), w.Rooms)
		}
		if w.Vouched > 0 {
			a.Say("NOTE: only the pool's signature of the export vouches for %d of its events: "+
				"their paths in the signed tree would give events from before format 0.3 away", w.Vouched)
		}
		if w.Unsalted > 0 {
			a.Say("NOTE: %s. For a receiver who must not learn that, leave out --selected-only=false",
				unsalted(w.Unsalted))
		}
		if len(w.Unshown) > 0 {
			scope := "happens"
			if strings.EqualFold(format, adminapi.CaseFormatRSMF) {
				scope = "is written"
			}
			a.Say("NOTE: the format %s has only what %s in rooms. The export lacks no message for that, but it "+
				"leaves out %s. --format csv and --format jsonl have them",
				format, scope, w.Unshown.Events())
		}
		if l := w.Later; l != nil {
			a.Say("NOTE: %d messages that were posted in this time are not there, because they were imported later. This command gets them, with what else was done in the time of their import:\n%s", l.Messages,
				sameCommand(cmd, map[string]string{"since": l.First, "until": l.Last, "out": beside("-imported")}))
		}
		if l := w.Newer; l != nil && cmd.Flags().Changed("hold") { // no export of the hold goes beyond its period
			a.Say("NOTE: the export lacks %d later corrections or withdrawals. To get them, export their people or "+
				"rooms with --since %s --until %s in the place of --hold", l.Messages, l.First, l.Last)
		} else if l != nil {
			a.Say("NOTE: %d messages of this export were corrected or withdrawn by their authors later. "+
				"This command gets that, with what else was done in that time:\n%s", l.Messages,
				sameCommand(cmd, map[string]string{"since": l.First, "until": l.Last, "out": beside("-corrected")}))
		}
		return nil
	}
	return cmd
}

// groupNames splits the lists among the values of --group. Only the pool knows whether a comma is part of a name.
func groupNames(ctx context.Context, c *apiclient.Client, values []string) []string {
	if !slices.ContainsFunc(values, userinput.MayBeList) {
		return values
	}
	return userinput.Regroup(values, func(name string) bool {
		return c.Do(ctx, apiclient.Get(nil, "groups", name), nil) == nil
	})
}

// unsalted says what the events from before format 0.3 in a proof or case give away.
func unsalted(events int) string {
	return fmt.Sprintf("the directory has %d events from before format 0.3, also of other rooms and people. They have names, topics, descriptions, reasons and replacement texts as plain text. "+
		"Their unsalted hashes of texts and files, and their ids of commands, confirm a guess of a message, also of an erased one", events)
}

// sameCommand returns a command as it was called, for a shell, but with other values for some options.
func sameCommand(cmd *cobra.Command, other map[string]string) string {
	var b strings.Builder
	b.WriteString(cmd.CommandPath())
	add := func(name, value string) {
		if strings.Trim(value, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.:/@=+,") != "" || value == "" {
			value = "'" + strings.ReplaceAll(value, "'", `'\''`) + "'"
		}
		fmt.Fprintf(&b, " --%s %s", name, value)
	}
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if _, ok := other[f.Name]; ok {
			return
		}
		if f.Value.Type() == "bool" {
			b.WriteString(" --" + f.Name)
			if f.Value.String() == "false" {
				b.WriteString("=false")
			}
			return
		}
		values := []string{f.Value.String()}
		if list, ok := f.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		}
		for _, v := range values {
			add(f.Name, v)
		}
	})
	for _, name := range slices.Sorted(maps.Keys(other)) {
		add(name, other[name])
	}
	return b.String()
}
