package cli

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/spf13/cobra"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/shell"
	"parley/internal/admin/adminapi"
	"parley/projections/chat/roles"
)

func (a *app) backupNowCmd() *cobra.Command {
	var body adminapi.BackupNow
	cmd := &cobra.Command{
		Use:     "now",
		Short:   "Make the leader write a backup to its configured destination now",
		Long:    shell.RoleNeeded(roles.PoolChange),
		Example: "  parley backup now\n  parley backup now --full",
		Args:    cobra.NoArgs,
	}
	cmd.Flags().BoolVar(&body.Full, "full", false, "copy everything again; the copy is kept in addition to backup.keep")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		request := apiclient.Request{Method: http.MethodPost, Path: []string{"backup", "now"}, Body: body,
			Patience: apiclient.ElectWithin}
		var result *adminapi.BackupResult
		progress := a.Progress("backup now")
		err := a.Pool().Stream(cmd.Context(), request, apiclient.Each(func(line adminapi.BackupProgress) error {
			progress.Count(line.Seconds, 0, "seconds so far; the node is still writing the backup")
			result = line.Result
			return nil
		}))
		progress.Done()
		if err == nil && result == nil {
			err = errors.New("the node ended its answer before the backup was complete; try again")
		}
		if err != nil {
			return shell.Failed("backup now", err)
		}
		return a.showBackupResult(result)
	}
	return cmd
}

func (a *app) showBackupResult(r *adminapi.BackupResult) error {
	a.Warn(r.Notes...)
	if r.SharedMissing > 0 {
		a.Warn(fmt.Sprintf("the backup lacks %d shared files, because no node that can be reached has them",
			r.SharedMissing))
	}
	if a.JSON {
		return a.Emit(r)
	}
	a.Say("%s: events %d to %d, %d bytes, written by %s", r.File, r.First, r.Last, r.Bytes, r.Node)
	if r.SharedFile != "" {
		a.Say("%s: %d files that users share", r.SharedFile, r.SharedFiles)
	}
	if n := len(r.Removed); n > 0 {
		a.Say("%d old files were removed", n)
	}
	if r.Unerased {
		a.Say("NOTE: the backup may contain removed texts or files that the pool had not erased yet")
	}
	if !r.Encrypted {
		a.Say("NOTE: the backup is not encrypted, so it lacks pool.key, which decrypts the passwords. " +
			"Keep a copy of that file")
	}
	return nil
}
