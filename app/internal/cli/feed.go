package cli

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/shell"
	"parley/app/internal/ediscovery"
	"parley/internal/admin/adminapi"
	"parley/internal/text/userinput"
)

func (a *app) feedCmd() *cobra.Command {
	return shell.Group("feed", "Archive feeds: journaling to archives, WORM storage or a SIEM", a.feedListCmd(),
		a.feedStatusCmd(), a.feedDeliveriesCmd(), a.feedSetCmd(), a.feedRemoveCmd(), a.feedPauseCmd(),
		a.feedResumeCmd(), a.feedReleaseCmd(), a.feedRetireCmd(), a.feedCutCmd(), a.feedReplayCmd(), a.feedProveCmd())
}

func (a *app) feedListCmd() *cobra.Command {
	list := &cobra.Command{Use: "list [NAME]", Args: cobra.MaximumNArgs(1),
		Short: "Show the archive feeds with their progress and errors, or one feed"}
	list.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) == 1 {
			return call(a, cmd.Context(), "feed "+cmd.CalledAs(), apiclient.Get(nil, "feeds", args[0]), a.showFeed)
		}
		return call(a, cmd.Context(), "feed list", apiclient.Get(nil, "feeds"), func(fs []adminapi.FeedStatus) {
			a.Table("FEED ADAPTER STATE OWNER EPOCH OFFSET BACKLOG OLDEST ERROR", func(row func(...any)) {
				for _, f := range fs {
					problem := cmp.Or(f.LastError, f.FilesError, f.Refused, f.HoldsError)
					row(f.Feed, f.Adapter, f.State, f.Owner, f.Epoch, f.Offset, f.Backlog, oldest(f), problem)
				}
			})
		})
	}
	return list
}

// oldest returns how long the oldest event of a feed has waited.
func oldest(f adminapi.FeedStatus) time.Duration {
	return time.Duration(f.OldestAgeSeconds * float64(time.Second)).Round(time.Second)
}

func (a *app) showFeed(f adminapi.Feed) { a.Must(a.Fields(f)) }

func (a *app) feedStatusCmd() *cobra.Command {
	cmd := &cobra.Command{Use: "status NAME", Short: "Show one feed with its configuration", Args: cobra.ExactArgs(1)}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return call(a, cmd.Context(), "feed status", apiclient.Get(nil, "feeds", args[0]), a.showFeed)
	}
	return cmd
}

func (a *app) feedDeliveriesCmd() *cobra.Command {
	var size, skip uint64
	cmd := &cobra.Command{Use: "deliveries NAME",
		Short: "List the receipts of a feed, newest first; for WORM storage with version and lock date",
		Args:  cobra.ExactArgs(1)}
	cmd.Flags().Uint64Var(&size, "result-size", 20, "maximum `NUMBER` of deliveries; 0 for all")
	cmd.Flags().Uint64Var(&skip, "skip", 0, "leave out the newest `NUMBER`")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		q := apiclient.Numbers(map[string]uint64{"result_size": size, "skip": skip})
		return call(a, cmd.Context(), "feed deliveries", apiclient.Get(q, "feeds", args[0], "deliveries"), func(all []adminapi.FeedDelivery) {
			a.Table("FIRST LAST AT FILE BYTES VERSION LOCKED-UNTIL", func(row func(...any)) {
				for _, d := range all {
					row(d.First, d.Last, d.At, d.Name, d.Bytes, d.Version, d.LockedUntil)
				}
			})
		})
	}
	return cmd
}

