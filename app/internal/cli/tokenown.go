package cli

import (
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/shell"
	"parley/app/internal/pki"
	"parley/internal/admin/adminapi"
	"parley/projections/chat/roles"
)

const ownTokenCommandName = "token new"

// ownTokenCommand returns the command `parley token new`.
func ownTokenCommand(sh *shell.Shell) *cobra.Command {
	var changes shell.ChangeFlags
	var body adminapi.OwnToken
	var validFor time.Duration
	issue := tokenIssue{Command: ownTokenCommandName, List: "token get"}
	cmd := &cobra.Command{
		Use: "new", Short: "Issue a short-lived token to yourself; it is shown once", Args: cobra.NoArgs,
		Long: shell.RoleNeeded(roles.OwnToken),
	}
	flags := cmd.Flags()
	flags.DurationVar(&validFor, "valid-for", 0, "`TIME` for which the token works, at most 24h (default 8h)")
	flags.StringVar(&body.Description, "description", "", "`TEXT` that says what the token is for")
	flags.StringVar(&issue.File, "token-file", "",
		"write the token to this new `FILE`, which only you can read, instead of printing it")
	changes.Add(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if flags.Changed("valid-for") && validFor < time.Minute {
			return shell.Usagef("%s: --valid-for must be at least 1m", ownTokenCommandName)
		}
		body.Minutes = uint32(validFor / time.Minute)
		issue.Secret, body.SHA256 = pki.NewToken()
		issue.Request, issue.WhatIf = changes.Request(http.MethodPost, body, "self", "tokens"), changes.WhatIf
		return issue.Run(cmd.Context(), sh)
	}
	return cmd
}
