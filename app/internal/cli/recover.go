package cli

import (
	"bufio"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/frombackup"
	"parley/app/internal/cli/shell"
	"parley/app/internal/datadir/stopped"
	"parley/log/event"
	"parley/projections/chat"
)

func (a *app) poolRecoverCmd() *cobra.Command {
	var dirs []string
	var pool, reason string
	var whatIf, insist bool
	cmd := &cobra.Command{
		Use:   "recover --data DIR --reason TEXT",
		Short: "Recover a pool that has lost a majority of its voters for good",
		Args:  cobra.NoArgs,
	}
	cmd.Flags().StringArrayVar(&dirs, "data", nil, "data `DIR` of a stopped node that still has its data; give this option once for each such node")
	cmd.Flags().StringVar(&pool, "pool", "", "`DOMAIN` of the pool, as confirmation; without this option the command asks for the domain")
	cmd.Flags().StringVar(&reason, "reason", "", "`REASON` for the recovery, which the audit log records")
	cmd.Flags().BoolVar(&whatIf, "what-if", false, "show what each log contains and what may be missing, and change nothing")
	cmd.Flags().BoolVar(&insist, "others-answer", false, "recover even if something answers at the address of another node; use this only if you know that the answer does not come from that node")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if len(dirs) == 0 {
			return shell.Usagef("pool recover: no directory; give those of the nodes that are left with --data DIR")
		}
		if reason == "" && !whatIf {
			return shell.Usagef("pool recover: --reason TEXT is required")
		}
		if len(reason) > chat.MaxDescriptionBytes {
			return shell.Usagef("pool recover: --reason is too long; the maximum is %d bytes", chat.MaxDescriptionBytes)
		}
		s, err := stopped.Look(dirs)
		if err != nil {
			return fmt.Errorf("pool recover: %w", err)
		}
		answering := s.Answering(cmd.Context())
		if err := a.showSurvey(s, answering); err != nil || whatIf {
			return err
		}
		if len(answering) > 0 && !insist {
			return fmt.Errorf("pool recover: %s, and nothing was changed. If the pool is alive, just start this node. If it is not, stop all other nodes first. "+
				"If the program at that address is not a node of this pool, add --others-answer", answering[0])
		}
		if pool == "" {
			fmt.Fprint(a.Stderr, "Type the domain of the pool to continue: ")
			line, _ := bufio.NewReader(a.Stdin).ReadString('\n') // an empty answer does not match
			pool = strings.TrimSpace(line)
		}
		if !strings.EqualFold(pool, s.Domain) {
			return fmt.Errorf("pool recover: this is the pool %s, not %q; nothing was changed", s.Domain, pool)
		}
		if err := s.Recover(reason); err != nil {
			return fmt.Errorf("pool recover: %w", err)
		}
		if !a.JSON {
			a.Say("Done. Recover the pool on no other node.")
			a.Say("Start %s, and wait until it leads (parley pool status): it first asks the other nodes for some "+
				"seconds.", names(s.Recovery.Kept, ", "))
			switch {
			case s.Recovery.RolledBack: // a single server
			case len(s.Rejoin) > 0:
				a.Say("Start %s without a change to the data directory. On the other nodes, move the old data to a "+
					"safe place, and start them with empty directories.", names(s.Rejoin, ", "))
			default:
				a.Say("Start the other nodes. Those that have lost their disks start with empty data directories; " +
					"keep whatever is left of the old ones.")
			}
			if !s.Recovery.RolledBack {
				a.Say("Then add each of them: parley pool add NODE --voter")
			}
			a.Say("Changes after %s may be lost, among them new passwords, ended sign-ins and revoked tokens.\n%s",
				s.Recovery.After, frombackup.CredentialAdvice)
			a.Say("%s", frombackup.LostChangesAdvice)
			a.Say("The pool begins a new timeline. Feeds and backups keep their directories.")
		}
		return nil
	}
	return cmd
}

func (a *app) showSurvey(s stopped.Survey, answering []stopped.Place) error {
	r := s.Recovery
	if a.JSON {
		if err := shell.EmitAll(&a.Shell, s.Found); err != nil {
			return err
		}
		return a.Emit(map[string]any{"pool": s.Domain, "goes_on_with": s.Found[s.Best].Node, "kept": r.Kept, "lost": r.Lost,
			"missing_entries": r.Missing, "missing_after": r.After.String(), "answering": answering,
			"ends_way_back": s.EndsWayBack})
	}
	a.Table("NODE ENTRY EVENTS LAST-EVENT DIRECTORY", func(row func(...any)) {
		for _, f := range s.Found {
			row(f.Node, f.Entry, f.Events, f.At, f.Data)
		}
	})
	without := ""
	if len(r.Lost) > 0 {
		without = ", and without " + names(r.Lost, ", ")
	}
	a.Say("The pool %s continues with the log of %s%s.", s.Domain, s.Found[s.Best].Node, without)
	if r.Missing > 0 {
		a.Say("The lost nodes had at least %d more entries of the log.", r.Missing)
	}
	a.Say("Events that were acknowledged after %s may be missing.", r.After)
	a.Say("New messages will get ids that no missing message had.")
	if s.EndsWayBack {
		a.Say("That needs format 0.5, so the recovery finishes the upgrade to it: earlier releases will not start.")
	}
	for _, p := range answering {
		a.Say("%s. If the pool is alive, do not recover it: only start this node.", p)
	}
	a.Say("If `parley backup verify` shows later events for your last backup, `parley backup restore` loses less: after a recovery these events cannot be added.")
	return nil
}

func names(ids []event.NodeID, between string) string {
	var out []string
	for _, id := range ids {
		out = append(out, string(id))
	}
	return strings.Join(out, between)
}
