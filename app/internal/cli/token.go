package cli

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"syscall"

	"github.com/spf13/cobra"

	"parley/app/internal/cli/shell"
	"parley/app/internal/cli/verbs"
	"parley/app/internal/pki"
	"parley/internal/adminapi"
	"parley/internal/answer"
	"parley/internal/base/durable"
	"parley/internal/text/userinput"
	"parley/projections/chat"
	"parley/projections/chat/roles"
)

// tokenNewCmd creates the token on this machine and sends only its hash. So the pool never has the token, and it is
// not lost if the answer is lost.
func (a *app) tokenNewCmd() *cobra.Command {
	var changes shell.ChangeFlags
	text := map[string]*textFlag{}
	cmd := &cobra.Command{
		Use:   "new ADMIN",
		Short: "Issue a token to an administrator; it is shown once",
		Long: "Issue a token to an administrator. The command shows the token only once; " +
			"the pool stores only the token's hash.\n\n" +
			"ADMIN is the address of an account, or admin:NAME for an administrator without an account.\n" +
			"A bare NAME means admin:NAME. The token of an account has all roles of that account.\n" +
			"If only the account NAME has roles and you give no --roles, admin:NAME gets those that you gave to the\n" +
			"account in the last 10 minutes. If there are none, the command is refused as ambiguous.\n\n" +
			"To use the token, save it in a file and pass that file with --credentials.\n\n" + shell.RoleNeeded(roles.AdminChange),
		Args: cobra.ExactArgs(1),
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
		file := text["token-file"].String()
		if file != "" && !changes.WhatIf { // before the token becomes valid: after a later error it would be lost
			if err := saveToken(file, token); err != nil {
				return fmt.Errorf("%s: no token was issued, because its file cannot be created: %w", what, err)
			}
		}
		req := changes.Request(http.MethodPost, b, "admin-tokens")
		if changes.WhatIf {
			return call(a, cmd.Context(), what, req, func(json.RawMessage) {})
		}
		c, err := a.Client()
		if err == nil {
			req.Unconfirmed = a.Unconfirmed(what)
			var t adminapi.Token
			if err = c.Do(cmd.Context(), req, &t); err == nil {
				return a.showToken(t, token, file)
			}
		}
		var refused *adminapi.Problem
		if errors.As(err, &refused) && refused.Code == answer.CodeWaits { // nobody can show it later
			return fmt.Errorf("%w. Then this token works: %s", shell.Failed(what, err), cmp.Or(file, token))
		}
		if file != "" && errors.As(err, &refused) { // otherwise the token may have been issued, so keep the file
			_ = os.Remove(file)
		}
		if errors.As(err, &refused) && refused.Cause == chat.CauseKeyReused { // each run makes another secret
			return fmt.Errorf("%s: this --request-id was used before, so no token was issued now, and one from then cannot be shown again; "+
				"look for it with `parley admin token get --admin %s`, and revoke it if it is lost", what, args[0])
		}
		return shell.Failed(what, err)
	}
	return cmd
}

// saveToken writes a token into a new file. After an error there is no such file.
func saveToken(file, token string) error {
	out, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(out, token)
	err = errors.Join(err, out.Sync(), out.Close())
	if err == nil {
		err = durable.Sync(filepath.Dir(file))
		// The caller may lack the right to read the directory, and some shares cannot sync one.
		if errors.Is(err, fs.ErrPermission) || errors.Is(err, errors.ErrUnsupported) || errors.Is(err, syscall.EINVAL) {
			return nil
		}
	}
	if err != nil {
		return errors.Join(err, os.Remove(file))
	}
	return nil
}

// showToken prints the issued token, without the secret itself if that is in a file.
func (a *app) showToken(t adminapi.Token, token, file string) error {
	shown := struct {
		adminapi.Token
		Secret string `json:"secret,omitempty"`
		File   string `json:"file,omitempty"`
	}{t, token, file}
	if file != "" {
		shown.Secret = ""
	}
	if a.JSON {
		return a.Emit(shown)
	}
	return a.Fields(shown)
}
