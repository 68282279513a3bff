package cli

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/shell"
	"parley/internal/admin/adminapi"
	"parley/internal/text/userinput"
	"parley/projections/chat/roles"
)

// readCA returns the certificates of a file in PEM, without the keys that it may have too. No name is no certificates.
func readCA(file string) (string, error) {
	if file == "" {
		return "", nil
	}
	rest, err := userinput.PEM(file)
	if err != nil {
		return "", err
	}
	var out []byte
	add := func(der []byte) {
		out = append(out, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})...)
	}
	if _, err := x509.ParseCertificate(rest); err == nil { // as Windows exports it
		add(rest)
	}
	for b, rest := pem.Decode(rest); b != nil; b, rest = pem.Decode(rest) {
		if b.Type == "CERTIFICATE" {
			add(b.Bytes)
		}
	}
	if len(out) == 0 {
		return "", fmt.Errorf("%s has no certificate in PEM or DER", file)
	}
	return string(out), nil
}

func (a *app) directorySyncCmd() *cobra.Command {
	changes := shell.ChangeFlags{ForceHelp: "go on whatever the sync would ask, and even if it skips nearly everybody"}
	var how adminapi.SyncDirectory
	cmd := &cobra.Command{
		Use:               "sync NAME",
		Short:             "Read a directory now, and make the pool agree with it",
		Long:              shell.RoleNeeded(roles.UserChange),
		Example:           "  parley directory sync corp --what-if",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: a.completeNames("directory"),
		RunE: func(cmd *cobra.Command, args []string) error {
			how.Force = changes.Force
			return shell.Failed("directory sync "+args[0], a.syncDirectory(cmd.Context(), args[0], how, &changes))
		},
	}
	cmd.Flags().StringVar(&how.Confirm, "confirm", "", "go on if the sync asks what it asked with this `CODE`")
	changes.Add(cmd)
	return cmd
}

func (a *app) syncDirectory(ctx context.Context, name string, how adminapi.SyncDirectory, changes *shell.ChangeFlags) error {
	const words = "directory sync"
	c, err := a.Client()
	if err != nil {
		return err
	}
	var res adminapi.DirectoryRun
	p := a.Progress(words)
	err = importStream(ctx, c, changes.Request(http.MethodPost, how, "directories", name, "sync"), p, 0, &res)
	p.Done()
	if err != nil && res.Failure == "" { // a sync that fails after its read still has a report
		return err
	}
	if a.JSON {
		err = errors.Join(err, a.Emit(res))
	} else {
		a.showRun(&res)
	}
	if res.Unconfirmed != "" {
		a.Unconfirmed(words)(res.Unconfirmed)
	}
	if res.Stopped && how.Confirm != "" {
		a.Warn(fmt.Sprintf("the code %q is wrong, so nothing was confirmed: it is mistyped, or the questions have "+
			"changed since it was shown", how.Confirm))
	}
	if err == nil && res.Stopped && !res.WhatIf {
		return errors.New(res.Question())
	}
	return err
}

func (a *app) showRun(r *adminapi.DirectoryRun) {
	for _, e := range append(r.SetAside, r.Unresolved...) {
		a.Say("%s: %s", e.DN, e.Why)
	}
	if more := r.Odd - len(r.SetAside); more > 0 {
		a.Say("and %d more odd entries", more)
	}
	a.Warn(r.Walls...)
	a.Warn(r.Coverage...)
	a.Warn(r.Duplicates...)
	a.Warn(r.Tokens...)
	a.Warn(r.UnavailableServers...)
	a.Warn(r.KeptAccess...)
	if r.FilterDoubt != "" {
		a.Warn("no account is created or enabled: " + r.FilterDoubt)
	}
	if r.NoAddresses != "" {
		a.Warn(r.NoAddresses)
	}
	a.showTotals("entries", &r.Entries)
	if r.Uncounted != "" {
		a.Say("  %s", r.Uncounted)
	}
	a.showTotals("members of groups", &r.Members)
	for _, unknown := range r.UnknownState {
		a.Say("%s", unknown.AsUnknownState())
	}
	switch {
	case r.NoPasswordTimes:
		a.Say("a changed password ends no sign-ins: no entry shows pwdLastSet, pwdChangedTime or krbLastPwdChange")
	case r.SignedOut > 0 && r.WhatIf:
		a.Say("%d sign-ins would end after a changed password", r.SignedOut)
	case r.SignedOut > 0:
		a.Say("%d sign-ins ended after a changed password", r.SignedOut)
	}
	for _, line := range r.Pictures.Lines() {
		a.Say("%s", line)
	}
	counts := &adminapi.DirectoryChanges{Created: r.Created, Renamed: r.Renamed, Disabled: r.Disabled,
		Enabled: r.Enabled, Updated: r.Updated, Joined: r.Joined, Left: r.Left}
	has := fmt.Sprintf("%d accounts, %d groups and %d units", r.Accounts, r.Groups, r.Units)
	switch {
	case r.Failure != "" && r.Meanwhile == nil:
	case r.Failure != "" && r.WhatIf:
		a.Say("what if: it would apply only this: %s", r.Meanwhile)
	case r.Failure != "":
		a.Say("applied all the same: %s (event %d)", r.Meanwhile, r.Offset)
	case r.WhatIf:
		for _, line := range r.Changes {
			a.Say("%s", line)
		}
		a.Say("what if: %s: %s", has, counts)
		for _, q := range r.Questions {
			a.Say("it needs --confirm %s: %s", r.Confirm, q)
		}
		if r.Meanwhile != nil {
			a.Say("without a confirmation: %s", r.Meanwhile)
		}
	case r.Stopped && r.Meanwhile != nil:
		a.Say("applied without a confirmation: %s (event %d)", r.Meanwhile, r.Offset)
	case r.Stopped:
	case r.Changed == 0 && r.SignedOut+r.Pictures.Changed > 0:
		a.Say("%s", has)
	case r.Changed == 0:
		a.Say("%s: no changes", has)
	default:
		a.Say("%s: %s (event %d)", has, counts, r.Offset)
	}
}

// showTotals accounts for the entries of a directory, or for the members of its groups.
func (a *app) showTotals(what string, totals *adminapi.DirectoryTotals) {
	if totals.Total == 0 {
		return
	}
	a.Say("%s: %d read, %d imported, %d skipped", what, totals.Total, totals.Imported, totals.Skipped)
	for _, skipped := range totals.Reasons {
		a.Say("  %d skipped: %s, such as %s", skipped.Count, skipped.Reason, skipped.Example)
	}
}
