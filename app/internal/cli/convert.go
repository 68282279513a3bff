package cli

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/shell"
	"parley/app/internal/cli/verbs"
	"parley/app/internal/importer/convert"
	"parley/app/internal/importer/exportfile"
	"parley/app/internal/importer/lync"
	"parley/app/internal/importer/mgc"
	"parley/app/internal/importer/slack"
)

// sources are the systems that `data convert` reads, by the value of --from. Each takes --addresses and --team.
var sources = map[string]func(addresses string, teams ...string) convert.Source{
	"lyncxml":         func(addresses string, _ ...string) convert.Source { return lync.With(addresses) },
	"persistent-chat": func(string, ...string) convert.Source { return mgc.Read },
	"slack":           slack.With,
}

// errContentMissing fails a conversion whose file is written, so that a script does not go on to import it.
var errContentMissing = errors.New("some words or files of the export are missing from the converted file " +
	"(see MISSING); a later import cannot add them")

func (a *app) dataConvertCmd() *cobra.Command {
	var o convert.Options
	systems := slices.Sorted(maps.Keys(sources))
	cmd := &cobra.Command{
		Use:   "convert SOURCE --from SYSTEM --domain DOMAIN --out FILE",
		Short: "Turn the data of another chat system into a file for `parley data import`",
		Args:  cobra.MaximumNArgs(1),
	}
	fs := cmd.Flags()
	fs.StringVar(&o.From, "from", "", "the `SYSTEM` that SOURCE is from: "+strings.Join(systems, ", "))
	fs.StringVar(&o.Domain, "domain", "", "the `DOMAIN` of the pool that will import the file")
	fs.StringVar(&o.Out, "out", "", "the `FILE` to write; - is standard output")
	addresses := fs.String("addresses", "", "for slack and lyncxml: a `FILE` that has on each line a user of SOURCE, a comma, and the address or id in the pool")
	teams := fs.StringArray("team", nil, "for slack: the team `ID` of the workspace, whose users are full members; "+
		"for Enterprise Grid, WORKSPACE=ID for each workspace")
	guestsUntil := fs.String("guests-until", "", "for slack: give its guests guest accounts, which end on this `DATE`")
	a.Must(cmd.RegisterFlagCompletionFunc("from", cobra.FixedCompletions(systems, cobra.ShellCompDirectiveNoFileComp)))
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		o.From = strings.ToLower(o.From)
		switch {
		case len(args) == 0:
			return shell.Usagef("%s: no SOURCE given", cmd.CommandPath())
		case sources[o.From] == nil:
			return shell.Usagef("%s: give --from with one of %s", cmd.CommandPath(), strings.Join(systems, ", "))
		case *addresses != "" && o.From == "persistent-chat":
			return shell.Usagef("%s: --addresses is only for --from slack and lyncxml; the database has the ids of the directory", cmd.CommandPath())
		case len(*teams) > 0 && o.From != "slack":
			return shell.Usagef("%s: --team is only for --from slack", cmd.CommandPath())
		case *guestsUntil != "" && o.From != "slack":
			return shell.Usagef("%s: --guests-until is only for --from slack", cmd.CommandPath())
		case o.Domain == "" || o.Out == "":
			return shell.Usagef("%s: give --domain with the domain of the pool, and --out with the file to write", cmd.CommandPath())
		}
		if err := convert.CheckDomain(o.Domain); err != nil {
			return shell.Usagef("%s: --domain %w", cmd.CommandPath(), err)
		}
		if *guestsUntil != "" {
			var err error
			if o.GuestsUntil, err = verbs.ParseEnd(*guestsUntil); err != nil {
				return shell.Usagef("%s: --guests-until %w", cmd.CommandPath(), err)
			}
			if end, _ := time.Parse(time.RFC3339Nano, o.GuestsUntil); !end.After(time.Now()) {
				return shell.Usagef("%s: --guests-until %s has passed", cmd.CommandPath(), *guestsUntil)
			}
		}
		if o.Path, o.Stdout = args[0], a.Stdout; !shell.Terminal(a.Stdout) { // a file keeps its bytes
			o.Stdout = shell.Unguarded(a.Stdout)
		}
		p := a.Progress("data convert")
		o.Progress = p.Stage
		res, err := convert.Run(cmd.Context(), sources[o.From](*addresses, *teams...), o)
		p.Done()
		if err != nil {
			return shell.Failed("data convert "+o.Path, err)
		}
		if err := a.sayConverted(&res); err != nil || len(res.Missing) == 0 {
			return err
		}
		return shell.Failed("data convert "+o.Path, errContentMissing)
	}
	return cmd
}

func (a *app) sayConverted(res *convert.Result) error {
	say := a.Say
	if res.File == exportfile.Std {
		say = a.Hint // standard output has the file
	} else if a.JSON {
		return a.Emit(res)
	}
	counts := func(how string, all []convert.Count) {
		for _, c := range all {
			examples := ""
			if len(c.Examples) > 0 {
				examples = "; such as " + strings.Join(c.Examples, "; ")
			}
			say("%s: %s %d: %s%s", how, c.What, c.N, c.Why, examples)
		}
	}
	counts("left out", res.LeftOut)
	counts("changed", res.Changed)
	for _, t := range res.Totals {
		say("%s", exportfile.Sum(t, false))
	}
	if res.Contents != nil {
		for _, line := range exportfile.ContentSums(res.Contents, res.FilesOfOtherSize()) {
			say("%s", line)
		}
	}
	counts("MISSING", res.Missing)
	for _, n := range res.Notes {
		say("NOTE: %s", n)
	}
	say("%s is written%s", res.File, exportfile.Summary(res.Counts))
	return nil
}
