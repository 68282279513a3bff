package cli

import (
	"errors"
	"fmt"
	"net/http"
	"path/filepath"

	"github.com/spf13/cobra"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/shell"
	"parley/app/internal/pooldir"
	"parley/log/event"
	"parley/projections/chat"
)

func (a *app) poolRemoveCmd() *cobra.Command {
	var f shell.ChangeFlags
	cmd := &cobra.Command{
		Use:   "remove NODE",
		Short: "Remove a node from the pool; its process and its data directory stay",
		Args:  cobra.ExactArgs(1),
	}
	f.Add(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		node := args[0]
		if err := a.Confirm(&f, "Remove node "+node+" from the pool?"); err != nil {
			return fmt.Errorf("pool remove: %w", err)
		}
		if f.WhatIf {
			return a.changeMember(cmd, "pool remove", f.Request(http.MethodDelete, nil, "members", node))
		}
		refusal := a.removeMember(cmd, &f, node)
		if refusal != nil && !errors.Is(refusal, chat.ErrNotFound) || a.Dir == "" {
			return refusal
		}
		p, err := pooldir.OpenForClient(a.Dir)
		if err != nil {
			return err
		}
		if !p.Has(node) {
			return refusal
		}
		if err := p.MarkRemoved(node); err != nil || refusal == nil {
			return err
		}
		// The pool was recovered without the node, or the command is repeated.
		a.Say("%s is not in the pool any more. Its directory %s is now marked as removed",
			node, filepath.Join(a.Dir, node))
		return a.emitRemoval(node)
	}
	return cmd
}

// removeMember removes a node. The error is chat.ErrNotFound only if the node was no member before the call.
//
// A leader can remove the node and lose the leadership before it answers. The request is then repeated, and the next
// leader knows no such node. A preview tells that case from a wrong name.
func (a *app) removeMember(cmd *cobra.Command, f *shell.ChangeFlags, node string) error {
	whatIf := *f
	whatIf.WhatIf = true
	preview := whatIf.Request(http.MethodDelete, nil, "members", node)
	preview.Patience = apiclient.ElectWithin
	if err := a.Pool().Do(cmd.Context(), preview, nil); err != nil {
		return shell.Failed("pool remove", err)
	}
	err := a.changeMember(cmd, "pool remove", f.Request(http.MethodDelete, nil, "members", node))
	if !errors.Is(err, chat.ErrNotFound) {
		return err
	}
	a.Say("remove %s: done", node)
	return a.emitRemoval(node)
}

// emitRemoval prints, with --json, what a leader answers to a removal.
func (a *app) emitRemoval(node string) error {
	if !a.JSON {
		return nil
	}
	return a.Emit(memberChange{Action: "remove", Node: event.NodeID(node)})
}
