package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/powershell"
	"parley/app/internal/cli/shell"
	"parley/internal/version"
)

func powerShellCommand(sh *shell.Shell) *cobra.Command {
	return &cobra.Command{
		Use:   "powershell DIR",
		Short: "Write the PowerShell module with the cmdlets of Persistent Chat Server",
		Args:  cobra.MaximumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 || args[0] == "" {
				return shell.Usagef("powershell: no DIR given for the module")
			}
			dir, err := powershell.Write(args[0], version.Number)
			if err != nil {
				return fmt.Errorf("powershell: %w", err)
			}
			if sh.JSON {
				return sh.Emit(map[string]any{"dir": dir})
			}
			sh.Say("the module is in %s; load it with Import-Module, and run Connect-Parley", dir)
			return nil
		},
	}
}
