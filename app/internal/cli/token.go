package cli

import (
	"net/http"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/shell"
	"parley/app/internal/cli/verbs"
	"parley/app/internal/pki"
	"parley/internal/admin/adminapi"
	"parley/internal/text/userinput"
	"parley/projections/chat/roles"
)

func (a *app) tokenNewCmd() *cobra.Command {
	var changes shell.ChangeFlags
	text := map[string]*textFlag{}
	cmd := &cobra.Command{
		Use:   "new ADMIN",
		Short: "Issue a token to an administrator; it is shown once",
		Long:  shell.RoleNeeded(roles.AdminChange),
		Args:  cobra.ExactArgs(1),
	}
	for i := range verbs.TokenOptions {
		o := &verbs.TokenOptions[i]
		text[o.Name] = &textFlag{kind: o.Value, many: o.Kind == verbs.Words}
		cmd.Flags().Var(text[o.Name], o.Name, shell.Help(o))
	}
	changes.Add(cmd)
	changes.AddReason(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		const what = "admin token new"
		token, hash := pki.NewToken()
		b := adminapi.TokenChange{Admin: &args[0], SHA256: &hash, Roles: userinput.Split(text["roles"].texts)}
		if cmd.Flags().Changed("expires") {
			t, err := verbs.ParseTime(text["expires"].String())
			if err != nil {
				return shell.Usagef("%s: --expires %w", what, err)
			}
			b.Expires = &t
		}
		b.Description = changed(cmd, "description", text["description"].String())
		issue := tokenIssue{
			Command: what, List: "admin token get --admin " + args[0], Secret: token, File: text["token-file"].String(),
			WhatIf: changes.WhatIf, Request: changes.Request(http.MethodPost, b, "admin-tokens"),
		}
		return issue.Run(cmd.Context(), &a.Shell)
	}
	return cmd
}
