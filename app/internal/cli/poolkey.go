package cli

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/shell"
	"parley/app/internal/pooldir"
	"parley/internal/admin/adminapi"
	"parley/internal/admin/objects"
)

type keyCommands struct{ *shell.Shell }

// poolKeyCommand returns `parley pool key`.
func poolKeyCommand(sh *shell.Shell) *cobra.Command {
	a := keyCommands{sh}
	return shell.Group("key", "The key that signs checkpoints of the audit log, and encrypts secrets",
		a.newKey(), a.list(), a.rotate(), a.secrets())
}

// newKey is the output of `pool key new`.
type newKey struct {
	Key    string `json:"key"`
	Public string `json:"public_file"`
}

func (a keyCommands) newKey() *cobra.Command {
	var file string
	cmd := &cobra.Command{Use: "new",
		Short: "Make the next key for signing checkpoints; pool key rotate puts it into use", Args: cobra.NoArgs}
	cmd.Flags().StringVar(&file, "file", "", "add the key to this `FILE`, which contains the keys of a node")
	cmd.RunE = func(*cobra.Command, []string) error {
		var k newKey
		var err error
		switch {
		case file != "":
			k.Key, k.Public, err = pooldir.NewKeyIn(file)
		case a.Dir != "":
			var p *pooldir.Pool
			if p, err = pooldir.Open(a.Dir); err == nil {
				k.Key, k.Public, err = p.NewSigningKey()
			}
		default:
			return shell.Usagef("pool key new: give --dir DIR, or --file FILE")
		}
		if err != nil {
			return fmt.Errorf("pool key new: %w", err)
		}
		if a.JSON {
			return a.Emit(k)
		}
		a.Say("%s", k.Key)
		return nil
	}
	return cmd
}

func (a keyCommands) showKeys(keys []objects.Key) {
	a.Table("KEY STATE SINCE UNTIL REVOKED-FROM NODES", func(row func(...any)) {
		for _, k := range keys {
			var nodes []string
			for _, node := range k.Nodes {
				nodes = append(nodes, string(node))
			}
			row(k.Key, k.State, k.Since, k.Until, k.RevokedFrom, cmp.Or(strings.Join(nodes, ","), "-"))
		}
	})
	for _, k := range keys { // on standard error, because scripts read the table
		if k.Fingerprint != "" && k.State != objects.KeyReady && !a.Quiet {
			a.Complain("", "the key "+objects.KeyHash(k.Key)+" has the fingerprint "+k.Fingerprint)
		}
	}
}

func (a keyCommands) list() *cobra.Command {
	cmd := &cobra.Command{Use: "list", Short: "Show the present, earlier and unused signing keys, and the nodes that have them", Args: cobra.NoArgs}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return shell.Call(cmd.Context(), a.Shell, "pool key list", apiclient.Get(nil, "keys"), a.showKeys)
	}
	return cmd
}

func (a keyCommands) rotate() *cobra.Command {
	var f shell.ChangeFlags
	var b adminapi.RotateKey
	cmd := &cobra.Command{Use: "rotate KEY", Short: "Sign checkpoints with another key from now on",
		Args: cobra.ExactArgs(1)}
	cmd.Flags().BoolVar(&b.Revoke, "revoke", false, "the old key is no longer safe: refuse its later checkpoints")
	cmd.Flags().Uint64Var((*uint64)(&b.RevokedFrom), "revoked-from", 0,
		"with --revoke: distrust the old key from the time when the audit log had this many `EVENTS`; "+
			"default: from now")
	cmd.Flags().StringVar(&b.Reason, "reason", "", "`REASON`, which the audit log records")
	cmd.Flags().BoolVar(&b.Force, "without-nodes", false, "change the key even if a node does not answer or does not have the new key; such a node signs nothing until it has the key")
	f.Add(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		b.Key = args[0]
		if b.RevokedFrom != 0 && !b.Revoke {
			return shell.Usagef("pool key rotate: --revoked-from needs --revoke")
		}
		if err := a.Confirm(&f, "Sign with "+b.Key+" from now on, and never again with the present key?"); err != nil {
			return fmt.Errorf("pool key rotate: %w", err)
		}
		a.Quiet = a.Quiet && f.WhatIf // the keys are the answer, and no hint
		return shell.Call(cmd.Context(), a.Shell, "pool key rotate", f.Request(http.MethodPost, b, "keys"), a.showKeys)
	}
	return cmd
}

func (a keyCommands) secrets() *cobra.Command {
	cmd := &cobra.Command{
		Use: "secrets", Args: cobra.NoArgs,
		Short: "List the passwords, second factors and other secrets whose key is revoked or missing",
	}
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		request := apiclient.Get(nil, "keys", "secrets")
		return shell.Call(cmd.Context(), a.Shell, "pool key secrets", request, a.showSecrets)
	}
	return cmd
}

func (a keyCommands) showSecrets(groups []adminapi.UnsafeSecrets) {
	if len(groups) == 0 {
		a.Say("no secret has a revoked or missing key")
	}
	for _, group := range groups {
		a.Say("%s with a %s key (%d): %s", group.Kind, group.Key, group.Count, group.Remedy)
		for _, owner := range group.Owners {
			a.Say("  %s", owner)
		}
	}
}
