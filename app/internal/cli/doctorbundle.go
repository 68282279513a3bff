package cli

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"parley/app/internal/apiclient"
	"parley/app/internal/cli/shell"
	"parley/app/internal/doctor"
	"parley/app/internal/doctor/bundle"
	"parley/app/internal/pooldir"
)

// writeBundle succeeds even if the pool has problems, because that is when a bundle is needed.
func (a *app) writeBundle(ctx context.Context, name, serverLog, backupDir string) (err error) {
	if name == "-" && shell.Terminal(a.Stdout) {
		return shell.Usagef("--bundle - writes a zip file, which a terminal would damage: " +
			"redirect the output to a file, and run `kubectl exec` or `docker exec` without -t")
	}
	from := bundle.Sources{Configs: a.nodeConfigs(), Environ: a.Environ, ServerLog: serverLog, Stdin: a.Stdin}
	if from.API, err = a.Client(); err != nil {
		if len(from.Configs) == 0 {
			return err
		}
		from.API = apiclient.Failing(err)
	}
	from.Findings = a.findingsForBundle(ctx, from.API, backupDir)
	if name == "-" {
		return a.printBundle(ctx, from)
	}
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	missing, err := bundle.Write(ctx, file, from)
	if err := errors.Join(err, file.Close()); err != nil {
		return errors.Join(err, os.Remove(name))
	}
	if a.JSON {
		return a.Emit(map[string]any{"bundle": name, "missing": append([]string{}, missing...)})
	}
	a.Say("wrote %s; it contains only text files, which you can read before you send it", name)
	if len(missing) > 0 {
		a.Say(notCollected, strings.Join(missing, ", "))
	}
	return nil
}

const notCollected = "not collected (missing.txt says why): %s"

// printBundle writes the bundle, and nothing else, to standard output.
func (a *app) printBundle(ctx context.Context, from bundle.Sources) error {
	missing, err := bundle.Write(ctx, shell.Unguarded(a.Stdout), from)
	if len(missing) > 0 {
		a.Hint(notCollected, strings.Join(missing, ", "))
	}
	return err
}

// findingsForBundle does without the backup directory if that cannot be read or hangs.
func (a *app) findingsForBundle(ctx context.Context, c *apiclient.Client, backupDir string) []doctor.Finding {
	const within = time.Minute
	found, failed := make(chan []doctor.Finding, 1), make(chan error, 1)
	go func() {
		if findings, err := a.examine(ctx, c, backupDir); err != nil {
			failed <- err
		} else {
			found <- findings
		}
	}()
	var err error
	select {
	case findings := <-found:
		return findings
	case err = <-failed:
	case <-time.After(within):
		err = errors.New("the check has not ended within a minute")
	}
	if backupDir == "" {
		return doctor.Unreached(err)
	}
	return append(a.findingsForBundle(ctx, c, ""), doctor.Finding{Check: "backup", Text: err.Error()})
}

// nodeConfigs returns the configuration files that the global options lead to, even if they are not valid.
func (a *app) nodeConfigs() (files []string) {
	if a.ConfigFile != "" {
		return []string{a.ConfigFile}
	}
	dir := a.Dir
	if sandbox, err := a.SandboxDir(); err == nil && dir == "" && a.Server == "" {
		dir = sandbox
	}
	if dir == "" {
		return nil
	}
	if p, err := pooldir.OpenForClient(dir); err == nil {
		for _, n := range p.Nodes {
			files = append(files, n.Config)
		}
		return files
	}
	file := filepath.Join(dir, pooldir.ConfigFile)
	if _, err := os.Stat(file); err == nil {
		files = append(files, file)
	}
	return files
}
