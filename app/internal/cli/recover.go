package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/frombackup"
	"parley/app/internal/cli/setup"
	"parley/app/internal/cli/shell"
	"parley/app/internal/datadir/stopped"
	"parley/log/event"
	"parley/projections/chat"
)

// recoverFlags are the options of `pool recover`.
type recoverFlags struct {
	dirs, survivors []string
	pool, reason    string
	whatIf, insist  bool
}

func (a *app) poolRecoverCmd() *cobra.Command {
	var f recoverFlags
	cmd := &cobra.Command{
		Use:   "recover --survivors NODES --reason TEXT",
		Short: "Recover a pool that has lost a majority of its voters for good",
		Args:  cobra.NoArgs,
	}
	flags := cmd.Flags()
	flags.StringSliceVar(&f.survivors, "survivors", nil,
		"all `NODES` that are left, such as n5,n6,n7; run the same command on the machine of each")
	flags.StringArrayVar(&f.dirs, "data", nil,
		"data `DIR` of the node; without --survivors, give this option once for each stopped node that has its data")
	flags.StringVar(&f.pool, "pool", "",
		"`DOMAIN` of the pool, as confirmation; without this option the command asks for the domain")
	flags.StringVar(&f.reason, "reason", "", "`REASON` for the recovery, which the audit log records")
	flags.BoolVar(&f.whatIf, "what-if", false,
		"show what each log contains and what may be missing, and change nothing")
	flags.BoolVar(&f.insist, "others-answer", false, "recover even if something answers at the address of another "+
		"node; use this only if you know that the answer does not come from that node")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if len(f.dirs)+len(f.survivors) == 0 {
			return shell.Usagef("pool recover: no directory; name the nodes that are left with --survivors NODES, " +
				"or give their directories with --data DIR")
		}
		if f.reason == "" && !f.whatIf {
			return shell.Usagef("pool recover: --reason TEXT is required")
		}
		if len(f.reason) > chat.MaxDescriptionBytes {
			return shell.Usagef("pool recover: --reason is too long; the maximum is %d bytes", chat.MaxDescriptionBytes)
		}
		run := a.recoverStopped
		if len(f.survivors) > 0 {
			run = a.recoverSurvivor
		}
		if err := run(cmd.Context(), f); err != nil {
			return fmt.Errorf("pool recover: %w", err)
		}
		return nil
	}
	return cmd
}

// recoverStopped lets the best of some stopped nodes continue the pool alone.
func (a *app) recoverStopped(ctx context.Context, f recoverFlags) error {
	s, err := stopped.Look(f.dirs)
	if err != nil {
		return err
	}
	answering := s.Answering(ctx)
	if err := a.showSurvey(s, answering); err != nil || f.whatIf {
		return err
	}
	if len(answering) > 0 && !f.insist {
		return fmt.Errorf("%s, and nothing was changed. If the pool is alive, just start this node. If it is not, "+
			"stop all other nodes first. If the program at that address is not a node of this pool, "+
			"add --others-answer", answering[0])
	}
	if _, err := a.confirmDomain(f.pool, s.Domain); err != nil {
		return err
	}
	if err := setup.AsOwnerOf(s.Found[s.Best].Data, func() error { return s.Recover(f.reason) }); err != nil {
		return err
	}
	a.Say("Done. Recover the pool on no other node.")
	a.Say("Start %s, and wait until it leads (parley pool status): it first asks the other nodes for some "+
		"seconds.", names(s.Recovery.Kept, ", "))
	switch {
	case s.Recovery.RolledBack: // a single server
	case len(s.Rejoin) > 0:
		a.Say("Start %s without a change to the data directory. On the other machines, run `parley pool rejoin`.",
			names(s.Rejoin, ", "))
	default:
		a.Say("On the other machines, run `parley pool rejoin`, and start the nodes.")
	}
	if !s.Recovery.RolledBack {
		a.Say("Then add each of them: parley pool add NODE --voter")
	}
	a.sayLostChanges(s.Recovery.After.String())
	return nil
}

// confirmDomain returns the domain that the operator has given, or types now. domain is empty if it is unknown.
func (a *app) confirmDomain(given, domain string) (string, error) {
	if given == "" {
		fmt.Fprint(a.Stderr, "Type the domain of the pool to continue: ")
		line, _ := bufio.NewReader(a.Stdin).ReadString('\n') // an empty answer does not match
		given = strings.TrimSpace(line)
	}
	switch {
	case domain != "" && !strings.EqualFold(given, domain):
		return "", fmt.Errorf("this is the pool %s, not %q; nothing was changed", domain, given)
	case given == "":
		return "", errors.New("no domain was given; nothing was changed")
	}
	return given, nil
}

const backupMayLoseLess = "If `parley backup verify` shows later events for your last backup, " +
	"`parley backup restore` loses less: after a recovery these events cannot be added."

// sayRisks says what a recovery costs. after is the time of the last event; empty: the node has no data.
func (a *app) sayRisks(after string, endsWayBack bool) {
	if after != "" {
		a.Say("Events that were acknowledged after %s may be missing.", after)
	}
	a.Say("New messages will get ids that no missing message had.")
	if endsWayBack {
		a.Say("The recovery raises the format to %s: earlier releases will not start.", event.PreviousFormat[1:])
	}
}

func (a *app) sayLostChanges(after string) {
	changes := "The last changes"
	if after != "" {
		changes = "Changes after " + after
	}
	a.Say("%s may be lost, among them new passwords, ended sign-ins and revoked tokens.\n%s", changes,
		frombackup.CredentialAdvice)
	a.Say("%s", frombackup.LostChangesAdvice)
	a.Say("The pool begins a new timeline. Feeds and backups keep their directories.")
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
	a.sayRisks(r.After.String(), s.EndsWayBack)
	for _, p := range answering {
		a.Say("%s. If the pool is alive, do not recover it: only start this node.", p)
	}
	a.Say(backupMayLoseLess)
	return nil
}

func names(ids []event.NodeID, between string) string {
	var out []string
	for _, id := range ids {
		out = append(out, string(id))
	}
	return strings.Join(out, between)
}