func (a *app) feedSetCmd() *cobra.Command {
	var f shell.ChangeFlags
	var adapter, every, from, templateFile, encoding string
	var options, rooms, categories, kinds []string
	var maxEvents uint64
	var create bool
	cmd := &cobra.Command{Use: "set NAME", Short: "Make a feed or change its configuration", Args: cobra.ExactArgs(1),
		Example: `  parley feed set archive --adapter jsonl --option dir=/mnt/archive/chat --every 15m
  parley feed set board --adapter eml --option dir=/mnt/archive/board --room Board --kind joined,parted,posted
  parley feed set archive --option dir=/mnt/other/chat
  parley feed set vault --adapter eml --option bucket=records --option lock=6y`}
	f.Add(cmd)
	f.AddReason(cmd)
	formats := "lyncxml, jsonl, csv, eml, smtp, actiance, external"
	for _, kind := range a.adapters {
		formats += ", " + kind.Name
	}
	cmd.Flags().StringVar(&adapter, "adapter", "", "`KIND` of adapter for a new feed, which determines the output "+
		"format: "+formats+"; or syslog, for security events without messages")
	cmd.Flags().StringArrayVar(&options, "option", nil, "`NAME=VALUE`: an option of the adapter "+
		"('parley manual compliance/archiving#options-of-the-adapters' lists the options of each adapter); "+
		"can be repeated; "+
		"NAME= removes the option")
	cmd.Flags().StringSliceVar(&rooms, "room", nil, "deliver only events of these `ROOMS`; \"\" for all")
	cmd.Flags().StringSliceVar(&categories, "category", nil, "deliver only events of rooms of these `CATEGORIES`; \"\" for all")
	cmd.Flags().StringSliceVar(&kinds, "kind", nil, "deliver only these `KINDS` of events, such as posted,joined; \"\" for all")
	cmd.Flags().StringVar(&every, "every", "", "`TIME` between two deliveries: 1m to 720h, or 0s to deliver events as "+
		"they come (default for a new feed: 15m; for syslog: 0s)")
	cmd.Flags().Uint64Var(&maxEvents, "max-events", 0, "maximum `NUMBER` of events in one delivery; 0 for the default")
	cmd.Flags().StringVar(&templateFile, "template", "", "`FILE` with a template for the adapter's output; the template is copied into the feed's configuration; \"\" removes the template")
	cmd.Flags().StringVar(&encoding, "encoding", "", "with --template: "+encodingHelp)
	cmd.Flags().StringVar(&from, "from", "",
		"where a new feed begins: \"first\" for the first event of the audit log (default), "+
			"\"now\" for the next event, or an `OFFSET`")
	cmd.Flags().BoolVar(&create, "create", false, "make a new feed: fail if it exists")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		c := adminapi.FeedChange{Adapter: changed(cmd, "adapter", adapter), Rooms: listed(cmd, "room", rooms), Categories: listed(cmd, "category", categories),
			Kinds: listed(cmd, "kind", kinds), Every: changed(cmd, "every", every), MaxEvents: changed(cmd, "max-events", maxEvents), From: changed(cmd, "from", from), Create: create}
		if encoding != "" && templateFile == "" {
			return shell.Usagef("feed set: --encoding is that of the file of --template, and has no effect without it")
		}
		if c.Template = changed(cmd, "template", ""); templateFile != "" {
			b, err := os.ReadFile(templateFile)
			if err != nil {
				return fmt.Errorf("feed set: read the template: %w", err)
			}
			if *c.Template, err = userinput.Text(b, encoding); err != nil {
				return fmt.Errorf("feed set: read the template %s: %w", templateFile, withEncoding(err))
			}
		}
		if len(options) > 0 {
			all := map[string]string{}
			for _, o := range options {
				name, value, _ := strings.Cut(o, "=")
				if name == "" {
					return shell.Usagef("feed set: option %q is not NAME=VALUE", o)
				}
				if furtherOption.MatchString(value) {
					return shell.Usagef("feed set: the option %s would get the whole value %q; for several options, "+
						"repeat --option", name, value)
				}
				all[name] = value
			}
			c.Options = &all
		}
		if err := a.askForWholeFeed(cmd.Context(), args[0], &c); err != nil {
			return shell.Failed("feed set", err)
		}
		return call(a, cmd.Context(), "feed set", f.Request(http.MethodPut, c, "feeds", args[0]), a.showFeed)
	}
	return cmd
}

// furtherOption matches where a second option seems to begin, as in dir=/a,files=true.
var furtherOption = regexp.MustCompile(`[,;] ?[a-z_-]+=`)

