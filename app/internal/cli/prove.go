package cli

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/shell"
	"parley/app/internal/ediscovery"
	"parley/compliance/proof/witness"
	"parley/internal/admin/adminapi"
	"parley/internal/text/plain"
)

func (a *app) logCheckpointCmd() *cobra.Command {
	var since string
	var first bool
	cmd := &cobra.Command{Use: "checkpoint",
		Short: "Print a checkpoint (the audit log's size and hash, signed by the pool), " +
			"or a request for a witness to countersign it", Args: cobra.NoArgs}
	cmd.Flags().StringVar(&since, "since-checkpoint", "", "print a request to a witness whose last signed "+
		"checkpoint is in `FILE`: the request proves that the audit log continues that checkpoint (also --since)")
	shell.AcceptAlso(cmd.Flags(), "since-checkpoint", "since")
	cmd.Flags().BoolVar(&first, "first", false, "print a request to a witness that has not signed a checkpoint of this pool yet")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if since != "" && first {
			return shell.Usagef("log checkpoint: --since-checkpoint and --first cannot be used together")
		}
		if since != "" || first {
			return a.witnessRequest(cmd, since)
		}
		return call(a, cmd.Context(), "log checkpoint", apiclient.Get(nil, "checkpoint"), func(c adminapi.LogCheckpoint) {
			fmt.Fprint(a.Stdout, c.Checkpoint)
		})
	}
	return cmd
}

// witnessRequest prints a request for the signature of a witness. since is the file with the last checkpoint that it
// has signed, or "".
func (a *app) witnessRequest(cmd *cobra.Command, since string) error {
	answer, old, err := ediscovery.Checkpoint(cmd.Context(), a.Pool(), since)
	if err != nil {
		return shell.Failed("log checkpoint", err)
	}
	if a.JSON {
		return a.Emit(answer)
	}
	_, err = fmt.Fprintf(a.Stdout, "%s", witness.EncodeRequest(old, answer.Consistency, []byte(answer.Checkpoint)))
	return err
}

func (a *app) feedProveCmd() *cobra.Command {
	var f ediscovery.Options
	var keys []string
	cmd := &cobra.Command{Use: "prove", Short: "Copy a feed's files, with a proof that they are complete and unaltered",
		Args: cobra.NoArgs}
	cmd.Flags().StringVar(&f.Feed, "feed", "", "name of the `FEED`")
	cmd.Flags().StringVar(&f.Out, "out", "", "new `DIR` for the proof")
	cmd.Flags().StringVar(&f.Files, "files", "", "`DIR` on this machine with the feed's files; "+
		"default: the nodes read the feed's directories or its bucket")
	cmd.Flags().BoolVar(&f.Link, "link", false, "create hard links to files on this machine instead of copies; "+
		"changing a linked file then also changes the archive")
	cmd.Flags().StringVar(&f.Since, "since-checkpoint", "",
		"`FILE` with an earlier checkpoint, to prove that the audit log still begins with "+
			"what was signed then (also --since)")
	shell.AcceptAlso(cmd.Flags(), "since-checkpoint", "since")
	cmd.Flags().StringVar(&f.Under, "checkpoint", "", "`FILE` with the checkpoint to use, such as one that a witness has also signed (default: a new one, signed only by the pool)")
	cmd.Flags().StringArrayVar(&keys, "key", nil, "`FILE` with the pool's public key, pool.vkey, to verify --checkpoint; if the key was replaced, give this option once for each key; one of the keys must have signed the checkpoint (default: ask the pool for its keys)")
	cmd.Flags().Uint64Var(&f.From, "from", 0, "begin with event `OFFSET`")
	cmd.Flags().Uint64Var(&f.To, "to", 0, "end with event `OFFSET`; default: the last event that the feed has delivered")
	cmd.RunE = func(cmd *cobra.Command, _ []string) (failure error) {
		if f.Feed == "" || f.Out == "" {
			return shell.Usagef("feed prove: give --feed FEED and --out DIR")
		}
		if f.To != 0 && f.From > f.To {
			return shell.Usagef("feed prove: --from %d is after --to %d", f.From, f.To)
		}
		if len(keys) > 0 && f.Under == "" {
			return shell.Usagef("feed prove: --key needs --checkpoint FILE")
		}
		var err error
		if f.Keys, err = ediscovery.ReadKeys(keys); err != nil {
			return fmt.Errorf("feed prove: %w", err)
		}
		c, err := a.Client()
		if err != nil {
			return fmt.Errorf("feed prove: %w", err)
		}
		a.WarnOnce() // several requests can bring the same warning
		p, err := ediscovery.Write(cmd.Context(), c, f)
		if err != nil {
			return shell.Failed("feed prove", err)
		}
		p.Checked = a.checkProof(cmd.Context(), f.Out)
		faults := a.bucketFaults(p.Bucket)
		if p.IsDamaged() {
			p.Advice = append(p.Advice, "`parley feed replay` writes altered or lost deliveries again.",
				"Take copies of shared files from a backup.")
			if len(p.Foreign) > 0 {
				p.Advice = append(p.Advice, "Move added files away, but keep them if the pool was ever put back to "+
					"an older copy: they may be the only record of lost events.")
			}
			faults = cmp.Or(faults, fmt.Errorf("feed prove: not proven: the files of feed %s are not as its receipts "+
				"say", p.Feed))
		}
		defer a.printVerdict(p.Checked, &failure)
		if f.To == 0 {
			a.warnOfStalledFeed(cmd.Context(), p.Feed)
		}
		for _, note := range p.Unchecked {
			a.Warn(plain.Line(note))
		}
		if a.JSON {
			return cmp.Or(a.Emit(p), faults)
		}
		a.Say("events %d to %d, %d files: the proof is in %s, with a checkpoint of %d events", p.First, p.Last, p.Files, p.Dir, p.Size)
		if b := p.Bucket; b != nil && faults == nil {
			a.Say("read back from WORM storage: %d deliveries, each as its receipt says, and locked until %s or later",
				b.Deliveries, b.LockedUntil)
		}
		if p.OtherTimelines > 0 {
			a.Say("NOTE: the proof leaves out %d files that other timelines have delivered for the same offsets. "+
				"Keep them: they may be the only record of lost events", p.OtherTimelines)
		}
		if p.Unsalted > 0 {
			a.Say("NOTE: %s. For a receiver who must not learn that, use `parley case export`", unsalted(p.Unsalted))
		}
		if p.Shared > 0 {
			a.Say("%s", describeSharedFiles(&p))
		}
		return faults
	}
	return cmd
}

