package cli

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/shell"
	"parley/internal/admin/adminapi"
	"parley/projections/chat/roles"
)

// userErase is one run of `user erase`.
type userErase struct {
	*shell.Shell
	changes shell.ChangeFlags
}

func userEraseCommand(sh *shell.Shell) *cobra.Command {
	u := &userErase{Shell: sh}
	cmd := &cobra.Command{
		Use:   "erase ADDRESS",
		Short: "Erase what a person has written, and list what stays",
		Long: "Answer a request for erasure, as under the GDPR. The command erases the person's messages, files and " +
			"other texts in all rooms. What a legal hold, a minimum retention, an archive feed or a review " +
			"needs goes later, without another command. It cannot be undone.\n\n" +
			"The account may be gone, and is not removed.\n\n" + shell.RoleNeeded(roles.MessageRemove),
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 || args[0] == "" {
				return shell.Usagef("user erase: give the ADDRESS of one person")
			}
			return u.run(cmd.Context(), args[0])
		},
	}
	u.changes.Add(cmd)
	u.changes.AddReason(cmd)
	return cmd
}

func (u *userErase) run(ctx context.Context, address string) error {
	const words = "user erase"
	pool := u.Pool()
	if u.Asks(&u.changes) {
		var preview adminapi.UserErased
		request := (&shell.ChangeFlags{WhatIf: true}).Request(http.MethodPost, struct{}{}, "users", address, "erase")
		request.Slow = true
		if err := pool.Do(ctx, request, &preview); err != nil {
			return shell.Failed(words, err)
		}
		if !u.JSON {
			u.show(preview)
		}
		if err := u.Confirm(&u.changes, "Erase the texts of "+preview.User.Address()+" for good?"); err != nil {
			return shell.Failed(words, err)
		}
	}
	request := u.changes.Request(http.MethodPost, struct{}{}, "users", address, "erase")
	request.Slow = true
	return shell.CallWith(ctx, u.Shell, pool, words, request, u.show)
}

func (u *userErase) show(answer adminapi.UserErased) {
	if answer.WhatIf {
		u.Say("what if: these texts of %s would be erased:", answer.User.Address())
	} else {
		u.Say("the pool erases these texts of %s (event %d):", answer.User.Address(), answer.Offset)
	}
	for _, texts := range answer.Erased {
		u.Say("  %s", texts)
	}
	u.Say("what stays:")
	for _, texts := range answer.Stays {
		u.Say("  %s", texts)
	}
	if len(answer.NeedsApproval) > 0 {
		u.Say("this needs --reason, and the approval of a second administrator")
	}
}

// showApprovedErasure prints what goes and what stays, if an answer is that to the approval of a `user erase`.
func showApprovedErasure(sh *shell.Shell, raw json.RawMessage) {
	var ended adminapi.ApprovalEnded
	if json.Unmarshal(raw, &ended) == nil && ended.Erasure != nil {
		(&userErase{Shell: sh}).show(*ended.Erasure)
	}
}