// encodingHelp is the help of --encoding, for all verbs that read a user's file.
const encodingHelp = "`CODE PAGE` of the file, if it is neither UTF-8 nor UTF-16: for example windows-1252 or cp850"

// withEncoding adds the option --encoding to an error about a code page.
func withEncoding(err error) error {
	var f *userinput.Fault
	if errors.As(err, &f) && f.CodePage {
		return fmt.Errorf("%w; give it with --encoding, or save the file as UTF-8", err)
	}
	return err
}

// listed returns a list that was given; a single empty text means an empty list.
func listed(cmd *cobra.Command, name string, list []string) *[]string {
	if !cmd.Flags().Changed(name) {
		return nil
	}
	if len(list) == 1 && list[0] == "" || list == nil {
		list = []string{}
	}
	return &list
}

func (a *app) feedRemoveCmd() *cobra.Command {
	var f shell.ChangeFlags
	cmd := &cobra.Command{Use: "rm NAME", Short: "Remove a feed; a new feed with its name continues where it ended",
		Args: cobra.ExactArgs(1)}
	f.Add(cmd)
	f.AddReason(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := a.Confirm(&f, fmt.Sprintf("Remove feed %s: nothing is archived there any more, what it has not delivered may be purged, and its files stay?", args[0])); err != nil {
			return fmt.Errorf("feed rm: %w", err)
		}
		return call(a, cmd.Context(), "feed rm", f.Request(http.MethodDelete, nil, "feeds", args[0]), func(r adminapi.Removed) {
			a.Say("feed %s is removed (event %d)", r.Removed, r.Offset)
		})
	}
	return cmd
}

// changed returns a pointer to the value of a flag that was given, otherwise nil.
func changed[T any](cmd *cobra.Command, name string, v T) *T {
	if !cmd.Flags().Changed(name) {
		return nil
	}
	return &v
}

func (a *app) feedPauseCmd() *cobra.Command {
	var f shell.ChangeFlags
	var reason string
	cmd := &cobra.Command{Use: "pause NAME", Short: "Pause a feed; once it is resumed, it delivers what it has missed", Args: cobra.ExactArgs(1)}
	f.Add(cmd)
	cmd.Flags().StringVar(&reason, "reason", "", "`REASON` for the pause, which `parley feed status` shows")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return call(a, cmd.Context(), "feed pause", f.Request(http.MethodPost, adminapi.FeedPause{Reason: reason}, "feeds", args[0], "pause"), a.showFeed)
	}
	return cmd
}

func (a *app) feedResumeCmd() *cobra.Command {
	var f shell.ChangeFlags
	cmd := &cobra.Command{Use: "resume NAME", Short: "Resume a paused feed where it stopped", Args: cobra.ExactArgs(1)}
	f.Add(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return call(a, cmd.Context(), "feed resume", f.Request(http.MethodPost, struct{}{}, "feeds", args[0], "resume"), a.showFeed)
	}
	return cmd
}

func (a *app) feedReleaseCmd() *cobra.Command {
	var f shell.ChangeFlags
	var c adminapi.FeedRelease
	cmd := &cobra.Command{Use: "release NAME --mails NUMBER --reason WHY", Short: "Say that refused mails are archived in another way, or given up", Args: cobra.ExactArgs(1),
		Example: `  parley feed replay mail --refused --out DIR
  parley feed release mail --mails 2 --reason "imported into the archive from DIR"`}
	f.Add(cmd)
	cmd.Flags().Uint64Var(&c.Mails, "mails", 0, "`NUMBER` of refused mails, as in the status of the feed; if there are more by now, nothing is released")
	cmd.Flags().StringVar(&c.Reason, "reason", "", "`WHY`: where the mails are archived, or why they are given up")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if c.Mails == 0 || c.Reason == "" {
			return shell.Usagef("feed release: --mails NUMBER and --reason WHY are required")
		}
		return call(a, cmd.Context(), "feed release", f.Request(http.MethodPost, c, "feeds", args[0], "release"), a.showFeed)
	}
	return cmd
}