// describeSharedFiles also counts the files that the verdict calls not included.
func describeSharedFiles(p *ediscovery.Written) string {
	text := fmt.Sprintf("files that users shared: %d of %d are in the archive", p.Shared-p.Missing, p.Shared+p.Uncopied)
	if p.Uncopied > 0 {
		text += fmt.Sprintf("; for %d, the feed did not have the option files=true", p.Uncopied)
	}
	return text
}

// warnOfStalledFeed tells a sender who has chosen no end that the proof does not reach the present.
func (a *app) warnOfStalledFeed(ctx context.Context, name string) {
	var feeds []adminapi.FeedStatus
	if err := a.Pool().Do(ctx, apiclient.Get(nil, "feeds"), &feeds); err != nil {
		a.Warn(fmt.Sprintf("cannot tell whether feed %s is up to date: %v", name, err))
	}
	for _, feed := range feeds {
		if feed.Feed == name && (feed.State == "paused" || feed.State == "failing") {
			a.Warn(plain.Line(fmt.Sprintf("the proof ends with the last recorded delivery, and says nothing of later "+
				"events or files. Feed %s is %s: %s", name, feed.State, cmp.Or(feed.Reason, feed.LastError))))
		}
	}
}

// bucketFaults prints what is wrong in a bucket. A foreign object is no error, because it cannot be removed.
func (a *app) bucketFaults(b *ediscovery.ReadBack) error {
	wrong, archived := 0, 0
	for i := 0; b != nil && i < len(b.Faults); i++ {
		f := b.Faults[i]
		fmt.Fprintf(a.Stderr, "parley: %s\n", plain.Line(f.Name+" "+f.Text))
		switch f.What {
		case "foreign":
		case "archived":
			archived++
		default:
			wrong++
		}
	}
	if wrong > 0 {
		return fmt.Errorf("feed prove: the bucket is not as the receipts say; findings: %d", wrong+archived)
	}
	if archived > 0 {
		return fmt.Errorf("feed prove: the proof lacks objects that must be restored in the bucket first: %d", archived)
	}
	return nil
}
