package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/shell"
	"parley/internal/admin/adminapi"
	"parley/internal/base/durable"
	"parley/internal/front/answer"
	"parley/projections/chat"
)

// tokenIssue is the request for a new token of the admin API. The token is made on this machine, and only its hash is
// sent. So the pool never has the token, and the token is not lost if the answer is lost.
type tokenIssue struct {
	Command string // for messages, such as "token new"
	List    string // the command that lists the token
	Secret  string
	File    string // for the secret; empty: it is printed
	WhatIf  bool
	Request apiclient.Request
}

// issuedToken is what the commands print.
type issuedToken struct {
	adminapi.Token
	Secret string `json:"secret,omitempty"`
	File   string `json:"file,omitempty"`
}

// Run sends the request, and prints the token.
func (x *tokenIssue) Run(ctx context.Context, sh *shell.Shell) error {
	if x.WhatIf {
		return shell.Call(ctx, sh, x.Command, x.Request, func(json.RawMessage) {})
	}
	client, err := sh.Client()
	if err != nil {
		return shell.Failed(x.Command, err)
	}
	issued := issuedToken{Secret: x.Secret}
	if x.File != "" { // before the token becomes valid: after a later error it would be lost
		if err := saveToken(x.File, x.Secret); err != nil {
			return fmt.Errorf("%s: no token was issued, because its file cannot be created: %w", x.Command, err)
		}
		issued = issuedToken{File: x.File}
	}
	x.Request.Unconfirmed = sh.Unconfirmed(x.Command)
	if err := client.Do(ctx, x.Request, &issued.Token); err != nil {
		return x.failed(err)
	}
	if sh.JSON {
		return sh.Emit(issued)
	}
	return sh.Fields(issued)
}

// failed explains an error, and removes the file of a token that will never work.
func (x *tokenIssue) failed(err error) error {
	refused, ok := errors.AsType[*adminapi.Problem](err)
	err = shell.Failed(x.Command, err)
	switch {
	case !ok: // the token may have been issued
		return err
	case refused.Code == answer.CodeWaits: // nobody can show it later
		return fmt.Errorf("%w. Then this token works: %s", err, cmp.Or(x.File, x.Secret))
	case refused.Cause == chat.CauseKeyReused: // each run makes another secret
		err = fmt.Errorf("%s: this --request-id was used before, so no token was issued now, and one from then "+
			"cannot be shown again; look for it with `parley %s`, and revoke it if it is lost", x.Command, x.List)
	case refused.Rule == chat.RuleRole && x.Command != ownTokenCommandName:
		err = fmt.Errorf("%w. Compliance officers and reviewers get their own token with `parley %s`",
			err, ownTokenCommandName)
	}
	if x.File != "" {
		return errors.Join(err, os.Remove(x.File))
	}
	return err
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