func (a *app) feedRetireCmd() *cobra.Command {
	var f shell.ChangeFlags
	var period logFlags
	cmd := &cobra.Command{Use: "retire NAME --until DATE", Args: cobra.ExactArgs(1),
		Short: "Record that a feed's old files may be deleted",
		Example: `  parley feed retire archive --until 2019-12-31 --what-if
  parley feed retire archive --until 2019-12-31 --reason "kept for six years"`}
	f.Add(cmd)
	f.AddReason(cmd)
	cmd.Flags().StringVar(&period.until, "until", "",
		"retire what was delivered at this `TIME` or earlier; a date includes the whole day (UTC)")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if period.until == "" {
			return shell.Usagef("feed retire: --until DATE is required")
		}
		question := fmt.Sprintf("Retire what feed %s has delivered up to %s, for good?", args[0], period.until)
		if err := period.times(cmd); err != nil {
			return err
		}
		if err := a.Confirm(&f, question); err != nil {
			return fmt.Errorf("feed retire: %w", err)
		}
		request := f.Request(http.MethodPost, adminapi.FeedRetire{Until: period.until}, "feeds", args[0], "retire")
		request.Slow = true
		return call(a, cmd.Context(), "feed retire", request, func(r adminapi.FeedRetirement) {
			a.Say("the deliveries of feed %s up to event %d (%s) are retired", r.Feed, r.Last, r.LastAt)
			if r.LastFile != "" {
				a.Say("you may delete their files, up to and including %s", r.LastFile)
			}
		})
	}
	return cmd
}

func (a *app) feedCutCmd() *cobra.Command {
	var f shell.ChangeFlags
	var maxEvents uint64
	cmd := &cobra.Command{Use: "cut NAME --max-events NUMBER",
		Short: "Split a batch that keeps failing because it is too large for the archive", Args: cobra.ExactArgs(1),
		Example: `  parley feed set vault --max-events 500
  parley feed cut vault --max-events 500`}
	f.Add(cmd)
	cmd.Flags().Uint64Var(&maxEvents, "max-events", 0,
		"`NUMBER` of events that the batch keeps; the others follow in later batches")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if maxEvents == 0 {
			return shell.Usagef("feed cut: --max-events NUMBER is required")
		}
		return call(a, cmd.Context(), "feed cut", f.Request(http.MethodPost, adminapi.FeedCut{MaxEvents: maxEvents}, "feeds", args[0], "cut"), a.showFeed)
	}
	return cmd
}

func (a *app) feedReplayCmd() *cobra.Command {
	var from, to uint64
	var out string
	var refused bool
	cmd := &cobra.Command{Use: "replay NAME --out DIR",
		Short: "Write the delivered files of a feed once more, byte for byte, into a directory on this machine",
		Args:  cobra.ExactArgs(1)}
	cmd.Flags().Uint64Var(&from, "from", 0, "begin with event `OFFSET`")
	cmd.Flags().Uint64Var(&to, "to", 0, "end with event `OFFSET`; default: the last that was delivered")
	cmd.Flags().StringVar(&out, "out", "", "`DIR` for the files")
	cmd.Flags().BoolVar(&refused, "refused", false, "write only the refused mails that are not released")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if out == "" {
			return shell.Usagef("feed replay: --out DIR is required")
		}
		if to != 0 && from > to {
			return shell.Usagef("feed replay: --from %d is after --to %d", from, to)
		}
		var cuts, files int
		replay, unnamed := ediscovery.Replay, "nothing"
		if refused {
			replay, unnamed = ediscovery.ReplayRefused, "refused mail"
		}
		err := replay(cmd.Context(), a.Pool(), args[0], out, from, to, func(r ediscovery.Cut) error {
			cuts, files = cuts+1, files+r.Files
			if a.JSON {
				return a.Emit(r)
			}
			a.Say("%d to %d: %s (%d files)", r.First, r.Last, cmp.Or(r.Name, unnamed), r.Files)
			return nil
		})
		if err == nil {
			a.Say("%d deliveries, %d files in %s", cuts, files, out)
		}
		return shell.Failed("feed replay", err)
	}
	return cmd
}
